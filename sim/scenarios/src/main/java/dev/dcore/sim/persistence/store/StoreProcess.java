package dev.dcore.sim.persistence.store;

import static dev.dcore.sim.persistence.store.StoreHistory.require;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.GroupReplica;
import dev.dcore.kernel.internal.replica.GroupTrace;
import dev.dcore.kernel.internal.replica.Steps;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointConfig;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.SyncPolicy;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.SessionId;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.crash.CrashMachine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One simulated process with a single-replica store, together with its client. It records each
/// write and acknowledgement in the [StoreHistory], and checks each recovery against that history.
/// Each request is identified by a sequence number, its *ticket*.
///
/// The client's session outlives the process. Writes that a crash left unanswered are retried by
/// the next process, and must take effect only once.
final class StoreProcess implements GroupReplica.Outputs {
  /// Starts a process with one kind of store on the machine's disk.
  @FunctionalInterface
  interface Kind {
    StoreProcess open(CrashMachine machine, StoreHistory history);
  }

  /// The state of a store after recovery.
  ///
  /// @param checkpointPosition the position of the newest complete checkpoint
  /// @param diskFull whether the store is read-only because the disk is full
  /// @param notes the replica's warnings about its files, as text; empty if there are none
  record Status(long position, long checkpointPosition, boolean diskFull, String notes) {}

  private static final NodeId SELF = new NodeId(0x1234, 0x5678);

  /// Small sizes, so that a few operations cause segment rotations, automatic checkpoints, and
  /// checkpoints of several chunks.
  private static final GroupConfig CONFIG =
      new GroupConfig(
          List.of(SELF),
          true,
          new KvMachine(StoreLimits.DEFAULT),
          RaftConfig.DEFAULT,
          new LogConfig("wal", 8 << 10, 1_024, 1_000, SyncPolicy.EVERY_APPEND),
          new CheckpointConfig(CheckpointConfig.KEPT_MIN, 600, 1_500, 1),
          ReplicatedState.Config.DEFAULT,
          5_000);

  private static final int KEYS_MAX = 1_000;

  private final CrashMachine machine;
  private final StoreHistory history;

  /// The tickets of the unanswered requests.
  private final NavigableSet<Long> pendingTickets = new TreeSet<>();

  /// When the store's uptime was last added to the history. It is `Long.MAX_VALUE` until the
  /// replica becomes the leader, because uptime counts only from then.
  private long uptimeCountedNanos = Long.MAX_VALUE;

  private long wakeAtNanos = Long.MAX_VALUE;
  private final GroupReplica replica;
  private final boolean hasDurableState;
  private boolean isLeader;

  /// Why the replica stopped, or null if it has not.
  private @Nullable String stopReason;

  /// The revision of the last snapshot.
  private long snapshotRevision;

  private StoreProcess(
      CrashMachine machine, StoreHistory history, GroupConfig config, OrderedBytes bytes) {
    this.machine = machine;
    this.history = history;
    this.hasDurableState = bytes.durable();
    this.replica =
        new GroupReplica(
            machine.open(this::onDisk),
            bytes,
            config.machine(),
            SELF,
            "crash",
            config,
            Choices.seeded(1, "replica"),
            this,
            new Steps(false, _ -> {}));
    step(() -> replica.open(machine.nowNanos()));
  }

  /// A replicated store with one voter, and its state in memory.
  static StoreProcess ofGroup(CrashMachine machine, StoreHistory history) {
    return new StoreProcess(machine, history, CONFIG, new MemoryBytes());
  }

  /// A node's local store, which has no configured voters. Its state is in memory.
  static StoreProcess standalone(CrashMachine machine, StoreHistory history) {
    return new StoreProcess(machine, history, CONFIG.withVoters(List.of()), new MemoryBytes());
  }

  /// Like [#ofGroup], but with the state in a simulated on-disk storage engine.
  static StoreProcess ofGroupOnDisk(CrashMachine machine, StoreHistory history) {
    return new StoreProcess(machine, history, CONFIG, machine.disk().state());
  }

  /// Like [#standalone], but with the state in a simulated on-disk storage engine.
  static StoreProcess standaloneOnDisk(CrashMachine machine, StoreHistory history) {
    return new StoreProcess(machine, history, CONFIG.withVoters(List.of()), machine.disk().state());
  }

  /// Waits for recovery.
  ///
  /// @return null if the store stopped for any reason other than a full disk
  @Nullable Status status() {
    machine.await(() -> isLeader || stopReason != null);
    // Issue a linearizable read to wait until the whole log is applied. The state is then complete
    // even if the replica stops later.
    ClientReply _ = call(new ClientCall.Query(scanQuery(0), true));
    GroupAnswer.Status status = (GroupAnswer.Status) call(new GroupRequest.AskStatus());
    boolean full = stopReason != null && isDiskFull();
    return stopReason == null || full
        ? new Status(status.state(), status.checkpoint(), full, status.notes())
        : null;
  }

