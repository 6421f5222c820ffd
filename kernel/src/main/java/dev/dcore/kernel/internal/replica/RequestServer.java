package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.ports.StoreAnswer;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.raft.Raft;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftInput;
import dev.dcore.kernel.internal.replica.GroupCallers.Caller;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.client.Client;
import dev.dcore.kernel.internal.store.client.ClientCall;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves a replica's requests. It first checks that the replica's phase allows the request. Then
/// it answers from the state, or passes the request to Raft or to [GroupCallers], which answers
/// later.
///
/// Invariants: no data is read from a state that is still being recovered or replaced, except for
/// the backup of a replica that failed to open. A linearizable read runs only after its read index
/// is confirmed and applied.
final class RequestServer {
  /// Maximum total size of query results in one iteration (*turn*) of the event loop. A turn may
  /// run thousands of queries, whose results could exhaust the memory without this limit. The limit
  /// is twice what one client requests at a time.
  private static final long TURN_RESULT_BYTES_MAX = 16L << 20;

  private final Supplier<ReplicaPhase> phase;
  private final RaftDriver driver;
  private final GroupState state;
  private final GroupDisk disk;
  private final GroupIdentity identity;
  private final GroupCallers callers;
  private final EntryApplier applier;
  private final SnapshotInstaller installer;

  /// Handles the case in which the store was restored from a backup on other nodes. It refuses
  /// requests until this replica has moved to the restored store's Raft group.
  private final Succession succession;

  /// The size of the results of this turn's queries.
  private long turnResultBytes;

  RequestServer(
      Supplier<ReplicaPhase> phase,
      RaftDriver driver,
      GroupState state,
      GroupDisk disk,
      GroupIdentity identity,
      GroupCallers callers,
      EntryApplier applier,
      SnapshotInstaller installer,
      Succession succession) {
    this.phase = phase;
    this.driver = driver;
    this.state = state;
    this.disk = disk;
    this.identity = identity;
    this.callers = callers;
    this.applier = applier;
    this.installer = installer;
    this.succession = succession;
  }

  /// Whether the state is recovered, and is not being replaced by a snapshot.
  boolean isStateReadable() {
    return phase.get().hasOpened() && !installer.isLoading();
  }

  void onTurnEnded() {
    turnResultBytes = 0;
  }

  /// Rejects, defers or serves the request.
  void request(long nowNanos, GroupRequest request, Consumer<GroupAnswer> answer) {
    ReplicaFailure stopCause = phase.get().failure();
    if (stopCause != null && !isServedWhenStopped(request)) {
      answer.accept(
          new GroupAnswer.Replied(
              new ClientReply.Stopped(stopCause.code(), stopCause.reason(), false)));
      return;
    }
    GroupAnswer refusal = succession.refusal(request);
    if (refusal != null) {
      answer.accept(refusal);
    } else if (stopCause != null || isStateReadable() || isServedWhileLoading(request)) {
      serve(nowNanos, request, answer);
      driver.drain(nowNanos);
    } else if (request instanceof GroupRequest.Call) {
      // Redirect a client's call instead of deferring it, because another replica may serve it
      // sooner.
      ReplicaFailure failure = disk.checkpointFailure();
      String cause = failure == null ? "" : ": " + failure.reason();
      answer.accept(notLeader("this replica is opening" + cause, null));
    } else {
      callers.deferUntilOpen(() -> request(driver.nowNanos(), request, answer), answer);
    }
  }

  /// Whether the request only asks for the replica's status. Such requests are answered in any
  /// phase.
  static boolean isStatusRequest(GroupRequest request) {
    return request instanceof GroupRequest.AskStatus
        || request instanceof GroupRequest.AskUsage
        || request instanceof GroupRequest.AskFailure;
  }

  /// A stopped replica still reports its status, serves local reads, and can be backed up.
  private boolean isServedWhenStopped(GroupRequest request) {
    boolean hasState = !installer.isLoading() && (phase.get().hasOpened() || state.position() > 0);
    return isStatusRequest(request)
        || (hasState && request instanceof GroupRequest.TakeAll)
        || (isStateReadable()
            && request instanceof GroupRequest.Call(ClientCall.Query query)
            && !query.linearizable());
  }

  /// Whether the request can be handled before the state is readable. Watch requests can, because
  /// [GroupCallers#onWatch] defers them.
  private static boolean isServedWhileLoading(GroupRequest request) {
    return isStatusRequest(request) || request instanceof GroupRequest.Watch;
  }

