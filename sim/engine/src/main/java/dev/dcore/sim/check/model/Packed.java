package dev.dcore.sim.check.model;

import dev.dcore.kernel.internal.base.Mix;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A sequence of numbers, written as unsigned LEB128, with value equality.
final class Packed {
  private static final int NUMBER_BYTES_MAX = 10;

  private byte[] bytes;
  private int length;

  Packed() {
    bytes = new byte[64];
  }

  private Packed(byte[] bytes) {
    this.bytes = bytes;
    this.length = bytes.length;
  }

  void add(long number) {
    if (length + NUMBER_BYTES_MAX > bytes.length) {
      bytes = Arrays.copyOf(bytes, 2 * length + NUMBER_BYTES_MAX);
    }
    long rest = number;
    while ((rest & ~0x7FL) != 0) {
      bytes[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[length++] = (byte) rest;
  }

  void clear() {
    length = 0;
  }

  /// Returns the backing array. Only its first [#length] bytes are valid.
  byte[] bytes() {
    return bytes;
  }

  int length() {
    return length;
  }

  /// Returns a copy without spare room, for use as a key.
  Packed trimmed() {
    return new Packed(Arrays.copyOf(bytes, length));
  }

  long hash() {
    long hash = length;
    for (int i = 0; i < length; i++) {
      hash = (hash + bytes[i]) * 0x9E3779B97F4A7C15L;
    }
    return Mix.finish(hash);
  }

  @Override
  public int hashCode() {
    return (int) hash();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Packed that
        && Arrays.equals(bytes, 0, length, that.bytes, 0, that.length);
  }
}
