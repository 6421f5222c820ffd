package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.internal.storage.LogSizes;
import java.nio.ByteBuffer;
import java.util.function.IntUnaryOperator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The header of a batch in the write-ahead log. A batch holds the records of one write, and
/// recovery accepts or discards it as a whole. This class also decides whether an invalid batch is
/// a torn write or possible corruption. The layout is big endian and aligned to 8 bytes:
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
/// `checksum` (CRC32C) covers the header from offset 8. That includes `bodyChecksum`, which covers
/// the records. `previous` chains each batch to its predecessor. `log`, `ordinal` (the segment's
/// number) and `offset` say where the batch belongs, so recovery can detect a misdirected write, or
/// stale data in a recycled file.
///
/// A batch without records is a *mark*. It only records `durableThrough`, and is left out of the
/// checksum chain because it may be lost. The last mark of a segment is its [Seal], which names the
/// next segment.
///
/// Recovery rules:
///
/// - An intact header's `durableThrough` is valid even if its records are torn.
/// - The unwritten parts of a new file read as zeros, so a sector that ends in zeros indicates a
///   torn write ([#bodyTear], [#headerTear]). Zeros in a payload must not be mistaken for this. The
///   writer therefore *masks* the last eight record bytes in each sector, by XORing them with the
///   two checksums.
/// - If a single flipped bit would explain a checksum mismatch, the batch is not certainly torn.
/// - In segments of versions 1 and 2, the magic is `DCWB` and nothing is masked.
///
/// @param log identifies the log that the batch belongs to (`LogIdentity.tag`)
/// @param durableThrough the last sequence (record number) known to be synced when the batch was
///   written
/// @param previous the checksum of the preceding batch with records, in any segment; 0 for the
///   log's first batch
/// @param run a hint that speeds up recovery. Several logical logs (*streams*) share the file. If
///   the batch holds only data records of one stream, this is the stream's number plus one, and
///   recovery decodes only the first record. Otherwise, and in version 1, it is 0. A seal uses the
///   field differently: it stores the next segment's ordinal minus this segment's
/// @param unmasked whether the batch has the format of version 1 or 2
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
    boolean unmasked) {
  static final int BYTES = LogSizes.BATCH_HEADER_BYTES;

  /// The alignment of batches and records.
  static final int ALIGNMENT = 8;

  private static final int MAGIC = 0x4443574c;

  /// The magic of versions 1 and 2. It differs from [#MAGIC] in more than one bit.
  private static final int UNMASKED_MAGIC = 0x44435742;

  /// The smallest unit that a disk writes.
  private static final int SECTOR_BYTES = 512;

  private static final int CHECKSUM_OFFSET = 4;
  private static final int COVERED_OFFSET = 8;
  private static final int SEQUENCE_OFFSET = 40;

  /// What recovery expects of the next batch: the header fields that can be predicted from the
  /// preceding batches, and the maximum size.
  record Expected(
      long log, long ordinal, int offset, long firstSequence, int previous, int batchBytesMax) {
    /// Returns whether this header byte belongs to one of the expected fields.
    private static boolean covers(int at) {
      return switch (at & -Integer.BYTES) {
        // The four-byte words of the magic, log, ordinal, offset, firstSequence and previous.
        case 0, 16, 20, 24, 28, 32, 40, 44, 56 -> true;
        default -> false;
      };
    }

    /// Encodes the expected fields, with zeros in all others.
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

  /// Returns the ordinal of the next segment if this is a [Seal], and otherwise 0.
  long nextOrdinal() {
    return records == 0 && run > 0 ? ordinal + run : 0;
  }

  /// Finishes a batch for writing: fills in the header and masks the records, which lie between
  /// [#BYTES] and the buffer's limit.
  ///
  /// @param run the value of the `run` field
  /// @return the header's checksum
  static int encode(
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
    toggleMask(batch, 0, offset, batch.limit());
    return checksum;
  }

  /// Returns whether there is a magic number at this position.
  static boolean hasMagicAt(ByteBuffer from, int at) {
    int magic = from.getInt(at);
    return magic == MAGIC || magic == UNMASKED_MAGIC;
  }

  /// Decodes the header at this position. Returns null if there is no intact header.
  static @Nullable BatchHeader decode(ByteBuffer from, int at, CRC32C crc) {
    if (!hasMagicAt(from, at) || from.getInt(at + CHECKSUM_OFFSET) != checksum(from, at, crc)) {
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
        from.getInt(at) == UNMASKED_MAGIC);
  }

  /// Writes zeros where the next header will go. In a recycled file, stale data at that offset
  /// would look like a corrupt batch.
  static void writeZeros(ByteBuffer to) {
    for (int i = 0; i < BYTES; i += 8) {
      to.putLong(0);
    }
  }

  /// How well a torn write explains an invalid batch.
  enum Tear {
    CERTAIN,
    /// Both a torn write and one flipped bit would leave these bytes.
    POSSIBLE,
    EXCLUDED;

    private static Tear of(boolean explains, ChecksumError error) {
      return !explains ? EXCLUDED : error.isSingleBitFlip() ? POSSIBLE : CERTAIN;
    }
  }

  /// Returns whether an invalid header looks like a torn write. The evidence is unexpected zeros in
  /// the header, in the first record's length and index, or at the end of a sector.
  static Tear headerTear(ByteBuffer from, int at, int limit, Expected expected) {
    boolean zeros = from.getLong(at) == 0;
    for (int i = at; i < at + SEQUENCE_OFFSET; i += 8) {
      zeros |= sixteenZeros(from, i);
    }
    boolean recordRead = at + BYTES + RecordFormat.HEADER_BYTES <= limit;
    if (zeros || (recordRead && sixteenZeros(from, at + BYTES))) {
      return Tear.CERTAIN;
    }
    int end = sectorEnd(expected.offset(), 0, SECTOR_BYTES);
    if (end <= BYTES) {
      return firstSectorTear(end, from.slice(at, BYTES), expected);
    }
    // If the sector ends eight bytes into the first record, those bytes are masked, so zeros there
    // show a torn write.
    boolean masked = from.getInt(at) == MAGIC;
    boolean torn = masked && recordRead && end == BYTES + 8 && from.getLong(at + BYTES) == 0;
    return torn ? Tear.CERTAIN : Tear.EXCLUDED;
  }

  private static boolean sixteenZeros(ByteBuffer from, int at) {
    return (from.getLong(at) | from.getLong(at + 8)) == 0;
  }

  /// For a header that spans two sectors, returns whether the end of the first sector was left
  /// unwritten. Headers are not masked, so the sector may legitimately end in zeros. The zeros
  /// prove a torn write only if recovery expects other bytes there, or if replacing them could make
  /// the checksum match.
  ///
  /// @param end the offset in the header at which the first sector ends
  private static Tear firstSectorTear(int end, ByteBuffer header, Expected expected) {
    int zerosStart = end;
    while (zerosStart > 0 && header.get(zerosStart - 1) == 0) {
      zerosStart--;
    }
    ByteBuffer expectedBytes = expected.bytes();
    boolean lacksExpectedBytes = false;
    for (int i = 0; i < BYTES; i++) {
      if (Expected.covers(i) && expectedBytes.get(i) != header.get(i)) {
        if (i < zerosStart || header.get(i) != 0) {
          return Tear.EXCLUDED;
        }
        lacksExpectedBytes |= i < end;
      }
    }
    int stored = header.getInt(CHECKSUM_OFFSET);
    int difference = stored ^ checksum(header, 0, new CRC32C());
    ChecksumError error = new ChecksumError(difference, BYTES - COVERED_OFFSET);
    // The zeros may instead have replaced the end of the stored checksum, or the end of a field
    // whose value recovery cannot predict.
    boolean lacksChecksum =
        zerosStart < COVERED_OFFSET && (difference & ~trailingZeroBytes(stored)) == 0;
    int possiblyZeroedBits =
        trailingZeroBytes(header.getInt(end - 4)) & possibleBits(header, end - 4, expected);
    boolean lacksField =
        error.isWithin(i -> COVERED_OFFSET + i == end - 4 ? possiblyZeroedBits : 0);
    return Tear.of(lacksExpectedBytes || lacksChecksum || lacksField, error);
  }

  /// Returns a mask of the bits that a torn write may have zeroed in the four-byte field at offset
  /// `at`. The mask must be narrow: if all 32 bits may vary, some value matches any checksum, and
  /// corruption would pass for a torn write. So for a field that can legitimately be zero, the mask
  /// covers only the field's valid range.
  private static int possibleBits(ByteBuffer header, int at, Expected expected) {
    int bytesMax = expected.batchBytesMax();
    int recordsMax = bytesMax / RecordFormat.HEADER_BYTES;
    return switch (at) {
      // These are the offsets of bodyBytes, records, the low half of durableThrough, and run.
      case 12 -> provesNonEmpty(header, header.getInt(36), recordsMax) ? -1 : 0;
      case 36 -> provesNonEmpty(header, header.getInt(12), bytesMax) ? bitsUpTo(recordsMax) : 0;
      case 52 -> bitsUpTo(expected.firstSequence());
      case 60 -> bitsUpTo(LogSizes.STREAMS_MAX);
      default -> 0;
    };
  }

  /// Returns whether the batch certainly has records, judging by `value`, which is either its
  /// record count or its body size. A positive value is not proof enough, because the batch could
  /// be a mark whose zero fields were corrupted. To rule that out, this method zeroes those fields
  /// and checks that the result is not a valid mark.
  private static boolean provesNonEmpty(ByteBuffer header, int value, int valueMax) {
    ByteBuffer mark = ByteBuffer.allocate(BYTES).put(0, header, 0, BYTES);
    mark.putInt(8, 0).putInt(12, 0).putInt(36, 0);
    return 0 < value && value <= valueMax && decode(mark, 0, new CRC32C()) == null;
  }

  private static int bitsUpTo(long value) {
    return (int) (-1L >>> Long.numberOfLeadingZeros(value | 1));
  }

  /// Returns a mask of the value's trailing zero bytes.
  private static int trailingZeroBytes(int value) {
    return (int) ((1L << (Integer.numberOfTrailingZeros(value) & -Byte.SIZE)) - 1);
  }

  /// Returns whether a body that fails its checksum shows a torn write: one of its sectors ends in
  /// zeros.
  Tear bodyTear(ByteBuffer from, int at) {
    for (int end = BYTES; !unmasked && end < bytes(); ) {
      end = sectorEnd(offset, end, bytes());
      if (from.getLong(at + end - 8) == 0) {
        return Tear.CERTAIN;
      }
    }
    return unmasked ? Tear.POSSIBLE : sectorEndTear(from, at);
  }

  /// Returns whether only the last few bytes of a sector were left unwritten. An intact sector may
  /// end in a few zeros by chance. So fewer than eight zeros show a torn write only if other bytes
  /// in their place would make the checksum match.
  private Tear sectorEndTear(ByteBuffer from, int at) {
    CRC32C crc = new CRC32C();
    toggleMask(from, at);
    crc.update(from.slice(at + BYTES, bodyBytes));
    toggleMask(from, at);
    ChecksumError error = new ChecksumError((int) crc.getValue() ^ bodyChecksum, bodyBytes);
    IntUnaryOperator possiblyZeroedBits =
        i -> {
          boolean last = BYTES + i + 4 == sectorEnd(offset, BYTES + i, bytes());
          return last ? trailingZeroBytes(from.getInt(at + BYTES + i)) : 0;
        };
    return Tear.of(error.isWithin(possiblyZeroedBits), error);
  }

  /// Masks unmasked records, and unmasks masked ones.
  ///
  /// @param at the batch's position in the buffer
  /// @param offset the batch's offset in the file
  private static void toggleMask(ByteBuffer batch, int at, int offset, int bytes) {
    long checksums = batch.getLong(at + CHECKSUM_OFFSET);
    for (int end = BYTES; end < bytes; ) {
      end = sectorEnd(offset, end, bytes);
      batch.putLong(at + end - 8, batch.getLong(at + end - 8) ^ checksums);
    }
  }

  /// Returns the end of the sector that contains byte `from`, or the end of the batch if that comes
  /// first. Both are relative to the start of the batch.
  private static int sectorEnd(int offset, int from, int bytes) {
    return Math.min(bytes, from + SECTOR_BYTES - (offset + from) % SECTOR_BYTES);
  }

  /// Verifies the records that follow this header. They are unmasked in place if their checksum
  /// matches.
  ///
  /// @param runs an output parameter that is filled with the streams and positions of the records
  boolean bodyIntact(ByteBuffer from, int at, CRC32C crc, RecordRuns runs) {
    if (run == 0 || records == 0) {
      return allRecordsIntact(from, at, crc, runs);
    }
    if (!bodyChecksumMatches(from, at, crc)) {
      return false;
    }
    int first = at + BYTES;
    runs.setSoleStream(run, RecordFormat.index(from, first), records, first);
    return true;
  }

  /// Like [#bodyIntact], but checks the framing of every record, for callers that decode them all.
  boolean allRecordsIntact(ByteBuffer from, int at, CRC32C crc, RecordRuns runs) {
    return bodyChecksumMatches(from, at, crc)
        && runs.read(from, at + BYTES, bodyBytes)
        && runs.records() == records;
  }

  private boolean bodyChecksumMatches(ByteBuffer from, int at, CRC32C crc) {
    toggleMask(from, at);
    crc.reset();
    crc.update(from.slice(at + BYTES, bodyBytes));
    boolean matches = (int) crc.getValue() == bodyChecksum;
    if (!matches) {
      toggleMask(from, at);
    }
    return matches;
  }

  private void toggleMask(ByteBuffer from, int at) {
    if (!unmasked) {
      toggleMask(from, at, offset, bytes());
    }
  }

  private static int checksum(ByteBuffer from, int at, CRC32C crc) {
    crc.reset();
    crc.update(from.slice(at + COVERED_OFFSET, BYTES - COVERED_OFFSET));
    return (int) crc.getValue();
  }
}
