package dev.dcore.kernel.internal.base;

import java.util.Arrays;

/// A range of a byte array. The array is shared, so its bytes must not be modified.
///
/// @param offset the index of the first byte
/// @param length the number of bytes
public record Slice(byte[] bytes, int offset, int length) {
  public Slice {
    Invariant.check(
        offset >= 0 && length >= 0 && offset <= bytes.length - length,
        "a slice must lie within its array");
  }

  public static Slice of(byte[] bytes) {
    return new Slice(bytes, 0, bytes.length);
  }

  public int end() {
    return offset + length;
  }

  public byte[] copy() {
    return Arrays.copyOfRange(bytes, offset, end());
  }
}
