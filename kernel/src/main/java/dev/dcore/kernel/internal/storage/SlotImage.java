package dev.dcore.kernel.internal.storage;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The format of a *slot*. A [SlotPair] or [SlotTurns] stores a value in two files, and each file
/// is a slot. Besides the value, a slot contains a checksum to detect torn writes, and an ordinal
/// to tell which of the two slots is newer.
///
/// ```text
/// offset  0        4         8         16         20       24       24+n
///         +--------+---------+---------+----------+--------+--------+-------------
///         | magic  | version | ordinal | checksum | length | value  | anything      big endian
///         +--------+---------+---------+----------+--------+--------+-------------
/// ```
///
/// The checksum (CRC32C) covers all other bytes up to the end of the value. Any bytes after that
/// are left over from an earlier, longer value, because a write does not truncate the file.
///
/// @param ordinal a counter that increases each time a value is stored
record SlotImage(long ordinal, byte[] value) {
  static final int HEADER_BYTES = 24;
  private static final int VERSION = 1;
  private static final int CHECKSUM_OFFSET = 16;
  private static final int LENGTH_OFFSET = 20;

  /// Returns the bytes to write to the slot's file.
  ///
  /// @param magic the magic number that identifies the kind of value
  byte[] encode(int magic) {
    byte[] bytes = new byte[HEADER_BYTES + value.length];
    ByteBuffer.wrap(bytes)
        .putInt(magic)
        .putInt(VERSION)
        .putLong(ordinal)
        .putInt(0)
        .putInt(value.length)
        .put(value)
        .putInt(CHECKSUM_OFFSET, checksum(bytes, value.length));
    return bytes;
  }

  /// Decodes the contents of a slot's file.
  ///
  /// @return the slot, or null if it is damaged or has a different magic number or version
  static @Nullable SlotImage decode(int magic, byte[] bytes) {
    if (bytes.length < HEADER_BYTES) {
      return null;
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    boolean formatMatches = buffer.getInt() == magic && buffer.getInt() == VERSION;
    long ordinal = buffer.getLong();
    int sum = buffer.getInt();
    int length = buffer.getInt();
    boolean fits = length >= 0 && length <= bytes.length - HEADER_BYTES;
    if (!formatMatches || !fits || sum != checksum(bytes, length)) {
      return null;
    }
    byte[] value = new byte[length];
    buffer.get(value);
    return new SlotImage(ordinal, value);
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, CHECKSUM_OFFSET);
    crc.update(bytes, LENGTH_OFFSET, HEADER_BYTES - LENGTH_OFFSET + length);
    return (int) crc.getValue();
  }
}
