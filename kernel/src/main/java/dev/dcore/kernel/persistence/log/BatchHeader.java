package dev.dcore.kernel.persistence.log;

import java.nio.ByteBuffer;
import java.util.function.IntUnaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The header of a batch: of the records that were written together, and that are there together or
/// not at all. Big endian, at a multiple of 8 bytes:
///
/// ```text
/// offset  0      4          8              12          16        24        32       36
///         +------+----------+--------------+-----------+---------+---------+--------+---------+
///         | DCWL | checksum | bodyChecksum | bodyBytes | log     | ordinal | offset | records |
///         +------+----------+--------------+-----------+---------+---------+--------+---------+
///         40              48               56         60         64                64+bodyBytes
///         +---------------+----------------+----------+----------+------------------+
///         | firstSequence | durableThrough | previous | run      | records          |
///         +---------------+----------------+----------+----------+------------------+
/// ```
///
/// `checksum` (CRC32C) covers the header from offset 8 on, and through `bodyChecksum` the records;
/// `previous` is the checksum of the last batch with records before it, so that a batch says what
/// it follows. The log, the segment's ordinal and the offset in the file say where it belongs: a
/// sector that was written to the wrong place, or left by an earlier use of the file, is not taken
/// for another.
///
/// `run` is one more than the stream when all records are a caller's of one stream, whose indexes
/// have no gaps: then the first one tells for all, and recovery looks at no other. It is 0 when
/// they are mixed, and in segments of version 1.
///
/// **Masked records.** The last eight bytes that the records have in each sector are XORed with the
/// two checksums, so that no sector ends in zeros, whatever the records are. Files are zeros before
/// they are written to. So a sector that the disk never got is told from one that was damaged
/// ([#lacksSector], [#neverBegun]), and so is a sector that lacks only its last bytes. Whatever one
/// flipped bit explains counts as damage. In segments of versions 1 and 2, batches begin with
/// `DCWB`, and nothing is masked.
///
/// A header that is intact tells the truth about `durableThrough` even when its records are torn. A
/// batch without records is a mark: it only says how far the log was synced, and no batch follows
/// from it, since it may be lost. The last mark of a segment is its [Seal]: there `run` says how
/// many ordinals further the segment lies in which the log goes on.
///
/// @param log [LogIdentity#tag]
/// @param durableThrough the last sequence known to be synced when the batch was written
/// @param previous the checksum of the batch before, in whichever segment; 0 for the log's first
/// @param run [RecordRuns#sole]; of a mark [#next] without the ordinal
/// @param plain whether its records are not masked
record BatchHeader(
    int checksum,
    int bodyChecksum,
    int bodyBytes,
    long log,
    long ordinal,
    int offset,
    int records,
    long firstSequence,
    long durableThrough,
    int previous,
    int run,
    boolean plain) {
  static final int BYTES = 64;

  /// Batches begin at multiples of this, and so do records.
  static final int ALIGNMENT = 8;

  private static final int MAGIC = 0x4443574c;

  /// Of versions 1 and 2. No flip of one bit makes one of the other.
  private static final int PLAIN_MAGIC = 0x44435742;

  /// Disks write as much as a whole, or a multiple of it.
  private static final int SECTOR_BYTES = 512;

  private static final int CHECKSUM_OFFSET = 4;
  private static final int COVERED_OFFSET = 8;
  private static final int SEQUENCE_OFFSET = 40;

  /// The fields of a header that follow from the log before it, and the limit of a batch's size.
  record Expected(
      long log, long ordinal, int offset, long firstSequence, int previous, int batchBytesMax) {
    /// Whether this byte of a header belongs to one of those fields.
    private static boolean covers(int at) {
      return switch (at & -Integer.BYTES) {
        case 0, 16, 20, 24, 28, 32, 40, 44, 56 -> true;
        default -> false;
      };
    }

    /// A header with zeros in all other fields.
    private ByteBuffer bytes() {
      return ByteBuffer.allocate(BYTES)
          .putInt(0, MAGIC)
          .putLong(16, log)
          .putLong(24, ordinal)
          .putInt(32, offset)
          .putLong(40, firstSequence)
          .putInt(56, previous);
    }
  }

  long lastSequence() {
    return firstSequence + records - 1;
  }

  int bytes() {
    return BYTES + bodyBytes;
  }

  /// The ordinal of the segment in which the log goes on, when this is a [Seal]; else 0.
  long next() {
    return records == 0 && run > 0 ? ordinal + run : 0;
  }

  /// Puts zeros where the next header will be: in a recycled file something else may be there, that
  /// could not be told from a batch that was damaged.
  static void blank(ByteBuffer to) {
    for (int i = 0; i < BYTES; i += 8) {
      to.putLong(0);
    }
  }

  /// Completes a batch whose records lie in the buffer from [#BYTES] to its limit.
  ///
  /// @param run [RecordRuns#sole] of them; of a [Seal] how much further the next segment is
  /// @return the checksum
  static int seal(
      ByteBuffer batch,
      CRC32C crc,
      long log,
      long ordinal,
      int offset,
      int records,
      long firstSequence,
      long durableThrough,
      int previous,
      int run) {
    int bodyBytes = batch.limit() - BYTES;
    crc.reset();
    crc.update(batch.slice(BYTES, bodyBytes));
    int bodyChecksum = (int) crc.getValue();
    batch
        .putInt(0, MAGIC)
        .putInt(8, bodyChecksum)
        .putInt(12, bodyBytes)
        .putLong(16, log)
        .putLong(24, ordinal)
        .putInt(32, offset)
        .putInt(36, records)
        .putLong(40, firstSequence)
        .putLong(48, durableThrough)
        .putInt(56, previous)
        .putInt(60, run);
    int checksum = checksum(batch, 0, crc);
    batch.putInt(CHECKSUM_OFFSET, checksum);
    turn(batch, 0, offset, batch.limit());
    return checksum;
  }

  /// Whether a header may be at this place.
  static boolean mayBeAt(ByteBuffer from, int at) {
    int magic = from.getInt(at);
    return magic == MAGIC || magic == PLAIN_MAGIC;
  }

  /// @return null when there is no intact header at this place
  static @Nullable BatchHeader decode(ByteBuffer from, int at, CRC32C crc) {
    if (!mayBeAt(from, at) || from.getInt(at + CHECKSUM_OFFSET) != checksum(from, at, crc)) {
      return null;
    }
    int bodyBytes = from.getInt(at + 12);
    int records = from.getInt(at + 36);
    int run = from.getInt(at + 60);
    if (bodyBytes < 0 || records < 0 || bodyBytes % ALIGNMENT != 0) {
      return null;
    }
    if (run < 0 || (run > 0 && (long) records * RecordFormat.HEADER_BYTES > bodyBytes)) {
      return null;
    }
    return new BatchHeader(
        from.getInt(at + CHECKSUM_OFFSET),
        from.getInt(at + 8),
        bodyBytes,
        from.getLong(at + 16),
        from.getLong(at + 24),
        from.getInt(at + 32),
        records,
        from.getLong(at + 40),
        from.getLong(at + 48),
        from.getInt(at + 56),
        run,
        from.getInt(at) == PLAIN_MAGIC);
  }

  /// Whether a batch without an intact header was never wholly on the disk: there are zeros in that
  /// header, or where the first record tells its length and index, or a sector ends in zeros.
  static boolean neverBegun(ByteBuffer from, int at, int limit, Expected expected) {
    boolean zeros = from.getLong(at) == 0;
    for (int i = at; i < at + SEQUENCE_OFFSET; i += 8) {
      zeros |= sixteenZeros(from, i);
    }
    boolean recordRead = at + BYTES + RecordFormat.HEADER_BYTES <= limit;
    if (zeros || (recordRead && sixteenZeros(from, at + BYTES))) {
      return true;
    }
    int end = sectorEnd(expected.offset(), 0, SECTOR_BYTES);
    if (end <= BYTES) {
      return tornBefore(end, from.slice(at, BYTES), expected);
    }
    // This sector has too little of the first record for sixteen zeros.
    boolean masked = from.getInt(at) == MAGIC;
    return masked && recordRead && end == BYTES + 8 && from.getLong(at + BYTES) == 0;
  }

  private static boolean sixteenZeros(ByteBuffer from, int at) {
    return (from.getLong(at) | from.getLong(at + 8)) == 0;
  }

  /// Whether a header lacks the last bytes of the sector that ends within it. A header is not
  /// masked, so zeros count only where another value is expected, or would satisfy the checksum.
  private static boolean tornBefore(int end, ByteBuffer header, Expected expected) {
    int kept = end;
    while (kept > 0 && header.get(kept - 1) == 0) {
      kept--;
    }
    ByteBuffer known = expected.bytes();
    boolean lacksKnown = false;
    for (int i = 0; i < BYTES; i++) {
      if (Expected.covers(i) && known.get(i) != header.get(i)) {
        if (i < kept || header.get(i) != 0) {
          return false;
        }
        lacksKnown |= i < end;
      }
    }
    int stored = header.getInt(CHECKSUM_OFFSET);
    int difference = stored ^ checksum(header, 0, new CRC32C());
    ChecksumError error = new ChecksumError(difference, BYTES - COVERED_OFFSET);
    boolean lacksChecksum = kept < COVERED_OFFSET && (difference & ~lastZeros(stored)) == 0;
    int unknown = lastZeros(header.getInt(end - 4)) & possibleBits(header, end - 4, expected);
    boolean lacksField = error.isWithin(i -> COVERED_OFFSET + i == end - 4 ? unknown : 0);
    return (lacksKnown || lacksChecksum || lacksField) && !error.isOneFlip();
  }

  /// The bits that four bytes of a header may have lost. Any checksum is satisfied by some value of
  /// four bytes, so a field that is zero in intact headers too is limited to its range.
  private static int possibleBits(ByteBuffer header, int at, Expected expected) {
    int bytesMax = expected.batchBytesMax();
    int recordsMax = bytesMax / RecordFormat.HEADER_BYTES;
    return switch (at) {
      case 12 -> showsRecords(header, header.getInt(36), recordsMax) ? -1 : 0;
      case 36 -> showsRecords(header, header.getInt(12), bytesMax) ? bitsUpTo(recordsMax) : 0;
      case 52 -> bitsUpTo(expected.firstSequence());
      case 60 -> bitsUpTo(StreamTable.STREAMS_MAX);
      default -> 0;
    };
  }

  /// Whether the number or the size of the records shows that a header is not a mark, in which both
  /// are zero. The value must be possible, and must not be damage to a mark.
  private static boolean showsRecords(ByteBuffer header, int value, int valueMax) {
    ByteBuffer mark = ByteBuffer.allocate(BYTES).put(0, header, 0, BYTES);
    mark.putInt(8, 0).putInt(12, 0).putInt(36, 0);
    return 0 < value && value <= valueMax && decode(mark, 0, new CRC32C()) == null;
  }

  private static int bitsUpTo(long value) {
    return (int) (-1L >>> Long.numberOfLeadingZeros(value | 1));
  }

  /// The bits of the zero bytes with which a value ends.
  private static int lastZeros(int value) {
    return (int) ((1L << (Integer.numberOfTrailingZeros(value) & -Byte.SIZE)) - 1);
  }

  /// Whether a batch whose records are not intact was never wholly on the disk: one of its sectors
  /// ends in zeros.
  boolean lacksSector(ByteBuffer from, int at) {
    for (int end = BYTES; !plain && end < bytes(); ) {
      end = sectorEnd(offset, end, bytes());
      if (from.getLong(at + end - 8) == 0) {
        return true;
      }
    }
    return !plain && lacksLastBytes(from, at);
  }

  /// An intact sector may end in a few zeros by chance. So fewer than eight count only if other
  /// bytes in their place would satisfy the checksum.
  private boolean lacksLastBytes(ByteBuffer from, int at) {
    CRC32C crc = new CRC32C();
    turn(from, at);
    crc.update(from.slice(at + BYTES, bodyBytes));
    turn(from, at);
    ChecksumError error = new ChecksumError((int) crc.getValue() ^ bodyChecksum, bodyBytes);
    IntUnaryOperator unknown =
        i -> {
          boolean last = BYTES + i + 4 == sectorEnd(offset, BYTES + i, bytes());
          return last ? lastZeros(from.getInt(at + BYTES + i)) : 0;
        };
    return error.isWithin(unknown) && !error.isOneFlip();
  }

  /// Masks the records, and unmasks masked ones.
  ///
  /// @param at where in the buffer the batch begins
  /// @param offset where in the file
  private static void turn(ByteBuffer batch, int at, int offset, int bytes) {
    long checksums = batch.getLong(at + CHECKSUM_OFFSET);
    for (int end = BYTES; end < bytes; ) {
      end = sectorEnd(offset, end, bytes);
      batch.putLong(at + end - 8, batch.getLong(at + end - 8) ^ checksums);
    }
  }

  /// Where the sector ends that has this byte of a batch, or the batch in it.
  private static int sectorEnd(int offset, int from, int bytes) {
    return Math.min(bytes, from + SECTOR_BYTES - (offset + from) % SECTOR_BYTES);
  }

  /// Whether the records that follow a header at this place are what it says. Then they are
  /// unmasked; else the buffer is as it was.
  ///
  /// @param runs takes these records
  boolean bodyIntact(ByteBuffer from, int at, CRC32C crc, RecordRuns runs) {
    if (run == 0 || records == 0) {
      return eachIntact(from, at, crc, runs);
    }
    if (!bodyHolds(from, at, crc)) {
      return false;
    }
    int first = at + BYTES;
    runs.takeSole(run, RecordFormat.index(from, first), records, first);
    return true;
  }

  /// As [#bodyIntact], for callers that take each record: it looks at each.
  boolean eachIntact(ByteBuffer from, int at, CRC32C crc, RecordRuns runs) {
    return bodyHolds(from, at, crc)
        && runs.read(from, at + BYTES, bodyBytes)
        && runs.records() == records;
  }

  private boolean bodyHolds(ByteBuffer from, int at, CRC32C crc) {
    turn(from, at);
    crc.reset();
    crc.update(from.slice(at + BYTES, bodyBytes));
    boolean holds = (int) crc.getValue() == bodyChecksum;
    if (!holds) {
      turn(from, at);
    }
    return holds;
  }

  private void turn(ByteBuffer from, int at) {
    if (!plain) {
      turn(from, at, offset, bytes());
    }
  }

  private static int checksum(ByteBuffer from, int at, CRC32C crc) {
    crc.reset();
    crc.update(from.slice(at + COVERED_OFFSET, BYTES - COVERED_OFFSET));
    return (int) crc.getValue();
  }
}
