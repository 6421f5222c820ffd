package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.internal.storage.LogSizes;
import dev.dcore.kernel.persistence.log.LogRecord;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The format of one record in a batch, the unit that the write-ahead log writes. Big endian,
/// aligned to 8 bytes:
///
/// ```text
/// offset  0        4        6      7      8       16        16+length
///         +--------+--------+------+------+-------+---------+-------------------+
///         | length | stream | kind | zero | index | payload | zeros, 0-7 bytes  |
///         +--------+--------+------+------+-------+---------+-------------------+
/// ```
///
/// `stream` is the logical log that the record belongs to, and `index` is its number there. The
/// record does not store its sequence, its number in the whole log: that is the batch's
/// `firstSequence` plus the record's position in the batch. It has no checksum either, because
/// recovery accepts or discards a whole batch ([BatchHeader]).
final class RecordFormat {
  static final int HEADER_BYTES = LogSizes.RECORD_HEADER_BYTES;

  private RecordFormat() {}

  static void write(
      ByteBuffer to,
      int stream,
      RecordKind kind,
      long index,
      byte[] payload,
      int offset,
      int length) {
    to.putInt(length)
        .putInt((stream << 16) | (kind.code() << 8))
        .putLong(index)
        .put(payload, offset, length);
    for (int left = LogSizes.recordBytes(length) - HEADER_BYTES - length; left > 0; left--) {
      to.put((byte) 0);
    }
  }

  static int length(ByteBuffer from, int at) {
    return from.getInt(at);
  }

  static int stream(ByteBuffer from, int at) {
    return from.getShort(at + 4) & 0xffff;
  }

  static int kind(ByteBuffer from, int at) {
    return from.get(at + 6);
  }

  static long index(ByteBuffer from, int at) {
    return from.getLong(at + 8);
  }

  /// Decodes the record at offset `at`. Returns null if the record is a prefix truncation, because
  /// those are hidden from the log's readers.
  static @Nullable LogRecord decode(ByteBuffer from, int at, long sequence) {
    int kind = kind(from, at);
    if (kind == RecordKind.TRUNCATE_PREFIX.code()) {
      return null;
    }
    byte[] bytes = new byte[length(from, at)];
    from.get(at + HEADER_BYTES, bytes);
    boolean truncation = kind == RecordKind.TRUNCATE_SUFFIX.code();
    return new LogRecord(sequence, stream(from, at), index(from, at), truncation, bytes);
  }

  static ByteBuffer payload(ByteBuffer from, int at) {
    return from.slice(at + HEADER_BYTES, length(from, at)).asReadOnlyBuffer();
  }
}
