package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.persistence.compaction.SegmentStats;

/// The [Manifest]'s entry for one segment. A segment is one of the sorted files that make up a
/// [KeyedLog].
///
/// @param checksum the last record's checksum. Each record's checksum depends on the previous one,
///   so this covers the whole file
record KeyedSegment(SegmentStats stats, int checksum) {
  long id() {
    return stats.id();
  }

  /// Returns a copy in which `bytes` more bytes count as superseded ("dead"). The total is capped
  /// at the segment's size.
  KeyedSegment plusDeadBytes(long bytes) {
    SegmentStats s = stats;
    return new KeyedSegment(
        new SegmentStats(
            s.id(),
            s.level(),
            s.bytes(),
            s.records(),
            s.tombstones(),
            Math.min(s.bytes(), s.deadBytes() + bytes),
            s.minSequence(),
            s.maxSequence(),
            s.oldestNanos(),
            s.newestNanos(),
            s.firstKey(),
            s.lastKey(),
            s.active()),
        checksum);
  }
}
