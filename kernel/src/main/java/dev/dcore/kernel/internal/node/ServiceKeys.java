package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.EffectQueue;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.GroupReplica;
import dev.dcore.kernel.internal.replica.GroupTrace;
import dev.dcore.kernel.internal.replica.ReopeningReplica;
import dev.dcore.kernel.internal.replica.Steps;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A durable, local key-value store for one service. It is implemented as a Raft group with this
/// node as the only member. Its file names begin with the store's name.
///
/// Invariant: writes are applied in order, and each is confirmed only when it is durable. At most
/// one batch is in flight, and writes that arrive meanwhile form the next batch. A disk error only
/// *pauses* the store: the batch is proposed again once the replica has reopened, which is safe
/// because applying edits twice has the same result. If the files are damaged, all writes fail.
final class ServiceKeys implements DurableKeys, GroupReplica.Outputs {
  private static final String LOG = "wal";

  /// The delay before a rejected batch is proposed again. Batches are rejected while the replica
  /// replays a long log, which takes much longer than this.
  private static final long RETRY_NANOS = 10_000_000;

  private record Write(List<Edit> edits, int bytes, Consumer<String> saved) {}

  private final Loop loop;
  private final EffectQueue<Runnable> queue;
  private final String cluster;
  private final String name;
  private final Choices choices;
  private final SharedDisk disk;
  private final Runnable onLoaded;
  private final Deque<Write> waiting = new ArrayDeque<>();
  private List<Write> inFlight = List.of();
  private NodeId self = NodeId.NONE;
  private @Nullable ReopeningReplica reopening;

  /// The replica that [#reopening] has opened last.
  private @Nullable GroupReplica replica;

  /// The replica that confirmed the latest write. It serves reads while its successor recovers.
  private @Nullable GroupReplica readable;

  private Consumer<Optional<String>> pauseListener = _ -> {};
  private boolean paused;

  /// Whether an earlier run of the node has left files of this store on disk.
  private boolean filesExist;

  private boolean isLeader;

  /// Why all writes fail; null until the first failure.
  private @Nullable Refusal stopCause;

  private long retryAtNanos = Long.MAX_VALUE;

  /// Creates the store without opening it.
  ///
  /// @param onLoaded a callback that runs once `load` has determined whether the store's files
  ///   exist
  ServiceKeys(
      Loop loop,
      EffectQueue<Runnable> queue,
      SharedDisk disk,
      String cluster,
      String name,
      Choices choices,
      Runnable onLoaded) {
    this.loop = loop;
    this.queue = queue;
    this.cluster = cluster;
    this.name = name;
    this.choices = choices;
    this.disk = disk;
    this.onLoaded = onLoaded;
  }

  void load() {
    disk.of(this::onListed, name + "-").list(0, LOG);
  }

  void start(NodeId id) {
    self = id;
  }

  private void onListed(long nowNanos, DiskEvent event) {
    // If the listing failed, assume that files exist. Opening them then reports the error.
    filesExist = !(event instanceof DiskEvent.Listed listed) || !listed.files().isEmpty();
    onLoaded.run();
  }

  @Override
  public boolean kept() {
    return filesExist;
  }

  @Override
  public void open(Consumer<String> opened) {
    if (reopening == null) {
      GroupConfig config = GroupConfig.ofOwnStore().withMachine(new KeyEdits());
      ReopeningReplica.Opener opener = (files, random) -> openReplica(config, files, random);
      reopening = new ReopeningReplica(disk, name + "-", config, choices, opener, loop::halt);
      reopening.open();
    }
    // An empty write is a barrier: it completes only after the whole log is applied.
    write(List.of(), opened);
  }

  private GroupReplica openReplica(GroupConfig config, Disk files, Choices random) {
    GroupReplica current =
        new GroupReplica(
            files,
            new MemoryBytes(),
            config.machine(),
            self,
            cluster,
            config,
            random,
            this,
            new Steps(false, _ -> {}));
    replica = current;
    current.open(loop.nowNanos());
    return current;
  }

  @Override
  public StateReader read() {
    return requireOpen().reader();
  }

  /// Returns a snapshot of the keys. It need not be closed, because the state is in memory.
  @Override
  public StateReader snapshot() {
    List<GroupAnswer> answers = new ArrayList<>();
    requireOpen().request(loop.nowNanos(), new GroupRequest.TakeAll(true), answers::add);
    if (!answers.isEmpty() && answers.getFirst() instanceof GroupAnswer.Snapshot(StateView view)) {
      return new StateHistory(view);
    }
    throw new IllegalStateException("the keys are not open");
  }

  /// Returns the replica, or throws if the store is not open yet.
  private GroupReplica requireOpen() {
    GroupReplica current = readable;
    if (current == null) {
      throw new IllegalStateException("the keys are not open");
    }
    return current;
  }

