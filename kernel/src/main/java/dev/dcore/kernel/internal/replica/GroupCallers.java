package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftInput;
import dev.dcore.kernel.internal.replica.restore.EraClock;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.SessionDisuse;
import dev.dcore.kernel.internal.store.client.Client;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tracks every request to a replica until it is answered: proposals, writes, reads and watches.
///
/// Proposals are batched until the current iteration of the event loop ends, so that concurrent
/// writes share one message to each follower and one sync. The leader validates and timestamps each
/// proposal. Once Raft has accepted a request, a writer waits for its entry to be applied, and a
/// reader waits for the state to reach its read index.
///
/// The [Companion] is the local, unreplicated part of the state machine. It collects the changes
/// (*notices*) for which watchers poll. On a leader, it also proposes commands, such as the expiry
/// of a lease. The leader adds maintenance entries too: a *tick* advances the state's logical
/// clock, and a *trim* evicts unused client sessions and their stored results.
///
/// Invariant: no caller is answered twice, and none is left waiting when the replica stops. A write
/// succeeds only if the entry applied at its index has the term in which the write was proposed.
final class GroupCallers {
  /// The placeholder command for proposals on a follower. Raft rejects them, so they need not be
  /// encoded.
  private static final byte[] NO_COMMAND = {};

  /// Limits the companion's commands per batch, so that clients' commands are not starved.
  private static final int COMPANION_BATCH_MAX = 64;

  /// The logical clock advances only with log entries, so an idle leader logs ticks while the state
  /// machine waits for a deadline. The tick interval is the time until the deadline divided by this
  /// number, clamped to the bounds below. After a failover, the logical clock is behind by at most
  /// one interval.
  private static final int TICKS_PER_DEADLINE = 16;

  private static final long TICK_NANOS_MIN = 1_000_000_000L;
  private static final long TICK_NANOS_MAX = 60 * TICK_NANOS_MIN;

  private static final ClientReply REPLACED =
      new ClientReply.NotLeader("another leader replaced the entry", NodeId.NONE);

  /// A caller that is waiting for an answer. It is attached to the Raft request as an opaque value
  /// (the *ticket*), and Raft returns it with the result.
  ///
  /// @param answer the callback for the answer, which is called once
  /// @param read the function that executes the caller's read against the current state
  record Caller(Consumer<GroupAnswer> answer, Supplier<GroupAnswer> read) {
    /// The caller of the replica's internal proposals.
    static final Caller NONE = writer(_ -> {});

    static Caller writer(Consumer<GroupAnswer> answer) {
      return new Caller(answer, GroupAnswer.Done::new);
    }

    void answer(ClientReply reply) {
      answer.accept(new GroupAnswer.Replied(reply));
    }
  }

  /// An operation that is waiting to be passed to Raft.
  ///
  /// @param internal whether the replica itself made the proposal. Such proposals are not validated
  /// @param previous the sequence number of an earlier command in the same session, which must
  ///   enter the log first. It is 0 if there is none
  private record Proposal(Caller caller, Operation operation, boolean internal, long previous) {}

  private record Writer(Consumer<GroupAnswer> answer, long index, long term) {}

  /// Receives the outcome of a lease's checkpoint, and answers the renewal that needed it.
  private record Renewal(Consumer<GroupAnswer> answer, GroupAnswer result, GroupAnswer retry)
      implements Consumer<GroupAnswer> {
    @Override
    public void accept(GroupAnswer outcome) {
      answer.accept(outcome instanceof GroupAnswer.Done ? result : retry);
    }
  }

  private record Reader(Caller caller, long index, long order) {}

  /// A request that arrived while the state was being loaded.
  private record Deferred(Runnable retry, Consumer<GroupAnswer> answer) {}

  private final NodeId self;
  private final Companion companion;
  private final ReplicatedState state;
  private final ResultBudget results;
  private final SessionOrder order = new SessionOrder();
  private final CommandRetries retries;
  private final SessionDisuse disuse = new SessionDisuse();

