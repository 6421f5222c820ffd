package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.limits.Handshakes;
import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a replica's initial sync. An empty replica must find out whether the cluster has no data,
/// or has data that it has not copied yet.
///
/// A replica is *complete* once it no longer needs this sync, and until then [calls wait][#admit].
/// A replica that starts with data is complete at once. An empty replica queries the members after
/// it has joined, and pulls from those that have data. It becomes complete when it has pulled from
/// a complete member, or when no member has data that it lacks.
///
/// Unreachable seeds and former members may have data too, so no timeout ends the wait for them.
/// Only a complete member can answer in their place, or a majority of the store's voters.
///
/// An incomplete replica may hold gossip's early writes, and rows of other incomplete replicas. It
/// marks its data as *partial* on disk, so that a restart does not make it complete.
///
/// A replica stays inactive until it is first used, and neither side of a query activates it.
///
/// ```text
///   request   empty
///   reply     1 byte of flags: HAS_DATA (1), COMPLETE (2)
/// ```
final class FirstCopy {
  static final String SUBJECT = "dcore.crdt.copy";

  private static final int HAS_DATA = 1;
  private static final int COMPLETE = 2;

  /// The number of members that are queried at once. If one of them is complete and none has data,
  /// the rest of the cluster is not queried.
  private static final int SAMPLE = 3;

  /// Up to this many other members, it is cheap for each to query all.
  private static final int FEW = 6;

  /// The pause between polls. It grows by a tenth each time, because a wait may last for days.
  private static final long POLL_NANOS_MIN = Duration.ofMillis(50).toNanos();

  private static final long POLL_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  private static final long QUERY_TIMEOUT_NANOS = Handshakes.TIMEOUT.toNanos();

  /// After this time a member counts as tried, but nobody is asked in its place.
  private static final long SLOW_NANOS = Duration.ofSeconds(2).toNanos();

  /// The number of absent nodes that an error names.
  private static final int NAMED_MAX = 5;

  /// A member's latest reply to the query.
  ///
  /// @param sinceNanos when the member first gave this reply
  private record Reply(int flags, long sinceNanos) {
    boolean hasFlags(int mask) {
      return (flags & mask) == mask;
    }
  }

  /// A call that waits to be admitted.
  private record Held(
      Consistency level, boolean writes, Runnable action, Consumer<String> failed) {}

  private final Host host;
  private final Storage storage;
  private final LeaderlessConfig config;
  private final VoterSets voters;
  private final BooleanSupplier isLoading;
  private final Supplier<@Nullable Parts> activateReplica;
  private final SequencedSet<Held> held = new LinkedHashSet<>();
  private final Timers<Held> deadlines;
  private final Timers<Boolean> polls;
  private final Timers<NodeId> slow;
  private final List<Runnable> waiting = new ArrayList<>();
  private final Map<NodeId, Reply> replies = new LinkedHashMap<>();
  private final Set<NodeId> queriesInFlight = new LinkedHashSet<>();
  private final Set<NodeId> tried = new LinkedHashSet<>();

  /// Members that were already dead when this node started.
  private final Set<NodeId> goneBeforeStart = new LinkedHashSet<>();

  private Questions.SetUnreachableNodes unreachable =
      new Questions.SetUnreachableNodes(List::of, List::of);
  private long pollNanos = POLL_NANOS_MIN;
  private int cursor;
  private boolean complete;
  private boolean partial;

  /// Whether the replica is complete, and its copy is on disk. Local reads see only saved rows.
  private boolean readable;

  /// @param activateReplica a function that activates the local replica and returns its components,
  ///   or null if the replica is not running
  FirstCopy(
      Host host,
      Storage storage,
      LeaderlessConfig config,
      VoterSets voters,
      BooleanSupplier isLoading,
      Supplier<@Nullable Parts> activateReplica) {
    this.host = host;
    this.storage = storage;
    this.config = config;
    this.voters = voters;
    this.isLoading = isLoading;
    this.activateReplica = activateReplica;
    this.slow = host.timers(this::onSlow);
    this.polls = host.timers(_ -> poll());
    this.deadlines = host.timers(this::onDeadline);
    host.answer(Questions.SetUnreachableNodes.class, (request, _) -> unreachable = request);
  }

  /// Starts the sync at once, so that the replica can serve even if it is cut off before its first
  /// call.
  void onStart(NodeId self) {
    cursor = self.hashCode();
    others().stream()
        .filter(it -> !it.state().participates())
        .forEach(it -> goneBeforeStart.add(it.id()));
    polls.set(true, POLL_NANOS_MIN);
  }

  /// Polls at the full rate again, because the answer may have changed or is needed now.
  void hurry() {
    if (pollNanos > POLL_NANOS_MIN && !complete) {
      pollNanos = POLL_NANOS_MIN;
      polls.set(true, POLL_NANOS_MIN);
    }
  }

  /// Runs the action once the replica is complete.
  void whenComplete(Runnable action) {
    if (complete) {
      action.run();
    } else {
      waiting.add(action);
      hurry();
    }
  }

