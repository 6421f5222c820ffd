package dev.dcore.node.etcd;

import dev.dcore.kernel.etcd.EtcdError;
import dev.dcore.kernel.etcd.EtcdRequest;
import dev.dcore.kernel.etcd.EtcdResponse;
import java.util.concurrent.CompletableFuture;

/// etcd's Lock service. Futures fail as those of [EtcdService] do. Thread-safe.
public final class EtcdLocks {
  /// @param key exists for as long as the lock is held
  public record Locked(long revision, byte[] key) {}

  private final EtcdCalls calls;
  private final Contenders contenders;

  EtcdLocks(EtcdCalls calls, Contenders contenders) {
    this.calls = calls;
    this.contenders = contenders;
  }

  /// Waits for the lock. Cancel the future to leave the queue.
  ///
  /// @param lease the lock is released when it ends; 0 for a new lease of a minute
  public CompletableFuture<Locked> lock(byte[] name, long lease) {
    return contenders.contend(
        name,
        lease,
        null,
        EtcdError.SESSION_EXPIRED,
        turn -> new Locked(turn.revision(), turn.key()));
  }

  public CompletableFuture<EtcdResponse.Done> unlock(byte[] key) {
    return Contenders.reported(
        calls
            .write(EtcdRequest.DeleteRange.of(key), EtcdResponse.DeleteRange.class)
            .thenApply(deleted -> new EtcdResponse.Done(deleted.revision())));
  }
}
