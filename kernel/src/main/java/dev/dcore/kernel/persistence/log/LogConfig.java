package dev.dcore.kernel.persistence.log;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.storage.LogSizes;

/// The settings of a write-ahead log.
///
/// @param directory the directory of the log's files, relative to the disk's directory
/// @param segmentBytes the size of a segment file; the next segment is preallocated, and the first
///   one is smaller
/// @param batchBytes the maximum size of one batched write; the log keeps four buffers of this size
///   in memory
/// @param recordBytesMax the maximum payload size of a record
@Api
public record LogConfig(
    String directory, int segmentBytes, int batchBytes, int recordBytesMax, SyncPolicy policy) {
  /// The defaults. The segment size balances two costs: each new segment needs two extra syncs, and
  /// recovery must scan the unused space of the last segment. At this size, each cost is below one
  /// percent.
  public static final LogConfig DEFAULT =
      new LogConfig("wal", 64 << 20, 256 << 10, 1 << 20, SyncPolicy.EVERY_APPEND);

  public LogConfig {
    Invariant.require(batchBytes >= 512, "batchBytes must be at least 512");
    Invariant.require(recordBytesMax >= 0, "recordBytesMax must be at least 0");
    Invariant.require(
        recordBytesMax <= (1 << 30) - LogSizes.BATCH_HEADER_BYTES - LogSizes.RECORD_HEADER_BYTES,
        "recordBytesMax must be less than 1 GiB");
    Invariant.require(
        segmentBytes
            >= LogSizes.SEGMENT_HEADER_BYTES
                + batchBytesMax(batchBytes, recordBytesMax)
                + LogSizes.BATCH_HEADER_BYTES,
        "segmentBytes must have room for the largest batch and the segment's end marker");
  }

  /// Returns a copy that keeps the log's files in another subdirectory.
  public LogConfig withDirectory(String name) {
    return new LogConfig(name, segmentBytes, batchBytes, recordBytesMax, policy);
  }

  /// Returns a copy with another segment size. Smaller segments preallocate less space and are
  /// deleted sooner.
  public LogConfig withSegmentBytes(int bytes) {
    return new LogConfig(directory, bytes, batchBytes, recordBytesMax, policy);
  }

  /// Returns a copy with another sync policy, which determines when records are acknowledged.
  public LogConfig withPolicy(SyncPolicy newPolicy) {
    return new LogConfig(directory, segmentBytes, batchBytes, recordBytesMax, newPolicy);
  }

  /// Returns the size of the largest possible batch. This can exceed `batchBytes`, because a single
  /// record may be larger than that.
  ///
  /// @hidden
  @Internal
  public int batchBytesMax() {
    return batchBytesMax(batchBytes, recordBytesMax);
  }

  private static int batchBytesMax(int batchBytes, int recordBytesMax) {
    int largest = payloadBytesMax(recordBytesMax);
    return Math.max(batchBytes, LogSizes.BATCH_HEADER_BYTES + LogSizes.recordBytes(largest));
  }

  /// Returns the size of the largest possible payload. When the log discards its oldest records, it
  /// writes an internal record, which may be larger than `recordBytesMax`.
  ///
  /// @hidden
  @Internal
  public int payloadBytesMax() {
    return payloadBytesMax(recordBytesMax);
  }

  private static int payloadBytesMax(int recordBytesMax) {
    return Math.max(recordBytesMax, LogSizes.STREAM_TABLE_BYTES_MAX);
  }
}