  /// Returns whether a call at this level can run now, without overtaking an earlier one.
  boolean admits(Consistency level, boolean writes) {
    return held.isEmpty() && knowsEnoughFor(level, writes);
  }

  /// A majority has all that such a call must see, so it only needs proof that this member has
  /// found the cluster, and not just other new members.
  private boolean knowsEnoughFor(Consistency level, boolean writes) {
    if (level.equals(Consistency.MAJORITY) || level.equals(Consistency.ALL)) {
      return complete || anyReplyHas(COMPLETE);
    }
    return writes ? complete : readable;
  }

  /// Holds a call until the replica [#admits] it.
  ///
  /// @param failed receives the reason if the timeout comes first
  void admit(
      Consistency level,
      boolean writes,
      long timeoutNanos,
      Runnable action,
      Consumer<String> failed) {
    Held call = new Held(level, writes, action, failed);
    held.add(call);
    deadlines.set(call, timeoutNanos);
    hurry();
    step();
  }

  /// Runs the calls that no longer need to wait, in their order.
  void release() {
    while (!held.isEmpty() && knowsEnoughFor(held.getFirst().level(), held.getFirst().writes())) {
      Held call = held.removeFirst();
      deadlines.cancel(call);
      call.action().run();
    }
  }

  private void onDeadline(Held call) {
    if (isLoading.getAsBoolean()) {
      deadlines.set(call, POLL_NANOS_MAX); // The copy may be on this member's own disk.
    } else if (held.remove(call)) {
      call.failed().accept(describeWait());
      release();
    }
  }

  Optional<Questions.MissingCopy> missing() {
    return readable
        ? Optional.empty()
        : Optional.of(new Questions.MissingCopy(describeWait(), anyReplyHas(HAS_DATA)));
  }

  private String describeWait() {
    String self = host.members().getFirst().name();
    List<String> absent = new ArrayList<>(unreachable.seeds().get());
    absent.addAll(unreachable.formerMembers().get());
    boolean copying =
        live(others()).stream()
            .map(replies::get)
            .anyMatch(reply -> reply != null && reply.hasFlags(HAS_DATA | COMPLETE));
    return self
        + " has not yet copied the cluster's data"
        + (copying || absent.isEmpty()
            ? ": retry, or check that it reaches the other members"
            : ", and has not heard from %s: start them, or write off the members and remove the seeds that are gone for good"
                .formatted(String.join(", ", absent.stream().limit(NAMED_MAX).toList())));
  }

  /// Called when the replica has started to run.
  void onLoaded(boolean hasData) {
    partial = storage.saved(Formats.PARTIAL_KEY) != null;
    if (complete || (hasData && !partial)) {
      complete();
    } else if (!partial) {
      partial = true;
      storage.put(Formats.PARTIAL_KEY, new byte[] {1});
    }
  }

  private void complete() {
    if (partial) {
      partial = false;
      storage.put(Formats.PARTIAL_KEY, null);
      storage.whenSaved(
          () -> {
            readable = true;
            release();
          });
    } else {
      readable = true;
    }
    complete = true;
    waiting.forEach(Runnable::run);
    waiting.clear();
  }

  void onStopped() {
    polls.cancel(true);
    pollNanos = POLL_NANOS_MIN; // Keeps `hurry` from polling again.
    held.forEach(deadlines::cancel);
    held.clear();
  }

  Outcome reply(boolean hasData) {
    return new Outcome.Ok(
        new byte[] {(byte) ((hasData ? HAS_DATA : 0) | (complete ? COMPLETE : 0))});
  }

  private void step() {
    advance();
    release();
  }

  private void poll() {
    step();
    if (!complete) {
      polls.set(true, pollNanos);
      pollNanos = Math.min(POLL_NANOS_MAX, pollNanos + pollNanos / 10);
      List<NodeId> toQuery = new ArrayList<>(canSync() ? candidates() : List.of());
      toQuery.removeIf(queriesInFlight::contains);
      if (!tried.containsAll(toQuery)) {
        toQuery.removeAll(tried);
      }
      while (!toQuery.isEmpty() && queriesInFlight.size() < SAMPLE) {
        ask(toQuery.remove(next(toQuery.size())));
      }
    }
  }

  /// Returns whom to query. In the mass start of a store's cluster, only the voters query everyone,
  /// and the learners wait for their result, unless a call needs it now.
  private List<NodeId> candidates() {
    List<NodeId> live = live(others());
    List<NodeId> voting = voterIds();
    boolean defers =
        live.size() > FEW
            && (config.voters() > 0 || !voting.isEmpty())
            && !voting.contains(host.members().getFirst().id())
            && held.isEmpty()
            && waiting.isEmpty()
            && replies.values().stream().allMatch(reply -> reply.flags() == 0);
    return defers ? live.stream().filter(voting::contains).toList() : live;
  }

  private List<NodeId> voterIds() {
    return voters.ofStore().voters().stream().map(VoterList.Voter::id).toList();
  }

