package dev.dcore.sim.consensus;

import dev.dcore.sim.persistence.SimDisk;
import java.nio.ByteBuffer;
import java.util.Map;

/// Corrupts the last batch of a write-ahead log, if no later header marks that batch as synced.
/// Recovery then cannot tell the damage from a torn write, and drops entries that the node may have
/// acknowledged. The offsets follow `SegmentHeader`, `BatchHeader` and `RecordFormat` of
/// `kernel.internal.storage.log`.
final class LogEnd {
  private static final int SEGMENT_MAGIC = 0x44435753;
  private static final int SEGMENT_HEADER_BYTES = 512;
  private static final int BATCH_MAGIC = 0x4443574c;
  private static final int BATCH_HEADER_BYTES = 64;
  private static final int BATCH_ALIGNMENT = 8;
  private static final int RECORD_HEADER_BYTES = 16;
  private static final int TRUNCATE_PREFIX = 2;

  // The offsets of fields within their headers.
  private static final int SEGMENT_ORDINAL_AT = 32;
  private static final int SEGMENT_DURABLE_THROUGH_AT = 56;
  private static final int SEGMENT_REWRITTEN_THROUGH_AT = 64;
  private static final int BATCH_BODY_BYTES_AT = 12;
  private static final int BATCH_SEGMENT_ORDINAL_AT = 24;
  private static final int BATCH_OFFSET_AT = 32;
  private static final int BATCH_RECORDS_AT = 36;
  private static final int BATCH_FIRST_SEQUENCE_AT = 40;
  private static final int BATCH_DURABLE_THROUGH_AT = 48;
  private static final int RECORD_TYPE_AT = 6;

  private LogEnd() {}

  /// Flips a bit in the last batch that has records, unless it is marked as synced.
  ///
  /// @param directory the log's directory
  /// @return whether it damaged the batch
  static boolean damage(SimDisk disk, String directory) {
    String newest = "";
    long ordinal = 0;
    Map<String, byte[]> files = disk.image();
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      ByteBuffer bytes = ByteBuffer.wrap(file.getValue());
      boolean segment =
          file.getKey().startsWith(directory + "/")
              && bytes.limit() >= SEGMENT_HEADER_BYTES
              && bytes.getInt(0) == SEGMENT_MAGIC;
      // The newest segment has the highest ordinal.
      if (segment && bytes.getLong(SEGMENT_ORDINAL_AT) > ordinal) {
        ordinal = bytes.getLong(SEGMENT_ORDINAL_AT);
        newest = file.getKey();
      }
    }
    byte[] newestSegment = files.get(newest);
    int at = newestSegment == null ? 0 : lastUnsyncedBatch(ByteBuffer.wrap(newestSegment), ordinal);
    if (at == 0) {
      return false;
    }
    disk.damage().flip(newest, at + BATCH_HEADER_BYTES, 1);
    return true;
  }

  /// Returns the offset of the last batch that has records. Returns 0 if there is none, or if
  /// recovery could tell that the batch was synced.
  private static int lastUnsyncedBatch(ByteBuffer bytes, long ordinal) {
    long syncedThrough =
        Math.max(
            bytes.getLong(SEGMENT_DURABLE_THROUGH_AT), bytes.getLong(SEGMENT_REWRITTEN_THROUGH_AT));
    long firstSequence = 0;
    int lastBatchOffset = 0;
    int at = SEGMENT_HEADER_BYTES;
    while (isBatch(bytes, at, ordinal)) {
      if (bytes.getInt(at + BATCH_RECORDS_AT) > 0) {
        lastBatchOffset = at;
        firstSequence = bytes.getLong(at + BATCH_FIRST_SEQUENCE_AT);
      }
      syncedThrough = Math.max(syncedThrough, bytes.getLong(at + BATCH_DURABLE_THROUGH_AT));
      at += BATCH_HEADER_BYTES + bytes.getInt(at + BATCH_BODY_BYTES_AT);
    }
    // An intact batch after a torn one may also record how far the log was synced.
    for (; at + BATCH_HEADER_BYTES <= bytes.limit(); at += BATCH_ALIGNMENT) {
      if (isBatch(bytes, at, ordinal)) {
        syncedThrough = Math.max(syncedThrough, bytes.getLong(at + BATCH_DURABLE_THROUGH_AT));
      }
    }
    return firstSequence > syncedThrough && !dropsPrefix(bytes, lastBatchOffset)
        ? lastBatchOffset
        : 0;
  }

  /// Returns whether a batch truncates the log's prefix, or is too torn to parse. Such a batch must
  /// not be damaged, because the damage would not look like a torn write. The log deletes old
  /// segments only after it has synced the truncation, so missing segments prove that the batch was
  /// synced.
  private static boolean dropsPrefix(ByteBuffer bytes, int batch) {
    int at = batch + BATCH_HEADER_BYTES;
    int end = Math.min(bytes.limit(), at + bytes.getInt(batch + BATCH_BODY_BYTES_AT));
    while (end - at >= RECORD_HEADER_BYTES) {
      int length = bytes.getInt(at);
      if (bytes.get(at + RECORD_TYPE_AT) == TRUNCATE_PREFIX || length < 0 || length > end - at) {
        return true;
      }
      // Records are padded to a multiple of 8 bytes.
      at += RECORD_HEADER_BYTES + (length + 7 & -BATCH_ALIGNMENT);
    }
    return false;
  }

  private static boolean isBatch(ByteBuffer bytes, int at, long ordinal) {
    return at + BATCH_HEADER_BYTES <= bytes.limit()
        && bytes.getInt(at) == BATCH_MAGIC
        && bytes.getLong(at + BATCH_SEGMENT_ORDINAL_AT) == ordinal
        && bytes.getInt(at + BATCH_OFFSET_AT) == at;
  }
}
