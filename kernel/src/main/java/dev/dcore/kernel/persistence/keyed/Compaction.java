package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.persistence.compaction.CompactionPlan;
import dev.dcore.kernel.persistence.compaction.Key;
import dev.dcore.kernel.persistence.compaction.KeyedRecord;
import dev.dcore.kernel.persistence.compaction.Patching;
import dev.dcore.kernel.persistence.compaction.SegmentStats;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes one [CompactionPlan] on an LSM tree. It merges the input segments (sorted files), drops
/// obsolete records with a [KeyFold], and writes the rest to new segments. The plan may also name
/// *witnesses*: newer segments that are read only to find out which input records they supersede.
///
/// A compaction modifies neither the inputs nor the manifest (the list of live segments), so it can
/// be abandoned at any point. Segments may be added while it runs. They are newer than all inputs,
/// so they cannot make a dropped record necessary again.
final class Compaction implements Job {
  private final CompactionPlan plan;
  private final SegmentMerge merge;
  private final SegmentWriter writer;
  private final KeyFold fold;
  private final long bytesTotal;
  private long recordsRead;
  private long recordsKept;

  /// Whether all inputs have been read.
  private boolean mergeFinished;

  /// Prepares a compaction.
  ///
  /// @param segments all segments of the log
  /// @param lowWater the log position that every reader and replica has passed. All versions after
  ///   it are kept
  /// @param patching the rule for merging partial updates into values, or null to leave them
  ///   unmerged
  Compaction(
      KeyedFiles files,
      CompactionPlan plan,
      List<KeyedSegment> segments,
      SegmentWriter writer,
      long lowWater,
      @Nullable Patching patching) {
    this.plan = plan;
    this.writer = writer;
    List<KeyedSegment> inputs = withIds(segments, plan.inputs());
    List<KeyedSegment> witnesses = withIds(segments, plan.witnesses());
    this.bytesTotal = bytes(inputs) + bytes(witnesses);
    this.merge = new SegmentMerge(files, inputs, witnesses);
    List<SegmentStats> older =
        segments.stream()
            .filter(segment -> !plan.inputs().contains(segment.id()))
            .map(KeyedSegment::stats)
            .filter(stats -> inputs.stream().anyMatch(input -> stats.olderThan(input.stats())))
            .toList();
    this.fold = new KeyFold(lowWater, key -> mayHold(older, key), patching, this::keep);
  }

  CompactionPlan plan() {
    return plan;
  }

  SegmentWriter writer() {
    return writer;
  }

  boolean mergeFinished() {
    return mergeFinished;
  }

  KeyedLogEffect.Progress progress() {
    return new KeyedLogEffect.Progress(merge.bytesRead(), bytesTotal, recordsRead, recordsKept);
  }

  @Override
  public @Nullable FileOperation next() {
    while (true) {
      FileOperation write = writer.next();
      if (write != null || mergeFinished) {
        return write;
      }
      FileOperation read = merge.next();
      if (read != null) {
        return read;
      }
      SegmentMerge.Merged next = merge.pop();
      if (next == null) {
        fold.finish();
        writer.end();
        mergeFinished = true;
      } else {
        recordsRead += next.witness() ? 0 : 1;
        fold.take(next.record(), next.witness());
      }
    }
  }

  @Override
  public void onBytes(byte[] bytes) throws DamagedSegment {
    // After the merge has finished, the only reads are those that verify the output files.
    if (mergeFinished) {
      writer.onBytes(bytes);
    } else {
      merge.onBytes(bytes);
    }
  }

  private void keep(KeyedRecord record) {
    recordsKept++;
    writer.add(record);
  }

  private static List<KeyedSegment> withIds(List<KeyedSegment> segments, List<Long> ids) {
    return segments.stream().filter(segment -> ids.contains(segment.id())).toList();
  }

  private static long bytes(List<KeyedSegment> segments) {
    return segments.stream().mapToLong(segment -> segment.stats().bytes()).sum();
  }

  private static boolean mayHold(List<SegmentStats> segments, Key key) {
    return segments.stream().anyMatch(each -> each.mayHold(key));
  }
}
