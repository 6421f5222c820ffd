package dev.dcore.kernel.internal.storage.broadcast;

import dev.dcore.kernel.internal.base.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A ring buffer of the most recent messages, bounded in count and in bytes. Any number of
/// subscribers read it, each with its own [Cursor]. The buffer keeps no state per subscriber, so a
/// slow one cannot block the publisher or the others.
///
/// ```text
///            oldest                end
///              |                    |
///   evicted    [  window            )      positions, each one message
///        ^           ^
///      cursor:      cursor:
///      Gap          Messages
/// ```
///
/// A subscriber receives every message in order, or an explicit [Reading.Gap]. The oldest messages
/// are evicted to make room for a new one. A message that is larger than the whole buffer is
/// dropped and empties the buffer. Confined to one thread, or guarded by the owner's lock.
public final class BroadcastBuffer<M> {
  /// Most buffers never fill up, so the arrays start small and grow on demand.
  private static final int CAPACITY_INITIAL = 16;

  private final long epoch;
  private final int countMax;
  private final long bytesMax;
  private @Nullable Object[] messages;
  private int[] sizes;

  /// The position of the oldest retained message; equal to `end` if there is none.
  private long oldest;

  /// The position of the next message.
  private long end;

  private long bytes;

  /// Creates an empty buffer.
  ///
  /// @param epoch a number that identifies this incarnation of the publisher. Cursors from another
  ///   epoch yield a gap.
  /// @param countMax the maximum number of retained messages
  /// @param bytesMax the maximum total size of the retained messages
  public BroadcastBuffer(long epoch, int countMax, long bytesMax) {
    Invariant.check(countMax > 0 && bytesMax > 0, "countMax and bytesMax must be positive");
    this.epoch = epoch;
    this.countMax = countMax;
    this.bytesMax = bytesMax;
    int capacity = Math.min(countMax, CAPACITY_INITIAL);
    this.messages = new @Nullable Object[capacity];
    this.sizes = new int[capacity];
  }

  /// Adds a message, and evicts the oldest ones that no longer fit.
  ///
  /// @param size the message's size in bytes
  /// @return the cursor just after this message
  public Cursor append(M message, int size) {
    Invariant.check(size >= 0, "size must not be negative");
    while (oldest < end && (end - oldest >= countMax || bytes + size > bytesMax)) {
      evictOldest();
    }
    if (size > bytesMax) {
      oldest = end + 1;
    } else {
      growIfFull();
      int slot = slot(end);
      messages[slot] = message;
      sizes[slot] = size;
      bytes += size;
    }
    end++;
    return end();
  }

  /// Returns the cursor of the oldest retained message, or [#end] if there is none.
  public Cursor oldest() {
    return new Cursor(epoch, oldest);
  }

  /// Returns the cursor of the next message to be appended. A subscriber that takes a snapshot of
  /// the publisher's state now should resume from this cursor.
  public Cursor end() {
    return new Cursor(epoch, end);
  }

  /// Returns the total size of the retained messages.
  public long bytes() {
    return bytes;
  }

  /// Returns the messages at a cursor, or a gap. The cursor may be untrusted: one outside the
  /// retained range or from another epoch yields a gap.
  ///
  /// @param max the maximum number of messages
  public Reading<M> read(Cursor cursor, int max) {
    Invariant.check(max > 0, "max must be positive");
    long from = cursor.position();
    if (cursor.epoch() != epoch || from < oldest || from > end) {
      return new Reading.Gap<>(cursor, oldest());
    }
    long until = Math.min(end, from + max);
    List<M> found = new ArrayList<>((int) (until - from));
    for (long position = from; position < until; position++) {
      found.add(message(position));
    }
    return new Reading.Messages<>(found, new Cursor(epoch, until));
  }

  private void evictOldest() {
    int slot = slot(oldest);
    messages[slot] = null;
    bytes -= sizes[slot];
    oldest++;
  }

  private void growIfFull() {
    int capacity = messages.length;
    int count = (int) (end - oldest);
    if (count < capacity) {
      return;
    }
    int newCapacity = (int) Math.min(countMax, 2L * capacity);
    @Nullable Object[] oldMessages = messages;
    int[] oldSizes = sizes;
    messages = new @Nullable Object[newCapacity];
    sizes = new int[newCapacity];
    for (long position = oldest; position < end; position++) {
      int from = (int) (position % capacity);
      messages[slot(position)] = oldMessages[from];
      sizes[slot(position)] = oldSizes[from];
    }
  }

  private int slot(long position) {
    return (int) (position % messages.length);
  }

  // The cast is safe, because only append() stores into the array.
  @SuppressWarnings("unchecked")
  private M message(long position) {
    return (M) Invariant.present(messages[slot(position)], "a retained message is missing");
  }
}
