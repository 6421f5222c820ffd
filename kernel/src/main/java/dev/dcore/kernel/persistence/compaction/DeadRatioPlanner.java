package dev.dcore.kernel.persistence.compaction;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A compaction strategy that rewrites the segment with the highest fraction of obsolete bytes. The
/// output stays at the same level, and is not merged with other segments. Newer segments serve as
/// *witnesses*: they are read to identify the obsolete records, but are not rewritten.
///
/// Source: the cleaning by utilisation of Rosenblum and Ousterhout, "The Design and Implementation
/// of a Log-Structured File System" (1992), section 3.
///
/// @param deadShareMin the minimum fraction of obsolete bytes for a rewrite
/// @param workBytesMax the maximum number of bytes that one plan reads; larger segments are never
///   rewritten, and witnesses that do not fit are left out
@Api
public record DeadRatioPlanner(double deadShareMin, long workBytesMax)
    implements CompactionPlanner {
  public DeadRatioPlanner {
    Invariant.require(
        deadShareMin > 0 && deadShareMin <= 1, "deadShareMin must be above 0 and at most 1");
    Invariant.require(workBytesMax > 0, "workBytesMax must be positive");
  }

  @Override
  public CompactionPlan plan(List<SegmentStats> segments, long nowNanos) {
    return segments.stream()
        .filter(each -> !each.active() && each.bytes() <= workBytesMax)
        .filter(each -> each.deadBytes() > 0 && deadShare(each) >= deadShareMin)
        .max(
            Comparator.comparingDouble(DeadRatioPlanner::deadShare)
                .thenComparing(Comparator.comparingLong(SegmentStats::id).reversed()))
        .map(input -> rewrite(input, segments))
        .orElse(CompactionPlan.NOTHING);
  }

  /// Plans the rewrite of one segment. The oldest eligible witnesses are chosen first, because they
  /// tend to supersede most of the input's records.
  private CompactionPlan rewrite(SegmentStats input, List<SegmentStats> segments) {
    List<SegmentStats> newer = new ArrayList<>();
    for (SegmentStats each : segments) {
      if (!each.active() && each.overlaps(input) && input.olderThan(each)) {
        newer.add(each);
      }
    }
    newer.sort(Comparator.comparingLong(SegmentStats::minSequence));
    List<SegmentStats> witnesses = new ArrayList<>();
    long bytes = input.bytes();
    for (SegmentStats each : newer) {
      if (bytes + each.bytes() <= workBytesMax) {
        bytes += each.bytes();
        witnesses.add(each);
      }
    }
    return new CompactionPlan(
        List.of(input.id()), CompactionPlan.ids(witnesses), input.level(), List.of());
  }

  private static double deadShare(SegmentStats segment) {
    return (double) segment.deadBytes() / segment.bytes();
  }
}
