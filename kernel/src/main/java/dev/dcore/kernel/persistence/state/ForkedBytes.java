package dev.dcore.kernel.persistence.state;

import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An in-memory overlay of writes on a read-only snapshot. It lets log entries be applied to a
/// state that is larger than memory, without ever modifying that state.
final class ForkedBytes implements OrderedBytes {
  private final OrderedView base;

  /// The overlay. A null value is a tombstone.
  private final NavigableMap<byte[], byte @Nullable []> written =
      new TreeMap<>(Arrays::compareUnsigned);

  /// Creates an empty overlay.
  ///
  /// @param base the underlying snapshot, which is closed together with this fork
  ForkedBytes(OrderedView base) {
    this.base = base;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return written.containsKey(key) ? written.get(key) : base.get(key);
  }

  @Override
  public Cursor cursor(byte[] from, byte @Nullable [] to, Order order) {
    NavigableMap<byte[], byte @Nullable []> range = written.tailMap(from, true);
    if (to != null) {
      byte[] end = Arrays.compareUnsigned(from, to) < 0 ? to : from;
      range = written.subMap(from, true, end, false);
    }
    boolean ascending = order == Order.ASCENDING;
    return new MergingCursor(
        base.cursor(from, to, order),
        (ascending ? range : range.descendingMap()).entrySet().iterator(),
        ascending ? 1 : -1);
  }

  @Override
  public void write(ByteWrites writes) {
    writes.forEach(written::put);
  }

  @Override
  public OrderedView snapshot() {
    ForkedBytes copy = new ForkedBytes(base);
    copy.written.putAll(written);
    return copy;
  }

  @Override
  public void flush() {}

  @Override
  public void clear() {
    try (Cursor cursor = base.cursor(new byte[0], null, Order.ASCENDING)) {
      written.clear();
      while (cursor.next()) {
        written.put(cursor.key(), null);
      }
    }
  }

  @Override
  public void close() {
    base.close();
  }

  /// Merges the base and the overlay in key order. The overlay wins for a key that is in both.
  private static final class MergingCursor implements Cursor {
    private final Cursor baseCursor;
    private final Iterator<Map.Entry<byte[], byte @Nullable []>> overlay;

    /// 1 for ascending order, and -1 for descending order.
    private final int sign;

    private Map.@Nullable Entry<byte[], byte @Nullable []> next;
    private boolean baseHasKey;
    private boolean advanceBase = true;
    private boolean advanceOverlay = true;
    private byte[] key = {};
    private byte[] value = {};

    MergingCursor(
        Cursor baseCursor, Iterator<Map.Entry<byte[], byte @Nullable []>> overlay, int sign) {
      this.baseCursor = baseCursor;
      this.overlay = overlay;
      this.sign = sign;
    }

    @Override
    public boolean next() {
      while (true) {
        baseHasKey = advanceBase ? baseCursor.next() : baseHasKey;
        if (advanceOverlay) {
          next = overlay.hasNext() ? overlay.next() : null;
        }
        Map.Entry<byte[], byte @Nullable []> overlayEntry = next;
        if (!baseHasKey && overlayEntry == null) {
          advanceBase = false;
          advanceOverlay = false;
          return false;
        }
        // Negative if the base's key comes next, positive if the overlay's does, and 0 if they are
        // equal.
        int order =
            overlayEntry == null
                ? -1
                : baseHasKey
                    ? sign * Arrays.compareUnsigned(baseCursor.key(), overlayEntry.getKey())
                    : 1;
        advanceBase = order <= 0;
        advanceOverlay = order >= 0;
        byte[] found =
            overlayEntry == null || order < 0 ? baseCursor.value() : overlayEntry.getValue();
        if (found != null) {
          key = overlayEntry == null || order < 0 ? baseCursor.key() : overlayEntry.getKey();
          value = found;
          return true;
        }
      }
    }

    @Override
    public byte[] key() {
      return key;
    }

    @Override
    public byte[] value() {
      return value;
    }

    @Override
    public void close() {
      baseCursor.close();
    }
  }
}