  /// The logical time at [#clockSetNanos]. A leader timestamps entries with this value plus the
  /// monotonic time since then. So the logical clock never goes back, and depends on no wall clock.
  private long clockBaseNanos;

  private long clockSetNanos;

  /// The local time at which the last entry was applied.
  private long appliedNanos;

  /// The local time at which a tick may next be due.
  private long tickNanos = Companion.NEVER;

  /// The number of trims that the state had applied when the last trim was proposed, or -1 if no
  /// trim is outstanding. As long as the state reports the same number, the proposed trim is still
  /// in flight, and no other trim is proposed.
  private long trimCountAtProposal = -1;

  /// Whether a command from [#limitHistory] is proposed and not answered yet.
  private boolean historyProposed;

  /// Whether an unapplied entry may be the expiry of a lease. A fence that only the leader checks
  /// must then wait, or its write could follow the end of its grant in the log.
  private boolean expiryInFlight;

  /// The proposals of the next batch, in order of arrival.
  private List<Proposal> pending = new ArrayList<>();

  /// Whether a proposal was added since the last [#takeProposals] began.
  private boolean added;

  /// Writes that Raft has accepted and that are not yet applied, in log order.
  private final Deque<Writer> writers = new ArrayDeque<>();

  /// Checkpoints of leases that Raft has accepted and that no majority has yet, in log order.
  private final Deque<Writer> renewals = new ArrayDeque<>();

  /// Reads whose read index is not yet applied.
  private final PriorityQueue<Reader> readers =
      new PriorityQueue<>(Comparator.comparingLong(Reader::index).thenComparingLong(Reader::order));

  private long nextReaderOrder;

  private final Deque<Deferred> deferred = new ArrayDeque<>();

  private record Poll(long bytesMax, Consumer<GroupAnswer> answer) {}

  /// Maps each watch id to the caller that is waiting for its next notices, if any.
  private final Map<Long, Poll> polls = new LinkedHashMap<>();

  private final TreeSet<Long> watches = new TreeSet<>();
  private long lastWatch;

  /// Whether the state may be read.
  private boolean open;

  /// Whether this node is the leader and has applied its term's no-op entry. It has then also
  /// applied everything that was committed in earlier terms.
  private boolean companionLeads;

  private ClientReply.@Nullable Stopped stopped;

  GroupCallers(NodeId self, Companion companion, ReplicatedState state) {
    this.self = self;
    this.companion = companion;
    this.state = state;
    this.results = new ResultBudget(state);
    this.retries = new CommandRetries(state);
  }

  void onRole(long nowNanos, boolean leader) {
    companionLeads = false;
    companion.follow();
    order.clear();
    if (leader) {
      disuse.lead();
      results.onLeader();
      trimCountAtProposal = -1;
      historyProposed = false;
      setClock(nowNanos);
    } else {
      failWriters(new ClientReply.Indeterminate("the leader changed meanwhile"));
    }
  }

  // ------------------------------------------------------------------------------------- proposals

  void add(Caller caller, Operation operation) {
    add(caller, operation, 0);
  }

  /// Adds an operation to the next batch.
  ///
  /// @param previous the sequence number of the session's command that must enter the log first, or
  ///   0 if there is none; see [dev.dcore.kernel.internal.store.client.ClientCall.WriteAfter]
  void add(Caller caller, Operation operation, long previous) {
    pending.add(new Proposal(caller, operation, caller.equals(Caller.NONE), previous));
    added = true;
  }

  /// Whether this node leads, and its state has every write that an earlier leader acknowledged.
  boolean leadsWithAllCommits() {
    return companionLeads;
  }

  /// The time at which [#proposeDue] next has work.
  long deadlineNanos() {
    return companionLeads ? Math.min(companion.deadlineNanos(), tickNanos) : Companion.NEVER;
  }

