package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.LogRecord;
import java.util.List;

/// The effects of a [LogReader], including the result of each [ReaderInput.Next]. A record's
/// *sequence* is its number in the log.
public sealed interface ReaderEffect {
  /// Requests a disk read, whose result is passed back as [ReaderInput.Disk].
  record Operation(DiskOperation operation) implements ReaderEffect {}

  /// The records that were read.
  ///
  /// @param records at least one record, in sequence order
  record Records(List<LogRecord> records) implements ReaderEffect {}

  /// All acknowledged records have been read. Ask again after more are acknowledged.
  record AtEnd() implements ReaderEffect {}

  /// The next records have been dropped from the log. The reader resumes at sequence `first`.
  record Dropped(long first) implements ReaderEffect {}

  /// The next record was acknowledged but is corrupt. The reader does not advance.
  ///
  /// @param sequence the sequence of the first unreadable record
  record Damaged(String file, long offset, long sequence, String reason) implements ReaderEffect {}
}
