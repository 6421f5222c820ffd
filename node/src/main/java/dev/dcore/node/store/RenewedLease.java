package dev.dcore.node.store;

import dev.dcore.io.retry.Uninterruptibly;
import dev.dcore.node.Group;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeptLease;
import java.util.concurrent.CompletableFuture;

/// Implements the public [KeptLease] for a lease that [RenewedLeases] keeps alive. Closing it
/// revokes the lease; releasing it only stops the renewals.
public final class RenewedLease extends KeptLease {
  private final RenewedLeases.Lease lease;

  RenewedLease(RenewedLeases.Lease lease) {
    this.lease = lease;
  }

  @Override
  public long id() {
    return lease.id();
  }

  @Override
  public boolean held() {
    return lease.held();
  }

  /// Returns the lease's ID, for attaching a key to the lease.
  ///
  /// @throws IllegalArgumentException if the ID is 0, as it is for a mock. The store reads 0 as "no
  ///   lease", so the key would never expire
  static long idOf(KeptLease lease) {
    long id = lease.id();
    if (id == 0) {
      throw new IllegalArgumentException(
          "expected a lease that the store has granted, but got a " + lease.getClass().getName());
    }
    return id;
  }

  /// Waits for a write that uses a lease, and marks the lease as lost if the store no longer has
  /// it.
  static <T> T await(KeptLease handle, CompletableFuture<T> write)
      throws GroupFailed, InterruptedException {
    try {
      return Utf8KeyValues.await(write);
    } catch (GroupFailed e) {
      if (handle instanceof RenewedLease renewed) {
        renewed.lease.onFailure(e);
      }
      throw e;
    }
  }

  @Override
  public void close() {
    boolean _ = Uninterruptibly.await(lease.revoke(), Group.TIMEOUT);
  }

  @Override
  public void release() {
    lease.stopRenewing();
  }
}
