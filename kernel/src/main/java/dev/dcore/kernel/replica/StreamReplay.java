package dev.dcore.kernel.replica;

import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.SharedDisk;
import dev.dcore.kernel.persistence.log.Log;
import dev.dcore.kernel.persistence.log.LogReader;
import dev.dcore.kernel.persistence.log.LogRecord;
import dev.dcore.kernel.persistence.log.ReaderEffect;
import dev.dcore.kernel.persistence.log.ReaderInput;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes the records of one stream to a consumer, in order. A *stream* consists of one writer's
/// records in the node's shared write-ahead log. The log is read asynchronously, a piece at a time.
/// The replay stops at the end of the log, or at the first record that is unreadable or that the
/// consumer rejects. No later record is passed on.
final class StreamReplay {
  /// Takes the records of the stream.
  @FunctionalInterface
  interface RecordConsumer {
    /// Processes one record. Returns null to continue, or a failure to end the replay.
    @Nullable ReplicaFailure accept(LogRecord record);
  }

  private final Disk disk;
  private final int stream;
  private final LogReader reader;
  private final RecordConsumer consumer;
  private boolean ended;
  private @Nullable ReplicaFailure failure;
  private boolean readFailed;

  StreamReplay(SharedDisk disk, Log log, int stream, RecordConsumer consumer) {
    this.disk = disk.of(this::onDisk);
    this.stream = stream;
    this.consumer = consumer;
    this.reader = new LogReader(log, 1, this.disk::buffer);
  }

  void begin(long nowNanos) {
    next(nowNanos);
  }

  boolean ended() {
    return ended;
  }

  /// Returns the failure that stopped the replay early, or null if there was none.
  @Nullable ReplicaFailure failure() {
    return failure;
  }

  /// Whether a read failed with an I/O error, in which case the records may be intact.
  boolean readFailed() {
    return readFailed;
  }

  private void onDisk(long nowNanos, DiskEvent event) {
    readFailed |= event instanceof DiskEvent.Failed;
    reader.step(nowNanos, new ReaderInput.Disk(event), effect -> carryOut(nowNanos, effect));
  }

  /// Returns a failure that tells an operator where the log is corrupt.
  static ReplicaFailure damage(String file, long offset, long sequence, String reason) {
    return ReplicaFailure.of(
        file + " is damaged at byte " + offset + ", record " + sequence + ": " + reason);
  }

  private void next(long nowNanos) {
    reader.step(nowNanos, new ReaderInput.Next(), effect -> carryOut(nowNanos, effect));
  }

  private void carryOut(long nowNanos, ReaderEffect effect) {
    switch (effect) {
      case ReaderEffect.Operation(var operation) -> operation.carryOut(disk, 0);
      case ReaderEffect.Records(List<LogRecord> records) -> {
        records.forEach(this::onRecord);
        continueUnlessFailed(nowNanos);
      }
      case ReaderEffect.Dropped _ -> continueUnlessFailed(nowNanos);
      case ReaderEffect.AtEnd _ -> ended = true;
      case ReaderEffect.Damaged(String file, long offset, long sequence, String reason) -> {
        failure = readFailed ? ReplicaFailure.of(reason) : damage(file, offset, sequence, reason);
        ended = true;
      }
    }
  }

  private void onRecord(LogRecord record) {
    if (failure == null && record.stream() == stream) {
      failure = consumer.accept(record);
    }
  }

  private void continueUnlessFailed(long nowNanos) {
    if (failure == null) {
      next(nowNanos);
    } else {
      ended = true;
    }
  }
}
