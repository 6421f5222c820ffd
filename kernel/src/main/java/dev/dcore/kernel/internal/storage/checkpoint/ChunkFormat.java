package dev.dcore.kernel.internal.storage.checkpoint;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.OrderedView;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The format of a chunk: a sequence of entries in key order. Checkpoints, backups and the
/// snapshots sent to other replicas all consist of chunks.
///
/// ```text
/// +------------+--------------+-----+-------+----
/// | key length | value length | key | value | …        lengths: 4 bytes, big endian
/// +------------+--------------+-----+-------+----
/// ```
///
/// The checksum is stored separately. It also covers the chunk's file and offset, which exposes a
/// misdirected write.
public final class ChunkFormat {
  private static final int LENGTHS_BYTES = 8;

  private ChunkFormat() {}

  /// An encoded chunk.
  ///
  /// @param bytes the encoded entries. They start at index 0 of the backing array, which may be
  ///   longer.
  /// @param more whether the cursor has more keys. If so, it is positioned at the next one.
  public record Filled(ByteBuffer bytes, int entries, byte[] firstKey, boolean more) {}

  /// Encodes entries until the chunk is full or the cursor ends.
  ///
  /// @param cursor the source of the entries, positioned at the first key to encode
  /// @param targetBytes the target size. The chunk ends with the first entry that reaches or
  ///   exceeds it.
  public static Filled fill(OrderedView.Cursor cursor, int targetBytes) {
    byte[] bytes = new byte[targetBytes + (targetBytes >> 3)];
    byte[] firstKey = cursor.key();
    int size = 0;
    int entries = 0;
    boolean more = true;
    while (more && size < targetBytes) {
      byte[] key = cursor.key();
      byte[] value = cursor.value();
      int end = size + LENGTHS_BYTES + key.length + value.length;
      bytes = end > bytes.length ? Arrays.copyOf(bytes, end) : bytes;
      Bytes.putInt(bytes, size, key.length);
      Bytes.putInt(bytes, size + Integer.BYTES, value.length);
      System.arraycopy(key, 0, bytes, size + LENGTHS_BYTES, key.length);
      System.arraycopy(value, 0, bytes, end - value.length, value.length);
      size = end;
      entries++;
      more = cursor.next();
    }
    return new Filled(ByteBuffer.wrap(bytes, 0, size), entries, firstKey, more);
  }

  /// Decodes a chunk. Returns null if it is malformed or does not have exactly `entries` keys.
  public static @Nullable ByteWrites parse(ByteBuffer bytes, int entries) {
    ByteWrites writes = parse(bytes);
    return writes == null || writes.size() != entries ? null : writes;
  }

  /// Decodes a chunk. Returns null if it is malformed or repeats a key.
  public static @Nullable ByteWrites parse(ByteBuffer bytes) {
    ByteWrites writes = new ByteWrites();
    int entries = 0;
    for (; bytes.hasRemaining(); entries++) {
      if (bytes.remaining() < LENGTHS_BYTES) {
        return null;
      }
      int keyLength = bytes.getInt();
      int valueLength = bytes.getInt();
      boolean fits =
          keyLength >= 0
              && valueLength >= 0
              && keyLength <= bytes.remaining()
              && valueLength <= bytes.remaining() - keyLength;
      if (!fits) {
        return null;
      }
      byte[] key = new byte[keyLength];
      byte[] value = new byte[valueLength];
      bytes.get(key).get(value);
      writes.put(key, value);
    }
    return writes.size() == entries ? writes : null;
  }

  /// Returns the last key of a chunk that [#fill] produced.
  public static byte[] lastKey(Filled chunk) {
    byte[] bytes = chunk.bytes().array();
    int at = 0;
    for (int left = chunk.entries(); left > 1; left--) {
      at += LENGTHS_BYTES + Bytes.getInt(bytes, at) + Bytes.getInt(bytes, at + Integer.BYTES);
    }
    return Arrays.copyOfRange(
        bytes, at + LENGTHS_BYTES, at + LENGTHS_BYTES + Bytes.getInt(bytes, at));
  }

  /// Returns the CRC32C of the chunk's location and content.
  ///
  /// @param bytes the content; the buffer's position is not changed
  public static int checksum(long file, long offset, ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(2 * Long.BYTES).putLong(file).putLong(offset).flip());
    crc.update(bytes.duplicate());
    return (int) crc.getValue();
  }
}
