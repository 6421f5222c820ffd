package dev.dcore.kernel.persistence.compaction;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.List;

/// Size-tiered compaction, for write-heavy workloads. It merges segments of similar size that are
/// adjacent in time. Each merge produces a segment about `inputsMin` times as large as its inputs,
/// so the number of times that a byte is rewritten is logarithmic in the size of the log.
///
/// The planner looks for a *run* of consecutive segments to merge. It tries each segment as a
/// starting point, newest first, and keeps adding the next older segment until it meets one that is
/// much larger than the whole run so far. A small segment between large ones is therefore merged
/// too.
///
/// The algorithm is RocksDB's "universal compaction", which follows the tiered merges of O'Neil et
/// al., "The Log-Structured Merge-Tree" (1996).
///
/// @param inputsMin the minimum number of segments in a merge
/// @param sizeRatio a segment joins a run only if it is at most this many times the run's size
/// @param workBytesMax the maximum number of bytes that one plan reads
@Api
public record SizeTieredPlanner(int inputsMin, double sizeRatio, long workBytesMax)
    implements CompactionPlanner {
  public SizeTieredPlanner {
    Invariant.require(
        inputsMin >= 2 && inputsMin <= INPUTS_MAX, "inputsMin must be 2 to " + INPUTS_MAX);
    Invariant.require(
        sizeRatio >= 1 && workBytesMax > 0,
        "sizeRatio must be at least 1, and workBytesMax positive");
  }

  @Override
  public CompactionPlan plan(List<SegmentStats> segments, long nowNanos) {
    List<SegmentStats> oldestFirst = CompactionPlanner.inTime(segments);
    for (int end = oldestFirst.size(); end >= inputsMin; end--) {
      int from = startOfRun(oldestFirst, end);
      if (end - from >= inputsMin) {
        return CompactionPlan.merge(oldestFirst.subList(from, end), 0);
      }
    }
    return CompactionPlan.NOTHING;
  }

  /// Returns the start of the run that ends just before index `end`.
  private int startOfRun(List<SegmentStats> oldestFirst, int end) {
    int from = end - 1;
    long bytes = oldestFirst.get(from).bytes();
    while (from > 0 && end - from < INPUTS_MAX) {
      long next = oldestFirst.get(from - 1).bytes();
      if (next > sizeRatio * bytes || bytes + next > workBytesMax) {
        break;
      }
      bytes += next;
      from--;
    }
    return from;
  }
}
