package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.compaction.KeyedRecord;
import java.util.Arrays;
import java.util.function.Consumer;

/// Decodes a segment ([SegmentLayout]) incrementally, from pieces of any length. It emits a record
/// only after verifying its checksum, and checks the final checksum against the manifest.
final class SegmentDecoder {
  private final LogIdentity log;
  private final String file;
  private final KeyedSegment segment;

  /// Bytes of an incomplete header or record, which begin at `offset`.
  private byte[] pending = {};

  /// The number of bytes that are decoded and verified.
  private long offset;

  /// The last verified checksum. Checksums form a chain, so this one is needed to verify the next
  /// record.
  private int checksum;

  /// @param file the file's name, for reports of corruption
  SegmentDecoder(LogIdentity log, String file, KeyedSegment segment) {
    this.log = log;
    this.file = file;
    this.segment = segment;
  }

  /// Returns the offset of the next piece to read.
  long position() {
    return offset + pending.length;
  }

  /// Returns how many bytes the caller should read next. This is normally `CHUNK_BYTES`, but more
  /// if the rest of the current record is longer than that.
  int nextReadLength() {
    int missingBytes =
        offset > 0 && pending.length >= SegmentLayout.RECORD_BYTES
            ? SegmentLayout.recordLength(pending, 0) - pending.length
            : 0;
    int piece = Math.max(SegmentWriter.CHUNK_BYTES, missingBytes);
    return (int) Math.min(piece, segment.stats().bytes() - position());
  }

  boolean complete() {
    return offset == segment.stats().bytes();
  }

  /// Decodes the next piece of the file, and passes each complete record to `records`.
  ///
  /// @param piece the bytes that were read at [#position], or an empty array if the file ends there
  void decode(byte[] piece, Consumer<KeyedRecord> records) throws DamagedSegment {
    if (piece.length == 0) {
      throw damaged(position(), "the file is truncated");
    }
    byte[] bytes = Bytes.joined(pending, piece);
    pending = bytes;
    if (offset == 0 && bytes.length < SegmentLayout.HEADER_BYTES) {
      return;
    }
    int at = offset == 0 ? verifyHeader(bytes) : 0;
    while (bytes.length - at >= SegmentLayout.RECORD_BYTES) {
      int length = SegmentLayout.recordLength(bytes, at);
      if (length < 0 || offset + at + length > segment.stats().bytes()) {
        throw damaged(offset + at, "a record has an invalid length");
      }
      if (length > bytes.length - at) {
        break;
      }
      KeyedRecord record = SegmentLayout.decode(bytes, at, length, checksum);
      if (record == null) {
        throw damaged(offset + at, "a checksum does not match");
      }
      checksum = SegmentLayout.recordChecksum(bytes, at);
      records.accept(record);
      at += length;
    }
    offset += at;
    pending = Arrays.copyOfRange(bytes, at, bytes.length);
    checkEnd();
  }

  private int verifyHeader(byte[] bytes) throws DamagedSegment {
    byte[] expected = SegmentLayout.header(log, segment.id());
    int at = Arrays.mismatch(bytes, 0, expected.length, expected, 0, expected.length);
    if (at >= 0) {
      throw damaged(at, "the header does not match segment " + segment.id() + " of this log");
    }
    checksum = SegmentLayout.headerChecksum(expected);
    return expected.length;
  }

  private void checkEnd() throws DamagedSegment {
    long end = segment.stats().bytes();
    if (position() == end && !complete()) {
      throw damaged(offset, "a record is truncated");
    }
    if (complete() && checksum != segment.checksum()) {
      throw damaged(end, "the segment's checksum does not match the manifest");
    }
  }

  private DamagedSegment damaged(long at, String reason) {
    return new DamagedSegment(file, at, reason);
  }
}
