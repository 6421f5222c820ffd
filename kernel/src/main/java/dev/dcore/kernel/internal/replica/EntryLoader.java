package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.storage.log.Log;
import dev.dcore.kernel.internal.storage.log.LogReader;
import dev.dcore.kernel.internal.storage.log.ReaderEffect;
import dev.dcore.kernel.internal.storage.log.ReaderInput;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Loads a Raft group's entries from the log into memory when a replica starts. The log is read
/// asynchronously, a piece at a time, up to its end or to the first record that is unusable.
///
/// Invariant: the result has no gaps, and includes every entry after the checkpoint (the saved
/// state). Earlier entries are also kept, up to a memory limit, so that they can be sent to lagging
/// followers.
final class EntryLoader {
  private final Disk disk;
  private final Log log;
  private final LogReader reader;
  private final Consumer<LogRecord> otherStreams;
  private final EntryTerms terms;
  private final long checkpointIndex;
  private final long keptBytesMax;
  private final List<Entry> entries = new ArrayList<>();
  private long bytes;
  private boolean ended;
  private @Nullable ReplicaFailure failure;
  private boolean readFailed;

  /// Creates a loader, which starts reading at the first [#readNext].
  ///
  /// @param terms the map to which the loader adds the terms of all entries, including evicted ones
  /// @param checkpointIndex the last index in the checkpoint
  /// @param keptBytesMax the memory limit for entries up to `checkpointIndex`
  /// @param otherStreams receives the records of the log that are not Raft's
  EntryLoader(
      SharedDisk disk,
      Log log,
      EntryTerms terms,
      long checkpointIndex,
      long keptBytesMax,
      Consumer<LogRecord> otherStreams) {
    this.disk = disk.of(this::onDisk);
    this.log = log;
    this.reader = new LogReader(log, 1, this.disk::buffer);
    this.otherStreams = otherStreams;
    this.terms = terms;
    this.checkpointIndex = checkpointIndex;
    this.keptBytesMax = keptBytesMax;
  }

  void readNext(long nowNanos) {
    reader.step(nowNanos, new ReaderInput.Next(), effect -> carryOut(nowNanos, effect));
  }

  boolean ended() {
    return ended;
  }

  /// Returns the failure that ended the loading early, or null if there was none.
  @Nullable ReplicaFailure failure() {
    return failure;
  }

  /// Whether a read failed with an I/O error, in which case the records may be intact.
  boolean readFailed() {
    return readFailed;
  }

  /// Returns the loaded tail of the log. It includes the checkpoint's last entry if the log has
  /// that entry.
  List<Entry> entries() {
    return entries;
  }

  /// Returns a failure that tells an operator where the log is corrupt.
  static ReplicaFailure damage(String file, long offset, long sequence, String reason) {
    return ReplicaFailure.of(
        file + " is damaged at byte " + offset + ", record " + sequence + ": " + reason);
  }

  private void onDisk(long nowNanos, DiskEvent event) {
    readFailed |= event instanceof DiskEvent.Failed;
    reader.step(nowNanos, new ReaderInput.Disk(event), effect -> carryOut(nowNanos, effect));
  }

  private void carryOut(long nowNanos, ReaderEffect effect) {
    switch (effect) {
      case ReaderEffect.Operation(var operation) -> operation.carryOut(disk, 0);
      case ReaderEffect.Records(List<LogRecord> records) -> onRecords(nowNanos, records);
      case ReaderEffect.Dropped _ -> readNext(nowNanos);
      case ReaderEffect.AtEnd _ -> ended = true;
      case ReaderEffect.Damaged(String file, long offset, long sequence, String reason) -> {
        failure = readFailed ? ReplicaFailure.of(reason) : damage(file, offset, sequence, reason);
        ended = true;
      }
    }
  }

  private void onRecords(long nowNanos, List<LogRecord> records) {
    for (LogRecord record : records) {
      if (record.stream() == GroupLog.STREAM) {
        failure = add(record);
      } else {
        otherStreams.accept(record);
      }
      if (failure != null) {
        ended = true;
        return;
      }
    }
    readNext(nowNanos);
  }

  private @Nullable ReplicaFailure add(LogRecord record) {
    while (!entries.isEmpty() && entries.getLast().index() >= record.index()) {
      bytes -= entries.removeLast().memoryBytes();
    }
    if (record.truncation() || record.index() < log.firstIndex(GroupLog.STREAM)) {
      return null;
    }
    if (!entries.isEmpty() && entries.getLast().index() + 1 != record.index()) {
      return ReplicaFailure.of("the log lacks entry " + (entries.getLast().index() + 1));
    }
    try {
      Entry entry = Entry.of(record.index(), record.bytes());
      entries.add(entry);
      terms.put(entry.index(), entry.term());
      bytes += entry.memoryBytes();
      if (entry.index() <= checkpointIndex && bytes > keptBytesMax) {
        evict(entries.subList(0, entries.size() / 2));
      }
      return null;
    } catch (IllegalArgumentException e) {
      return ReplicaFailure.of(String.valueOf(e.getMessage()));
    }
  }

  private void evict(List<Entry> oldest) {
    oldest.forEach(entry -> bytes -= entry.memoryBytes());
    oldest.clear();
  }
}
