package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.kernel.internal.protocols.crdt.Message.Enrol;
import dev.dcore.kernel.internal.protocols.crdt.Message.Welcome;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Answer;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Adds members to the [Roster], the replicated list of replicas, and removes them.
///
/// - A member *enrols* when it is added to the roster.
/// - It *departs* when it transfers its data to the others and stops ([HandOver]). A temporary
///   member also departs when it is written off, because it may only be cut off.
/// - It is *forgotten* when its roster entry is removed, as it is after any other write-off.
///
/// Enrolling also gives the member a *lineage*, which it needs before it can write. Every run of a
/// node is a new *writer*, with its own entry in the version vector, and a lineage is a group of
/// writers. To keep the vector small, [Retirement] replaces the entries of a lineage's old writers
/// with a single entry, the *floor*. The lineage id 0 means "none".
///
/// A new member asks any replica to enrol it, and joins that replica's lineage. The two then list
/// each other in their rosters, so retirement can find all members of the lineage.
///
/// If a member must write before it has reached any replica, it creates a new lineage. Replicas
/// that have never heard of the member do not know this lineage either, so they cannot retire its
/// writers by mistake.
final class Enrolment {
  /// The initial floor of a new lineage. A floor retires the writers that started before a given
  /// time (*epoch*), so this value retires none. It serves as a marker: if a replica's version
  /// vector has a floor for a lineage, the replica has copied the whole roster from a member of
  /// that lineage.
  static final long FIRST_EPOCH = 1;

  /// How long a member's first update waits to join an existing lineage before the member creates a
  /// new one. Waiting is worthwhile because each lineage adds a permanent entry to the version
  /// vector.
  private static final long LINEAGE_WAIT_NANOS = Duration.ofSeconds(1).toNanos();

  /// Each reply restarts the wait, because a mass start is slow. This limit on the total is below a
  /// call's default timeout.
  private static final long LINEAGE_WAIT_NANOS_MAX = Duration.ofSeconds(3).toNanos();

  /// The pause between requests while another member creates or spreads the lineage.
  private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();

  /// After this many consecutive replies without a lineage, a member assumes that the cluster has
  /// none, and asks to create the [FirstLineage].
  private static final int MISSES_MAX = 3;

  /// Departed members are forgotten only when `departed members + writers - enrolled members`
  /// exceeds this limit. Below the limit, the extra entries add at most 4 kB to a message.
  private static final int SURPLUS_MAX = 128;

  /// If the version vector has this many writers more than a rolling restart explains, departed
  /// members are forgotten without the usual grace period. Every departure adds a writer and also
  /// blocks [Retirement], so frequent departures would otherwise fill the vector.
  private static final int SURPLUS_WRITERS_MAX = 1_024;

  /// The tombstones of forgotten members are purged from the roster only when there are more than
  /// this many. A tombstone is useful even after this node's membership list has dropped the
  /// member, because another node's list may still contain it.
  private static final int TOMBSTONES_MAX = 128;

  /// A member that has removed itself from the roster enrols again if it is still running after
  /// this time. It would otherwise write without being listed, and block [Retirement].
  private static final long RESIGNATION_NANOS = Duration.ofMinutes(1).toNanos();

  private final Host host;
  private final Member self;
  private final Replica replica;
  private final Roster roster;
  private final LocalWriter localWriter;
  private final Peers peers;
  private final Fence fence;
  private final LeaderlessConfig config;

  /// A single timer, whose key is always `true`.
  private final Timers<Boolean> lineageTimeout;

  private final Timers<Boolean> retry;
  private final FirstLineage firstLineage;
  private final List<Runnable> waiting = new ArrayList<>();

  /// The members of the roster that were written off in the last period.
  private final Set<NodeId> writtenOff = new TreeSet<>();

  private boolean requestInFlight;
  private long waitEndNanos;

  /// The number of consecutive enrolment requests that were answered without a lineage.
  private int misses;

  /// Whether this member has removed itself from the roster.
  private boolean resigned;

  private long resignedAtNanos;

