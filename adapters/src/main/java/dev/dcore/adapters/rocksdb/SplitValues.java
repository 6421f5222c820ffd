package dev.dcore.adapters.rocksdb;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.StateFailed;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/// Stores large values separately from their keys. When RocksDB iterates over keys, it also reads
/// their values in full. Without the split, deleting a range of large values would stall the node's
/// event loop.
///
/// The full value (the *body*) is stored under the key `BODIES + key`. The original key holds a
/// stub:
///
/// ```text
/// offset  0       16       20                    84
///         +-------+--------+---------------------+
///         | MAGIC | length | the value's start   |      big endian
///         +-------+--------+---------------------+
/// ```
///
/// A small value that could be mistaken for a stub is split too. Releases up to 0.3 did not split
/// values, so a database may also contain large values that are stored inline.
final class SplitValues {
  /// Maximum size of a value that is stored inline. With this limit, the largest deletion reads at
  /// most 100 MiB of inline values, which takes a few tenths of a second.
  private static final int INLINE_BYTES_MAX = 4 << 10;

  /// The key prefix under which split values are stored. It sorts after all ordinary keys.
  static final byte[] BODIES = HexFormat.of().parseHex("ff".repeat(31) + "fe");

  static final byte[] BODIES_END = HexFormat.of().parseHex("ff".repeat(32));

  private static final byte[] MAGIC = HexFormat.of().parseHex("ff9d41c7e2085b36a1f47c93d05e28b6");
  private static final int START_OFFSET = MAGIC.length + Integer.BYTES;

  /// The number of bytes that a stub copies from the start of its value. They include the store's
  /// version header and lease id, so both can be read without loading the body.
  private static final int START_BYTES = 64;

  private static final int STUB_BYTES = START_OFFSET + START_BYTES;

  private final RocksDB db;
  private final ReadOptions reads;

  /// The last lookup and its result, because a put reads its key up to three times. An instance
  /// must therefore be discarded when the database changes.
  private byte @Nullable [] lastKey;

  private byte @Nullable [] lastStored;

  SplitValues(RocksDB db, ReadOptions reads) {
    this.db = db;
    this.reads = reads;
  }

  static boolean shouldSplit(byte[] value) {
    return value.length > INLINE_BYTES_MAX || isStub(value);
  }

  private static boolean isStub(byte[] stored) {
    return stored.length == STUB_BYTES
        && Arrays.equals(stored, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  private static byte[] bodyKey(byte[] key) {
    return Bytes.joined(BODIES, key);
  }

  /// Returns what is stored under the key: a value, a stub or null.
  byte @Nullable [] stored(byte[] key) {
    if (!Arrays.equals(lastKey, key)) {
      lastStored = read(key);
      lastKey = key;
    }
    return lastStored;
  }

  private byte @Nullable [] read(byte[] key) {
    try {
      return db.get(reads, key);
    } catch (RocksDBException e) {
      throw RocksBytes.failed(e);
    }
  }

  /// Returns at least the first `bytesMin` bytes of a key's value, or null if the key does not
  /// exist. A split value is read in full only if its stub holds too few bytes.
  byte @Nullable [] head(byte[] key, int bytesMin) {
    byte[] stored = stored(key);
    return stored == null ? null : head(key, stored, bytesMin);
  }

  byte[] head(byte[] key, byte[] stored, int bytesMin) {
    if (!isStub(stored)) {
      return stored;
    }
    if (bytesMin <= START_BYTES) {
      return Arrays.copyOfRange(stored, START_OFFSET, STUB_BYTES);
    }
    byte[] value = read(bodyKey(key));
    if (value == null) {
      throw new StateFailed("RocksDB has lost a large value");
    }
    return value;
  }

  static int length(byte[] stored) {
    return isStub(stored) ? Bytes.getInt(stored, MAGIC.length) : stored.length;
  }

  /// Adds a put or a deletion of a key to a batch.
  ///
  /// @param value the new value, or null to delete the key
  /// @param mayBeSplit whether the key's current value may be split. Passing false saves a lookup
  void write(WriteBatch batch, byte[] key, byte @Nullable [] value, boolean mayBeSplit)
      throws RocksDBException {
    if (Arrays.compareUnsigned(key, BODIES) >= 0) {
      throw new IllegalArgumentException("keys that begin with 31 bytes of 0xFF are reserved");
    }
    if (value != null && shouldSplit(value)) {
      byte[] stub = Arrays.copyOf(MAGIC, STUB_BYTES);
      Bytes.putInt(stub, MAGIC.length, value.length);
      System.arraycopy(value, 0, stub, START_OFFSET, START_BYTES);
      batch.put(key, stub);
      batch.put(bodyKey(key), value);
      return;
    }
    byte[] oldValue = mayBeSplit ? stored(key) : null;
    if (oldValue != null && isStub(oldValue)) {
      batch.delete(bodyKey(key));
    }
    if (value == null) {
      batch.delete(key);
    } else {
      batch.put(key, value);
    }
  }
}
