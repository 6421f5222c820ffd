package dev.dcore.sim.crdt;

import dev.dcore.kernel.annotations.Api;

/// The consistency guarantees for a session, which is one client's sequence of operations. Each
/// guarantee applies to a single key. See Terry et al., "Session guarantees for weakly consistent
/// replicated data", 1994.
@Api
public enum SessionGuarantee {
  /// A read reflects every update that was acknowledged to the session before the read began.
  READ_YOUR_WRITES,
  /// A read reflects everything that the session's earlier reads reflected.
  MONOTONIC_READS,
  /// An update supersedes the session's acknowledged updates, on every replica.
  MONOTONIC_WRITES,
  /// An update supersedes the values that the session has read, on every replica.
  WRITES_FOLLOW_READS
}
