package dev.dcore.kernel.internal.storage.checkpoint;

import dev.dcore.kernel.internal.base.Invariant;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A checkpoint's manifest: the list of the [Chunk]s (key ranges) that make up its state.
///
/// ```text
/// offset  0       4         8            24        32         40      48       52
///         +-------+---------+------------+---------+----------+-------+--------+--------+----------+
///         | magic | version | owner (16) | ordinal | position | index | chunks | chunk… | checksum |
///         +-------+---------+------------+---------+----------+-------+--------+--------+----------+
///
/// chunk:  +--------+----------+----------+------------+-----------+------------+-----------+
///         | file 8 | offset 8 | length 4 | checksum 4 | entries 4 | key length | first key |
///         +--------+----------+----------+------------+-----------+------------+-----------+
/// ```
///
/// Big endian. The checksum (CRC32C, 4 bytes) covers everything before it, and ends the file.
/// Recovery skips the whole checkpoint if the manifest or any of its chunks is invalid.
///
/// @param ownerHigh together with `ownerLow`, the node's id; a checkpoint of another node is
///   refused
/// @param ordinal the checkpoint's number, from 1, in order of creation
/// @param position the state's version, which advances with each applied log entry
/// @param index the last log entry that the state includes. It advances in lockstep with the
///   position, but differs from it after a restore
/// @param chunks in key order
record Manifest(
    long ownerHigh, long ownerLow, long ordinal, long position, long index, List<Chunk> chunks) {
  private static final int MAGIC = 0x4443434B;
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 52;
  private static final int CHUNK_BYTES = 32;
  private static final int CHECKSUM_BYTES = 4;

  /// The heap overhead of an entry: two array headers and their slots in the tree.
  private static final long ENTRY_HEAP_BYTES = 40;

  Manifest {
    Invariant.check(
        ordinal > 0 && position >= 0 && index >= 0, "ordinal, position or index is out of range");
    chunks = List.copyOf(chunks);
  }

  /// Estimates the heap that the state needs once it is loaded.
  long stateBytes() {
    return chunks.stream()
        .mapToLong(each -> each.length() + each.entries() * ENTRY_HEAP_BYTES)
        .sum();
  }

  byte[] encode() {
    int size = HEADER_BYTES + CHECKSUM_BYTES;
    for (Chunk chunk : chunks) {
      size += CHUNK_BYTES + chunk.firstKey().length;
    }
    ByteBuffer out =
        ByteBuffer.allocate(size)
            .putInt(MAGIC)
            .putInt(VERSION)
            .putLong(ownerHigh)
            .putLong(ownerLow)
            .putLong(ordinal)
            .putLong(position)
            .putLong(index)
            .putInt(chunks.size());
    for (Chunk chunk : chunks) {
      out.putLong(chunk.file())
          .putLong(chunk.offset())
          .putInt(chunk.length())
          .putInt(chunk.checksum())
          .putInt(chunk.entries())
          .putInt(chunk.firstKey().length)
          .put(chunk.firstKey());
    }
    return out.putInt(checksum(out.array(), size - CHECKSUM_BYTES)).array();
  }

  /// Decodes a manifest. Returns null unless the bytes are exactly one intact manifest of this
  /// format version.
  static @Nullable Manifest decode(byte[] bytes) {
    int end = bytes.length - CHECKSUM_BYTES;
    if (end < HEADER_BYTES || ByteBuffer.wrap(bytes).getInt(end) != checksum(bytes, end)) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, 0, end);
    if (in.getInt() != MAGIC || in.getInt() != VERSION) {
      return null;
    }
    try {
      return decodeRest(in);
    } catch (RuntimeException e) {
      return null; // The checksum matches, but the fields are malformed.
    }
  }

  private static @Nullable Manifest decodeRest(ByteBuffer in) {
    long ownerHigh = in.getLong();
    long ownerLow = in.getLong();
    long ordinal = in.getLong();
    long position = in.getLong();
    long index = in.getLong();
    int count = in.getInt();
    List<Chunk> chunks = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long file = in.getLong();
      long offset = in.getLong();
      int length = in.getInt();
      int checksum = in.getInt();
      int entries = in.getInt();
      int keyLength = in.getInt();
      if (keyLength < 0 || keyLength > in.remaining()) {
        return null;
      }
      byte[] firstKey = new byte[keyLength];
      in.get(firstKey);
      chunks.add(new Chunk(file, offset, length, checksum, entries, firstKey));
    }
    return in.hasRemaining()
        ? null
        : new Manifest(ownerHigh, ownerLow, ordinal, position, index, chunks);
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
