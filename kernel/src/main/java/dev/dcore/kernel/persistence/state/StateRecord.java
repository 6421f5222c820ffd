package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.Arrays;

/// The format of one version of a key, as a value in the backend. [Entry] describes the fields.
///
/// ```text
/// offset  0          8         16        20           28
///         +----------+---------+---------+------------+--------
///         | position | created | version | expires at | value      big endian
///         +----------+---------+---------+------------+--------
/// ```
///
/// Version 0 is a tombstone.
final class StateRecord {
  private static final int CREATED_OFFSET = 8;
  private static final int VERSION_OFFSET = 16;
  private static final int EXPIRES_OFFSET = 20;
  private static final int VALUE_OFFSET = 28;

  private StateRecord() {}

  static byte[] encode(
      byte[] value, long position, long createdPosition, int version, long expiresAtNanos) {
    byte[] bytes = new byte[VALUE_OFFSET + value.length];
    Bytes.putLong(bytes, 0, position);
    Bytes.putLong(bytes, CREATED_OFFSET, createdPosition);
    Bytes.putInt(bytes, VERSION_OFFSET, version);
    Bytes.putLong(bytes, EXPIRES_OFFSET, expiresAtNanos);
    System.arraycopy(value, 0, bytes, VALUE_OFFSET, value.length);
    return bytes;
  }

  /// Encodes the deletion of a key at this position.
  static byte[] tombstone(long position) {
    return encode(new byte[0], position, position, 0, StateStore.NEVER);
  }

  static long position(byte[] bytes) {
    return Bytes.getLong(bytes, 0);
  }

  static long createdPosition(byte[] bytes) {
    return Bytes.getLong(bytes, CREATED_OFFSET);
  }

  static int version(byte[] bytes) {
    return Bytes.getInt(bytes, VERSION_OFFSET);
  }

  static long expiresAtNanos(byte[] bytes) {
    return Bytes.getLong(bytes, EXPIRES_OFFSET);
  }

  /// Returns the length of the value.
  static int valueBytes(byte[] bytes) {
    return bytes.length - VALUE_OFFSET;
  }

  /// Returns the length of a record prefix that includes this many bytes of the value.
  static int headBytes(int valueBytes) {
    return (int) Math.min(Integer.MAX_VALUE, (long) VALUE_OFFSET + valueBytes);
  }

  static Entry decode(byte[] key, byte[] bytes) {
    return decode(key, bytes, Integer.MAX_VALUE);
  }

  /// Decodes a record, and truncates its value to at most `valueBytesMax` bytes.
  static Entry decode(byte[] key, byte[] bytes, int valueBytesMax) {
    Invariant.check(bytes.length >= VALUE_OFFSET, "the record's header is incomplete");
    int copied = Math.min(valueBytes(bytes), valueBytesMax);
    return new Entry(
        key,
        Arrays.copyOfRange(bytes, VALUE_OFFSET, VALUE_OFFSET + copied),
        position(bytes),
        createdPosition(bytes),
        version(bytes),
        expiresAtNanos(bytes));
  }
}
