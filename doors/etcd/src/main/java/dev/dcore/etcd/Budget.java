package dev.dcore.etcd;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/// Counts the bytes that all calls hold: requests until they are answered, and responses until the
/// socket has taken them. Confined to the port's loop.
final class Budget {
  /// A message of at most this size is always let through, so that large ones cannot starve the
  /// renewals of leases. The number of calls bounds their sum.
  static final int SMALL_BYTES = 1 << 10;

  private final long bytesMax;
  private final Executor loop;

  /// At most one task for each call.
  private final Deque<Runnable> waiting = new ArrayDeque<>();

  private long bytes;
  private boolean ranShort;

  Budget(long bytesMax, Executor loop) {
    this.loop = loop;
    this.bytesMax = bytesMax;
  }

  /// Returns whether a message of this size may be held. The last one may exceed the budget, so
  /// that no size is refused forever.
  boolean admits(long size) {
    return size <= SMALL_BYTES || !isSpent();
  }

  long bytesMax() {
    return bytesMax;
  }

  /// Returns whether the budget was spent at any time since the last call. Stalled clients can hold
  /// nearly all of it, so that each other request spends it only until that request is refused.
  boolean takeShortage() {
    boolean shortage = ranShort;
    ranShort = isSpent();
    return shortage;
  }

  private boolean isSpent() {
    return bytes >= bytesMax;
  }

  /// @param more negative to give bytes back
  void add(long more) {
    boolean wasSpent = isSpent();
    bytes += more;
    ranShort |= isSpent();
    if (wasSpent && !isSpent() && !waiting.isEmpty()) {
      loop.execute(this::wake);
    }
  }

  /// Runs a task when the budget, which is spent now, has room again.
  void whenRoom(Runnable task) {
    waiting.add(task);
  }

  private void wake() {
    while (!isSpent() && !waiting.isEmpty()) {
      waiting.remove().run();
    }
  }
}
