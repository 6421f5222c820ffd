package dev.dcore.kernel.persistence.compaction;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.List;

/// Time-window compaction, for time series. When a window has closed, its segments are merged, and
/// are never merged with those of another window. The current window is compacted by size.
///
/// Source: Jirsa and Eriksson, "TimeWindowCompactionStrategy", Apache Cassandra CASSANDRA-9666.
///
/// @param workBytesMax the maximum number of bytes that one plan reads
/// @param current the planner for the current window
@Api
public record TimeWindowPlanner(long windowNanos, long workBytesMax, SizeTieredPlanner current)
    implements CompactionPlanner {
  public TimeWindowPlanner {
    Invariant.require(
        windowNanos > 0 && workBytesMax > 0, "windowNanos and workBytesMax must be positive");
  }

  @Override
  public CompactionPlan plan(List<SegmentStats> segments, long nowNanos) {
    List<SegmentStats> oldestFirst = CompactionPlanner.inTime(segments);
    long currentWindow = window(nowNanos);
    int from = 0;
    while (from < oldestFirst.size()) {
      int to = endOfRun(oldestFirst, from);
      boolean windowClosed = window(oldestFirst.get(from).newestNanos()) < currentWindow;
      if (windowClosed && to - from > 1) {
        return CompactionPlan.merge(oldestFirst.subList(from, to), 0);
      }
      // If this run stopped at `workBytesMax`, the next run continues in the same window.
      from = to;
    }
    // Compact the current window. Inputs must be adjacent in time, so consider only the segments
    // that follow the last segment of an older window.
    int start = oldestFirst.size();
    while (start > 0 && window(oldestFirst.get(start - 1).newestNanos()) >= currentWindow) {
      start--;
    }
    return current.plan(oldestFirst.subList(start, oldestFirst.size()), nowNanos);
  }

  /// Returns the exclusive end index of the *run* that starts at `from`. A run is a sequence of
  /// adjacent segments that belong to one window and are small enough to merge in one plan.
  private int endOfRun(List<SegmentStats> oldestFirst, int from) {
    long window = window(oldestFirst.get(from).newestNanos());
    long bytes = 0;
    int to = from;
    while (to < oldestFirst.size()
        && to - from < INPUTS_MAX
        && window(oldestFirst.get(to).newestNanos()) == window) {
      bytes += oldestFirst.get(to).bytes();
      if (bytes > workBytesMax && to > from) {
        break;
      }
      to++;
    }
    return to;
  }

  private long window(long nanos) {
    return Math.floorDiv(nanos, windowNanos);
  }
}
