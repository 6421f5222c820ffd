package dev.dcore.node.internal.store;

import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.node.internal.base.LastResult;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/// Decodes the notices (events) of watches, and shares each large decoded notice among all watchers
/// that receive it. The replica passes the same byte array to every watcher. Decoding that array
/// separately for ten thousand watchers would exhaust the heap. Thread-safe.
final class SharedNotices<T> {
  /// The minimum size of a notice that is shared. Decoding a smaller notice is faster than looking
  /// it up under a lock.
  private static final int SHARED_BYTES_MIN = 1 << 10;

  private final MessageTable.Typed<T> table;

  /// Maps each encoded notice, by array identity, to its decoded form. The keys are weak, so an
  /// entry disappears once no watcher can receive its array any more. The values are weak too: the
  /// map drops stale entries only when it is used, which is too late for a heap that they have
  /// filled.
  @SuppressWarnings("UndefinedEquals") // The arrays are meant to be compared by identity.
  private final Map<byte[], WeakReference<T>> decoded = new WeakHashMap<>();

  private final LastResult<Batch<T>> lastBatch =
      new LastResult<>(new Batch<>(List.of(), List.of()));

  private record Batch<T>(List<byte[]> encoded, List<T> notices) {}

  SharedNotices(MessageTable.Typed<T> table) {
    this.table = table;
  }

  /// Decodes one batch of notices. If a notice equals the notice at the same index in the previous
  /// batch, the decoded object is reused. That is common, because one write sends equal batches to
  /// all watchers of its key.
  List<T> decodeAll(List<byte[]> encoded) throws MalformedFrame {
    Batch<T> previous = lastBatch.get();
    List<T> notices = new ArrayList<>(encoded.size());
    long bytes = 0;
    boolean differs = false;
    for (byte[] each : encoded) {
      int i = notices.size();
      boolean reusable =
          i < previous.encoded.size() && Arrays.equals(each, previous.encoded.get(i));
      notices.add(reusable ? previous.notices.get(i) : decode(each));
      differs |= !reusable;
      bytes += each.length;
    }
    return differs
        ? lastBatch.offer(new Batch<>(encoded, List.copyOf(notices)), bytes).notices
        : notices;
  }

  private T decode(byte[] encoded) throws MalformedFrame {
    if (encoded.length < SHARED_BYTES_MIN) {
      return table.decode(encoded);
    }
    synchronized (decoded) {
      WeakReference<T> known = decoded.get(encoded);
      T notice = known == null ? null : known.get();
      if (notice == null) {
        notice = table.decode(encoded);
        decoded.put(encoded, new WeakReference<>(notice));
      }
      return notice;
    }
  }
}
