package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.kernel.internal.protocols.crdt.Census.Shortage;
import dev.dcore.kernel.internal.protocols.crdt.Message.CountedMember;
import dev.dcore.kernel.internal.protocols.crdt.Message.Exchange;
import dev.dcore.kernel.internal.protocols.crdt.Message.Rows;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
/// In a cluster with a store, a majority is instead one of each of the [VoterSets]. A phase starts
/// over when a new set becomes complete, because its answers may predate the voters' copies.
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

  /// @param copy the member's copy of the last key's row, or null in a spread phase
  private record Reply(Member member, @Nullable Copy copy) {}

  private final Host host;
  private final Member self;
  private final Replica replica;
  private final Roster roster;
  private final Peers peers;
  private final Fence fence;
  private final Enrolment enrolment;
  private final LeaderlessConfig config;
  private final VoterSets voters;
  private final BooleanSupplier hasReachedSeeds;
  private final Timers<Phase> deadlines;
  private final Timers<Phase> restarts;
  private final Timers<Link> retries;
  private final Set<Phase> phases = new LinkedHashSet<>();
  private final Map<NodeId, Link> links = new LinkedHashMap<>();

  /// The names of the replicas whose last reply [ignored marks][Rows#ignoresMarks].
  private final Set<String> ignoringMarks = new LinkedHashSet<>();

  private @Nullable List<Member> cachedLiveMembers;
  private long cachedRosterChanges;
  private @Nullable VoterList cachedVoters;
  private @Nullable Census census;
  private boolean reachedSeeds;

  Quorums(
      Host host,
      Member self,
      Replica replica,
      Roster roster,
      Peers peers,
      Fence fence,
      Enrolment enrolment,
      LeaderlessConfig config,
      VoterSets voters,
      BooleanSupplier hasReachedSeeds) {
    this.voters = voters;
    this.hasReachedSeeds = hasReachedSeeds;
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
  @SuppressWarnings("ReferenceEquality") // The lists are replaced whenever they change.
  Census census() {
    if (census == null
        || cachedLiveMembers != peers.live()
        || cachedRosterChanges != roster.changes()
        || cachedVoters != voters.ofStore()) {
      cachedLiveMembers = peers.live();
      cachedRosterChanges = roster.changes();
      cachedVoters = voters.ofStore();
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
    // A learner that died before the first update must not block it, unless a peer counts it.
    dead.forEach(
        (name, id) ->
            marks.put(
                name,
                voters.isLearner(id) && !peers.anyIgnoresVoters()
                    ? Mark.TEMPORARY
                    : enrolment.markOf(name, id)));
    roster.everyone().forEach((name, id) -> marks.put(name, enrolment.markOf(name, id)));
    for (Member member : running()) {
      marks.put(member.name(), Mark.of(member));
      if (!roster.hasDeparted(member.name(), member.id())) {
        names.add(member.name());
      }
    }
    return new Census(config, names, marks);
  }

  private List<Member> running() {
    List<Member> running = new ArrayList<>(peers.live());
    running.add(self);
    return running;
  }

  List<NodeId> runningIds() {
    return running().stream().map(Member::id).toList();
  }

  /// Returns why the running members cannot form a quorum, or null if they can.
  @Nullable Shortage shortageOfRunning(Consistency level) {
    return shortage(census(), level, running(), false);
  }

  private @Nullable Shortage shortage(
      Census replicas, Consistency level, List<Member> present, boolean majorityOfAll) {
    Shortage shortage = null;
    if (voters.complete() == null) {
      shortage =
          replicas.shortage(level, present.stream().map(Member::name).toList(), majorityOfAll);
    } else if (!level.equals(Consistency.MAJORITY)) {
      shortage = replicas.shortageOfAll(level, present.size());
    }
    return shortage == null && voters.knowsVoters() && replicas.overlapsMajorities(level)
        ? voters.shortage(level, present.stream().map(Member::id).toList())
        : shortage;
  }

  /// Returns whether these other members are a majority once this one has departed.
  boolean canReplaceSelf(Collection<Member> others) {
    if (voters.complete() != null) {
      return voters.shortage(Consistency.MAJORITY, others.stream().map(Member::id).toList())
          == null;
    }
    return census().countAmong(others.stream().map(Member::name).toList())
        >= census().majorityWithout(self.name());
  }

  /// Returns what this member must learn before it can know who counts, or null if nothing. A
  /// member that expects a store waits for its voters, unless the cluster can have none. Any other
  /// member must have met the cluster that its seeds name.
  private @Nullable String unknown() {
    if (voters.knowsVoters()) {
      // Until the first set is complete, a partition could leave the voters without a quorum.
      return voters.complete() == null && !peers.anyIgnoresVoters() ? "the first voters" : null;
    }
    if (config.voters() > 0 && census().hasMemberThatMayVote()) {
      return peers.anyIgnoresVoters() ? null : "the store's voters";
    }
    if (config.voters() == 0 && (knowsOthers() || !roster.forgotten().isEmpty())) {
      return null;
    }
    reachedSeeds = reachedSeeds || hasReachedSeeds.getAsBoolean();
    return reachedSeeds ? null : "its seeds";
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
    return "consistency %s needs %s of %s %s, but only %s %s%s"
        .formatted(
            level,
            shortage.required(),
            shortage.configured(),
            shortage.of(),
            shortage.found(),
            outcome,
            hint(shortage));
  }

  private String hint(Shortage shortage) {
    if (fence.excludesFromQuorums()) {
      return " (this member is stopping, or has yet to catch up with a majority)";
    }
    if (shortage.of().equals(Shortage.VOTERS)) {
      return " (`dcore voters` lists them)";
    }
    Set<String> absent = new LinkedHashSet<>(census().names());
    running().forEach(member -> absent.remove(member.name()));
    return !shortage.of().equals(Shortage.REPLICAS) || !absent.isEmpty()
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
    links.values().removeIf(link -> !peers.isLive(link.member.id()));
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

    /// The other members that have answered, by name.
    private final Map<String, Reply> answered = new LinkedHashMap<>();

    private final @Nullable VoterSet completeAtStart = voters.complete();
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
          (name, reply) -> {
            Copy copy = reply.copy();
            if (copy != null
                && ours.hasSameDotsAs(copy.row().siblings())
                && copy.seen().join(copy.row().residual()).covers(context)) {
              writeBack.answered.put(name, reply);
            }
          });
      writeBack.begin();
    }

    /// Whether this replica alone was the quorum.
    boolean isLocal() {
      return answered.isEmpty();
    }

    private Phase writeBack(Runnable done, Consumer<String> onFailure) {
      Phase writeBack = new Phase(keys, level, deadlineNanos, true, _ -> done.run(), onFailure);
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
    private List<Member> respondents() {
      List<Member> members = new ArrayList<>(answered.size() + 1);
      answered.values().forEach(reply -> members.add(reply.member()));
      if (!fence.excludesFromQuorums()) {
        members.add(self);
      }
      return members;
    }

    /// Returns whether a majority of the counting replicas is not enough, for one of two reasons:
    ///
    /// - A replica ignores marks. Its majorities may contain no counting replica, and it may be
    ///   running behind a partition.
    /// - The counting respondents are all new and still empty, and others have yet to answer.
    private boolean needsMajorityOfAll() {
      if (census.allCount() || voters.complete() != null) {
        return false;
      }
      boolean isSource = census.counts(self.name()) && !replica.seen().floors().isEmpty();
      return ignoringMarks.stream().anyMatch(census.names()::contains)
          || (!isSpread
              && !isSource
              && !hasSource
              && !peers.live().stream().allMatch(each -> answered.containsKey(each.name())));
    }

    private @Nullable Shortage shortage() {
      return Quorums.this.shortage(census, level, respondents(), needsMajorityOfAll());
    }

    private void onAnswered(Link link, @Nullable Copy copy, List<CountedMember> theirs) {
      if (isPending()) {
        census = census.join(census()).with(theirs).with(List.of(counted(link.name)));
        answered.put(link.name, new Reply(link.member, copy));
        hasSource |= copy != null && census.counts(link.name) && !copy.seen().floors().isEmpty();
        check();
      }
    }

    private void check() {
      census = census.join(census());
      if (!Objects.equals(completeAtStart, voters.complete())) {
        restartIn(0);
      } else if (shortage() != null) {
        restartIfOutdated();
      } else if (!mayBeDiscarded() && !awaitsCluster() && end()) {
        then.accept(this);
      }
    }

    private boolean awaitsCluster() {
      return census.overlapsMajorities(level) && unknown() != null;
    }

    /// Returns whether a retirement that does not wait for this member has closed the update's
    /// writer. A respondent may then have received the update too late to keep it.
    private boolean mayBeDiscarded() {
      return uncollected != null
          && (uncollected.epoch() < replica.epochMin() || replica.seen().retired(uncollected));
    }

    private void restartIfOutdated() {
      if (Quorums.this.shortage(census(), level, respondents(), needsMajorityOfAll()) == null) {
        restartIn(RETRY_NANOS);
      }
    }

    private void restartIn(long nanos) {
      if (!outdated && isPending()) {
        outdated = true;
        restarts.set(this, nanos);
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
        if (shortage != null) {
          failed.accept(describe(level, shortage, "answered in time"));
        } else if (awaitsCluster()) {
          failed.accept(
              "%s cannot tell who counts for consistency %s, because it has not heard from %s"
                  .formatted(self.name(), level, unknown()));
        } else {
          failed.accept("consistency " + level + " was not reached in time");
        }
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
    private final Member member;
    private final String name;
    private final Deque<Item> queue = new ArrayDeque<>();
    private boolean busy;

    Link(Member member) {
      this.member = member;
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
            member.id(),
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
      if (reply.ignoresMarks()) {
        ignoringMarks.add(name);
      } else {
        ignoringMarks.remove(name);
      }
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
