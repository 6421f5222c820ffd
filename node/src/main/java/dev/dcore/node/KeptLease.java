package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;

/// A lease in the replicated store that this program renews automatically. Renewal stops when you
/// close the lease, or the node or client that it came from. Thread-safe.
@Api
public abstract class KeptLease implements AutoCloseable {
  /// Constructor for the implementation and for test fakes.
  protected KeptLease() {}

  /// Returns the lease's ID. The ID is not a fencing token, because an older lease can acquire a
  /// lock after a newer one. For fencing, use [dev.dcore.io.coordinators.Grant#fencingToken], or
  /// the revision of the write that created the lock's key.
  public abstract long id();

  /// Returns true if the lease is guaranteed not to have expired. To allow for clock drift, the
  /// result is false during the last fifth of the time to live (TTL). Call this before each action
  /// that requires the lease.
  ///
  /// A lease also ends if another caller revokes it, or if the store is restored from a backup. In
  /// these cases, this method keeps returning true until the store rejects a renewal or a write
  /// that uses the lease. The lease is renewed three times per TTL.
  public abstract boolean held();

  /// Revokes the lease and deletes its keys. This method never fails: a lease that cannot be
  /// revoked now expires by itself.
  @Override
  public abstract void close();

  /// Stops renewing the lease. Its keys remain until it expires.
  public abstract void release();
}
