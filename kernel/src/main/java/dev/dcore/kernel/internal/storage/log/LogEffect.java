package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.persistence.DiskOperation;
import dev.dcore.kernel.persistence.log.Recovered;

/// The disk operations and notifications that a [Log], the write-ahead log, emits. A record's
/// *sequence* is its number in the log.
public sealed interface LogEffect {
  /// Requests a disk operation. Its result is passed back as a [LogInput.Disk] with the same
  /// `ticket`, which is the operation's id.
  record Operation(long ticket, DiskOperation operation) implements LogEffect {}

  /// Requests a [LogInput.Wake] at this time, replacing any earlier request.
  record WakeAt(long nanos) implements LogEffect {}

  /// The log is open for appends and reads.
  record Opened(Recovered found) implements LogEffect {}

  /// The result of [LogInput.Inspect]. A replica's log also emits this while opening, if synced
  /// records may have been lost. The log then leaves its files unchanged until it receives a second
  /// [LogInput.Open].
  record Inspected(Inspection found) implements LogEffect {}

  /// Synced data is corrupt. The log stays closed, and the caller decides how to recover.
  ///
  /// @param file the path relative to the data directory
  /// @param offset the offset of the first unreadable byte
  /// @param sequence the sequence of the first unreadable record
  record Corrupt(String file, long offset, long sequence, String reason) implements LogEffect {}

  /// The files belong to another log or cannot be read. The log stays closed.
  record Refused(String reason) implements LogEffect {}

  /// All records up to this sequence are as durable as the sync policy requires.
  record Acknowledged(long through) implements LogEffect {}

  /// The disk has no space for the next segment. Acknowledged records remain readable, and records
  /// after `through` were not written. The log accepts no appends until it is reopened.
  record Full(long through, String reason) implements LogEffect {}

  /// A write or sync failed. Acknowledged records are unaffected, but records after `through` may
  /// or may not have been written. The log accepts no appends until it is reopened.
  record Poisoned(long through, String reason) implements LogEffect {}

  /// Follows [LogInput.Close] once no operation is in flight.
  record Closed() implements LogEffect {}
}
