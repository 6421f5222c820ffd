package dev.dcore.node.etcd;

import dev.dcore.kernel.etcd.EtcdError;
import dev.dcore.kernel.etcd.EtcdRequest;
import dev.dcore.kernel.etcd.EtcdResponse;
import java.util.concurrent.CompletableFuture;

/// Implements etcd's Lock service. The returned futures fail in the same way as those of
/// [EtcdService]. Thread-safe.
public final class EtcdLocks {
  /// An acquired lock.
  ///
  /// @param key the key that exists for as long as the lock is held; pass it to [EtcdLocks#unlock]
  public record Locked(long revision, byte[] key) {}

  private final EtcdCalls calls;
  private final Contenders contenders;

  EtcdLocks(EtcdCalls calls, Contenders contenders) {
    this.calls = calls;
    this.contenders = contenders;
  }

  /// Waits for the lock. Cancel the future to stop waiting.
  ///
  /// @param lease the ID of the lease whose expiry releases the lock, or 0 to grant a new
  ///   one-minute lease
  public CompletableFuture<Locked> lock(byte[] name, long lease) {
    return contenders.contend(
        name,
        lease,
        null,
        EtcdError.SESSION_EXPIRED,
        acquired -> new Locked(acquired.revision(), acquired.key()));
  }

  public CompletableFuture<EtcdResponse.Done> unlock(byte[] key) {
    // Delete the lock's key, and give any failure the gRPC status that etcd would use.
    return Contenders.withEtcdErrors(
        calls
            .write(EtcdRequest.DeleteRange.of(key), EtcdResponse.DeleteRange.class)
            .thenApply(deleted -> new EtcdResponse.Done(deleted.revision())));
  }
}
