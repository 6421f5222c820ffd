package dev.dcore.kernel.persistence.compaction;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.Invariant;

/// The statistics of a segment, which is one sorted file of an LSM tree. A [CompactionPolicy] bases
/// its decisions on these statistics alone.
///
/// Invariants: segments of level 0 have disjoint ranges of sequences (log positions). Within any
/// other level, segments have disjoint key ranges. Where two levels overlap, the level with the
/// lower number has the newer versions.
///
/// @param id the segment's id, which is never reused
/// @param bytes the file's length
/// @param deadBytes the estimated size of the records that newer versions have superseded
/// @param minSequence the lowest sequence of its records
/// @param oldestNanos the earliest logical time of its records
/// @param active whether the segment is still being written. A planner must not select such a
///   segment
@Api
public record SegmentStats(
    long id,
    int level,
    long bytes,
    long records,
    long tombstones,
    long deadBytes,
    long minSequence,
    long maxSequence,
    long oldestNanos,
    long newestNanos,
    Key firstKey,
    Key lastKey,
    boolean active) {
  /// The number of levels. With a fanout of ten, seven levels hold more than any disk.
  public static final int LEVELS_MAX = 7;

  public SegmentStats {
    Invariant.check(level >= 0 && level < LEVELS_MAX, "level is out of range");
    Invariant.check(
        bytes >= 0 && deadBytes >= 0 && deadBytes <= bytes,
        "deadBytes must be between 0 and bytes");
    Invariant.check(
        records > 0 && tombstones >= 0 && tombstones <= records,
        "the record counts are out of range");
    Invariant.check(
        minSequence <= maxSequence && oldestNanos <= newestNanos,
        "the minimum sequence and time must not exceed the maximum");
    Invariant.check(firstKey.compareTo(lastKey) <= 0, "firstKey must not exceed lastKey");
  }

  /// Returns whether the key ranges of the segments overlap.
  public boolean overlaps(SegmentStats other) {
    return firstKey.compareTo(other.lastKey) <= 0 && other.firstKey.compareTo(lastKey) <= 0;
  }

  /// Returns whether the key is within the segment's range.
  public boolean mayHold(Key key) {
    return firstKey.compareTo(key) <= 0 && key.compareTo(lastKey) <= 0;
  }

  /// Returns whether this segment has the older versions of any keys that both contain.
  public boolean olderThan(SegmentStats other) {
    return level == other.level ? minSequence < other.minSequence : level > other.level;
  }
}
