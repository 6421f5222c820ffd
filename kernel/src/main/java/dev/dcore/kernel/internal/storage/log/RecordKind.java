package dev.dcore.kernel.internal.storage.log;

/// The kind of a log record. Truncations are records too, so they are ordered with appends and
/// become durable in the same way. Each record belongs to a *stream*, one of the logical logs that
/// share the [Log].
enum RecordKind {
  /// A caller's payload.
  DATA(0),
  /// Discards the records previously written to the stream at this record's index or above.
  TRUNCATE_SUFFIX(1),
  /// Discards the oldest records of a stream. The payload is the whole [StreamTable].
  TRUNCATE_PREFIX(2);

  private final int code;

  RecordKind(int code) {
    this.code = code;
  }

  /// Returns the value of the `kind` byte on disk.
  int code() {
    return code;
  }
}
