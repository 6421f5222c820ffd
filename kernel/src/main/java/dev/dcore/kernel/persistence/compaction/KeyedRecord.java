package dev.dcore.kernel.persistence.compaction;

import dev.dcore.kernel.base.Invariant;

/// One version of a key.
///
/// @param sequence its place in the log
/// @param nanos when it was written, by the logical clock
/// @param value empty for a tombstone; never modified
public record KeyedRecord(Key key, long sequence, long nanos, Kind kind, byte[] value) {
  public enum Kind {
    /// All that the key holds.
    VALUE,
    /// A change of what the key held before; of nothing when it held nothing.
    PATCH,
    /// The key is gone.
    TOMBSTONE
  }

  public KeyedRecord {
    Invariant.require(sequence >= 0, "sequence must be at least 0");
    Invariant.require(
        kind != Kind.TOMBSTONE || value.length == 0, "a tombstone must have an empty value");
  }

  /// Whether nothing before it matters any more.
  boolean isWhole() {
    return kind != Kind.PATCH;
  }

  /// The order of a segment: by key, the newest version first.
  public static int compareInSegment(KeyedRecord one, KeyedRecord other) {
    int byKey = one.key.compareTo(other.key);
    return byKey != 0 ? byKey : Long.compare(other.sequence, one.sequence);
  }
}
