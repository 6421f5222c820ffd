package dev.dcore.kernel.replica;

import dev.dcore.kernel.consensus.Entry;
import dev.dcore.kernel.persistence.SharedDisk;
import dev.dcore.kernel.persistence.log.Log;
import dev.dcore.kernel.persistence.log.LogRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Loads a Raft group's entries from the log into memory when a replica starts.
///
/// Invariant: the result has no gaps, and includes every entry after the checkpoint (the saved
/// state). Earlier entries are also kept, up to a memory limit, so that they can be sent to lagging
/// followers.
final class EntryLoader {
  private final StreamReplay replay;
  private final Log log;
  private final EntryTerms terms;
  private final long checkpointIndex;
  private final long keptBytesMax;
  private final List<Entry> entries = new ArrayList<>();
  private long bytes;

  /// Creates a loader, which starts reading when its [#replay] begins.
  ///
  /// @param terms the map to which the loader adds the terms of all entries, including evicted ones
  /// @param checkpointIndex the last index in the checkpoint
  /// @param keptBytesMax the memory limit for entries up to `checkpointIndex`
  EntryLoader(SharedDisk disk, Log log, EntryTerms terms, long checkpointIndex, long keptBytesMax) {
    this.log = log;
    this.terms = terms;
    this.checkpointIndex = checkpointIndex;
    this.keptBytesMax = keptBytesMax;
    this.replay = new StreamReplay(disk, log, GroupLog.STREAM, this::onRecord);
  }

  /// Returns the task that reads the log. The result of [#entries] is complete once that task has
  /// ended successfully.
  StreamReplay replay() {
    return replay;
  }

  /// Returns the loaded tail of the log. It includes the checkpoint's last entry if the log has
  /// that entry.
  List<Entry> entries() {
    return entries;
  }

  private @Nullable ReplicaFailure onRecord(LogRecord record) {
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