  /// Proposes the companion's commands and a tick, if they are due. Also proposes to raise the
  /// group's *command version* if it is below `version`. The command version determines which
  /// commands the log may contain.
  ///
  /// @param version the newest command version that the group may allow
  /// @param blocked whether the quorum policy blocks commits
  void proposeDue(long nowNanos, long wallMillis, int version, boolean blocked) {
    if (blocked && nowNanos >= tickNanos) {
      // A tick could not commit, and a new leader that inherited it would serve no reads.
      tickNanos = nowNanos + TICK_NANOS_MIN;
    } else if (companionLeads && nowNanos >= tickNanos) {
      tick(nowNanos);
    }
    if (nowNanos >= deadlineNanos()) {
      for (byte[] command : companion.due(nowNanos, COMPANION_BATCH_MAX)) {
        if (state.allows(command)) {
          add(Caller.NONE, Operation.Execute.once(command));
        }
      }
    }
    if (version > state.version()) {
      add(Caller.NONE, state.allowing(version, EraClock.reading(wallMillis * 1_000, 0, 0)));
    }
  }

  private void tick(long nowNanos) {
    long nextDeadlineNanos = companion.awaitedNanos(state.reader());
    tickNanos = Companion.NEVER;
    if (nextDeadlineNanos == Companion.NEVER) {
      return;
    }
    long intervalNanos = (nextDeadlineNanos - state.nowNanos()) / TICKS_PER_DEADLINE;
    long due = appliedNanos + Math.clamp(intervalNanos, TICK_NANOS_MIN, TICK_NANOS_MAX);
    if (nowNanos >= due) {
      add(Caller.NONE, new Operation.Tick());
    } else {
      tickNanos = due;
    }
  }

  /// Proposes a trim of the sessions if one is due and none is in flight.
  void trimSessions() {
    Operation trim = state.trimDue(disuse.unusedSince(state.position(), state.nowNanos()));
    if (trim != null && state.trims() != trimCountAtProposal) {
      trimCountAtProposal = state.trims();
      add(Caller.NONE, trim);
    }
  }

  /// Proposes the commands that keep the history (the old versions of keys) within its limits, one
  /// at a time.
  ///
  /// @param versionOfAll the newest command version that all replicas support, or 0 if unknown
  void limitHistory(long nowNanos, Abilities commonAbilities, int versionOfAll) {
    if (companionLeads && !historyProposed) {
      Operation due = state.historyDue(commonAbilities, versionOfAll, nowNanos - appliedNanos);
      if (due != null) {
        historyProposed = true;
        pending.add(new Proposal(Caller.writer(_ -> historyProposed = false), due, true, 0));
      }
    }
  }

  /// Moves the leader's clock forward if it is behind the state's logical time. That happens if
  /// entries of earlier leaders have later timestamps. Without this, the logical time would stand
  /// still until the leader's clock caught up.
  void advanceClock(long nowNanos) {
    if (state.nowNanos() > clock(nowNanos)) {
      setClock(nowNanos);
    }
  }

  private void setClock(long nowNanos) {
    clockBaseNanos = state.nowNanos();
    clockSetNanos = nowNanos;
  }

  private long clock(long nowNanos) {
    return clockBaseNanos + (nowNanos - clockSetNanos);
  }

  boolean hasProposals() {
    return !pending.isEmpty();
  }

  boolean hasNewProposals() {
    return added && hasProposals();
  }

