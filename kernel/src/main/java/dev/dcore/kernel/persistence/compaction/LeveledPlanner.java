package dev.dcore.kernel.persistence.compaction;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// Leveled compaction of an LSM tree, for read-heavy workloads. In every level except level 0, the
/// segments (sorted files) have disjoint key ranges, so a key is in at most one segment per level.
/// Each level may be `fanout` times as large as the previous one.
///
/// The deepest oversized level is compacted first, so that no segment is merged into an oversized
/// level. The planner picks the segment that overlaps least with the next level. It also splits an
/// output segment that would overlap too much of the level after that, which keeps later
/// compactions small.
///
/// Source: Ghemawat and Dean, LevelDB, "Compactions"; the choice of the least overlap is RocksDB's
/// `kMinOverlappingRatio`.
///
/// @param newestMax the maximum number of segments at level 0
/// @param baseBytes the size limit of level 1
/// @param fanout the ratio between the size limits of adjacent levels
/// @param workBytesMax a soft limit on the bytes that one compaction reads. It is exceeded only if
///   the level allows no smaller compaction
@Api
public record LeveledPlanner(int newestMax, long baseBytes, int fanout, long workBytesMax)
    implements CompactionPlanner {
  private static final int LAST_LEVEL = SegmentStats.LEVELS_MAX - 1;

  public LeveledPlanner {
    Invariant.require(
        newestMax >= 1 && baseBytes > 0 && fanout >= 2,
        "newestMax must be at least 1, baseBytes positive and fanout at least 2");
    Invariant.require(workBytesMax > baseBytes, "workBytesMax must be above baseBytes");
  }

  @Override
  public CompactionPlan plan(List<SegmentStats> segments, long nowNanos) {
    long levelBytesMax = baseBytes;
    int oversizedLevel = 0;
    for (int level = 1; level < LAST_LEVEL; level++) {
      if (CompactionPlanner.bytes(segmentsAt(segments, level)) > levelBytesMax) {
        oversizedLevel = level;
      }
      levelBytesMax = Math.min(levelBytesMax, Long.MAX_VALUE / fanout) * fanout;
    }
    if (oversizedLevel > 0) {
      return compactLevel(segments, oversizedLevel);
    }
    List<SegmentStats> levelZero = CompactionPlanner.inTime(segments);
    return levelZero.size() > newestMax
        ? compactLevelZero(segments, levelZero)
        : CompactionPlan.NOTHING;
  }

  private CompactionPlan compactLevel(List<SegmentStats> segments, int level) {
    List<SegmentStats> next = segmentsAt(segments, level + 1);
    SegmentStats chosen =
        segmentsAt(segments, level).stream()
            .min(
                Comparator.comparingDouble((SegmentStats each) -> overlapRatio(each, next))
                    .thenComparing(SegmentStats::firstKey))
            .orElseThrow();
    return merge(segments, List.of(chosen), level + 1);
  }

  /// Merges as many of the oldest segments of level 0 into level 1 as the work limit allows.
  private CompactionPlan compactLevelZero(
      List<SegmentStats> segments, List<SegmentStats> levelZero) {
    List<SegmentStats> base = segmentsAt(segments, 1);
    int count = 1;
    long bytes = levelZero.getFirst().bytes() + CompactionPlanner.bytes(base);
    while (count < Math.min(levelZero.size(), INPUTS_MAX)
        && bytes + levelZero.get(count).bytes() <= workBytesMax) {
      bytes += levelZero.get(count).bytes();
      count++;
    }
    return merge(segments, levelZero.subList(0, count), 1);
  }

  private CompactionPlan merge(
      List<SegmentStats> segments, List<SegmentStats> sources, int outputLevel) {
    List<SegmentStats> level = segmentsAt(segments, outputLevel);
    List<SegmentStats> inputs = new ArrayList<>(sources);
    inputs.addAll(overlapping(sources, level));
    TreeSet<Key> cuts = new TreeSet<>();
    if (outputLevel < LAST_LEVEL) {
      addCuts(overlapping(inputs, segmentsAt(segments, outputLevel + 1)), cuts);
    }
    // A segment of the output level may lie between two sources without overlapping either, and is
    // then not merged. Split the output before each such segment, so that the level's key ranges
    // stay disjoint.
    level.stream()
        .filter(each -> !inputs.contains(each))
        .forEach(each -> cuts.add(each.firstKey()));
    return new CompactionPlan(
        CompactionPlan.ids(inputs), List.of(), outputLevel, List.copyOf(cuts));
  }

  /// Adds the keys at which to split the output, so that each output segment overlaps at most
  /// `workBytesMax / 2` bytes of the next level.
  private void addCuts(List<SegmentStats> nextLevel, TreeSet<Key> cuts) {
    long bytes = 0;
    for (SegmentStats each : nextLevel) {
      if (bytes > 0 && bytes + each.bytes() > workBytesMax / 2) {
        cuts.add(each.firstKey());
        bytes = 0;
      }
      bytes += each.bytes();
    }
  }

  private static List<SegmentStats> overlapping(
      List<SegmentStats> sources, List<SegmentStats> level) {
    return level.stream().filter(each -> sources.stream().anyMatch(each::overlaps)).toList();
  }

  private static double overlapRatio(SegmentStats segment, List<SegmentStats> next) {
    return (double) CompactionPlanner.bytes(overlapping(List.of(segment), next)) / segment.bytes();
  }

  /// Returns the sealed segments of a level, in key order.
  private static List<SegmentStats> segmentsAt(List<SegmentStats> segments, int level) {
    return segments.stream()
        .filter(each -> each.level() == level && !each.active())
        .sorted(Comparator.comparing(SegmentStats::firstKey))
        .toList();
  }
}
