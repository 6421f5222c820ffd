package dev.dcore.node.store;

import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.MessageTable;
import java.util.Map;
import java.util.WeakHashMap;

/// Decodes a large notice once for all watchers that get it. The replica gives them the same array;
/// a copy of its values for each of ten thousand watchers would exhaust the heap. Thread-safe.
final class SharedNotices<T> {
  /// A smaller notice is decoded faster than it is looked up under a lock.
  private static final int SHARED_BYTES_MIN = 1 << 10;

  private final MessageTable.Typed<T> table;

  /// An entry lasts as long as any watcher may still get its key.
  @SuppressWarnings("UndefinedEquals") // Identity is what it needs.
  private final Map<byte[], T> decoded = new WeakHashMap<>();

  SharedNotices(MessageTable.Typed<T> table) {
    this.table = table;
  }

  T decode(byte[] encoded) throws MalformedFrame {
    if (encoded.length < SHARED_BYTES_MIN) {
      return table.decode(encoded);
    }
    synchronized (decoded) {
      T notice = decoded.get(encoded);
      if (notice == null) {
        notice = table.decode(encoded);
        decoded.put(encoded, notice);
      }
      return notice;
    }
  }
}
