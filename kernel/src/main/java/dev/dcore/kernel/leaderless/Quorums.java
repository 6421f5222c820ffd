package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.leaderless.Message.CountedMember;
import dev.dcore.kernel.leaderless.Message.Exchange;
import dev.dcore.kernel.leaderless.Message.Rows;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.MalformedFrame;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Implements reads and writes at consistency levels above [Consistency#ONE], using the two phases
/// of Attiya, Bar-Noy and Dolev (ABD). The *fetch* phase reads rows from a quorum and merges them;
/// a row holds the values of one key. The *spread* phase writes the rows to a quorum. A write
/// changes the rows between the phases. A read skips the second phase if the quorum already agrees.
///
/// The quorum size is computed from the number of *counted* members. These are mainly the members
/// that have *enrolled* in the [Roster], the list of replicas. A member is no longer counted once
/// it has *departed*, that is, transferred its data to the others and stopped ([HandOver]).
///
/// The roster can change during a phase, so each phase has its own set of counted members. It adds
/// every member that this replica or a respondent counts. It never removes a member that departs,
/// because the answers it already has may predate the transfer of that member's data. If a smaller
/// quorum would suffice after the departure, the phase is *outdated* and starts over.
///
/// At most one [Exchange] per member is in flight, and it batches the keys of all waiting
/// operations.
final class Quorums {
  /// The delay before a failed exchange is retried or an outdated phase is restarted. Retrying is
  /// safe, because merging rows is idempotent.
  private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

  /// A key that a phase has yet to exchange with one member.
  ///
  /// @param last whether this is the phase's last key
  private record Item(Phase phase, Key key, boolean last) {}

  /// A member's copy of a row.
  private record Copy(VersionVector seen, Row row) {}

  private final Host host;
  private final Member self;
  private final Replica replica;
  private final Roster roster;
  private final Peers peers;
  private final Fence fence;
  private final Enrolment enrolment;
  private final LeaderlessConfig config;
  private final Timers<Phase> deadlines;
  private final Timers<Phase> restarts;
  private final Timers<Link> retries;
  private final Set<Phase> phases = new LinkedHashSet<>();
  private final Map<NodeId, Link> links = new LinkedHashMap<>();

  private @Nullable List<Member> cachedLiveMembers;
  private long cachedRosterChanges;
  private Set<String> counted = new LinkedHashSet<>();

  Quorums(
      Host host,
      Member self,
      Replica replica,
      Roster roster,
      Peers peers,
      Fence fence,
      Enrolment enrolment,
      LeaderlessConfig config) {
    this.host = host;
    this.self = self;
    this.replica = replica;
    this.roster = roster;
    this.peers = peers;
    this.fence = fence;
    this.enrolment = enrolment;
    this.config = config;
    this.deadlines = host.timers(Phase::fail);
    this.restarts = host.timers(Phase::restart);
    this.retries = host.timers(Link::resume);
    roster.observe(this::onRosterChanged);
  }

  // ------------------------------------------------------------------------------------- counting

  /// Returns the names of the counted members, whether or not they are running. These are the
  /// members in the roster, plus known members that have not enrolled yet. The returned set is
  /// never modified; a change creates a new set.
  @SuppressWarnings("ReferenceEquality") // Peers replaces the list whenever a member changes.
  Set<String> counted() {
    if (cachedLiveMembers != peers.live() || cachedRosterChanges != roster.changes()) {
      cachedLiveMembers = peers.live();
      cachedRosterChanges = roster.changes();
      counted = new LinkedHashSet<>(roster.members().keySet());
      counted.addAll(enrolment.deadUnenrolled().keySet());
      cachedLiveMembers.forEach(this::countUnlessDeparted);
      countUnlessDeparted(self);
    }
    return counted;
  }

  private void countUnlessDeparted(Member member) {
    if (!roster.hasDeparted(member.name(), member.id())) {
      counted.add(member.name());
    }
  }

  /// Returns the members that a peer must count if it uses this replica's answer. They are this
  /// member, the members in its roster, and any departed member whose departure is missing from the
  /// peer's version vector.
  List<CountedMember> countedFor(VersionVector theirs) {
    Set<String> names = new LinkedHashSet<>(roster.members().keySet());
    names.add(self.name());
    names.addAll(roster.departuresUnknownTo(theirs));
    return names.stream().map(CountedMember::new).toList();
  }

  /// Returns whether all the given members, other than the local one, are counted.
  boolean countsAll(List<CountedMember> members) {
    return members.stream()
        .map(CountedMember::name)
        .allMatch(name -> name.equals(self.name()) || counted().contains(name));
  }

  int replicas() {
    return Math.max(config.replicasMin(), counted().size());
  }

  /// Returns the size of a majority once this member has departed.
  int majorityOfOthers() {
    return Consistency.MAJORITY.required(Math.max(config.replicasMin(), others()));
  }

  boolean knowsOthers() {
    return others() > 0 || !roster.departed().isEmpty();
  }

  private int others() {
    return counted().size() - (counted().contains(self.name()) ? 1 : 0);
  }

  /// Returns the number of members among which a row's size limit is divided (see [Allowance]).
  /// Recently departed members are included, because they may restart and write before they have
  /// caught up.
  int writers() {
    long sinceMillis = host.wallMillis() - config.absenceMax().toMillis();
    return Math.max(replicas(), 1 + others() + roster.departedAfter(sinceMillis).size());
  }

  // --------------------------------------------------------------------------------------- phases

  /// Runs the fetch phase, which reads the keys from a quorum and merges the rows into this
  /// replica.
  ///
  /// @param then the callback for success. It receives the completed phase, from which it can start
  ///   the spread phase.
  /// @param failed the callback for failure. It receives a message that says why no quorum was
  ///   reached.
  void fetch(
      List<Key> keys,
      Consistency level,
      long deadlineNanos,
      Consumer<Phase> then,
      Consumer<String> failed) {
    Phase phase = new Phase(keys, level, deadlineNanos, false, then, failed);
    int running = 1 + peers.live().size();
    if (running < phase.required()) {
      failed.accept(phase.describeShortage(running, "can be reached"));
    } else {
      phase.begin();
    }
  }

  /// Times out all fetch phases now. Their operations have had no effect.
  void failFetches() {
    phases.stream().filter(phase -> !phase.isSpread).toList().forEach(Phase::fail);
  }

  /// Rechecks the waiting phases after a membership change, and sends their requests to any new
  /// members.
  void onPeersChanged() {
    links.values().removeIf(link -> !peers.isLive(link.member));
    List.copyOf(phases).forEach(Phase::check);
    if (!phases.isEmpty()) {
      for (Member member : peers.live()) {
        if (!links.containsKey(member.id())) {
          List.copyOf(phases).forEach(phase -> phase.ask(member));
        }
      }
    }
  }

  /// Makes every running phase count a member whose roster entry has changed. This applies even if
  /// the member has departed, because it may have returned briefly and taken part in a quorum. This
  /// method is called in the middle of a merge, so it must not complete a phase.
  private void onRosterChanged(String name) {
    for (Phase phase : phases) {
      phase.count(List.of(name));
      phase.restartIfOutdated();
    }
  }

  Rows onExchange(VersionVector theirs, Exchange request) throws MalformedFrame {
    var _ = replica.merge(theirs, request.rows(), true);
    List<Row> rows = new ArrayList<>();
    int bytes = 0;
    for (int i = 0; i < request.wanted().size() && bytes < Message.ROWS_BYTES; i++) {
      rows.add(replica.get(request.wanted().get(i)));
      bytes += rows.getLast().bytes();
    }
    return new Rows(rows, countedFor(theirs));
  }

  /// One phase of one operation. It asks all running members and waits for the fastest.
  final class Phase {
    private final List<Key> keys;
    private final Consistency level;
    private final long deadlineNanos;
    private final boolean isSpread;
    private final Consumer<Phase> then;
    private final Consumer<String> failed;

    /// Maps the name of each other member that has answered to its copy of the last key's row. The
    /// copy is null for an answer to a spread request.
    private final Map<String, @Nullable Copy> answered = new LinkedHashMap<>();

    /// The size of the largest roster among the respondents. Release 0.3 reports only the size, not
    /// the names.
    private int largestRosterSize;

    /// The members that this phase counts. The set is shared with other phases, so it is replaced
    /// and never modified.
    private Set<String> names = counted();

    private boolean outdated;

    private Phase(
        List<Key> keys,
        Consistency level,
        long deadlineNanos,
        boolean isSpread,
        Consumer<Phase> then,
        Consumer<String> failed) {
      this.keys = keys;
      this.level = level;
      this.deadlineNanos = deadlineNanos;
      this.isSpread = isSpread;
      this.then = then;
      this.failed = failed;
    }

    /// Sends this replica's rows until a quorum has saved them.
    void spread(Runnable done, Consumer<String> onFailure) {
      writeBack(done, onFailure).begin();
    }

    /// Read repair: like [#spread] for a single key, but skips the members that are already up to
    /// date.
    void repair(Runnable done, Consumer<String> onFailure) {
      Phase writeBack = writeBack(done, onFailure);
      Row ours = replica.get(keys.getFirst());
      VersionVector context = replica.seen().join(ours.residual());
      answered.forEach(
          (name, copy) -> {
            if (copy != null
                && ours.hasSameDotsAs(copy.row().siblings())
                && copy.seen().join(copy.row().residual()).covers(context)) {
              writeBack.answered.put(name, copy);
            }
          });
      writeBack.begin();
    }

    private Phase writeBack(Runnable done, Consumer<String> onFailure) {
      Phase writeBack = new Phase(keys, level, deadlineNanos, true, _ -> done.run(), onFailure);
      writeBack.largestRosterSize = largestRosterSize;
      writeBack.names = names;
      return writeBack;
    }

    private void begin() {
      phases.add(this);
      check();
      if (isPending()) {
        deadlines.set(this, Math.max(0, deadlineNanos - host.nowNanos()));
        peers.live().forEach(this::ask);
      }
    }

    private void ask(Member member) {
      if (!answered.containsKey(member.name())) {
        links.computeIfAbsent(member.id(), _ -> new Link(member)).add(this);
      }
    }

    private boolean isPending() {
      return phases.contains(this);
    }

    @SuppressWarnings("ReferenceEquality") // A fast path that skips containsAll.
    private void count(Collection<String> more) {
      if (more != names && !names.containsAll(more)) {
        names = new LinkedHashSet<>(names);
        names.addAll(more);
      }
    }

    private int configured() {
      return Math.max(config.replicasMin(), Math.max(names.size(), largestRosterSize));
    }

    // Returns the number of answers so far. This replica counts as one unless it is fenced off from
    // quorums, because it is stopping or has not caught up since it departed.
    private int votes() {
      return answered.size() + (fence.excludesFromQuorums() ? 0 : 1);
    }

    private int required() {
      return level.required(configured());
    }

    private void onAnswered(Link link, @Nullable Copy copy, List<String> theirs) {
      if (isPending()) {
        count(theirs);
        count(List.of(link.name));
        answered.put(link.name, copy);
        largestRosterSize = Math.max(largestRosterSize, peers.rosterSizeOf(link.member));
        check();
      }
    }

    private void check() {
      count(counted());
      if (votes() < required()) {
        restartIfOutdated();
      } else if (end()) {
        then.accept(this);
      }
    }

    private void restartIfOutdated() {
      if (!outdated && isPending() && votes() >= level.required(replicas())) {
        outdated = true;
        restarts.set(this, RETRY_NANOS);
      }
    }

    private void restart() {
      if (end()) {
        new Phase(keys, level, deadlineNanos, isSpread, then, failed).begin();
      }
    }

    private void fail() {
      if (end()) {
        failed.accept(describeShortage(votes(), "answered in time"));
      }
    }

    private boolean end() {
      deadlines.cancel(this);
      if (outdated) {
        restarts.cancel(this);
      }
      return phases.remove(this);
    }

    private String describeShortage(int found, String outcome) {
      return "consistency %s needs %s of %s replicas, but only %s %s%s"
          .formatted(level, required(), configured(), found, outcome, hint());
    }

    private String hint() {
      if (fence.excludesFromQuorums()) {
        return " (this member is stopping, or has yet to catch up with a majority)";
      }
      return 1 + peers.live().size() < counted().size()
          ? " (`dcore write-off` stops counting a member that is permanently lost)"
          : "";
    }
  }

  /// The queue of items for one member.
  private final class Link {
    private final NodeId member;
    private final String name;
    private final Deque<Item> queue = new ArrayDeque<>();
    private boolean busy;

    Link(Member member) {
      this.member = member.id();
      this.name = member.name();
    }

    void add(Phase phase) {
      // Drop the items of finished phases. Otherwise they would pile up while the member does not
      // answer.
      while (!queue.isEmpty() && !queue.getFirst().phase().isPending()) {
        queue.removeFirst();
      }
      for (int i = 0; i < phase.keys.size(); i++) {
        queue.add(new Item(phase, phase.keys.get(i), i == phase.keys.size() - 1));
      }
      if (!busy) {
        resume();
      }
    }

    void resume() {
      List<Item> items = new ArrayList<>();
      List<Row> rows = new ArrayList<>();
      List<Key> wanted = new ArrayList<>();
      int bytes = 0;
      while (!queue.isEmpty() && items.size() < Message.ITEMS_MAX && bytes < Message.ROWS_BYTES) {
        Item item = queue.removeFirst();
        if (item.phase().isPending()) {
          items.add(item);
          if (item.phase().isSpread) {
            rows.add(replica.get(item.key()));
            bytes += rows.getLast().bytes();
          } else {
            wanted.add(item.key());
            bytes += item.key().bytes().length;
          }
        }
      }
      busy = !items.isEmpty();
      if (busy) {
        peers.call(
            member,
            new Exchange(rows, wanted),
            Rows.class,
            (theirs, reply) -> onRows(items, wanted, theirs, reply),
            () -> onFailed(items));
      }
    }

    private void onRows(List<Item> items, List<Key> wanted, VersionVector theirs, Rows reply)
        throws MalformedFrame {
      List<Row> rows = reply.rows();
      List<Key> returned = rows.stream().map(Row::key).toList();
      if (returned.size() > wanted.size()
          || returned.isEmpty() != wanted.isEmpty()
          || !returned.equals(wanted.subList(0, returned.size()))) {
        throw new MalformedFrame("the returned rows do not match the requested keys");
      }
      var _ = replica.merge(theirs, rows, true);
      List<Item> unanswered = new ArrayList<>();
      List<String> names = reply.counted().stream().map(CountedMember::name).toList();
      int fetched = 0;
      for (Item item : items) {
        if (!item.phase().isSpread && fetched == rows.size()) {
          unanswered.add(item);
        } else {
          Copy copy = item.phase().isSpread ? null : new Copy(theirs, rows.get(fetched++));
          if (item.last()) {
            item.phase().onAnswered(this, copy, names);
          }
        }
      }
      unanswered.reversed().forEach(queue::addFirst);
      resume();
    }

    private void onFailed(List<Item> items) {
      items.reversed().forEach(queue::addFirst);
      retries.set(this, RETRY_NANOS);
    }
  }
}
