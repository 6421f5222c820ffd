package dev.dcore.kernel.internal.base.limits;

import java.time.Duration;
import java.util.Arrays;

/// The sum of what was added in the last 55 to 60 seconds.
public final class RecentSum {
  public static final long WINDOW_NANOS = Duration.ofMinutes(1).toNanos();

  private final long[] buckets = new long[12];
  private long newest = Long.MIN_VALUE;

  public void add(long nowNanos, long amount) {
    long current = Math.floorDiv(nowNanos, WINDOW_NANOS / buckets.length);
    for (newest = Math.max(newest, current - buckets.length); newest < current; ) {
      buckets[Math.floorMod(++newest, buckets.length)] = 0;
    }
    buckets[Math.floorMod(current, buckets.length)] += amount;
  }

  public long at(long nowNanos) {
    add(nowNanos, 0);
    return Arrays.stream(buckets).sum();
  }
}
