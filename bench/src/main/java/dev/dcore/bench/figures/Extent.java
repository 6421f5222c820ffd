package dev.dcore.bench.figures;

import java.time.Duration;

/// Whether a published figure is measured in full, or only run once to check that it works.
public enum Extent {
  FULL,
  QUICK;

  private static final int QUICK_DIVISOR = 10;
  private static final int QUICK_NODES_MIN = 6;

  public int rounds(int full) {
    return this == FULL ? full : 1;
  }

  /// A tenth of the nodes, but enough to lose two and still have a cluster.
  public int nodes(int full) {
    return this == FULL ? full : Math.max(QUICK_NODES_MIN, full / QUICK_DIVISOR);
  }

  /// A tenth of the data.
  public int size(int full) {
    return this == FULL ? full : full / QUICK_DIVISOR;
  }

  public Duration time(Duration full) {
    return this == FULL ? full : full.dividedBy(QUICK_DIVISOR);
  }
}
