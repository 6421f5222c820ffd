package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.marks.Mark;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.leaderless.Census.Shortage;
import dev.dcore.kernel.leaderless.Message.CountedMember;
import dev.dcore.kernel.leaderless.Message.Exchange;
import dev.dcore.kernel.leaderless.Message.Rows;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import dev.dcore.kernel.transport.MalformedFrame;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Implements reads and writes at consistency levels above [Consistency#ONE], using the two phases
/// of Attiya, Bar-Noy and Dolev (ABD). The *fetch* phase reads rows from a quorum and merges them;
/// a row holds the values of one key. The *spread* phase writes the rows to a quorum. A write
/// changes the rows between the phases. A read skips the second phase if the quorum already agrees.
///
/// Quorum sizes follow from a [Census] of the configured replicas. These are mainly the members
/// that have *enrolled* in the [Roster], the list of replicas. A member is no longer among them
/// once it has *departed*, that is, transferred its data to the others and stopped ([HandOver]).
///
/// The roster can change during a phase, so each phase has its own census. It adds every member
/// that this replica or a respondent has configured. It never removes a member that departs,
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
  private final BooleanSupplier lacksVoters;
  private final Timers<Phase> deadlines;
  private final Timers<Phase> restarts;
  private final Timers<Link> retries;
  private final Set<Phase> phases = new LinkedHashSet<>();
  private final Map<NodeId, Link> links = new LinkedHashMap<>();

  private @Nullable List<Member> cachedLiveMembers;
  private long cachedRosterChanges;
  private @Nullable Census census;

  /// Whether the census depends on [#lacksVoters], and what that was when it was taken.
  private boolean knowsNoVoter;

  private boolean cachedLacksVoters;

  Quorums(
      Host host,
      Member self,
      Replica replica,
      Roster roster,
      Peers peers,
      Fence fence,
      Enrolment enrolment,
      LeaderlessConfig config,
      BooleanSupplier lacksVoters) {
    this.lacksVoters = lacksVoters;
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

  /// Returns the configured replicas, whether or not they are running. These are the members in the
  /// roster, plus known members that have not enrolled yet.
  @SuppressWarnings("ReferenceEquality") // Peers replaces the list whenever a member changes.
  Census census() {
    if (census == null
        || cachedLiveMembers != peers.live()
        || cachedRosterChanges != roster.changes()
        || (knowsNoVoter && cachedLacksVoters != lacksVoters.getAsBoolean())) {
      cachedLiveMembers = peers.live();
      cachedRosterChanges = roster.changes();
      census = takeCensus();
    }
    return census;
  }

  private Census takeCensus() {
    Map<String, NodeId> dead = enrolment.deadUnenrolled();
    Set<String> names = new LinkedHashSet<>(roster.members().keySet());
    names.addAll(dead.keySet());
    // Later sources of marks override earlier ones. A member that left before the first update is
    // only in the member list.
    Map<String, Mark> marks = new LinkedHashMap<>();
    for (Member member : host.members()) {
      if (member.state() == MemberState.LEFT
          && !host.isWrittenOff(member.id())
          && !roster.forgotten().contains(member.name())) {
        marks.put(member.name(), Mark.of(member));
      }
    }
    dead.forEach((name, id) -> marks.put(name, enrolment.markOf(name, id)));
    roster.everyone().forEach((name, id) -> marks.put(name, enrolment.markOf(name, id)));
    for (Member member : running()) {
      marks.put(member.name(), Mark.of(member));
      if (!roster.hasDeparted(member.name(), member.id())) {
        names.add(member.name());
      }
    }
    knowsNoVoter = config.voters() > 0 && marks.values().stream().noneMatch(Mark::mayVote);
    cachedLacksVoters = knowsNoVoter && lacksVoters.getAsBoolean();
    return new Census(config.given(marks.values(), lacksVoters), names, marks);
  }

  private List<Member> running() {
    List<Member> running = new ArrayList<>(peers.live());
    running.add(self);
    return running;
  }

  /// Returns why the running members cannot form a quorum, or null if they can.
  @Nullable Shortage shortageOfRunning(Consistency level) {
    return census().shortage(level, running().stream().map(Member::name).toList(), 0, false);
  }

  /// Returns the members that a peer must count if it uses this replica's answer. They are this
  /// member, the members in its roster, and any departed member whose departure is missing from the
  /// peer's version vector.
  List<CountedMember> countedFor(VersionVector theirs) {
    Set<String> names = new LinkedHashSet<>(roster.members().keySet());
    names.add(self.name());
    names.addAll(roster.departuresUnknownTo(theirs));
    return names.stream().map(this::counted).toList();
  }

  private CountedMember counted(String name) {
    return new CountedMember(name, Roster.code(census().markOf(name)));
  }

  /// Returns whether all the given members, other than the local one, are configured.
  boolean countsAll(List<CountedMember> members) {
    return members.stream()
        .map(CountedMember::name)
        .allMatch(name -> name.equals(self.name()) || census().names().contains(name));
  }

  boolean knowsOthers() {
    return others() > 0 || !roster.departed().isEmpty();
  }

  private int others() {
    Set<String> names = census().names();
    return names.size() - (names.contains(self.name()) ? 1 : 0);
  }

  /// Returns the number of members among which a row's size limit is divided (see [Allowance]).
  /// Members that have recently handed over are included, because they may restart and write before
  /// they have caught up.
  int writers() {
    long sinceMillis = host.wallMillis() - config.absenceMax().toMillis();
    List<String> absent = new ArrayList<>(roster.departedAfter(sinceMillis));
    absent.removeIf(roster::isWrittenOff);
    return Math.max(census().replicas(), 1 + others() + absent.size());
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
    Shortage shortage = shortageOfRunning(level);
    if (shortage == null) {
      new Phase(keys, level, deadlineNanos, false, then, failed).begin();
    } else {
      failed.accept(describe(level, shortage, "can be reached"));
    }
  }

  private String describe(Consistency level, Shortage shortage, String outcome) {
    return "consistency %s needs %s of %s replicas%s, but only %s %s%s"
        .formatted(
            level,
            shortage.required(),
            shortage.configured(),
            shortage.countingOnly() ? " that count" : "",
            shortage.found(),
            outcome,
            hint(shortage));
  }

  private String hint(Shortage shortage) {
    if (fence.excludesFromQuorums()) {
      return " (this member is stopping, or has yet to catch up with a majority)";
    }
    Set<String> absent = new LinkedHashSet<>(census().names());
    running().forEach(member -> absent.remove(member.name()));
    return shortage.countingOnly() || !absent.isEmpty()
        ? " (`dcore write-off` stops counting a member that is permanently lost)"
        : "";
  }

  /// Times out all fetch phases now. Their operations have had no effect.
  void failFetches() {
    phases.stream().filter(phase -> !phase.isSpread).toList().forEach(Phase::fail);
  }

  /// Called when this member takes part in a [Retirement] of the writers before this epoch. That
  /// retirement collects their updates from this replica, including those that are still in flight.
  ///
  /// @param theirs the version vector of the member that retires them
  void onCollecting(long epoch, VersionVector theirs) {
    for (Phase phase : List.copyOf(phases)) {
      Writer writer = phase.uncollected;
      if (writer != null
          && writer.epoch() < epoch
          && !theirs.retired(writer)
          && phase.isPending()) {
        phase.uncollected = null;
        phase.check();
      }
    }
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
      phase.census = phase.census.with(List.of(counted(name)));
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

    private Census census = census();

    /// Whether a respondent that counts has completed its first copy of the data.
    private boolean hasSource;

    /// The writer of the update that this phase spreads, until a retirement promises to collect it.
    private @Nullable Writer uncollected;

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
    ///
    /// @param writer the writer of the update, or null if it only removes values
    void spread(@Nullable Writer writer, Runnable done, Consumer<String> onFailure) {
      Phase writeBack = writeBack(done, onFailure);
      writeBack.uncollected = writer;
      writeBack.begin();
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
      writeBack.census = census;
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

    /// Returns who has answered so far. That includes this replica, unless it is fenced off from
    /// quorums because it is stopping or has not caught up since it departed.
    private List<String> respondents() {
      List<String> names = new ArrayList<>(answered.keySet());
      if (!fence.excludesFromQuorums()) {
        names.add(self.name());
      }
      return names;
    }

    /// Returns whether a majority of the counting replicas is not enough, for one of two reasons:
    ///
    /// - A member of release 0.6 or earlier runs. Its majorities may contain no counting replica.
    /// - The counting respondents are all new and still empty, and others have yet to answer.
    private boolean needsMajorityOfAll() {
      if (census.allCount()) {
        return false;
      }
      boolean isSource = census.counts(self.name()) && !replica.seen().floors().isEmpty();
      return links.values().stream().anyMatch(link -> link.ignoresMarks)
          || (!isSpread
              && !isSource
              && !hasSource
              && !peers.live().stream().allMatch(each -> answered.containsKey(each.name())));
    }

    private @Nullable Shortage shortage() {
      return census.shortage(level, respondents(), largestRosterSize, needsMajorityOfAll());
    }

    private void onAnswered(Link link, @Nullable Copy copy, List<CountedMember> theirs) {
      if (isPending()) {
        census = census.join(census()).with(theirs).with(List.of(counted(link.name)));
        answered.put(link.name, copy);
        hasSource |= copy != null && census.counts(link.name) && !copy.seen().floors().isEmpty();
        largestRosterSize = Math.max(largestRosterSize, peers.rosterSizeOf(link.member));
        check();
      }
    }

    private void check() {
      census = census.join(census());
      if (shortage() != null) {
        restartIfOutdated();
      } else if (!mayBeDiscarded() && end()) {
        then.accept(this);
      }
    }

    /// Returns whether a retirement that does not wait for this member has closed the update's
    /// writer. A respondent may then have received the update too late to keep it.
    private boolean mayBeDiscarded() {
      return uncollected != null
          && (uncollected.epoch() < replica.epochMin() || replica.seen().retired(uncollected));
    }

    private void restartIfOutdated() {
      if (!outdated
          && isPending()
          && census().shortage(level, respondents(), 0, needsMajorityOfAll()) == null) {
        outdated = true;
        restarts.set(this, RETRY_NANOS);
      }
    }

    private void restart() {
      if (end()) {
        Phase again = new Phase(keys, level, deadlineNanos, isSpread, then, failed);
        again.uncollected = uncollected;
        again.begin();
      }
    }

    private void fail() {
      if (end()) {
        Shortage shortage = shortage();
        failed.accept(
            shortage == null
                ? "consistency " + level + " was not reached in time"
                : describe(level, shortage, "answered in time"));
      }
    }

    private boolean end() {
      deadlines.cancel(this);
      if (outdated) {
        restarts.cancel(this);
      }
      return phases.remove(this);
    }
  }

  /// The queue of items for one member.
  private final class Link {
    private final NodeId member;
    private final String name;
    private final Deque<Item> queue = new ArrayDeque<>();
    private boolean busy;
    private boolean ignoresMarks;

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
      ignoresMarks = reply.ignoresMarks();
      int fetched = 0;
      for (Item item : items) {
        if (!item.phase().isSpread && fetched == rows.size()) {
          unanswered.add(item);
        } else {
          Copy copy = item.phase().isSpread ? null : new Copy(theirs, rows.get(fetched++));
          if (item.last()) {
            item.phase().onAnswered(this, copy, reply.counted());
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
