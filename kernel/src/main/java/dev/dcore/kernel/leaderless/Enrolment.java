package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.leaderless.Message.Enrol;
import dev.dcore.kernel.leaderless.Message.Welcome;
import dev.dcore.kernel.leaderless.Questions.Answer;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.MalformedFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// How members enter and leave the [Roster].
///
/// A member asks any replica to enrol it, and receives that replica's *lineage* for its writers.
/// Each then has the other in its roster, so the members of a lineage are connected, and
/// [Retirement] finds them all. A member that must write before it has reached any replica founds a
/// lineage of its own, which nobody can retire without knowing that member.
final class Enrolment {
  /// The floor of a new lineage. A floor in the vector shows that the replica has a complete copy
  /// of the roster of one of the lineage's members.
  static final long FIRST_EPOCH = 1;

  /// The longest that a member's very first update waits for a lineage. A needless lineage costs an
  /// entry in the vector for good.
  private static final long PATIENCE_NANOS = Duration.ofSeconds(1).toNanos();

  /// Members in a row that had no lineage, after which the cluster probably has none.
  private static final int MISSES_MAX = 3;

  /// Departed members, and writers beyond one for each member, that are kept before the departed
  /// are forgotten. They add at most 4 kB to a message.
  private static final int SURPLUS_MAX = 128;

  /// A member that has forgotten itself and is still running after this time enrols again. It would
  /// otherwise write outside the roster, and hold up [Retirement].
  private static final long RESIGNATION_NANOS = Duration.ofMinutes(1).toNanos();

  private final Host host;
  private final Member self;
  private final Replica replica;
  private final Roster roster;
  private final Author author;
  private final Peers peers;
  private final long absenceNanosMax;
  private final Timers<Boolean> patience;
  private final List<Runnable> waiting = new ArrayList<>();

  /// When this node saw members leave in order.
  private final Map<String, Long> leftAtNanos = new LinkedHashMap<>();

  private boolean asking;
  private int misses;
  private boolean resigned;
  private long resignedAtNanos;

  Enrolment(
      Host host,
      Member self,
      Replica replica,
      Roster roster,
      Author author,
      Peers peers,
      Duration absenceMax) {
    this.host = host;
    this.self = self;
    this.replica = replica;
    this.roster = roster;
    this.author = author;
    this.peers = peers;
    this.absenceNanosMax = absenceMax.toNanos();
    this.patience = host.timers(_ -> found());
    replica.observe(this::onChanged);
  }

  // ------------------------------------------------------------------------------------- entering

  /// Runs the action once this member has a lineage and can write.
  void whenWritable(Runnable action) {
    if (replica.lineage() != 0) {
      action.run();
      return;
    }
    waiting.add(action);
    if (waiting.size() == 1) {
      patience.set(true, PATIENCE_NANOS);
      seek();
    }
  }

  /// Returns whether this member's lineage has a floor in the vector, so that it can be retired.
  private boolean established() {
    return replica.lineage() != 0 && replica.seen().floor(replica.lineage()) > 0;
  }

  private boolean wanted() {
    return !resigned && !(established() && roster.has(self.name(), self.id()));
  }

  void onHeard(NodeId from, VersionVector theirs) {
    if (replica.lineage() == 0 && !theirs.floors().isEmpty()) {
      ask(from);
    }
  }

  private void seek() {
    Phase phase = Objects.requireNonNullElse(host.member(self.id()), self).phase();
    boolean joining = phase == Phase.STARTING || phase == Phase.JOINING;
    int others = peers.live().size();
    if (misses >= Math.min(others, MISSES_MAX) && (others > 0 || !joining)) {
      found();
    } else {
      peers.random().ifPresent(this::ask);
    }
  }

  private void ask(NodeId peer) {
    if (!asking && peers.isLive(peer)) {
      asking = true;
      peers.call(
          peer, new Enrol(self.name()), Welcome.class, this::onWelcome, () -> onFailed(peer));
    }
  }

  private void onWelcome(VersionVector theirs, Welcome welcome) throws MalformedFrame {
    asking = false;
    if (welcome.lineage() == 0) {
      misses = Math.min(misses + 1, MISSES_MAX);
      onPeersChanged();
      return;
    }
    var _ = replica.merge(theirs, welcome.rows(), false);
    misses = 0;
    if (!established()) {
      adopt(welcome.lineage());
    }
  }

  /// A call to a member that still counts is not retried at once, since it may fail at once again.
  private void onFailed(NodeId peer) {
    asking = false;
    if (!peers.isLive(peer)) {
      onPeersChanged();
    }
  }

  /// Stops waiting for a [Welcome], and founds a lineage unless this member can inherit one.
  private void found() {
    if (established()) {
      return;
    }
    long lineage = inherited();
    if (lineage == 0) {
      lineage = author.unique();
      host.trace(new LeaderlessTrace.LineageFounded());
      replica.lineage(lineage);
      enrol(self.name(), self.id());
      replica.retire(lineage, FIRST_EPOCH);
    }
    adopt(lineage);
  }