  /// Builds the next batch for Raft. Invalid proposals are answered here, and those that exceed the
  /// [ResultBudget] stay pending.
  ///
  /// @param leads whether this node leads; if not, Raft rejects the whole batch
  /// @param bytesInFlight the size of the entries that are proposed and not yet applied
  /// @param commonAbilities the command version, features and capacity that the replicas have in
  ///   common
  /// @param blockedReason why the quorum policy blocks commits, or an empty string if it does not
  /// @param versionRises whether the command version is about to be raised. The first proposal that
  ///   needs the new version then stays pending, and so do all later proposals from clients
  RaftInput.Propose takeProposals(
      long nowNanos,
      boolean leads,
      long bytesInFlight,
      Abilities commonAbilities,
      String blockedReason,
      boolean versionRises) {
    List<Proposal> batch = pending;
    added = false;
    pending = new ArrayList<>();
    List<RaftInput.Proposal> allowed = new ArrayList<>(batch.size());
    long bytes = bytesInFlight;
    results.beginBatch(bytes);
    expiryInFlight = !companionLeads || (expiryInFlight && bytes > 0);
    boolean draining = false;
    for (Proposal each : batch) {
      if (!leads) {
        allowed.add(new RaftInput.Proposal(each.caller, NO_COMMAND));
      } else if (blockedReason.isEmpty() && retries.absorb(each.operation, each.caller)) {
        // This is a retry of a command that is already in the log, so the session's next commands
        // may follow. While the quorum policy blocks commits, a retry does not take this branch. It
        // is rejected below instead, so that the caller learns the reason.
        order.onProposed(each.operation);
      } else if (versionRises && waitsForVersion(each, bytes, commonAbilities)) {
        pending.add(each);
      } else if (!each.internal
          && blockedReason.isEmpty()
          && (draining || (expiryInFlight && state.hasUnsupportedFence(each.operation)))) {
        draining = true; // Later writes wait too, or the log might never be applied to its end.
        postpone(each);
      } else if (!results.admits(each.operation, bytes)
          && !each.internal
          && blockedReason.isEmpty()) {
        postpone(each);
      } else {
        expiryInFlight |= each.internal;
        Operation valid = validate(nowNanos, each, bytes, commonAbilities, blockedReason);
        if (valid == null || rejectIfOutOfOrder(each)) {
          continue;
        }
        Caller caller =
            each.internal
                ? each.caller
                : results.observed(retries.track(each.operation, each.caller));
        bytes += propose(nowNanos, caller, valid, allowed);
        Operation trim = results.trimDue();
        if (trim != null) {
          bytes += propose(nowNanos, Caller.NONE, trim, allowed);
        }
      }
    }
    return new RaftInput.Propose(allowed);
  }

  /// Timestamps an operation and adds it to the batch.
  ///
  /// @return the size of its entry in bytes
  private int propose(
      long nowNanos, Caller caller, Operation operation, List<RaftInput.Proposal> batch) {
    byte[] entry = new ReplicatedEntry(clock(nowNanos), operation).encode();
    batch.add(new RaftInput.Proposal(caller, entry));
    results.onProposed(entry.length);
    order.onProposed(operation);
    return entry.length;
  }

  /// Makes the client retry a command that would overtake an earlier one of its session.
  private boolean rejectIfOutOfOrder(Proposal proposal) {
    boolean overtakes = !order.allows(proposal.operation, proposal.previous);
    if (overtakes) {
      proposal.caller.answer(notLeader("an earlier write has to be repeated first", self));
    }
    return overtakes;
  }

  private void postpone(Proposal proposal) {
    if (proposal.internal || results.mayWait(proposal.operation)) {
      pending.add(proposal);
    } else {
      proposal.caller.answer(
          new ClientReply.Rejected(
              ErrorCode.OVERLOADED, "too many writes are waiting at the leader; try again later"));
    }
  }

  private boolean waitsForVersion(
      Proposal proposal, long bytesInFlight, Abilities commonAbilities) {
    if (proposal.internal) {
      return false;
    }
    // The raise also sets the origin of fencing tokens.
    if (!pending.isEmpty() || state.isGrant(proposal.operation)) {
      return true;
    }
    if (state.isUnsupportedSwap(proposal.operation)) {
      return true;
    }
    Refusal refusal = state.codedRefusal(proposal.operation, bytesInFlight, commonAbilities);
    return !refusal.isEmpty() && refusal.code() == ErrorCode.UNSUPPORTED;
  }