  private boolean isDiskFull() {
    GroupAnswer.Failure failure = (GroupAnswer.Failure) call(new GroupRequest.AskFailure());
    return failure.why().code() == ErrorCode.STORE_FULL;
  }

  /// Returns why the replica stopped, or null if it has not.
  @Nullable String stopped() {
    return stopReason;
  }

  /// Reads all entries. A stopped replica returns the state that it had applied.
  List<Entry> content() {
    return entries(scan(0));
  }

  /// Reads all keys at a revision, where 0 means the latest. The read is linearizable unless the
  /// replica has stopped.
  private KvAnswer.Found scan(long revision) {
    ClientReply reply = call(new ClientCall.Query(scanQuery(revision), true));
    if (reply instanceof ClientReply.Stopped) {
      reply = call(new ClientCall.Query(scanQuery(revision), false));
    }
    if (reply instanceof ClientReply.Answered(long _, byte[] result)
        && answer(result) instanceof KvAnswer.Found found) {
      return found;
    }
    throw new AssertionError("the read failed: " + reply);
  }

  private static byte[] scanQuery(long revision) {
    return KvMessages.QUERIES.encode(new KvQuery.Scan(KeyRange.ALL, KEYS_MAX, false, revision));
  }

  private static List<Entry> entries(KvAnswer.Found found) {
    return found.items().stream()
        .map(
            item ->
                new Entry(
                    item.key(),
                    item.value(),
                    item.revision(),
                    item.createRevision(),
                    item.version(),
                    StateStore.NEVER))
        .toList();
  }

  private static KvAnswer answer(byte[] result) {
    try {
      return KvMessages.ANSWERS.decode(result);
    } catch (MalformedFrame e) {
      throw new AssertionError("the store's answer is malformed", e);
    }
  }

  /// Checks the recovered content, and retries the unanswered writes.
  void begin() {
    List<StoreHistory.Write> toRetry = history.unanswered();
    history.onOpened(content());
    if (history.session().equals(SessionId.NONE)) {
      if (call(new ClientCall.Write(new Operation.OpenSession(1)))
          instanceof ClientReply.Written(Applied.Opened opened)) {
        history.onSession(opened.session());
      }
    }
    for (StoreHistory.Write each : toRetry) {
      history.onRetried(each);
      send(each.ticket(), each.key(), each.value(), 0);
    }
  }

  /// Submits a put or a deletion to the replica.
  ///
  /// @param value the new value, or null to delete the key
  /// @param ttlNanos the key's time to live, or 0 if it never expires
  private void write(long ticket, String key, @Nullable String value, long ttlNanos) {
    KvMutation mutation =
        value == null
            ? KvOp.Delete.of(bytes(key))
            : ttlNanos == 0
                ? new KvOp.Put(bytes(key), bytes(value))
                : new KvMutation.PutForTime(bytes(key), bytes(value), ttlNanos);
    byte[] command = KvMessages.MUTATIONS.encode(mutation);
    Operation operation =
        ttlNanos == 0 && !history.session().equals(SessionId.NONE)
            ? new Operation.Execute(history.session(), ticket, oldestPendingTicket(), command)
            : Operation.Execute.once(command);
    request(
        new GroupRequest.Call(new ClientCall.Write(operation)),
        answer -> onAnswer(ticket, ((GroupAnswer.Replied) answer).reply()));
  }

  private void onAnswer(long ticket, ClientReply reply) {
    switch (reply) {
      case ClientReply.Written(Applied applied) -> {
        require(
            applied instanceof Applied.Executed || applied instanceof Applied.Repeated,
            "a write was not executed: " + applied);
        onWriteAcknowledged(ticket);
      }
      case ClientReply.Indeterminate _ -> untrack(ticket);
      case ClientReply.NotLeader _, ClientReply.Stopped _, ClientReply.Rejected _ ->
          onWriteRejected(ticket);
      case ClientReply.Answered _ -> throw new AssertionError("a write was answered like a query");
    }
  }

  void checkpoint() {
    long ticket = history.nextTicket();
    track(ticket);
    request(new GroupRequest.Checkpoint(1), _ -> untrack(ticket));
  }

  /// Takes enough checkpoints to truncate the whole log so far.
  ///
  /// @return whether they completed
  boolean compact() {
    GroupRequest request = new GroupRequest.Checkpoint(CheckpointConfig.KEPT_MIN);
    return call(request) instanceof GroupAnswer.Checkpointed;
  }

  /// Remembers the current revision for [#readSnapshot].
  ///
  /// @return the entries at that revision
  List<Entry> snapshot() {
    KvAnswer.Found found = scan(0);
    snapshotRevision = found.revision();
    return entries(found);
  }

