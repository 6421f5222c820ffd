package dev.dcore.kernel.persistence.log;

import dev.dcore.kernel.persistence.DiskOperation;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Decides where the write-ahead log writes zeros ahead of its batches. Allocated space reads as
/// zeros either way, so this affects only speed, never recovery.
///
/// A sync of a block that was never written must also update the file's metadata. Zeros save small
/// batches that cost, but under large ones they only double the bytes written. So a segment that is
/// prepared under large batches is left unwritten. If the batches then become small, the log
/// zero-fills it piece by piece, just ahead of them.
///
/// Invariant: zeros are written only beyond the last batch, and are submitted before the next one.
final class ZeroFill {
  /// From this size on, a batch's zeros would exceed the metadata that its sync writes.
  private static final int LARGE_BATCH_BYTES = 8 << 10;

  /// One sync writes a whole piece, so a larger one would delay it noticeably.
  private static final int PIECE_BYTES = 64 << 10;

  /// The moving average follows about this many batches, so that one small batch changes nothing.
  private static final int AVERAGED_BATCHES = 8;

  private final int largeBatchBytes;
  private final int pieceBytes;
  private final IntFunction<ByteBuffer> memory;

  /// Allocated on first use, and never modified.
  private @Nullable ByteBuffer zeros;

  private int averageBatchBytes;

  /// The offset in the tail segment up to which no zeros are needed.
  private long filledEnd = Long.MAX_VALUE;

  ZeroFill(LogConfig config, IntFunction<ByteBuffer> memory) {
    this.largeBatchBytes = Math.min(LARGE_BATCH_BYTES, config.batchBytes() / 2);
    this.pieceBytes = Math.min(PIECE_BYTES, config.batchBytes());
    this.memory = memory;
  }

  /// Returns whether recent batches were small enough to gain from zeros.
  boolean pays() {
    return averageBatchBytes < largeBatchBytes;
  }

  /// @param unwritten whether the new tail segment's space was never written
  void onSegment(boolean unwritten) {
    filledEnd = unwritten ? 0 : Long.MAX_VALUE;
  }

  /// Returns the zeros to write behind a batch, or null if none are needed.
  ///
  /// @param tail the segment, which ends with the batch
  DiskOperation.@Nullable Write onBatch(Segment tail, int batchBytes) {
    averageBatchBytes += (batchBytes - averageBatchBytes) / AVERAGED_BATCHES;
    if (!pays() || tail.end() < filledEnd) {
      return null;
    }
    if (zeros == null) {
      zeros = memory.apply(pieceBytes);
    }
    int length = (int) Math.min(pieceBytes, tail.header().capacity() - tail.end());
    filledEnd = tail.end() + length;
    return new DiskOperation.Write(tail.file(), tail.end(), zeros.slice(0, length));
  }
}