  /// Returns the operation or its [substitute][ReplicatedState#substitute]. If neither may be
  /// proposed, answers the caller and returns null.
  private @Nullable Operation validate(
      long nowNanos,
      Proposal proposal,
      long bytesInFlight,
      Abilities commonAbilities,
      String blockedReason) {
    Operation operation = proposal.operation;
    if (proposal.internal) {
      return operation;
    }
    if (!blockedReason.isEmpty() && operation instanceof Operation.OpenSession) {
      // Reply with a redirect, which clients retry.
      proposal.caller.answer(
          stopped == null
              ? new ClientReply.NotLeader(
                  ErrorCode.UNAVAILABLE, Client.WRITES_WAIT + blockedReason, NodeId.NONE)
              : stopped);
      return null;
    }
    ClientReply noJob = RestoredJobs.answerIfEarly(operation, state, clock(nowNanos));
    if (noJob != null) {
      proposal.caller.answer(noJob);
      return null;
    }
    Refusal refusal = state.codedRefusal(operation, bytesInFlight, commonAbilities);
    Operation valid =
        refusal.isEmpty()
            ? operation
            : state.substitute(proposal.operation, bytesInFlight, commonAbilities);
    if (valid instanceof Operation.Execute && !blockedReason.isEmpty()) {
      valid = null;
      refusal = new Refusal(ErrorCode.UNAVAILABLE, Client.WRITES_WAIT + blockedReason);
    }
    Refusal delay = valid == null ? Refusal.NONE : state.delayRefusal(valid, clock(nowNanos));
    if (!delay.isEmpty()) {
      valid = null;
      refusal = delay;
    }
    if (valid != null) {
      valid = state.withSupportedFence(valid);
      refusal = Fence.LOST;
    }
    if (valid == null) {
      proposal.caller.answer(new ClientReply.Rejected(refusal.code(), refusal.sentence()));
    }
    return valid;
  }

  // --------------------------------------------------------------------------------------- answers

  /// Handles Raft's result for a request.
  ///
  /// @param position the applied index
  void onAnswer(RaftEffect.Answer answer, long position) {
    Caller caller = (Caller) answer.ticket();
    switch (answer) {
      case RaftEffect.Accepted(Object _, long index, long term) -> {
        Deque<Writer> queue = caller.answer() instanceof Renewal ? renewals : writers;
        Invariant.check(
            queue.isEmpty() || queue.getLast().index() <= index, "writers must wait in log order");
        queue.add(new Writer(caller.answer(), index, term));
        if (stopped != null) {
          stop(stopped);
        }
      }
      case RaftEffect.ReadAt(Object _, long index) -> {
        if (stopped == null) {
          readers.add(new Reader(caller, index, nextReaderOrder++));
          serveReads(position);
        } else {
          caller.answer(stopped);
        }
      }
      case RaftEffect.NotAccepted(Object _, String reason, NodeId leader) -> {
        order.clear();
        trimCountAtProposal = -1; // It may have been a trim.
        caller.answer(notLeader(reason, leader));
      }
      case RaftEffect.ReadFailed(Object _, String reason, NodeId leader) ->
          caller.answer(notLeader(reason, leader));
      case RaftEffect.Reconfigured ended -> caller.answer().accept(answerOf(ended));
    }
  }

  private GroupAnswer answerOf(RaftEffect.Reconfigured ended) {
    ErrorCode code = ended.refusal().code();
    if (code == ErrorCode.UNAVAILABLE) {
      return new GroupAnswer.Replied(notLeader(ended.refusal().sentence(), null));
    }
    if (code.indeterminate()) {
      return new GroupAnswer.Replied(new ClientReply.Indeterminate(ended.refusal().sentence()));
    }
    return ended.refusal().isEmpty()
        ? new GroupAnswer.Done()
        : GroupAnswer.rejected(code, ended.refusal().sentence());
  }

  private ClientReply notLeader(String reason, @Nullable NodeId leader) {
    return stopped == null
        ? new ClientReply.NotLeader(reason, leader == null ? NodeId.NONE : leader)
        : stopped;
  }

