package dev.dcore.io.persistence;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.internal.storage.log.LogReader;
import dev.dcore.kernel.internal.storage.log.ReaderEffect;
import dev.dcore.kernel.internal.storage.log.ReaderInput;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.log.LogRecord;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads a [WriteAheadLog] from a given sequence number, and follows the log as it grows. It
/// returns a record only after the log has acknowledged the append. Use it from one thread at a
/// time.
@Api
public final class LogCursor {
  private final CursorReads reads;
  private final Disk disk;

  /// The id that matches this cursor's disk reads with their completions.
  private final long ticket;

  private final LogReader reader;
  private List<LogRecord> batch = List.of();
  private boolean atEnd;
  private boolean readSubmitted;
  private LogEffect.@Nullable Corrupt damage;

  LogCursor(CursorReads reads, Disk disk, long ticket, LogReader reader) {
    this.reads = reads;
    this.disk = disk;
    this.ticket = ticket;
    this.reader = reader;
  }

  /// Returns the next records in order, or an empty list if all acknowledged records have been
  /// read.
  ///
  /// @throws LogDamaged if the next record is corrupt
  /// @throws IOException when the log is closed
  public List<LogRecord> poll() throws IOException {
    reads.lock().lock();
    try {
      return advance();
    } finally {
      reads.lock().unlock();
    }
  }

  /// Returns the next records in order, waiting until there is at least one.
  ///
  /// @throws LogDamaged if the next record is corrupt
  /// @throws IOException when the log is closed
  public List<LogRecord> next() throws IOException, InterruptedException {
    reads.lock().lock();
    try {
      List<LogRecord> records = advance();
      while (records.isEmpty()) {
        reads.changed().await();
        records = advance();
      }
      return records;
    } finally {
      reads.lock().unlock();
    }
  }

  /// Returns the sequence number of the next record to be read. The position jumps forward if the
  /// log has dropped records before this cursor read them.
  public long position() {
    reads.lock().lock();
    try {
      return reader.next();
    } finally {
      reads.lock().unlock();
    }
  }

  private List<LogRecord> advance() throws IOException {
    batch = List.of();
    atEnd = false;
    damage = null;
    ReaderInput input = new ReaderInput.Next();
    while (batch.isEmpty() && !atEnd) {
      reads.checkOpen();
      reader.step(System.nanoTime(), input, this::onEffect);
      LogEffect.Corrupt damaged = damage;
      if (damaged != null) {
        throw new LogDamaged(damaged);
      }
      input = readSubmitted ? new ReaderInput.Disk(reads.await(ticket)) : new ReaderInput.Next();
      readSubmitted = false;
    }
    return batch;
  }

  private void onEffect(ReaderEffect effect) {
    switch (effect) {
      case ReaderEffect.Operation(var operation) -> {
        readSubmitted = true;
        operation.carryOut(disk, ticket);
      }
      case ReaderEffect.Records(List<LogRecord> records) -> batch = records;
      case ReaderEffect.AtEnd _ -> atEnd = true;
      case ReaderEffect.Dropped _ -> {
        // The log has dropped records that were not read yet. The reader skips them by itself, and
        // the caller can detect the gap with position().
      }
      case ReaderEffect.Damaged(String file, long offset, long sequence, String reason) ->
          damage = new LogEffect.Corrupt(file, offset, sequence, reason);
    }
  }
}
