package dev.dcore.sim.persistence;

import dev.dcore.kernel.annotations.Internal;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/// Counts how often each [DiskFault] occurred, so that a test can confirm that its faults were
/// injected.
@Internal
public final class DiskCounts {
  private final Map<DiskFault, Long> counts = new EnumMap<>(DiskFault.class);

  void add(DiskFault fault) {
    add(fault, 1);
  }

  void add(DiskFault fault, long times) {
    if (times > 0) {
      counts.merge(fault, times, Long::sum);
    }
  }

  /// Adds the counts of another disk.
  public void add(DiskCounts other) {
    other.counts.forEach(this::add);
  }

  public long of(DiskFault fault) {
    return counts.getOrDefault(fault, 0L);
  }

  /// Returns the counts of the faults that occurred at least once.
  public Map<DiskFault, Long> all() {
    return Collections.unmodifiableMap(counts);
  }
}
