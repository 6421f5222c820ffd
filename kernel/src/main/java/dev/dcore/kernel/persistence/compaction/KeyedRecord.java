package dev.dcore.kernel.persistence.compaction;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.Invariant;

/// One version of a key.
///
/// @param sequence the record's position in the log
/// @param nanos the logical time of the write
/// @param value the value or patch, or an empty array for a tombstone. It must not be modified.
@Api
public record KeyedRecord(Key key, long sequence, long nanos, Kind kind, byte[] value) {
  /// How a record relates to the key's previous version.
  public enum Kind {
    /// The key's complete value.
    VALUE,
    /// A change to apply to the key's previous value. The key need not have a previous value.
    PATCH,
    /// The key was deleted.
    TOMBSTONE
  }

  public KeyedRecord {
    Invariant.require(sequence >= 0, "sequence must be at least 0");
    Invariant.require(
        kind != Kind.TOMBSTONE || value.length == 0, "a tombstone must have an empty value");
  }

  /// Returns whether this record supersedes all earlier versions of its key.
  ///
  /// @hidden
  @Internal
  public boolean supersedesOlder() {
    return kind != Kind.PATCH;
  }

  /// Compares records in the order in which a segment file stores them: by key, and then newest
  /// version first.
  ///
  /// @hidden
  @Internal
  public static int compareInSegment(KeyedRecord left, KeyedRecord right) {
    int byKey = left.key.compareTo(right.key);
    return byKey != 0 ? byKey : Long.compare(right.sequence, left.sequence);
  }
}