  Enrolment(
      Host host,
      Member self,
      Replica replica,
      Roster roster,
      LocalWriter localWriter,
      Peers peers,
      Fence fence,
      LeaderlessConfig config) {
    this.host = host;
    this.self = self;
    this.replica = replica;
    this.roster = roster;
    this.localWriter = localWriter;
    this.peers = peers;
    this.fence = fence;
    this.config = config;
    this.lineageTimeout = host.timers(_ -> inheritOrCreateLineage());
    this.retry = host.timers(_ -> onPeersChanged());
    this.firstLineage = new FirstLineage(host, self.id(), peers);
    replica.observe(this::onChanged);
  }

  // ------------------------------------------------------------------------------------- entering

  /// Called when the replica has loaded its state. A replica that was restored into a new directory
  /// has data but no roster, and creates a lineage immediately. It cannot wait to be enrolled,
  /// because all other members may have been restored too.
  void onLoaded() {
    if (replica.lineage() == 0 && !replica.seen().floors().isEmpty() && roster.ids().isEmpty()) {
      inheritOrCreateLineage();
    }
  }

  /// Runs the action once this member has a lineage and can write.
  void whenWritable(Runnable action) {
    if (replica.lineage() != 0) {
      action.run();
      return;
    }
    waiting.add(action);
    if (waiting.size() == 1) {
      waitEndNanos = host.nowNanos() + LINEAGE_WAIT_NANOS_MAX;
      restartWait();
      acquireLineage();
    }
  }

  private void restartWait() {
    if (!waiting.isEmpty()) {
      lineageTimeout.set(true, Math.clamp(waitEndNanos - host.nowNanos(), 0, LINEAGE_WAIT_NANOS));
    }
  }

  /// Returns whether this member has a lineage, and the version vector has a floor for that
  /// lineage. Only then can the lineage's writers be retired.
  private boolean hasEstablishedLineage() {
    return replica.lineage() != 0 && replica.seen().floor(replica.lineage()) > 0;
  }

  /// Returns whether this member should ask to be enrolled. After a departure, [CatchUp] decides
  /// that instead.
  private boolean needsEnrolment() {
    return !resigned
        && !fence.isAway()
        && !(hasEstablishedLineage() && roster.has(self.name(), self.id()));
  }

  /// Enrols this member now if it can write, and otherwise asks another member to.
  void enrolSelf() {
    if (resigned) {
      return;
    }
    if (hasEstablishedLineage() && localWriter.refusal().isEmpty()) {
      enrol(self.name(), self.id());
    } else {
      peers.random().ifPresent(this::requestEnrolment);
    }
  }

  void onPeerMessage(NodeId from, VersionVector peerVector) {
    firstLineage.onPeerMessage(peerVector);
    if (replica.lineage() == 0 && !peerVector.floors().isEmpty()) {
      restartWait();
      requestEnrolment(from);
    }
  }

  private void acquireLineage() {
    Phase phase = Objects.requireNonNullElse(host.member(self.id()), self).phase();
    boolean joining = phase == Phase.STARTING || phase == Phase.JOINING;
    int others = peers.live().size();
    NodeId arbiter = firstLineage.arbiter();
    if (others == 0) {
      if (!joining) {
        inheritOrCreateLineage();
      }
    } else if (misses < Math.min(others, MISSES_MAX) || firstLineage.exists()) {
      peers.random().ifPresent(this::requestEnrolment);
    } else if (!arbiter.equals(self.id())) {
      requestEnrolment(arbiter, true);
    } else if (firstLineage.tryPermit()) {
      inheritOrCreateLineage();
    } else {
      retry.set(true, RETRY_NANOS);
    }
  }

  private void requestEnrolment(NodeId peer) {
    requestEnrolment(peer, false);
  }

  private void requestEnrolment(NodeId peer, boolean wouldFound) {
    if (!requestInFlight && peers.isLive(peer)) {
      requestInFlight = true;
      Enrol request = new Enrol(self.name(), wouldFound);
      peers.call(peer, request, Welcome.class, this::onWelcome, () -> onFailed(peer));
    }
  }

  private void onWelcome(VersionVector peerVector, Welcome welcome) throws MalformedFrame {
    requestInFlight = false;
    if (welcome.lineage() == 0) {
      onDeclined(welcome.mayFound());
      return;
    }
    var _ = replica.merge(peerVector, welcome.rows(), false);
    misses = 0;
    if (!hasEstablishedLineage()) {
      adopt(welcome.lineage());
    }
  }

