package dev.dcore.kernel.internal.storage.log;

import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.LogIdentity;

/// Inputs of a [Log], the write-ahead log. Several *streams* (logical logs) share it. A record's
/// *sequence* is its number in the whole log, and its *index* is its number in its stream.
public sealed interface LogInput {
  /// Recovers the existing log or creates a new one. Send it once as the first input, and again
  /// after [LogEffect.Inspected].
  ///
  /// @param identity the expected identity of the log
  /// @param adopt whether to accept an existing log that has another id but belongs to the same
  ///   cluster; otherwise such a log is refused
  record Open(LogIdentity identity, boolean adopt) implements LogInput {}

  /// Inspects the existing log, whatever its identity, without changing it, and then closes. Send
  /// it instead of [Open].
  record Inspect() implements LogInput {}

  /// Appends a record. Its sequence is the value that [Log#nextSequence] has just before this input
  /// is processed. Allowed only if the log [Log#accepts] the record.
  ///
  /// @param stream the stream's number, from 0 to 65,535
  /// @param index the record's index in the stream, or 0 to use the stream's next index. An empty
  ///   stream may start or resume at any later index.
  /// @param bytes the payload. The log copies it while processing this input, so the caller may
  ///   reuse the array afterwards
  /// @param more whether more appends for the same batch follow immediately. Such a series must end
  ///   with [Written]
  record Append(int stream, long index, byte[] bytes, int offset, int length, boolean more)
      implements LogInput {
    public Append(int stream, long index, byte[] bytes, int offset, int length) {
      this(stream, index, bytes, offset, length, false);
    }

    public Append(int stream, byte[] bytes) {
      this(stream, 0, bytes, 0, bytes.length);
    }
  }

  /// Ends a series of appends that set `more`.
  record Written() implements LogInput {}

  /// Discards the stream's records from this index on, so that its next record gets this index. The
  /// truncation is itself a log record and is as durable as any other. Allowed only if
  /// [Log#acceptsTruncation].
  record TruncateSuffix(int stream, long from) implements LogInput {}

  /// Releases the stream's records up to this index. Once the truncation is durable, segments that
  /// no stream needs are deleted. Allowed only if [Log#acceptsTruncation].
  record TruncatePrefix(int stream, long through) implements LogInput {}

  /// A disk operation that the log requested has completed.
  record Disk(DiskEvent event) implements LogInput {}

  /// The time of the last [LogEffect.WakeAt] has come.
  record Wake() implements LogInput {}

  /// Syncs the appended records, marks them as synced, and closes the log. No append may follow.
  record Close() implements LogInput {}
}
