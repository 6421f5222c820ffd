package dev.dcore.kernel.persistence.compaction;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import java.util.Comparator;
import java.util.List;

/// A built-in [CompactionPolicy]. It never selects the active segment, which is being written. If
/// there are no new writes, repeated planning and compaction eventually yield
/// [CompactionPlan#NOTHING].
@Api
public sealed interface CompactionPlanner extends CompactionPolicy
    permits TimeWindowPlanner, SizeTieredPlanner, LeveledPlanner, DeadRatioPlanner, WholePlanner {
  /// The maximum number of segments with overlapping key ranges in one compaction. Each of them
  /// needs its own read buffer, whereas segments with disjoint keys can be read one after another.
  ///
  /// @hidden
  @Internal int INPUTS_MAX = 32;

  @Override
  CompactionPlan plan(List<SegmentStats> segments, long nowNanos);

  /// Returns the segments of level 0, oldest first, except the active segment. The active segment
  /// is the newest, so the result still covers a contiguous period of time.
  ///
  /// @hidden
  @Internal
  static List<SegmentStats> inTime(List<SegmentStats> segments) {
    return segments.stream()
        .filter(segment -> segment.level() == 0 && !segment.active())
        .sorted(Comparator.comparingLong(SegmentStats::minSequence))
        .toList();
  }

  /// Returns the total size of the segments.
  ///
  /// @hidden
  @Internal
  static long bytes(List<SegmentStats> segments) {
    return segments.stream().mapToLong(SegmentStats::bytes).sum();
  }
}