  /// Returns the lineage of the replica that enrolled this member, or 0. Its [Welcome] may be lost,
  /// but a complete copy of the roster says the same.
  private long inherited() {
    if (!roster.has(self.name(), self.id())) {
      return 0;
    }
    return replica.get(Roster.key(self.name())).siblings().stream()
        .filter(entry -> Arrays.equals(entry.value(), Roster.value(self.id())))
        .mapToLong(entry -> entry.dot().writer().lineage())
        .filter(lineage -> replica.seen().floor(lineage) > 0)
        .findFirst()
        .orElse(0);
  }

  private void adopt(long lineage) {
    replica.lineage(lineage);
    patience.cancel(true);
    List<Runnable> ready = List.copyOf(waiting);
    waiting.clear();
    ready.forEach(Runnable::run);
  }

  Welcome onEnrol(NodeId from, Enrol request) {
    if (!established() || resigned || !author.refusal().isEmpty()) {
      return new Welcome(0, List.of());
    }
    enrol(self.name(), self.id());
    enrol(request.name(), from);
    List<Key> both = List.of(Roster.key(self.name()), Roster.key(request.name()));
    return new Welcome(replica.lineage(), both.stream().map(replica::get).toList());
  }

  /// A data directory that starts under another name replaces its former self.
  private void enrol(String name, NodeId id) {
    if (!roster.has(name, id)) {
      roster.namesOf(id).forEach(this::remove);
      Key key = Roster.key(name);
      var _ = author.apply(key, new Change.Put(key.userKey(), Roster.value(id)));
      host.trace(new LeaderlessTrace.ReplicaEnrolled(name));
    }
  }

  // -------------------------------------------------------------------------------------- leaving

  Answer<Boolean> forget(String name) {
    NodeId id = roster.members().get(name);
    if (name.equals(self.name())) {
      resigned = true;
      resignedAtNanos = host.nowNanos();
    } else if (id != null && peers.isLive(id) && peers.name(id).equals(name)) {
      String why = name + " is still running and would enrol again; stop it first";
      return Answer.refused(new Refusal(ErrorCode.FAILED_PRECONDITION, why));
    }
    boolean listed = id != null || roster.departed().contains(name);
    if (listed) {
      remove(name);
    }
    return Answer.of(listed);
  }

  private void depart(String name) {
    NodeId id = roster.members().get(name);
    if (id == null || id.equals(self.id()) || peers.isLive(id) || replica.lineage() == 0) {
      return;
    }
    if (author.refusal().isEmpty()) {
      Key key = Roster.key(name);
      var _ = author.apply(key, new Change.Put(key.userKey(), Roster.departure(id)));
      host.trace(new LeaderlessTrace.ReplicaDeparted(name));
    } else {
      remove(name);
    }
  }

  private void remove(String name) {
    Key key = Roster.key(name);
    var _ = author.apply(key, new Change.Delete(key.userKey()));
    host.trace(new LeaderlessTrace.ReplicaForgotten(name));
  }

  /// Enrolling never replaces a valid entry, so one that vanishes without a departure was removed.
  private void onChanged(List<Sibling> before, Row row) {
    if (row.key().inRoster() && !resigned && row.key().equals(Roster.key(self.name()))) {
      byte[] departure = Roster.departure(self.id());
      boolean departed =
          row.siblings().stream().anyMatch(now -> Arrays.equals(now.value(), departure));
      if ((!departed && vanished(Roster.value(self.id()), before, row))
          || (row.siblings().isEmpty() && vanished(departure, before, row))) {
        host.trace(new LeaderlessTrace.ForgottenWhileAway());
      }
    }
  }

  private static boolean vanished(byte[] value, List<Sibling> before, Row row) {
    List<Dot> kept = row.entry().dots();
    return before.stream()
        .anyMatch(old -> Arrays.equals(old.value(), value) && !kept.contains(old.dot()));
  }

  /// A restart also begins with a leave, so only a long absence counts as leaving for good.
  void onMember(MemberEvent event) {
    Member member = event.member();
    if (member.state().participates()) {
      leftAtNanos.remove(member.name());
    } else {
      noteIfLeft(member);
    }
  }

  void noteIfLeft(Member member) {
    if (member.state() == MemberState.LEFT && roster.has(member.name(), member.id())) {
      leftAtNanos.putIfAbsent(member.name(), host.nowNanos());
    }
  }

  void onPeersChanged() {
    if (!waiting.isEmpty() && !asking) {
      seek();
    }
  }

  void onPeriod() {
    resigned &= host.nowNanos() - resignedAtNanos < RESIGNATION_NANOS;
    if (replica.lineage() != 0 && !established() && misses == MISSES_MAX) {
      // Whoever enrolled this member was lost before it could pass the lineage on.
      found();
    } else if (wanted()) {
      peers.random().ifPresent(this::ask);
    }
    for (String name : List.copyOf(leftAtNanos.keySet())) {
      if (host.nowNanos() - leftAtNanos.getOrDefault(name, 0L) >= absenceNanosMax) {
        leftAtNanos.remove(name);
        depart(name);
      }
    }
    if (roster.departed().size() + replica.seen().dots().size() - roster.size() > SURPLUS_MAX) {
      List.copyOf(roster.departed()).forEach(this::remove);
    }
  }
}
