package dev.dcore.kernel.persistence.compaction;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.List;

/// Describes one compaction: which segments (sorted files of an LSM tree) it merges, and how its
/// output is split.
///
/// @param inputs the ids of the segments to replace; empty if there is nothing to do
/// @param witnesses the ids of newer segments that are read but not replaced. They show which input
///   records have been superseded.
/// @param outputLevel the level to write to. Level 0 is ordered by time and gets a single output
///   segment. A higher level gets segments with disjoint key ranges.
/// @param cuts the keys at which a new output segment must begin, in order
@Api
public record CompactionPlan(
    List<Long> inputs, List<Long> witnesses, int outputLevel, List<Key> cuts) {
  /// The plan that compacts nothing.
  public static final CompactionPlan NOTHING =
      new CompactionPlan(List.of(), List.of(), 0, List.of());

  public CompactionPlan {
    inputs = List.copyOf(inputs);
    witnesses = List.copyOf(witnesses);
    cuts = List.copyOf(cuts);
    Invariant.check(
        outputLevel >= 0 && outputLevel < SegmentStats.LEVELS_MAX, "outputLevel is out of range");
    Invariant.check(
        witnesses.stream().noneMatch(inputs::contains), "a witness must not also be an input");
  }

  /// Returns the plan that merges these segments into the given level.
  public static CompactionPlan merge(List<SegmentStats> inputs, int outputLevel) {
    return new CompactionPlan(ids(inputs), List.of(), outputLevel, List.of());
  }

  static List<Long> ids(List<SegmentStats> segments) {
    return segments.stream().map(SegmentStats::id).toList();
  }

  /// Returns whether the plan has no inputs.
  public boolean isNothing() {
    return inputs.isEmpty();
  }
}