  private void serve(long nowNanos, GroupRequest request, Consumer<GroupAnswer> answer) {
    switch (request) {
      case GroupRequest.Call(ClientCall call) -> onCall(nowNanos, call, null, answer);
      case GroupRequest.Watch(byte[] question) -> callers.onWatch(question, answer);
      case GroupRequest.TakeNotices(long watch) -> callers.onPoll(watch, Long.MAX_VALUE, answer);
      case GroupRequest.TakeNoticesUpTo(long watch, long bytesMax) ->
          callers.onPoll(watch, bytesMax, answer);
      case GroupRequest.EndWatch(long watch) -> {
        callers.onEndWatch(watch);
        answer.accept(new GroupAnswer.Done());
      }
      case GroupRequest.AskStatus _ -> answer.accept(status());
      case GroupRequest.AskFailure _ -> answer.accept(failure());
      case GroupRequest.AskUsage _ ->
          answer.accept(state.usage(driver.raft().abilitiesOfAll().heldBytesMax()));
      case GroupRequest.Reconfigure(var voters) -> reconfigure(nowNanos, voters, answer);
      case GroupRequest.ChangeVoters(var add, var remove) -> {
        TreeSet<NodeId> voters = new TreeSet<>(driver.raft().configuration().all());
        remove.forEach(voters::remove);
        voters.addAll(add);
        reconfigure(nowNanos, List.copyOf(voters), answer);
      }
      case GroupRequest.SetPolicy(QuorumPolicy policy, boolean force) ->
          driver.step(nowNanos, new RaftInput.SetPolicy(Caller.writer(answer), policy, force));
      case GroupRequest.TransferLeadership(NodeId to) -> onTransfer(nowNanos, to, answer);
      case GroupRequest.TakeSnapshot _ -> answer.accept(new GroupAnswer.Snapshot(state.snapshot()));
      case GroupRequest.TakeBackup _ ->
          answer.accept(new GroupAnswer.Snapshot(state.backup(identity.group())));
      case GroupRequest.FollowRestore(long saved) -> {
        succession.onSaved(nowNanos, saved);
        answer.accept(new GroupAnswer.Done());
      }
      case GroupRequest.TakeAll(boolean allowPartial) ->
          answer.accept(backUpWholeLog(allowPartial));
      case GroupRequest.Checkpoint(int count) -> disk.checkpoint(nowNanos, state, count, answer);
    }
  }

  // ------------------------------------------------------------------------------ reads and writes

  private void onCall(
      long nowNanos, ClientCall call, byte @Nullable [] guard, Consumer<GroupAnswer> answer) {
    switch (call) {
      case ClientCall.Guarded guarded -> onCall(nowNanos, guarded.call(), guarded.guard(), answer);
      case ClientCall.Write(Operation operation) -> onWrite(operation, 0, guard, answer);
      case ClientCall.WriteAfter(Operation.Execute command, long previous) ->
          onWrite(command, previous, guard, answer);
      case ClientCall.Query(byte[] question, boolean linearizable) -> {
        Supplier<GroupAnswer> read = guarded(guard, () -> query(question));
        if (linearizable) {
          requestReadIndex(nowNanos, new Caller(answer, read));
        } else if (!phase.get().isStopped() && state.position() < applier.hintedIndex()) {
          // The hinted index records how far the log had been applied before the restart. Wait
          // until replay reaches it, so that local reads do not go back in time.
          Caller reader = new Caller(answer, read);
          callers.onAnswer(new RaftEffect.ReadAt(reader, applier.hintedIndex()), state.position());
        } else {
          answer.accept(read.get());
        }
      }
      case ClientCall.AskLeader(byte[] question) -> {
        if (driver.raft().leads()) {
          Supplier<GroupAnswer> read = () -> callers.queryAsLeader(driver.nowNanos(), question);
          Consumer<GroupAnswer> deliver =
              result -> callers.answerAsLeader(driver.nowNanos(), question, result, answer);
          requestReadIndex(nowNanos, new Caller(deliver, guarded(guard, read)));
        } else {
          answer.accept(notLeader("this node is not the leader", driver.raft().leader()));
        }
      }
      case ClientCall.Unknown _ ->
          answer.accept(
              GroupAnswer.rejected(
                  ErrorCode.UNSUPPORTED,
                  "this node does not know the command; a newer dcore sent it: upgrade all nodes"));
    }
  }

  /// Queues a write, after checking its *guard*, a query that verifies the caller's permissions.
  /// The guard runs only on a leader that has applied all earlier terms' commits. A deposed leader
  /// might check outdated permissions, but that is safe, because its proposal cannot commit.
  private void onWrite(
      Operation operation, long previous, byte @Nullable [] guard, Consumer<GroupAnswer> answer) {
    GroupAnswer refusal = null;
    if (guard != null) {
      refusal =
          callers.leadsWithAllCommits()
              ? checkGuard(guard)
              : notLeader("this node is not the leader yet", driver.raft().leader());
    }
    if (refusal == null) {
      callers.add(Caller.writer(answer), operation, previous);
    } else {
      answer.accept(refusal);
    }
  }

  private Supplier<GroupAnswer> guarded(byte @Nullable [] guard, Supplier<GroupAnswer> read) {
    return guard == null ? read : () -> Objects.requireNonNullElseGet(checkGuard(guard), read);
  }

  /// Runs a call's permission check.
  ///
  /// @return the rejection, or null if the call is allowed
  private @Nullable GroupAnswer checkGuard(byte[] guard) {
    GroupAnswer verdict = state.query(guard);
    if (!(verdict instanceof GroupAnswer.Replied(ClientReply.Answered(long _, byte[] reason)))) {
      return verdict;
    }
    return reason.length == 0
        ? null
        : GroupAnswer.rejected(
            ErrorCode.PERMISSION_DENIED, new String(reason, StandardCharsets.UTF_8));
  }

