package dev.dcore.kernel.internal.replica.upstream;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/// A queue at either end of a [Link]. The sender's splits items that do not fit into a batch, and
/// the receiver's joins them again. A notice that many members await is thus never copied whole.
final class ItemQueue {
  private final Deque<Item> items = new ArrayDeque<>();

  /// The parts of an item whose end has not been added yet.
  private final List<byte[]> parts = new ArrayList<>();

  /// How much of the first item [#takeBatch] has returned.
  private int offset;

  private long bytes;

  void add(Item item) {
    if (item.continued()) {
      bytes += item.bytes().length;
      parts.add(item.bytes());
    } else {
      bytes += item.size();
      items.add(parts.isEmpty() ? item : item.with(joinParts(item.bytes()), false));
    }
  }

  private byte[] joinParts(byte[] last) {
    parts.add(last);
    ByteBuffer whole = ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
    parts.forEach(whole::put);
    parts.clear();
    return whole.array();
  }

  boolean isEmpty() {
    return items.isEmpty();
  }

  long bytes() {
    return bytes;
  }

  Item take() {
    bytes -= items.element().size();
    return items.remove();
  }

  /// Removes about this many bytes of items.
  List<Item> takeBatch(int bytesMax) {
    List<Item> batch = new ArrayList<>();
    for (int room = bytesMax; room > 0 && !isEmpty(); room -= batch.getLast().size()) {
      Item first = items.element();
      int end = Math.min(first.bytes().length, offset + room);
      boolean continued = end < first.bytes().length;
      batch.add(first.with(Arrays.copyOfRange(first.bytes(), offset, end), continued));
      offset = continued ? end : 0;
      if (!continued) {
        var _ = take();
      }
    }
    return batch;
  }
}