  /// Answers the writers that wait for this entry or an earlier one.
  ///
  /// @param leadsInTerm whether this node is the leader of the entry's term
  void onApplied(long nowNanos, Entry entry, Applied applied, boolean leadsInTerm) {
    Invariant.check(
        entry.index() == state.position(), "a writer is answered right after its entry is applied");
    companion.applied(nowNanos, applied);
    appliedNanos = nowNanos;
    tickNanos = nowNanos + TICK_NANOS_MIN;
    if (leadsInTerm && entry.kind() == Entry.Kind.NOOP) {
      companionLeads = true;
      companion.lead(nowNanos, state.reader());
    }
    while (!writers.isEmpty() && writers.getFirst().index() <= entry.index()) {
      Writer writer = writers.removeFirst();
      boolean committed = writer.index() == entry.index() && writer.term() == entry.term();
      ClientReply reply = committed ? state.reply(applied) : REPLACED;
      writer.answer().accept(new GroupAnswer.Replied(reply));
    }
  }

  /// Executes the reads whose read index is at most this applied index.
  void serveReads(long index) {
    Invariant.check(index <= state.position(), "a read must wait until its index is applied");
    while (!readers.isEmpty() && readers.peek().index() <= index) {
      Caller caller = readers.remove().caller();
      caller.answer().accept(caller.read().get());
    }
  }

  /// Queries the leader's companion. Call it only after a read index has confirmed the leadership.
  GroupAnswer queryAsLeader(long nowNanos, byte[] question) {
    if (!companionLeads) {
      return new GroupAnswer.Replied(
          new ClientReply.NotLeader("this node is not the leader", NodeId.NONE));
    }
    try {
      byte[] answer = companion.askedAsLeader(nowNanos, question, state.reader());
      return new GroupAnswer.Replied(new ClientReply.Answered(state.position(), answer));
    } catch (UnknownQuery e) {
      return GroupAnswer.rejected(e.code(), String.valueOf(e.getMessage()));
    }
  }

  /// Delivers the result of a leader query. If the query renewed a long lease, the result is held
  /// until a majority has the lease's checkpoint. Every later leader then applies the checkpoint
  /// before it times any lease, so the renewal need not wait for the quorum policy.
  void answerAsLeader(
      long nowNanos, byte[] question, GroupAnswer result, Consumer<GroupAnswer> answer) {
    Operation checkpoint =
        result instanceof GroupAnswer.Replied(ClientReply.Answered _)
            ? state.checkpointDue(question, clock(nowNanos))
            : null;
    if (checkpoint == null) {
      answer.accept(result);
      return;
    }
    GroupAnswer retry = new GroupAnswer.Replied(notLeader("the renewal was not logged", null));
    Caller caller = Caller.writer(new Renewal(answer, result, retry));
    pending.add(new Proposal(caller, checkpoint, true, 0));
    added = true;
  }

  /// Answers the renewals whose checkpoints a majority has.
  void serveRenewals(long majorityIndex) {
    while (!renewals.isEmpty() && renewals.getFirst().index() <= majorityIndex) {
      renewals.removeFirst().answer().accept(new GroupAnswer.Done());
    }
  }

  /// Fails all waiting callers. Requests that are still inside Raft are failed later, when Raft
  /// returns them.
  void stop(ClientReply.Stopped why) {
    stopped = why;
    List<Proposal> unsent = pending;
    pending = new ArrayList<>();
    unsent.forEach(each -> each.caller.answer(why));
    failWriters(why.everywhere() ? why : new ClientReply.Indeterminate(why.reason()));
    List<Reader> lost = new ArrayList<>(readers);
    readers.clear();
    lost.forEach(reader -> reader.caller().answer(why));
    List<Consumer<GroupAnswer>> waiting = new ArrayList<>();
    deferred.forEach(each -> waiting.add(each.answer()));
    polls.values().forEach(each -> waiting.add(each.answer()));
    deferred.clear();
    polls.clear();
    waiting.forEach(each -> each.accept(GroupAnswer.rejected(why.refusal().code(), why.reason())));
  }