  private void requestReadIndex(long nowNanos, Caller caller) {
    String blockedReason = driver.raft().readObstacle();
    if (blockedReason.isEmpty()) {
      driver.step(nowNanos, new RaftInput.Read(caller));
    } else {
      caller.answer(
          new ClientReply.Rejected(
              ErrorCode.UNAVAILABLE,
              "reads wait until the previous leader's writes meet the quorum policy: "
                  + blockedReason));
    }
  }

  /// Runs a query. If this turn's results have reached [#TURN_RESULT_BYTES_MAX], it replies "not
  /// leader" instead, because clients retry after that reply.
  private GroupAnswer query(byte[] question) {
    Invariant.check(isStateReadable(), "a query must not read a state that is being loaded");
    if (turnResultBytes >= TURN_RESULT_BYTES_MAX) {
      return notLeader("too many large reads are in progress", driver.raft().leader());
    }
    GroupAnswer answer = state.query(question);
    if (answer instanceof GroupAnswer.Replied(ClientReply.Answered(long _, byte[] result))) {
      turnResultBytes += result.length;
    }
    return answer;
  }

  private static GroupAnswer notLeader(String reason, @Nullable NodeId leader) {
    return new GroupAnswer.Replied(
        new ClientReply.NotLeader(reason, leader == null ? NodeId.NONE : leader));
  }

  // -------------------------------------------------------------------------------- administration

  private void reconfigure(long nowNanos, List<NodeId> voters, Consumer<GroupAnswer> answer) {
    int version = state.replicated().version();
    driver.step(nowNanos, new RaftInput.Reconfigure(Caller.writer(answer), voters, version));
  }

  private void onTransfer(long nowNanos, NodeId to, Consumer<GroupAnswer> answer) {
    Raft raft = driver.raft();
    if (!raft.leads()) {
      answer.accept(notLeader("this node is not the leader", raft.leader()));
      return;
    }
    String refusal = raft.transferRefusal(to);
    if (refusal.isEmpty()) {
      driver.step(nowNanos, new RaftInput.Transfer(to));
      answer.accept(new GroupAnswer.Done());
    } else {
      answer.accept(GroupAnswer.rejected(refusal));
    }
  }

  private GroupAnswer status() {
    ReplicaFailure stopCause = phase.get().failure();
    return new GroupAnswer.Status(
        driver.raft().status(),
        state.position(),
        state.keys(),
        state.bytes(),
        disk.newestCheckpoint(),
        notes(),
        ReplicaFailure.textOf(disk.checkpointFailure()),
        ReplicaFailure.textOf(stopCause == null ? succession.obstacle() : stopCause));
  }

  private GroupAnswer failure() {
    ReplicaFailure stopCause = phase.get().failure();
    return new GroupAnswer.Failure(
        stopCause == null ? Refusal.NONE : new Refusal(stopCause.code(), stopCause.reason()));
  }

  private String notes() {
    String notes = disk.notes(driver.raft().whole());
    String blockedReason = driver.raft().obstacle();
    return blockedReason.isEmpty()
        ? notes
        : Client.WRITES_WAIT + blockedReason + (notes.isEmpty() ? "" : "; " + notes);
  }

  /// Answers with the status of the files, as soon as the state is readable.
  void askFiles(Consumer<StoreAnswer> answer) {
    ReplicaFailure stopCause = phase.get().failure();
    if (isStateReadable()) {
      answer.accept(disk.status(state, stopCause));
    } else if (stopCause == null) {
      callers.deferUntilOpen(() -> askFiles(answer), _ -> askFiles(answer));
    } else {
      answer.accept(new StoreAnswer.Rejected(stopCause.reason()));
    }
  }

  /// Returns a copy of the state with the whole log applied, including uncommitted entries. This
  /// needs no quorum. If an entry cannot be applied, a stopped replica returns the state just
  /// before that entry.
  ///
  /// @param allowPartial whether a running replica also returns such a partial copy, instead of
  ///   rejecting the request
  private GroupAnswer backUpWholeLog(boolean allowPartial) {
    Raft raft = driver.raft();
    GroupState copy = state.forkThrough(raft::entry, raft.lastIndex());
    ReplicaFailure failure = copy.failure();
    if (failure != null && !phase.get().isStopped()) {
      String reason = "entry " + (copy.position() + 1) + " cannot be applied: " + failure.reason();
      if (!allowPartial) {
        copy.backend().close();
        return GroupAnswer.rejected(reason);
      }
      disk.noteMissingEntries(reason + "; the later entries are missing");
    }
    if (copy.position() == 0) {
      copy.backend().close();
      return GroupAnswer.rejected("this replica has no data: ask another voter");
    }
    if (!raft.votesAlone() || disk.isSalvagedCopy()) {
      copy.markUnconfirmed();
    }
    // Flush buffered writes, because the backup reads the backend directly.
    copy.settle();
    return new GroupAnswer.Snapshot(Lineage.addToBackup(copy.backend(), identity.group()));
  }
}