  /// Reads the entries at the revision of the last snapshot.
  List<Entry> readSnapshot() {
    return entries(scan(snapshotRevision));
  }

  private ClientReply call(ClientCall call) {
    return ((GroupAnswer.Replied) call(new GroupRequest.Call(call))).reply();
  }

  private GroupAnswer call(GroupRequest request) {
    List<GroupAnswer> answers = new ArrayList<>();
    request(request, answers::add);
    machine.await(() -> !answers.isEmpty());
    return answers.getFirst();
  }

  private void request(GroupRequest request, Consumer<GroupAnswer> answer) {
    runLoopIteration(() -> replica.request(machine.nowNanos(), request, answer));
  }

  private void onDisk(DiskEvent event) {
    runLoopIteration(() -> replica.onDisk(machine.nowNanos(), event));
  }

  private void runLoopIteration(Runnable input) {
    step(
        () -> {
          input.run();
          replica.onTurnEnded(machine.nowNanos());
        });
  }

  private void onWoken() {
    replica.onWoken(machine.nowNanos());
    replica.onTurnEnded(machine.nowNanos());
  }

  @Override
  public void send(NodeId to, RaftMessage message) {
    throw new AssertionError("there is no other node");
  }

  @Override
  public void trace(TraceEvent event) {
    if (event instanceof GroupTrace.Stopped(String reason)) {
      stopReason = reason;
    } else if (event instanceof GroupTrace.Opened opened && hasDurableState) {
      history.onStateRecovered(opened.state());
    } else if (event instanceof GroupTrace.Carried(var entry)) {
      history.onApplied(entry.index(), entry.term() + entry.checksum());
    }
  }

  @Override
  public void roleChanged(RaftEffect.RoleChanged role) {
    isLeader = role.role() == Role.LEADER;
    if (isLeader) {
      onServing();
    }
  }

  @Override
  public void failed(String reason) {
    stopReason = reason;
  }

  void put(String key, String value) {
    long ticket = history.nextTicket();
    history.onRequested(ticket, key, value);
    send(ticket, key, value, 0);
  }

  void delete(String key) {
    long ticket = history.nextTicket();
    history.onRequested(ticket, key, null);
    send(ticket, key, null, 0);
  }

  /// Puts a new key with a time to live.
  void putWithTtl(long ttlNanos) {
    long ticket = history.nextTicket();
    String value = "until " + ttlNanos;
    accountOpenTime();
    history.onRequestedWithTtl(ticket, value, ttlNanos);
    send(ticket, StoreHistory.ttlKey(ticket), value, ttlNanos);
  }

  private void send(long ticket, String key, @Nullable String value, long ttlNanos) {
    track(ticket);
    write(ticket, key, value, ttlNanos);
  }

  /// Registers a request that [#awaitAll] waits for.
  private void track(long ticket) {
    pendingTickets.add(ticket);
  }

  /// Returns the ticket of the oldest unanswered request.
  final long oldestPendingTicket() {
    return pendingTickets.first();
  }

  private void onWriteAcknowledged(long ticket) {
    pendingTickets.remove(ticket);
    history.onWritten(ticket);
  }

  private void onWriteRejected(long ticket) {
    pendingTickets.remove(ticket);
    history.onRefused(ticket);
  }

  /// Ends a checkpoint request, or a write whose outcome is unknown.
  private void untrack(long ticket) {
    pendingTickets.remove(ticket);
  }

  /// Waits until all writes and checkpoints are answered.
  void awaitAll() {
    machine.await(pendingTickets::isEmpty);
  }

  /// Checks a read of the whole store. All writes must have been answered.
  void checkRead() {
    history.onRead(content());
  }

  /// Starts counting the store's uptime.
  private void onServing() {
    uptimeCountedNanos = machine.nowNanos();
  }

  /// Adds the time since the previous step to the store's uptime in the history. The time between a
  /// process's last step and its crash is not counted, because the store has no record of it.
  private void accountOpenTime() {
    long now = machine.nowNanos();
    history.onOpenFor(Math.max(0, now - uptimeCountedNanos));
    uptimeCountedNanos = uptimeCountedNanos == Long.MAX_VALUE ? uptimeCountedNanos : now;
  }

  /// Runs an input, and schedules the replica's next timer.
  private void step(Runnable input) {
    accountOpenTime();
    input.run();
    long deadline = replica.deadlineNanos();
    if (deadline != Long.MAX_VALUE && deadline != wakeAtNanos) {
      wakeAtNanos = deadline;
      machine.at(deadline, () -> wake(deadline));
    }
  }

  private void wake(long deadline) {
    if (wakeAtNanos == deadline) {
      wakeAtNanos = Long.MAX_VALUE;
      step(this::onWoken);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