  private void onDeclined(boolean mayFound) {
    restartWait();
    if (mayFound && !firstLineage.exists()) {
      inheritOrCreateLineage();
    } else if (misses < MISSES_MAX) {
      misses++;
      onPeersChanged();
    } else {
      retry.set(true, RETRY_NANOS);
    }
  }

  /// Handles a failed enrolment request. It is retried immediately only if the peer is no longer
  /// live. A retry to the same peer could fail at once, and cause a busy loop.
  private void onFailed(NodeId peer) {
    requestInFlight = false;
    if (peers.isLive(peer)) {
      retry.set(true, RETRY_NANOS);
    } else {
      onPeersChanged();
    }
  }

  /// Stops waiting for a [Welcome]. Joins the lineage of the replica that enrolled this member, if
  /// there is one, and otherwise creates a new lineage.
  private void inheritOrCreateLineage() {
    if (hasEstablishedLineage()) {
      return;
    }
    long lineage = findInheritedLineage();
    if (lineage == 0) {
      lineage = localWriter.newUniqueId();
      host.trace(new LeaderlessTrace.LineageFounded());
      replica.lineage(lineage);
      enrol(self.name(), self.id());
      replica.retire(lineage, FIRST_EPOCH);
    }
    adopt(lineage);
  }

  /// Returns the lineage of the replica that enrolled this member, or 0. It is read from the
  /// roster, because that replica's [Welcome] may have been lost.
  private long findInheritedLineage() {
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
    lineageTimeout.cancel(true);
    List<Runnable> ready = List.copyOf(waiting);
    waiting.clear();
    ready.forEach(Runnable::run);
  }

  Welcome onEnrol(NodeId from, Enrol request) {
    if (!hasEstablishedLineage()
        || resigned
        || fence.isAway()
        || !localWriter.refusal().isEmpty()) {
      return new Welcome(0, List.of(), request.wouldFound() && firstLineage.tryPermit());
    }
    enrol(self.name(), self.id());
    enrol(request.name(), from);
    List<Key> both = List.of(Roster.key(self.name()), Roster.key(request.name()));
    return new Welcome(replica.lineage(), both.stream().map(replica::get).toList(), false);
  }

  /// Adds a member to the roster. If the same node id is listed under another name, the node has
  /// been renamed, and the old entry is removed.
  private void enrol(String name, NodeId id) {
    if (!roster.has(name, id)) {
      roster.namesOf(id).stream().filter(other -> !other.equals(name)).forEach(this::remove);
      writeEntry(name, id, Roster.value(id));
      host.trace(new LeaderlessTrace.ReplicaEnrolled(name));
    }
  }

  private void writeEntry(String name, NodeId id, byte[] value) {
    Key key = Roster.key(name);
    List<Dot> replaced = Roster.dots(replica.get(key), false);
    var _ = localWriter.apply(key, new Change.Replace(key.userKey(), replaced, value));
    recordMark(name, id);
  }

  /// Copies a member's mark to the roster, which outlasts the member list.
  private void recordMark(String name, NodeId id) {
    Member member = host.member(id);
    if (member != null && Mark.of(member) != roster.markOf(name)) {
      Key key = Roster.key(name);
      List<Dot> replaced = Roster.dots(replica.get(key), true);
      Change change =
          Mark.of(member) == Mark.NONE
              ? new Change.Discard(key.userKey(), replaced)
              : new Change.Replace(key.userKey(), replaced, Roster.marking(id, Mark.of(member)));
      var _ = localWriter.apply(key, change);
    }
  }

  /// Returns the mark of a member of the roster. If the roster records none, the member list fills
  /// in.
  Mark markOf(String name, NodeId id) {
    Mark recorded = roster.markOf(name);
    Member listed = recorded == Mark.NONE ? host.member(id) : null;
    return listed == null ? recorded : Mark.of(listed);
  }

  private boolean canWrite() {
    return replica.lineage() != 0 && localWriter.refusal().isEmpty();
  }

  // -------------------------------------------------------------------------------------- leaving

  Answer<Boolean> forget(String name) {
    NodeId id = roster.members().get(name);
    if (name.equals(self.name())) {
      resigned = true;
      resignedAtNanos = host.nowNanos();
    } else if (id != null && peers.isLive(id) && peers.name(id).equals(name)) {
      String reason = name + " is still running and would enrol again; stop it first";
      return Answer.refused(new Refusal(ErrorCode.FAILED_PRECONDITION, reason));
    }
    boolean listed = roster.idOf(name).isPresent() || deadUnenrolled().containsKey(name);
    if (listed) {
      remove(name);
      if (isKnown(name)) {
        whenWritable(() -> writeTombstone(name));
      }
    }
    return Answer.of(listed);
  }