  /// Answers the waiting writers, whose entries may or may not be committed later.
  private void failWriters(ClientReply reply) {
    List<Writer> lost = new ArrayList<>(writers);
    lost.addAll(renewals);
    writers.clear();
    renewals.clear();
    lost.forEach(writer -> writer.answer().accept(new GroupAnswer.Replied(reply)));
  }

  // --------------------------------------------------------------------------------------- watches

  /// Postpones a request until the state is loaded, and then runs `retry`.
  void deferUntilOpen(Runnable retry, Consumer<GroupAnswer> answer) {
    deferred.add(new Deferred(retry, answer));
  }

  /// Called when the state has been loaded. Retries the deferred requests.
  void onOpen() {
    open = true;
    List<Deferred> waiting = List.copyOf(deferred);
    deferred.clear();
    waiting.forEach(each -> each.retry().run());
  }

  /// Called when a snapshot starts to replace the state. New watches are deferred until [#onOpen].
  void onReplacing() {
    open = false;
  }

  List<Occupancy> occupancy() {
    return companion.occupancy();
  }

  /// Lets the companion rebuild its view after a checkpoint or a snapshot was loaded.
  void onStateReplaced() {
    companion.restored(state.reader());
    serveWatches();
  }

  /// Numbers new watches above those of an earlier replica, whose owners may still use their ids.
  void numberWatchesAfter(GroupCallers earlier) {
    lastWatch = earlier.lastWatch;
  }

  void onWatch(byte[] question, Consumer<GroupAnswer> answer) {
    if (!open) {
      deferUntilOpen(() -> onWatch(question, answer), answer);
      return;
    }
    long watch = ++lastWatch;
    String refused;
    try {
      if (companion.amend(question, state.reader())) {
        answer.accept(new GroupAnswer.Done());
        serveWatches();
        return;
      }
      refused = companion.watch(watch, question, state.reader());
    } catch (UnknownQuery e) {
      refused = String.valueOf(e.getMessage());
    }
    if (refused.isEmpty()) {
      watches.add(watch);
      answer.accept(new GroupAnswer.Watching(watch, state.position()));
    } else {
      answer.accept(GroupAnswer.rejected(ErrorCode.LIMIT_EXCEEDED, refused));
    }
  }

  void onPoll(long watch, long bytesMax, Consumer<GroupAnswer> answer) {
    if (!watches.contains(watch)) {
      answer.accept(GroupAnswer.rejected(ErrorCode.NOT_FOUND, "there is no such watch"));
      return;
    }
    Poll previousPoll = polls.put(watch, new Poll(bytesMax, answer));
    if (previousPoll != null) {
      previousPoll.answer.accept(new GroupAnswer.Noticed(List.of()));
    }
    if (companion.isReady(watch)) {
      serveWatch(watch);
    }
  }

  void onEndWatch(long watch) {
    companion.endWatch(watch);
    watches.remove(watch);
    Poll poll = polls.remove(watch);
    if (poll != null) {
      poll.answer.accept(GroupAnswer.rejected(ErrorCode.NOT_FOUND, "the watch has ended"));
    }
  }

  /// Answers the polls of the watches that have new notices.
  void serveWatches() {
    if (polls.isEmpty()) {
      return;
    }
    for (long watch : companion.newlyReady()) {
      serveWatch(watch);
    }
  }

  private void serveWatch(long watch) {
    Poll poll = polls.remove(watch);
    if (poll != null) {
      long bytes = companion.nextBytes(watch);
      poll.answer.accept(
          bytes > poll.bytesMax
              ? new GroupAnswer.NoticeTooLarge(bytes)
              : new GroupAnswer.Noticed(companion.take(watch, poll.bytesMax)));
    }
  }
}
