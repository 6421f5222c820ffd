package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.store.KvOp;

/// Asks the leader to renew a lease for its full time to live. The answer is `KvAnswer.Granted`.
/// The holder counts the time to live from when it sent the request.
public record KeepAlive(long lease) {
  public KeepAlive {
    KvOp.checkLease(lease);
  }
}