  /// Marks a member as forgotten in the roster. Without this tombstone it would look like a new
  /// member that has yet to enrol, and quorums would still count it.
  private void writeTombstone(String name) {
    Key key = Roster.key(name);
    if (localWriter.refusal().isEmpty() && replica.get(key).siblings().isEmpty()) {
      var _ = localWriter.apply(key, new Change.Put(key.userKey(), Roster.tombstone()));
    }
  }

  private boolean isKnown(String name) {
    return host.members().stream()
        .anyMatch(member -> member.name().equals(name) && member.state() != MemberState.LEFT);
  }

  /// Returns the members that died, or were cut off, before they could enrol.
  Map<String, NodeId> deadUnenrolled() {
    Map<String, NodeId> dead = new TreeMap<>();
    for (Member member : peers.known()) {
      String name = member.name();
      if (member.state() == MemberState.DEAD
          && !roster.members().containsKey(name)
          && !roster.departed().contains(name)
          && !roster.forgotten().contains(name)) {
        dead.put(name, member.id());
      }
    }
    return dead;
  }

  /// Returns false if this member has removed itself from the roster, or cannot write.
  boolean mayDepart() {
    return !resigned
        && localWriter.refusal().isEmpty()
        && (replica.lineage() != 0 || misses < MISSES_MAX);
  }

  boolean hasDeparted() {
    return fence.isAway() && !roster.has(self.name(), self.id());
  }

  /// Marks this member as departed in the roster, at the end of its [HandOver]. A member without a
  /// lineage cannot write that mark, so it asks for a lineage instead. It cannot simply skip the
  /// mark, because another member may already have added it to the roster.
  ///
  /// @return whether the departure was recorded
  boolean depart() {
    if (replica.lineage() == 0) {
      enrolSelf();
      return false;
    }
    fence.setAway(true);
    writeEntry(self.name(), self.id(), Roster.departure(self.id()));
    host.trace(new LeaderlessTrace.ReplicaDeparted(self.name()));
    return true;
  }

  private void remove(String name) {
    erase(name);
    host.trace(new LeaderlessTrace.ReplicaForgotten(name));
  }

  private void erase(String name) {
    Key key = Roster.key(name);
    var _ = localWriter.apply(key, new Change.Delete(key.userKey()));
  }

  /// Warns if another member has removed this member from the roster, that is, if its entry
  /// disappears other than by a change from enrolled to departed or back.
  private void onChanged(List<Sibling> oldSiblings, Row row) {
    if (row.key().inRoster() && !resigned && row.key().equals(Roster.key(self.name()))) {
      byte[] departure = Roster.departure(self.id());
      byte[] writeOff = Roster.writeOff(self.id());
      boolean departed =
          row.siblings().stream()
              .map(Sibling::value)
              .anyMatch(now -> Arrays.equals(now, departure) || Arrays.equals(now, writeOff));
      boolean enrolled = roster.members().containsKey(self.name());
      boolean departureRemoved =
          wasRemoved(departure, oldSiblings, row) || wasRemoved(writeOff, oldSiblings, row);
      if (!departed
          && (wasRemoved(Roster.value(self.id()), oldSiblings, row)
              || (!enrolled && departureRemoved))) {
        host.trace(new LeaderlessTrace.ForgottenWhileAway());
      }
    }
  }

  /// Warns if a peer's side has retired writers without knowing of this member, for example because
  /// it had forgotten the member that enrolled this one. Updates that this member holds may then be
  /// lost, although their writers have counted them as sent.
  ///
  /// Call it before adopting the peer's cutoff, which a retirement's participants already have.
  void warnIfOverlooked(VersionVector theirs) {
    long cutoff = Math.max(replica.epochMin(), FIRST_EPOCH);
    if (theirs.floors().stream().allMatch(floor -> floor.epoch() <= cutoff)) {
      return;
    }
    List<Sibling> entry = replica.get(Roster.key(self.name())).siblings();
    if (!entry.isEmpty()
        && entry.stream().noneMatch(each -> theirs.covers(each.dot()))
        && replica.seen().dots().stream()
            .map(Dot::writer)
            .anyMatch(writer -> writer.epoch() >= cutoff && theirs.retired(writer))) {
      host.trace(new LeaderlessTrace.ForgottenWhileAway());
    }
  }

