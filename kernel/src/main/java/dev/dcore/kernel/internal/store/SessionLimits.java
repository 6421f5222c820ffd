package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Invariant;

/// Limits on client sessions. They must be the same on all replicas, or the replicas would evict
/// different sessions.
///
/// @param sessionsMax the maximum number of sessions. At the limit, a new session evicts the least
///   recently used one.
/// @param windowMax the maximum number of command results that a session retains in order to answer
///   retries
public record SessionLimits(int sessionsMax, int windowMax) {
  /// The defaults. `sessionsMax` is high enough for one session per program, or even per thread.
  /// `windowMax` exceeds the number of commands that a `Client` keeps in flight.
  public static final SessionLimits DEFAULT = new SessionLimits(4_096, 4_096);

  public SessionLimits {
    Invariant.check(sessionsMax > 0 && windowMax > 0, "the session limits must be positive");
  }
}
