package dev.dcore.node;

import dev.dcore.node.store.RenewedLeases;
import java.util.concurrent.ExecutionException;

/// A renewing lease of the replicated store: this program keeps it alive until it closes the lease,
/// or its node or client. Thread-safe.
public final class KeptLease implements AutoCloseable {
  private final RenewedLeases.Lease lease;

  KeptLease(RenewedLeases.Lease lease) {
    this.lease = lease;
  }

  /// Its number. It is no fencing token: a lease that was granted earlier may take a lock later.
  /// Use [dev.dcore.io.coordinators.Grant#fencingToken], or the revision of the write that created
  /// the lock's key.
  public long id() {
    return lease.id();
  }

  /// Whether it has certainly not ended, as far as this machine's clock runs right. Ask before each
  /// step that only its holder may take.
  public boolean held() {
    return lease.held();
  }

  /// Ends the lease, and deletes its keys. Does not fail: a lease that cannot be ended now ends
  /// when its time is over.
  @Override
  public void close() {
    try {
      var _ = lease.revoke().get();
    } catch (ExecutionException _) {
      // It ends by itself.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Stops renewing it: its keys remain until it expires.
  public void release() {
    lease.stopRenewing();
  }
}