  private static boolean wasRemoved(byte[] value, List<Sibling> oldSiblings, Row row) {
    List<Dot> remainingDots = row.entry().dots();
    return oldSiblings.stream()
        .anyMatch(old -> Arrays.equals(old.value(), value) && !remainingDots.contains(old.dot()));
  }

  void onPeersChanged() {
    if (!waiting.isEmpty() && !requestInFlight) {
      acquireLineage();
    }
  }

  /// Returns the number of writers above which departed members lose their grace period. A rolling
  /// restart adds up to two writers for each member: one records its departure, and one its return.
  static int writersHighWatermark(int members) {
    return Math.min(2 * members + SURPLUS_WRITERS_MAX, Limits.WRITERS_MAX - SURPLUS_WRITERS_MAX);
  }

  void onPeriod() {
    resigned &= host.nowNanos() - resignedAtNanos < RESIGNATION_NANOS;
    if (replica.lineage() != 0 && !hasEstablishedLineage() && misses == MISSES_MAX) {
      // The replica that enrolled this member was lost before it could pass on its lineage's floor.
      inheritOrCreateLineage();
    } else if (needsEnrolment()) {
      peers.random().ifPresent(this::requestEnrolment);
    }
    if (roster.has(self.name(), self.id()) && canWrite()) {
      recordMark(self.name(), self.id());
    }
    followWriteOffs();
    int writers = replica.seen().dots().size();
    if (roster.departed().size() + writers - roster.size() > SURPLUS_MAX) {
      List<String> overdue = new ArrayList<>(roster.departed());
      if (writers <= writersHighWatermark(roster.size())) {
        overdue.removeAll(roster.departedAfter(host.wallMillis() - config.absenceMax().toMillis()));
      }
      overdue.forEach(this::forgetDeparted);
    }
    if (roster.forgotten().size() > TOMBSTONES_MAX) {
      roster.forgotten().stream()
          .filter(name -> !isKnown(name) && !isMarkNeeded(name))
          .toList()
          .forEach(this::erase);
    }
  }

  private void followWriteOffs() {
    Map<String, NodeId> everyone = roster.everyone();
    Set<NodeId> before = new TreeSet<>(writtenOff);
    writtenOff.clear();
    everyone.forEach(
        (name, id) -> {
          if (host.isWrittenOff(id)) {
            onWrittenOff(name, id);
            writtenOff.add(id);
          } else if (before.contains(id) && host.member(id) == null && roster.isWrittenOff(name)) {
            remove(name); // The record of the write-off has expired.
          }
        });
  }

  /// Time alone writes off a temporary member. Unless it has handed over, it may be writing behind
  /// a partition, so it only departs and [Retirement] keeps waiting for it, until the write-off
  /// expires.
  private void onWrittenOff(String name, NodeId id) {
    if (!roster.has(name, id) || markOf(name, id) != Mark.TEMPORARY) {
      if (!roster.isWrittenOff(name)) {
        remove(name);
      }
    } else if (canWrite()) {
      writeEntry(name, id, Roster.writeOff(id));
      host.trace(new LeaderlessTrace.ReplicaWrittenOff(name));
    } else if (replica.lineage() != 0) {
      remove(name); // The version vector is full, and only a retirement makes room.
    }
  }

  private void forgetDeparted(String name) {
    Key key = Roster.key(name);
    List<Dot> entry = Roster.dots(replica.get(key), false);
    var _ =
        localWriter.apply(
            key,
            isMarkNeeded(name)
                ? new Change.Discard(key.userKey(), entry)
                : new Change.Delete(key.userKey()));
    host.trace(new LeaderlessTrace.ReplicaForgotten(name));
  }

  /// Returns whether a former member's mark keeps the unmarked members from counting.
  private boolean isMarkNeeded(String name) {
    return roster.markOf(name) == Mark.LASTING
        && roster.members().keySet().stream()
                .filter(it -> roster.markOf(it) == Mark.LASTING)
                .count()
            < config.expected();
  }
}
