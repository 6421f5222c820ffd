package dev.dcore.kernel.store;

import dev.dcore.kernel.base.Invariant;
import java.time.Duration;

/// How much history the key-value store retains for watches and for reads at a revision. The
/// leader's limits apply to all replicas.
///
/// A change is discarded when it is older than the time limit and 10,000 positions have followed
/// it, or earlier if the history exceeds its size.
///
/// @param nanos the time for which changes are retained
/// @param bytes the maximum size of the history, or 0 for its share: a quarter of the store's
///   capacity, and at least 32 MiB. Beyond its share, history uses only capacity that the keys
///   leave free
public record HistoryLimits(long nanos, long bytes) {
  /// Kubernetes compacts every five minutes, and expects to read back that far.
  public static final HistoryLimits DEFAULT = new HistoryLimits(Duration.ofMinutes(5).toNanos(), 0);

  public HistoryLimits {
    Invariant.require(nanos > 0, "the time of the history must be positive");
    Invariant.require(bytes >= 0, "the size of the history must not be negative");
  }
}
