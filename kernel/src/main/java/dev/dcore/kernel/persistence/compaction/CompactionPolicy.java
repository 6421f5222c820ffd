package dev.dcore.kernel.persistence.compaction;

import dev.dcore.kernel.annotations.ExtensionPoint;
import java.util.List;

/// Chooses what a compaction of a keyed log rewrites. The built-in policies are the
/// [CompactionPlanner]s.
///
/// A policy must be deterministic. If it throws, or returns a plan that could lose or reorder
/// versions of a key, the compaction fails and the log stays unchanged. Merging segments of level 0
/// that are adjacent in time is always safe.
@ExtensionPoint
@FunctionalInterface
public interface CompactionPolicy {
  /// Chooses the next compaction, or returns [CompactionPlan#NOTHING].
  ///
  /// @param segments all segments of the log, in any order
  /// @param nowNanos the current time, on the logical clock that timestamps the records
  CompactionPlan plan(List<SegmentStats> segments, long nowNanos);
}
