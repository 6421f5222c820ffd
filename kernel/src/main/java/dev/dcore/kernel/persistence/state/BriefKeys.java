package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.base.Bytes;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// New keys that the backend does not have yet, of a kind that is soon erased: most are gone before
/// they are read, and then cost no change of a tree. All keys here are a backend's
/// ([StateKeys#current]).
final class BriefKeys {
  /// A first byte that no key has.
  static final int NONE = 256;

  private final int from;
  private final Map<Key, byte[]> records = new LinkedHashMap<>();

  /// The backend has no key of this kind after this one.
  private byte[] highest = {};

  /// @param from users' keys are of this kind when their first byte is this one or larger
  BriefKeys(int from) {
    this.from = from;
  }

  /// Whether the users' keys that begin with this byte are of this kind.
  boolean includes(byte first) {
    return Byte.toUnsignedInt(first) >= from;
  }

  /// Whether a key is of this kind, or a range that ends with it may have such keys.
  boolean reach(byte[] key) {
    return from != NONE
        && (key[0] > StateKeys.CURRENT || (key.length > 1 && Byte.toUnsignedInt(key[1]) >= from));
  }

  byte @Nullable [] get(byte[] key) {
    return reach(key) ? records.get(new Key(key)) : null;
  }

  /// @param fresh whether the key is nowhere yet
  /// @return false when the backend is to get it
  boolean put(byte[] key, byte[] record, boolean fresh) {
    if (!reach(key)) {
      return false;
    }
    if (fresh) {
      records.put(new Key(key), record);
    }
    return fresh || records.replace(new Key(key), record) != null;
  }

  /// @return false when the backend has it
  boolean remove(byte[] key) {
    return reach(key) && records.remove(new Key(key)) != null;
  }

  /// Whether the backend certainly lacks the key. New keys mostly count up, and then need no
  /// search.
  boolean beyondBackend(byte[] key) {
    return reach(key) && Arrays.compareUnsigned(key, highest) > 0;
  }

  /// Forgets all, after other code has filled the backend.
  void reload(OrderedView backend) {
    records.clear();
    if (from != NONE) {
      byte[] first = {StateKeys.CURRENT, (byte) from};
      try (var keys =
          backend.cursor(first, StateKeys.currentEnd(null), OrderedView.Order.DESCENDING)) {
        highest = keys.next() ? keys.key() : new byte[0];
      }
    }
  }

  /// Gives all to the backend.
  void moveTo(ByteWrites writes) {
    records.forEach(
        (key, record) -> {
          writes.put(key.bytes, record);
          highest = beyondBackend(key.bytes) ? key.bytes : highest;
        });
    records.clear();
  }

  private record Key(byte[] bytes) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    /// Keys that count up in their last bytes are neighbours in the table.
    @Override
    public int hashCode() {
      long hash = 0;
      int at = 0;
      for (; at < bytes.length % Long.BYTES; at++) {
        hash = hash * 257 + bytes[at];
      }
      for (; at < bytes.length; at += Long.BYTES) {
        hash = hash * 0x1_0001 + Bytes.getLong(bytes, at);
      }
      return Long.hashCode(hash);
    }
  }
}
