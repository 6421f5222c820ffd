package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Watches the state machines in this node's replica. Only a member can do that, so a client that
/// must wait, for example for a job, asks a member to wait on its behalf. Thread-safe.
public final class MachineWatches {
  private final ReplicaClient replica;
  private final boolean hasSharedReplica;
  private volatile boolean frozen;

  MachineWatches(ReplicaClient replica, boolean hasSharedReplica) {
    this.replica = replica;
    this.hasSharedReplica = hasSharedReplica;
  }

  /// Starts watching a named object of a state machine, such as one queue.
  public Notices watch(String machine, String name) {
    return new Notices(
        LocalStorePort.tagWithMachine(machine, name.getBytes(StandardCharsets.UTF_8)));
  }

  /// Returns whether this node's replica has stopped, for example because its disk is full. Local
  /// reads then stay stale. The value is updated only when a watch opens or asks for its next
  /// notices.
  public boolean isFrozen() {
    return frozen;
  }

  /// Returns whether this error code from a watch means that the node has no running replica.
  public static boolean meansNoReplica(ErrorCode code) {
    return code == ErrorCode.STORE_FULL || code == ErrorCode.FAILED_PRECONDITION;
  }

  /// The notices of one watch.
  public final class Notices implements AutoCloseable {
    private final CompletableFuture<GroupAnswer.Watching> watch;

    private Notices(byte[] request) {
      this.watch =
          replica
              .watch(request)
              .thenApply(
                  opened -> {
                    frozen = false;
                    return opened;
                  });
    }

    /// Waits for the next change notices.
    ///
    /// @return a future that completes when there are notices, or fails if this node has no replica
    public CompletableFuture<List<byte[]>> next() {
      return watch
          .thenCompose(
              opened ->
                  replica.request(
                      new GroupRequest.TakeNotices(opened.watch()), GroupAnswer.Noticed.class))
          .thenApply(GroupAnswer.Noticed::notices)
          .whenComplete(
              (_, failure) -> frozen = hasSharedReplica && meansNoReplica(ErrorCode.of(failure)));
    }

    @Override
    public void close() {
      var _ = watch.thenAccept(replica::endWatch);
    }
  }
}
