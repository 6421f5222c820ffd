package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.persistence.DiskOperation;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import java.util.zip.CRC32C;

/// A seal is an empty batch that ends a segment of the write-ahead log and names the next segment.
/// It lets recovery detect a missing file: if the last segment on disk is sealed, its successor has
/// been lost. See [BatchHeader] for the format.
///
/// A seal is written only after the next segment is durable. This includes that segment's directory
/// entry, its header, and any records that recovery copied into it ([TailRewrite]). New records in
/// the next segment do not count as synced until the seal itself is synced.
final class Seal {
  private Seal() {}

  /// Returns whether the seal fits into the file's allocated space. It always does, unless the
  /// segment was written by an old release that did not reserve space for seals.
  static boolean fits(Segment segment) {
    return segment.end() + BatchHeader.BYTES <= segment.fileBytes();
  }

  /// Returns the write that seals a segment.
  ///
  /// @param segment the segment to seal; each of its records must be durable in this segment or the
  ///   next
  /// @param nextOrdinal the number of the next segment
  static DiskOperation.Write of(
      Segment segment, long nextOrdinal, IntFunction<ByteBuffer> allocator) {
    ByteBuffer bytes = allocator.apply(BatchHeader.BYTES);
    BatchHeader.writeZeros(bytes);
    bytes.flip();
    BatchHeader.encode(
        bytes,
        new CRC32C(),
        segment.header().identity().tag(),
        segment.ordinal(),
        Math.toIntExact(segment.end()),
        0,
        segment.nextSequence(),
        segment.nextSequence() - 1,
        segment.chain(),
        Math.toIntExact(nextOrdinal - segment.ordinal()));
    return new DiskOperation.Write(segment.file(), segment.end(), bytes);
  }
}
