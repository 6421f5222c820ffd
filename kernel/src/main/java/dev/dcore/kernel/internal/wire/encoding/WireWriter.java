package dev.dcore.kernel.internal.wire.encoding;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Slice;
import org.jspecify.annotations.Nullable;

/// Writes the Protocol Buffers wire format from back to front. The length of a nested record is
/// then known when its prefix is written, so encoding takes a single pass. Large arrays are copied
/// only once, by [#toSlice].
public final class WireWriter {
  private static final int SHORT_BYTES_MAX = 64;

  /// A large array that has not been copied yet. These arrays form a linked list in output order.
  ///
  /// @param after the number of buffered bytes that follow the array in the output
  private record LargeArray(byte[] bytes, int after, @Nullable LargeArray next) {}

  /// The buffer for everything except large arrays. It is filled from [#at] to its end.
  private byte[] buffer = new byte[SHORT_BYTES_MAX];

  private int at = SHORT_BYTES_MAX;
  private @Nullable LargeArray first;
  private int length;

  public int length() {
    return length;
  }

  public void varint(long number) {
    if (number >>> 7 == 0) {
      octet((int) number);
      return;
    }
    int bytes = (Long.SIZE - Long.numberOfLeadingZeros(number) + 6) / 7;
    reserve(bytes);
    for (int i = 0; i < bytes; i++) {
      buffer[at + i] = (byte) (number >>> (7 * i) | 0x80);
    }
    buffer[at + bytes - 1] &= 0x7F;
  }

  /// Prepends a number as eight bytes in little-endian order.
  public void fixed(long number) {
    reserve(Long.BYTES);
    Bytes.putLong(buffer, at, Long.reverseBytes(number));
  }

  public void octet(int number) {
    reserve(1);
    buffer[at] = (byte) number;
  }

  public void bytes(byte[] bytes) {
    if (bytes.length > SHORT_BYTES_MAX) {
      first = new LargeArray(bytes, buffer.length - at, first);
      length = Math.addExact(length, bytes.length);
    } else {
      reserve(bytes.length);
      System.arraycopy(bytes, 0, buffer, at, bytes.length);
    }
  }

  private void reserve(int bytes) {
    if (at < bytes) {
      byte[] larger = new byte[Math.multiplyExact(2, buffer.length)];
      System.arraycopy(buffer, at, larger, buffer.length + at, buffer.length - at);
      at += buffer.length;
      buffer = larger;
    }
    at -= bytes;
    length += bytes;
  }

  /// Copies the output into a new array.
  ///
  /// @param before the number of bytes to leave free before the output
  /// @param after the number of bytes to leave free after it
  public Slice toSlice(int before, int after) {
    byte[] output = new byte[before + length + after];
    int from = at;
    int to = before;
    for (LargeArray each = first; each != null; each = each.next) {
      int between = buffer.length - each.after - from;
      System.arraycopy(buffer, from, output, to, between);
      System.arraycopy(each.bytes, 0, output, to + between, each.bytes.length);
      from += between;
      to += between + each.bytes.length;
    }
    System.arraycopy(buffer, from, output, to, buffer.length - from);
    return new Slice(output, before, length);
  }
}
