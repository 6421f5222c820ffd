package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.platform.MonotonicClock;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.node.KeyEdits;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.replica.GroupReplica;
import dev.dcore.kernel.internal.replica.Steps;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointConfig;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.store.StateReader;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Opens a service's local key-value storage ([DurableKeys]) in the directory of a stopped node, so
/// that a restore can edit it. The storage is a Raft group with one replica, which this class
/// drives on the calling thread. Each call blocks until its work is durable, or throws
/// `UncheckedIOException`.
final class OfflineKeys implements DurableKeys, AutoCloseable {
  static final GroupConfig CONFIG = GroupConfig.ofOwnStore().withMachine(new KeyEdits());

  /// How long a request is retried while the replica is not ready. After that, the replica is
  /// assumed to be stuck.
  private static final long TIMEOUT_NANOS = Duration.ofMinutes(5).toNanos();

  private final OfflineDisk offline;
  private final SharedDisk disk;
  private final GroupReplica replica;
  private boolean broken;

  /// Prepares the storage, without opening it yet.
  ///
  /// @param name the name that the service chose for this storage
  /// @param cluster the cluster's label, which is recorded in the log
  OfflineKeys(Path dataDirectory, String name, NodeId self, String cluster) {
    offline = new OfflineDisk("restore", dataDirectory);
    disk = new SharedDisk(offline.disk);
    replica =
        new GroupReplica(
            disk.of(this::onDisk, name + "-"),
            new MemoryBytes(),
            CONFIG.machine(),
            self,
            cluster,
            CONFIG,
            Choices.seeded(self.low(), "restore"),
            new IgnoredOutputs(),
            new Steps(false, _ -> {}));
  }

  private void onDisk(long nowNanos, DiskEvent event) {
    replica.onDisk(nowNanos, event);
  }

  /// Always returns true: a restore treats the storage as left over from an earlier run of the
  /// node, even if its files do not exist yet.
  @Override
  public boolean kept() {
    return true;
  }

  /// Opens the replica, and uses an empty write to wait until the whole log has been applied.
  ///
  /// @param onOpened receives an empty string, which means success; a failure throws instead
  @Override
  public void open(Consumer<String> onOpened) {
    replica.open(MonotonicClock.nowNanos());
    write(List.of(), onOpened);
  }

  @Override
  public StateReader read() {
    return replica.reader();
  }

  @Override
  public void write(List<Edit> edits, Consumer<String> onSaved) {
    Operation operation = Operation.Execute.once(KeyEdits.command(edits));
    execute(new GroupRequest.Call(new ClientCall.Write(operation)));
    // The callback takes an error message, so an empty string reports success.
    onSaved.accept("");
  }

  /// Returns whether a call has failed because of damaged files, rather than a full or stalled
  /// disk.
  boolean isBroken() {
    return broken;
  }

  /// Writes enough checkpoints that the log is no longer needed.
  void compact() {
    execute(new GroupRequest.Checkpoint(CheckpointConfig.KEPT_MIN));
  }

  private void execute(GroupRequest request) {
    try {
      long endNanos = MonotonicClock.nowNanos() + TIMEOUT_NANOS;
      GroupAnswer answer = ask(request);
      // The replica becomes the leader only after it has opened and applied its log.
      while (answer instanceof GroupAnswer.Replied(ClientReply.NotLeader _)
          && MonotonicClock.nowNanos() < endNanos) {
        step();
        answer = ask(request);
      }
      if (answer instanceof GroupAnswer.Replied(ClientReply.Stopped stopped)) {
        broken = stopped.refusal().code() != ErrorCode.STORE_FULL;
      }
      if (answer instanceof GroupAnswer.Replied(ClientReply reply)
          && !(reply instanceof ClientReply.Written)) {
        throw new IOException(reply.reason());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new UncheckedIOException(new InterruptedIOException("interrupted"));
    }
  }

  private GroupAnswer ask(GroupRequest request) throws IOException, InterruptedException {
    List<GroupAnswer> answers = new ArrayList<>();
    replica.request(MonotonicClock.nowNanos(), request, answers::add);
    replica.onTurnEnded(MonotonicClock.nowNanos());
    while (answers.isEmpty()) {
      step();
    }
    return answers.getFirst();
  }

  /// Runs one iteration ("turn") of the event loop: waits for a disk event or the replica's next
  /// deadline, and delivers it.
  private void step() throws IOException, InterruptedException {
    DiskEvent event = offline.next(replica.deadlineNanos());
    if (event == null) {
      replica.onWoken(MonotonicClock.nowNanos());
    } else {
      disk.completed(MonotonicClock.nowNanos(), event);
    }
    replica.onTurnEnded(MonotonicClock.nowNanos());
  }

  @Override
  public void close() {
    offline.close();
  }

  /// Ignores all outputs: a single replica sends no messages, and its answers report any failure.
  private static final class IgnoredOutputs implements GroupReplica.Outputs {
    @Override
    public void send(NodeId to, RaftMessage message) {}

    @Override
    public void trace(TraceEvent event) {}

    @Override
    public void roleChanged(RaftEffect.RoleChanged role) {}

    @Override
    public void failed(String reason) {}
  }
}
