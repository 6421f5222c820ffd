package dev.dcore.kernel.persistence.compaction;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.Arrays;
import java.util.HexFormat;

/// A key, ordered by unsigned byte comparison. The bytes must not be modified.
@Api
public record Key(byte[] bytes) implements Comparable<Key> {
  /// The maximum key length that the segment format allows.
  public static final int BYTES_MAX = 0xFFFF;

  public Key {
    Invariant.require(bytes.length <= BYTES_MAX, "a key must have at most " + BYTES_MAX + " bytes");
  }

  @Override
  public int compareTo(Key other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Key(byte[] otherBytes) && Arrays.equals(bytes, otherBytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return HexFormat.of().formatHex(bytes);
  }
}