  /// The first member is this node, which must have finished joining.
  private boolean canSync() {
    return !isLoading.getAsBoolean() && host.members().getFirst().phase().compareTo(Phase.UP) >= 0;
  }

  private void ask(NodeId member) {
    queriesInFlight.add(member);
    slow.set(member, SLOW_NANOS);
    host.call(
        member, SUBJECT, new byte[0], QUERY_TIMEOUT_NANOS, outcome -> onOutcome(member, outcome));
  }

  private void onSlow(NodeId member) {
    tried.add(member);
    step();
    if (!complete) {
      ask(member); // The reply may have been sent on a connection to this node's previous run.
    }
  }

  private void onOutcome(NodeId member, Outcome outcome) {
    queriesInFlight.remove(member);
    slow.cancel(member);
    tried.add(member);
    if (outcome instanceof Outcome.Ok(byte[] body) && body.length > 0) {
      onReply(member, body[0]);
    } else if (outcome instanceof Outcome.Rejected rejection
        && rejection.code() == ErrorCode.UNSUPPORTED) {
      onReply(member, 0); // It runs no replica.
    }
    step();
  }

  private boolean anyReplyHas(int flags) {
    return replies.values().stream().anyMatch(reply -> reply.hasFlags(flags));
  }

  private void onReply(NodeId member, int flags) {
    replies.merge(
        member, new Reply(flags, host.nowNanos()), (old, now) -> old.flags == flags ? old : now);
  }

  /// Completes the copy if the replies allow it, and otherwise pulls from a member that has data.
  private void advance() {
    if (complete || !canSync()) {
      return;
    }
    List<Member> others = others();
    // A member that has left with its data must not pass for one that knows there is none.
    replies.entrySet().removeIf(it -> it.getValue().hasFlags(HAS_DATA) && hasLeft(it.getKey()));
    List<Member> sources = new ArrayList<>();
    for (Member member : others) {
      Reply reply = replies.get(member.id());
      if (reply != null && reply.hasFlags(HAS_DATA)) {
        Parts parts = activateReplica.get();
        if (parts == null || !parts.isCaughtUpWith(member, reply.sinceNanos)) {
          sources.add(member);
        } else if (reply.hasFlags(COMPLETE) && parts.hasData()) {
          complete();
          return;
        }
      }
    }
    List<NodeId> live = live(sources);
    Parts parts = live.isEmpty() ? null : activateReplica.get();
    if (parts != null) {
      parts.repair.schedulePull(live.get(next(live.size())));
    } else if (sources.isEmpty() && hasEnoughReplies(others)) {
      complete();
    }
  }

  private boolean hasLeft(NodeId id) {
    Member member = host.member(id);
    return member == null || member.state() == MemberState.LEFT;
  }

  boolean hasReachedSeeds() {
    return unreachable.seeds().get().isEmpty();
  }

  /// Returns whether the members that have not replied can be assumed to have no further data.
  private boolean hasEnoughReplies(List<Member> others) {
    List<NodeId> live = live(others);
    if (anyReplyHas(COMPLETE)) {
      return replies.size() >= SAMPLE || tried.containsAll(live);
    }
    if (!replies.keySet().containsAll(live)) {
      return false;
    }
    List<NodeId> all = voterIds();
    NodeId self = host.members().getFirst().id();
    List<NodeId> silent =
        all.stream().filter(id -> !id.equals(self) && !replies.containsKey(id)).toList();
    if (2 * silent.size() < all.size()) {
      return true;
    }
    // A member that expects a store may be a recreated seed, which the others have yet to find.
    boolean awaitsVoters =
        all.isEmpty()
            ? 2 * runningThatCount() <= config.voters()
            : !silent.stream().allMatch(host::isWrittenOff);
    return !awaitsVoters && hasReachedSeeds() && !awaitsFormerMembers(others);
  }

  /// A member that died during this run may have the only copy. Earlier members no longer matter
  /// once the cluster has the size that its user gave it.
  private boolean awaitsFormerMembers(List<Member> others) {
    return others.stream()
            .map(Member::id)
            .anyMatch(id -> !replies.containsKey(id) && !goneBeforeStart.contains(id))
        || (!(config.sized() && runningThatCount() >= config.replicasMin())
            && !unreachable.formerMembers().get().isEmpty());
  }

  /// Temporary members and those without a replica do not take the place of absent ones.
  private long runningThatCount() {
    List<Member> listed = new ArrayList<>(others());
    listed.add(host.members().getFirst());
    Mark weakest = config.weakestCounted(listed.stream().map(Mark::of).toList());
    return listed.stream()
        .filter(it -> it.state().participates() && Mark.of(it).isAtLeast(weakest))
        .count();
  }

  /// Returns the index of the next candidate in round-robin order. Each node starts at a different
  /// offset.
  private int next(int candidates) {
    return Math.floorMod(cursor++, candidates);
  }

  private List<Member> others() {
    return host.members().stream().skip(1).filter(it -> it.state() != MemberState.LEFT).toList();
  }

  private static List<NodeId> live(List<Member> members) {
    return members.stream().filter(it -> it.state().participates()).map(Member::id).toList();
  }
}
