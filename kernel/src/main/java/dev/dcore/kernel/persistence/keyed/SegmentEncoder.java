package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.compaction.Key;
import dev.dcore.kernel.persistence.compaction.KeyedRecord;
import dev.dcore.kernel.persistence.compaction.SegmentStats;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Encodes one segment ([SegmentLayout]) chunk by chunk, and collects its statistics. Records must
/// be added in segment order (by key, newest version first), without duplicates.
final class SegmentEncoder {
  private final long id;
  private final int level;
  private byte[] chunk;
  private int bufferedBytes;

  /// The checksum of the last record, or initially of the header. It is an input to the next
  /// record's checksum.
  private int checksum;

  private long bytes;
  private long records;
  private long tombstones;
  private long minSequence = Long.MAX_VALUE;
  private long maxSequence = Long.MIN_VALUE;
  private long oldestNanos = Long.MAX_VALUE;
  private long newestNanos = Long.MIN_VALUE;
  private @Nullable KeyedRecord first;
  private @Nullable KeyedRecord last;

  SegmentEncoder(LogIdentity log, long id, int level) {
    this.id = id;
    this.level = level;
    this.chunk = SegmentLayout.header(log, id);
    this.checksum = SegmentLayout.headerChecksum(chunk);
    this.bufferedBytes = chunk.length;
    this.bytes = chunk.length;
  }

  long id() {
    return id;
  }

  /// Returns the length of the file so far.
  long bytes() {
    return bytes;
  }

  /// Returns the number of buffered bytes, which the next [#takeChunk] will return.
  int bufferedBytes() {
    return bufferedBytes;
  }

  @Nullable Key lastKey() {
    return last == null ? null : last.key();
  }

  void add(KeyedRecord record) {
    Invariant.check(
        last == null || KeyedRecord.compareInSegment(last, record) < 0,
        "records must be added in order and without duplicates");
    int length = SegmentLayout.bytes(record);
    if (bufferedBytes + length > chunk.length) {
      chunk = Arrays.copyOf(chunk, Math.max(bufferedBytes + length, 2 * chunk.length));
    }
    checksum = SegmentLayout.encode(record, checksum, chunk, bufferedBytes);
    bufferedBytes += length;
    bytes += length;
    records++;
    tombstones += record.kind() == KeyedRecord.Kind.TOMBSTONE ? 1 : 0;
    minSequence = Math.min(minSequence, record.sequence());
    maxSequence = Math.max(maxSequence, record.sequence());
    oldestNanos = Math.min(oldestNanos, record.nanos());
    newestNanos = Math.max(newestNanos, record.nanos());
    first = first == null ? record : first;
    last = record;
  }

  /// Returns the bytes that were encoded since the last call.
  byte[] takeChunk() {
    byte[] taken = bufferedBytes == chunk.length ? chunk : Arrays.copyOf(chunk, bufferedBytes);
    chunk = new byte[SegmentWriter.CHUNK_BYTES];
    bufferedBytes = 0;
    return taken;
  }

  /// Returns the statistics and final checksum of the completed segment, which must not be empty.
  KeyedSegment finish() {
    String message = "a segment must not be empty";
    SegmentStats stats =
        new SegmentStats(
            id,
            level,
            bytes,
            records,
            tombstones,
            0,
            minSequence,
            maxSequence,
            oldestNanos,
            newestNanos,
            Invariant.present(first, message).key(),
            Invariant.present(last, message).key(),
            false);
    return new KeyedSegment(stats, checksum);
  }
}
