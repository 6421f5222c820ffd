package dev.dcore.kernel.internal.store.mvcc;

import dev.dcore.kernel.internal.base.Bytes;
import java.nio.ByteBuffer;
import java.time.Duration;

/// A command that sets how much history the key-value store retains. The leader replicates it
/// through the log, so that all replicas compact identically. Clients cannot send it.
///
/// Each time the command is applied, it also discards some of the history that exceeds the limits.
/// An idle leader therefore repeats it to free memory.
///
/// ```text
/// offset  0      1       9       17         25
///         +------+-------+-------+----------+
///         | type | nanos | bytes | capacity |      big endian
///         +------+-------+-------+----------+
/// ```
///
/// @param nanos how long changes are retained
/// @param bytes the maximum size of the history. 0 selects the default, which is a fixed fraction
///   of the capacity
/// @param capacity the storage capacity of the smallest replica, or 0 if that is unknown
public record KvRetention(long nanos, long bytes, long capacity) {
  /// The limits that apply until a leader sets others. They are small enough for every replica.
  public static final KvRetention INITIAL = new KvRetention(Duration.ofMinutes(5).toNanos(), 0, 0);

  static final int BYTES = 1 + 3 * Long.BYTES;

  /// No other command of the key-value store may have this type.
  private static final byte TYPE = 127;

  public KvRetention {
    if (nanos <= 0 || bytes < 0) {
      throw new IllegalArgumentException(
          "the history's retention time must be positive, and its size must not be negative");
    }
  }

  /// Returns whether the bytes encode a command of this type.
  public static boolean isIn(byte[] command) {
    return command.length == BYTES && command[0] == TYPE;
  }

  public byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .put(TYPE)
        .putLong(nanos)
        .putLong(bytes)
        .putLong(capacity)
        .array();
  }

  public static KvRetention decode(byte[] bytes) {
    return new KvRetention(
        Bytes.getLong(bytes, 1),
        Bytes.getLong(bytes, 1 + Long.BYTES),
        Bytes.getLong(bytes, 1 + 2 * Long.BYTES));
  }
}
