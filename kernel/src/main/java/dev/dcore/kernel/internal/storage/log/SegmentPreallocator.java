package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.LogConfig;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Prepares the write-ahead log's next segment file in the background, by allocating a new file
/// piece by piece. A full disk is therefore detected here, never in the middle of a segment. The
/// file is [#ready] only when its length and name are durable.
///
/// A prepared file begins with a placeholder header, a copy of the active segment's. The
/// placeholder proves to recovery that a log existed, even if all other files are lost.
///
/// The rest of a new file reads as zeros. If the log writes small batches, the zeros are physically
/// written, because that makes later syncs faster ([ZeroFill]). Otherwise the space is only
/// allocated. Obsolete segments are never recycled, because only zeros let recovery tell a torn
/// write from corruption.
final class SegmentPreallocator {
  /// The number of bytes to allocate and sync at a time. It is small because the log's own syncs
  /// queue behind these syncs on the device.
  private static final int PIECE_BYTES = 1 << 20;

  private enum Stage {
    IDLE,
    RESERVING,
    WRITING_HEADER,
    SYNCING,
    SYNCING_DIRECTORY,
    READY,
    FULL
  }

  private final LogConfig config;
  private final Operations operations;
  private final IntFunction<ByteBuffer> allocator;
  private Stage stage = Stage.IDLE;
  private @Nullable String file;
  private @Nullable SegmentHeader activeHeader;
  private boolean zeroFills;
  private long reserved;
  private DiskEvent.@Nullable Failed fullFailure;

  SegmentPreallocator(LogConfig config, Operations operations, IntFunction<ByteBuffer> allocator) {
    this.config = config;
    this.operations = operations;
    this.allocator = allocator;
  }

  /// Starts preparing a file.
  ///
  /// @param name the path of the next segment
  /// @param header the header of the active segment, which the log is currently appending to
  /// @param writeZeros whether to fill a new file with zeros instead of only allocating its space
  void begin(String name, SegmentHeader header, boolean writeZeros) {
    file = name;
    zeroFills = writeZeros;
    activeHeader = header;
    reserved = 0;
    reserve();
  }

  /// Tries again after the disk was full.
  void retry() {
    Invariant.check(stage == Stage.FULL, "can retry only after the disk was full");
    begin(file(), Invariant.present(activeHeader, "preallocation has not started"), zeroFills);
  }

  boolean ready() {
    return stage == Stage.READY;
  }

  /// Returns the failure if the disk was full, and otherwise null.
  DiskEvent.@Nullable Failed full() {
    return stage == Stage.FULL ? fullFailure : null;
  }

  String file() {
    return Invariant.present(file, "preallocation has not started");
  }

  /// Returns whether the file's space is allocated but was never written.
  boolean unwritten() {
    return !zeroFills;
  }

  /// Handles the completion of a disk operation. An allocation that failed on a full disk may be
  /// retried. Any other failure is fatal, because a failed sync may lose data that a second sync
  /// would not bring back.
  ///
  /// @return the failure if it is fatal and the log must stop, and otherwise null
  DiskEvent.@Nullable Failed on(DiskEvent event) {
    if (event instanceof DiskEvent.Failed failed) {
      if (stage != Stage.RESERVING || !failed.full()) {
        return failed;
      }
      stage = Stage.FULL;
      fullFailure = failed;
      return null;
    }
    switch (stage) {
      case RESERVING -> {
        if (reserved <= PIECE_BYTES) {
          stage = Stage.WRITING_HEADER;
          SegmentHeader header = Invariant.present(activeHeader, "preallocation has not started");
          submit(new DiskOperation.Write(file(), 0, header.image(allocator)));
        } else {
          sync();
        }
      }
      case WRITING_HEADER -> sync();
      case SYNCING -> {
        if (reserved < config.segmentBytes()) {
          reserve();
        } else {
          syncDirectory();
        }
      }
      case SYNCING_DIRECTORY -> stage = Stage.READY;
      case IDLE, READY, FULL -> Invariant.check(false, "unexpected disk event in stage " + stage);
    }
    return null;
  }

  private void reserve() {
    stage = Stage.RESERVING;
    reserved = Math.min(config.segmentBytes(), reserved + PIECE_BYTES);
    // Reserve writes zeros into the new space, whereas Allocate leaves it unwritten.
    if (zeroFills) {
      submit(new DiskOperation.Reserve(file(), reserved));
    } else {
      submit(new DiskOperation.Allocate(file(), reserved));
    }
  }

  private void sync() {
    stage = Stage.SYNCING;
    submit(new DiskOperation.Sync(file()));
  }

  private void syncDirectory() {
    stage = Stage.SYNCING_DIRECTORY;
    submit(new DiskOperation.SyncDirectory(config.directory()));
  }

  private void submit(DiskOperation operation) {
    operations.submit(Operations.Part.PREPARATION, operation);
  }
}
