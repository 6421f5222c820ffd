package dev.dcore.kernel.persistence.compaction;

import dev.dcore.kernel.annotations.Api;
import java.util.Comparator;
import java.util.List;

/// Plans a full compaction, for manual use. It reads and rewrites the whole log, and leaves no
/// superseded record.
@Api
public record WholePlanner() implements CompactionPlanner {
  private static final int LEVEL = SegmentStats.LEVELS_MAX - 1;

  @Override
  public CompactionPlan plan(List<SegmentStats> segments, long nowNanos) {
    List<SegmentStats> sealed =
        segments.stream()
            .filter(each -> !each.active())
            .sorted(Comparator.comparingLong(SegmentStats::id))
            .toList();
    boolean done = sealed.stream().allMatch(each -> each.level() == LEVEL && each.deadBytes() == 0);
    return done ? CompactionPlan.NOTHING : CompactionPlan.merge(sealed, LEVEL);
  }
}
