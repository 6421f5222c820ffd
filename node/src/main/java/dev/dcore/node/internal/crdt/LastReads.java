package dev.dcore.node.internal.crdt;

import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// Preserves unknown fields between a read and a write of a CRDT value. A stored value may have
/// fields that this program's version of its class lacks. This cache keeps the raw bytes of such
/// values, so that the next write of the same key can copy the fields without reading the value
/// again. It stays empty while all programs use the same version of their classes. Thread-safe.
public final class LastReads {
  /// Maximum size of the cache: about 10,000 small values, or 128 of the largest. The oldest
  /// entries are evicted first.
  private static final long BYTES_MAX = 4 << 20;

  private static final int ENTRY_OVERHEAD_BYTES = 256;

  private record Target(ObjectId object, String key) {}

  private record Read(Class<?> type, List<byte[]> values, long bytes) {}

  private final SequencedMap<Target, Read> reads = new LinkedHashMap<>();
  private long bytes;

  synchronized void remember(ObjectId object, String key, Class<?> type, List<byte[]> values) {
    forget(object, key);
    long size = values.stream().mapToLong(each -> each.length).sum();
    Read read = new Read(type, values, ENTRY_OVERHEAD_BYTES + key.length() + size);
    reads.put(new Target(object, key), read);
    bytes += read.bytes;
    while (bytes > BYTES_MAX) {
      bytes -= reads.pollFirstEntry().getValue().bytes;
    }
  }

  synchronized void forget(ObjectId object, String key) {
    Read read = reads.remove(new Target(object, key));
    bytes -= read == null ? 0 : read.bytes;
  }

  /// Returns the raw values from the last read of the key. The list is empty if none are cached, or
  /// if the key was last read as a different type.
  synchronized List<byte[]> values(ObjectId object, String key, Class<?> type) {
    Read read = reads.get(new Target(object, key));
    return read == null || read.type != type ? List.of() : read.values;
  }
}