  @Override
  public void write(List<Edit> edits, Consumer<String> saved) {
    int bytes = 0;
    for (Edit edit : edits) {
      byte[] value = edit.value();
      bytes += edit.key().length + (value == null ? 0 : value.length) + Long.BYTES;
    }
    if (bytes > WRITE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a write of " + bytes + " bytes exceeds the limit of " + WRITE_BYTES_MAX);
    }
    waiting.add(new Write(edits, bytes, saved));
    proposeBatch();
  }

  @Override
  public boolean isStopped() {
    return stopCause != null;
  }

  @Override
  public void onPause(Consumer<Optional<String>> listener) {
    pauseListener = listener;
  }

  private void proposeBatch() {
    GroupReplica current = replica;
    if (stopCause != null) {
      stop(stopCause);
    } else if (current != null
        && isLeader
        && !isReplicaPaused()
        && inFlight.isEmpty()
        && !waiting.isEmpty()) {
      List<Write> batch = new ArrayList<>();
      List<Edit> edits = new ArrayList<>();
      int bytes = 0;
      for (Write next = waiting.peek();
          next != null && (batch.isEmpty() || bytes + next.bytes() <= WRITE_BYTES_MAX);
          next = waiting.peek()) {
        batch.add(waiting.remove());
        edits.addAll(next.edits());
        bytes += next.bytes();
      }
      inFlight = batch;
      Operation operation = Operation.Execute.once(KeyEdits.command(edits));
      current.request(
          loop.nowNanos(),
          new GroupRequest.Call(new ClientCall.Write(operation)),
          answer -> queue.handle(() -> onSaved(current, answer)));
    }
  }

  private void onSaved(GroupReplica writer, GroupAnswer answer) {
    if (answer instanceof GroupAnswer.Replied(ClientReply.Written _)) {
      readable = writer;
      if (paused && !isReplicaPaused()) {
        paused = false;
        pauseListener.accept(Optional.empty());
      }
      List<Write> saved = inFlight;
      inFlight = List.of();
      saved.forEach(each -> each.saved().accept("")); // An empty error means success.
      proposeBatch();
    } else if (answer instanceof GroupAnswer.Replied(ClientReply.NotLeader _)
        || isReplicaPaused()) {
      // Retry later. A restarted replica rejects writes while too much of its log is unapplied.
      inFlight.reversed().forEach(waiting::addFirst);
      inFlight = List.of();
      retryAtNanos = loop.nowNanos() + RETRY_NANOS;
    } else {
      // A group of one never loses its leadership, so any other answer means that the replica has
      // stopped.
      stop(((GroupAnswer.Replied) answer).reply().refusal());
    }
  }

  private boolean isReplicaPaused() {
    return reopening != null && reopening.isPaused();
  }

  private void pause(String reason) {
    if (!paused) {
      paused = true;
      loop.trace(new RuntimeTrace.KeysStopped(name, reason));
      write(List.of(), _ -> {}); // The first confirmed write ends the pause.
      pauseListener.accept(Optional.of(reason));
    }
  }

  private void stop(Refusal failure) {
    String reason = failure.sentence();
    if (stopCause == null) {
      stopCause = failure;
      loop.trace(new RuntimeTrace.KeysStopped(name, reason));
    }
    List<Write> lost = new ArrayList<>(inFlight);
    lost.addAll(waiting);
    inFlight = List.of();
    waiting.clear();
    lost.forEach(each -> queue.handle(() -> each.saved().accept(reason)));
  }

  long deadlineNanos() {
    return reopening == null ? Long.MAX_VALUE : Math.min(retryAtNanos, reopening.deadlineNanos());
  }

  void onWoken() {
    if (reopening != null) {
      reopening.onWoken(loop.nowNanos());
    }
    if (loop.nowNanos() >= retryAtNanos) {
      retryAtNanos = Long.MAX_VALUE;
      proposeBatch();
    }
  }

  void onTurnEnded() {
    if (reopening != null) {
      reopening.onTurnEnded(loop.nowNanos());
    }
  }

  // ------------------------------------------------------------------------ the replica's outputs

  @Override
  public void send(NodeId to, RaftMessage message) {}

  /// Pauses or stops the store if the event says that the replica has stopped. Trace events are not
  /// forwarded, because they would be mistaken for those of the node's replicated store.
  @Override
  public void trace(TraceEvent event) {
    if (event instanceof GroupTrace.Stopped(String reason)) {
      if (isReplicaPaused()) {
        queue.handle(() -> pause(reason));
      } else {
        failed(reason);
      }
    }
  }

  @Override
  public void roleChanged(RaftEffect.RoleChanged role) {
    isLeader = role.role() == Role.LEADER;
    queue.handle(this::proposeBatch);
  }

  @Override
  public void failed(String reason) {
    queue.handle(() -> stop(new Refusal(ErrorCode.FAILED_PRECONDITION, reason)));
  }
}
