package dev.dcore.kernel.internal.base;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Operations on byte arrays. Numbers are big endian, so non-negative numbers sort like their
/// bytes. The encoding is that of `ByteBuffer`, but an access allocates nothing, which matters on
/// the write path.
///
/// Offsets are in bytes. An access outside the array throws `IndexOutOfBoundsException`.
public final class Bytes {
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private Bytes() {}

  public static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  public static int getInt(byte[] bytes, int offset) {
    return (int) INTS.get(bytes, offset);
  }

  public static long getLong(byte[] bytes, int offset) {
    return (long) LONGS.get(bytes, offset);
  }

  public static void putInt(byte[] bytes, int offset, int number) {
    INTS.set(bytes, offset, number);
  }

  public static void putLong(byte[] bytes, int offset, long number) {
    LONGS.set(bytes, offset, number);
  }

  public static byte[] ofLong(long number) {
    byte[] bytes = new byte[Long.BYTES];
    putLong(bytes, 0, number);
    return bytes;
  }

  /// Concatenates the parts into a new array.
  public static byte[] joined(byte[]... parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    byte[] whole = new byte[length];
    int at = 0;
    for (byte[] part : parts) {
      System.arraycopy(part, 0, whole, at, part.length);
      at += part.length;
    }
    return whole;
  }

  /// Returns a copy with one byte prepended.
  public static byte[] prefixed(byte prefix, byte[] bytes) {
    byte[] whole = new byte[1 + bytes.length];
    whole[0] = prefix;
    System.arraycopy(bytes, 0, whole, 1, bytes.length);
    return whole;
  }

  /// Returns a copy without the first byte.
  public static byte[] unprefixed(byte[] whole) {
    return Arrays.copyOfRange(whole, 1, whole.length);
  }
}
