package dev.dcore.kernel.internal.store.etcd;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Converts etcd's `key` and `range_end` to a range, and hides the reserved `dcore/` keys, which
/// etcd's clients can neither read nor write.
public final class EtcdKeys {
  /// The keys that dcore reserves for its own use.
  private static final KeyRange RESERVED = KeyRange.ofPrefix(Bytes.utf8("dcore/"));

  private static final byte[] AFTER_RESERVED = Bytes.utf8("dcore0");

  private EtcdKeys() {}

  /// Returns the range of keys that a request refers to. A range that ends before it begins is
  /// empty.
  ///
  /// @param rangeEnd the exclusive upper bound. An empty array selects only `key`, and a single
  ///   zero byte means that there is no upper bound
  public static KeyRange range(byte[] key, byte[] rangeEnd) {
    if (rangeEnd.length == 0) {
      return new KeyRange(key, Arrays.copyOf(key, key.length + 1));
    }
    if (rangeEnd.length == 1 && rangeEnd[0] == 0) {
      return new KeyRange(key, null);
    }
    return new KeyRange(key, Arrays.compareUnsigned(key, rangeEnd) < 0 ? rangeEnd : key);
  }

  /// Returns the prefix of the reserved keys.
  public static byte[] reservedPrefix() {
    return RESERVED.from().clone();
  }

  /// Returns whether the key is reserved, that is, begins with `dcore/`.
  public static boolean isReserved(byte[] key) {
    return RESERVED.contains(key);
  }

  /// Returns whether a range ends where the reserved keys begin, or begins where they end.
  public static boolean bordersReserved(KeyRange range) {
    return Arrays.equals(range.to(), RESERVED.from())
        || Arrays.equals(range.from(), AFTER_RESERVED);
  }

  /// Removes the reserved keys from a range. Returns the remaining subranges, at most two, in key
  /// order.
  public static List<KeyRange> visible(KeyRange range) {
    List<KeyRange> parts = new ArrayList<>(2);
    byte[] from = range.from();
    byte[] to = range.to();
    if (Arrays.compareUnsigned(from, RESERVED.from()) < 0) {
      boolean endsBefore = to != null && Arrays.compareUnsigned(to, RESERVED.from()) < 0;
      parts.add(endsBefore ? range : new KeyRange(from, RESERVED.from()));
    }
    if (to == null || Arrays.compareUnsigned(to, AFTER_RESERVED) > 0) {
      boolean beginsAfter = Arrays.compareUnsigned(from, AFTER_RESERVED) > 0;
      parts.add(beginsAfter ? range : new KeyRange(AFTER_RESERVED, to));
    }
    return parts;
  }
}
