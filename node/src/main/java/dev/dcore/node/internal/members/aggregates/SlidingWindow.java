package dev.dcore.node.internal.members.aggregates;

import dev.dcore.kernel.internal.protocols.aggregation.Summary;
import java.time.Duration;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Summarizes the values recorded within a sliding time window, in constant space. The window is
/// divided into slices, and all values of a slice expire together. Thread-safe.
final class SlidingWindow {
  private static final int SLICES = 10;

  /// Values are summarized in batches, so that recording one usually costs only an array write.
  private static final int BATCH_SIZE = 512;

  private final LongSupplier clock;
  private final long sliceNanos;
  private final NavigableMap<Long, Summary> slices = new TreeMap<>();
  private final double[] batch = new double[BATCH_SIZE];
  private int batched;

  /// Index of the slice to which the values in `batch` belong.
  private long batchSlice;

  SlidingWindow(Duration window, LongSupplier clock) {
    if (window.compareTo(Duration.ofSeconds(1)) < 0 || window.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException("a histogram's window must be between a second and a day");
    }
    this.clock = clock;
    this.sliceNanos = window.toNanos() / SLICES;
  }

  synchronized void record(double value) {
    long currentSlice = currentSlice();
    if (batched == BATCH_SIZE || currentSlice != batchSlice) {
      flush(currentSlice);
    }
    batch[batched++] = value;
  }

  synchronized Summary summary() {
    flush(currentSlice());
    return slices.values().stream().reduce(Summary.NONE, Summary::and);
  }

  private long currentSlice() {
    return Math.floorDiv(clock.getAsLong(), sliceNanos);
  }

  private void flush(long currentSlice) {
    slices.merge(batchSlice, Summary.of(Arrays.copyOf(batch, batched)), Summary::and);
    slices.headMap(currentSlice - SLICES).clear();
    batched = 0;
    batchSlice = currentSlice;
  }
}
