package dev.dcore.node;

import dev.dcore.io.retry.Uninterruptibly;
import dev.dcore.node.store.RenewedLeases;
import java.util.concurrent.CompletableFuture;

/// An automatically renewed lease in the replicated store. This program keeps it alive until the
/// lease, or its node or client, is closed. Thread-safe.
public final class KeptLease implements AutoCloseable {
  private final RenewedLeases.Lease lease;

  KeptLease(RenewedLeases.Lease lease) {
    this.lease = lease;
  }

  /// Returns the lease's ID. The ID is not a fencing token, because an older lease can acquire a
  /// lock after a newer one. Use [dev.dcore.io.coordinators.Grant#fencingToken], or the revision of
  /// the write that created the lock's key.
  public long id() {
    return lease.id();
  }

  /// Returns whether the lease has certainly not expired. To allow for clock drift, it is false for
  /// the last fifth of the TTL. Check it before each step that only the holder may take.
  ///
  /// If the lease is revoked by its ID or the store is restored, this turns false as soon as the
  /// store refuses a renewal, or a write with this lease. Renewals are a third of the TTL apart.
  public boolean held() {
    return lease.held();
  }

  /// Waits for a write that names this lease.
  <T> T await(CompletableFuture<T> write) throws GroupFailed, InterruptedException {
    try {
      return TextKeyValues.await(write);
    } catch (GroupFailed e) {
      lease.onFailure(e);
      throw e;
    }
  }

  /// Revokes the lease and deletes its keys. This method never fails: a lease that cannot be
  /// revoked now expires by itself.
  @Override
  public void close() {
    boolean _ = Uninterruptibly.await(lease.revoke(), Group.TIMEOUT);
  }

  /// Stops renewing the lease. Its keys remain until it expires.
  public void release() {
    lease.stopRenewing();
  }
}
