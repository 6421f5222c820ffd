package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.persistence.log.LogIdentity;
import dev.dcore.kernel.persistence.log.Recovered;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a read-only inspection of a write-ahead log's files. A record's *sequence* is its
/// number in the log.
///
/// @param identity the log's identity, or null if no file records it
/// @param firstSequence the sequence of the first valid record
/// @param durableThrough the sequence of the last record that is known to have been synced
/// @param lastSequence the sequence of the last complete record
/// @param segments the log's segments, oldest first
/// @param others files that are not part of the log, because they were preallocated or left behind
///   by a crash
/// @param truncated the incomplete writes ("torn tails") that crashes left at the end of the log,
///   including crashes during recovery
/// @param damage a [LogEffect.Corrupt] or [LogEffect.Refused] that describes a problem with synced
///   data, or null if there is none
public record Inspection(
    @Nullable LogIdentity identity,
    long firstSequence,
    long durableThrough,
    long lastSequence,
    List<SegmentFacts> segments,
    List<String> others,
    List<Recovered.Truncated> truncated,
    @Nullable LogEffect damage) {
  public Inspection {
    segments = List.copyOf(segments);
    others = List.copyOf(others);
    truncated = List.copyOf(truncated);
  }

  /// One segment file of the log.
  ///
  /// @param ordinal the segment's number
  /// @param lastSequence the sequence of the last record, or `firstSequence - 1` if the segment is
  ///   empty
  /// @param usedBytes the offset at which the last batch ends
  /// @param rewrittenThrough the sequence of the last copied record, or `firstSequence - 1` if the
  ///   segment has no copies. After a crash, recovery copies any records that may be unsynced into
  ///   a new segment
  public record SegmentFacts(
      String file,
      long ordinal,
      long firstSequence,
      long lastSequence,
      long usedBytes,
      long bytes,
      long rewrittenThrough) {
    static SegmentFacts of(Segment segment, long bytes) {
      return new SegmentFacts(
          segment.file(),
          segment.ordinal(),
          segment.firstSequence(),
          segment.nextSequence() - 1,
          segment.end(),
          bytes,
          segment.header().rewrittenThrough());
    }
  }

  /// Returns whether all records are undamaged and no crash left a torn tail.
  public boolean intact() {
    return damage == null && truncated.isEmpty();
  }
}
