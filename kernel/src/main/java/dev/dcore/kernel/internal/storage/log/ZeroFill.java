package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.LogConfig;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Decides when the write-ahead log fills the space ahead of its batches with zeros. Allocated
/// space reads as zeros either way, so this affects only speed, never recovery.
///
/// The first sync of a disk block is slower, because it must also update the file's metadata.
/// Writing zeros in advance avoids that cost for each small batch. For large batches, it only
/// doubles the number of bytes written. A segment that is preallocated while batches are large is
/// therefore not filled. If batches then become small, the log fills the segment piece by piece,
/// just ahead of its writes.
///
/// Invariant: zeros are written only beyond the last batch, and are submitted before the next
/// batch.
final class ZeroFill {
  /// For a batch of at least this size, writing zeros costs more than the metadata update that it
  /// saves.
  private static final int LARGE_BATCH_BYTES = 8 << 10;

  /// The number of zero bytes to write at a time. The next sync has to flush them all, so a larger
  /// value would delay that sync noticeably.
  private static final int PIECE_BYTES = 64 << 10;

  /// The window of the moving average, in batches. It keeps a single small batch from enabling
  /// zero-filling.
  private static final int AVERAGED_BATCHES = 8;

  private final int largeBatchBytes;
  private final int pieceBytes;
  private final IntFunction<ByteBuffer> allocator;

  /// Allocated on first use, and never modified.
  private @Nullable ByteBuffer zeros;

  private int averageBatchBytes;

  /// The offset in the current segment up to which no more zeros are needed, or `Long.MAX_VALUE` if
  /// the whole segment needs none.
  private long filledEnd = Long.MAX_VALUE;

  ZeroFill(LogConfig config, IntFunction<ByteBuffer> allocator) {
    this.largeBatchBytes = Math.min(LARGE_BATCH_BYTES, config.batchBytes() / 2);
    this.pieceBytes = Math.min(PIECE_BYTES, config.batchBytes());
    this.allocator = allocator;
  }

  /// Returns whether zero-filling is worthwhile, because recent batches were small.
  boolean worthwhile() {
    return averageBatchBytes < largeBatchBytes;
  }

  /// Called when the log starts writing to a new segment.
  ///
  /// @param unwritten whether the segment's space was allocated without being written
  void onSegment(boolean unwritten) {
    filledEnd = unwritten ? 0 : Long.MAX_VALUE;
  }

  /// Returns the write that zero-fills the space after a batch, or null if none is needed.
  ///
  /// @param tail the current segment, to which the batch has already been added
  DiskOperation.@Nullable Write onBatch(Segment tail, int batchBytes) {
    averageBatchBytes += (batchBytes - averageBatchBytes) / AVERAGED_BATCHES;
    if (!worthwhile() || tail.end() < filledEnd) {
      return null;
    }
    if (zeros == null) {
      zeros = allocator.apply(pieceBytes);
    }
    int length = (int) Math.min(pieceBytes, tail.header().capacity() - tail.end());
    filledEnd = tail.end() + length;
    return new DiskOperation.Write(tail.file(), tail.end(), zeros.slice(0, length));
  }
}
