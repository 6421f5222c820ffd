package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.internal.base.Bytes;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A [StateStore]'s write buffer for new keys that are expected to be erased soon. Most are erased
/// before they are read, so they never have to be written to the storage backend.
///
/// Invariant: a key is either in this buffer or in the backend, never in both. All keys in this
/// class have the backend's format: a one-byte prefix followed by the user's key
/// ([StateKeys#current]).
final class ShortLivedKeys {
  /// The value of `firstByteMin` that disables the buffer, because no byte is this large.
  static final int NONE = 256;

  private final int firstByteMin;
  private final Map<Key, byte[]> records = new LinkedHashMap<>();

  /// No short-lived key in the backend is greater than this key.
  private byte[] highest = {};

  /// The most recently used key, cached with its hash, because a key is usually looked up just
  /// before it is written.
  private Key last = new Key(new byte[0]);

  /// Creates an empty buffer.
  ///
  /// @param firstByteMin the threshold for short-lived keys. A user's key is short-lived if its
  ///   first byte, unsigned, is at least this value
  ShortLivedKeys(int firstByteMin) {
    this.firstByteMin = firstByteMin;
  }

  /// Returns whether the user keys with this first byte are short-lived.
  boolean includes(byte first) {
    return Byte.toUnsignedInt(first) >= firstByteMin;
  }

  /// Returns whether this key sorts at or after the first possible short-lived key. If not, a read
  /// of this key, or of a range that ends at it, can ignore the buffer.
  boolean mayCover(byte[] key) {
    return firstByteMin != NONE
        && (key[0] > StateKeys.CURRENT
            || (key.length > 1 && Byte.toUnsignedInt(key[1]) >= firstByteMin));
  }

  byte @Nullable [] get(byte[] key) {
    return mayCover(key) ? records.get(keyOf(key)) : null;
  }

  /// Buffers a write if the key is short-lived, and is either new or already in the buffer.
  ///
  /// @param fresh whether the key exists neither here nor in the backend
  /// @return false if the caller must write the key to the backend instead
  boolean put(byte[] key, byte[] record, boolean fresh) {
    if (!mayCover(key)) {
      return false;
    }
    if (fresh) {
      records.put(keyOf(key), record);
    }
    return fresh || records.replace(keyOf(key), record) != null;
  }

  /// Removes a key from the buffer.
  ///
  /// @return false if the key is not buffered. The caller must then remove it from the backend
  boolean remove(byte[] key) {
    return mayCover(key) && records.remove(keyOf(key)) != null;
  }

  /// Returns whether the key is greater than all short-lived keys in the backend, and therefore
  /// cannot be there. New keys mostly arrive in increasing order, so this check often saves a
  /// lookup.
  boolean beyondBackend(byte[] key) {
    return mayCover(key) && Arrays.compareUnsigned(key, highest) > 0;
  }

  /// Empties the buffer, after the backend's content has been replaced.
  void reload(OrderedView backend) {
    records.clear();
    if (firstByteMin != NONE) {
      byte[] first = {StateKeys.CURRENT, (byte) firstByteMin};
      try (var keys =
          backend.cursor(first, StateKeys.currentEnd(null), OrderedView.Order.DESCENDING)) {
        highest = keys.next() ? keys.key() : new byte[0];
      }
    }
  }

  /// Moves all buffered keys into the writes for the backend.
  void moveTo(ByteWrites writes) {
    records.forEach(
        (key, record) -> {
          writes.put(key.bytes, record);
          highest = beyondBackend(key.bytes) ? key.bytes : highest;
        });
    records.clear();
  }

  @SuppressWarnings("ReferenceEquality") // An equal array is merely hashed again.
  private Key keyOf(byte[] key) {
    if (last.bytes != key) {
      last = new Key(key);
    }
    return last;
  }

  private record Key(byte[] bytes, int hash) {
    Key(byte[] bytes) {
      this(bytes, hashOf(bytes));
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    /// Hashes a key so that keys that differ only in a trailing counter get neighbouring buckets.
    private static int hashOf(byte[] bytes) {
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
