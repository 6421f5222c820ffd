package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.identity.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the handlers of incoming messages, in order per sender. Each sender with pending messages
/// has its own queue (a *mailbox*) and virtual thread. Thread-safe.
final class Mailboxes {
  private static final Logger LOG = LoggerFactory.getLogger(Mailboxes.class);

  /// The capacity of a mailbox: as many requests as a member can have in flight.
  static final int MESSAGES_MAX = 10_000;

  /// The capacity of a mailbox in bytes: a few dozen messages of the largest size.
  static final long BYTES_MAX = 64L << 20;

  private record Work(Runnable task, int bytes) {}

  private static final class Mailbox {
    final Deque<Work> waiting = new ArrayDeque<>();
    long bytes;
  }

  private final Map<NodeId, Mailbox> busy = new TreeMap<>();
  private final ScopedValue<NodeId> sender = ScopedValue.newInstance();
  private final Executor threads;
  private boolean ended;

  Mailboxes(Executor threads) {
    this.threads = threads;
  }

  /// Queues a task in the sender's mailbox.
  ///
  /// @param flowControlled true to skip the capacity check, because the sender's flow control
  ///   already limits this work
  /// @return whether the task was accepted
  boolean add(NodeId from, int bytes, boolean flowControlled, Runnable task) {
    Mailbox box;
    boolean idle;
    synchronized (this) {
      if (ended) {
        return false;
      }
      Mailbox existing = busy.get(from);
      idle = existing == null;
      box = existing == null ? new Mailbox() : existing;
      if (!flowControlled
          && (box.waiting.size() >= MESSAGES_MAX || box.bytes + bytes > BYTES_MAX)) {
        return false;
      }
      box.waiting.add(new Work(task, bytes));
      box.bytes += bytes;
      if (idle) {
        busy.put(from, box);
      }
    }
    if (idle) { // Start the thread outside the lock, or it would block at once.
      threads.execute(() -> ScopedValue.where(sender, from).run(() -> drain(from, box)));
    }
    return true;
  }

  /// Returns the member whose mailbox the calling thread is draining, or null.
  @Nullable NodeId sender() {
    return sender.isBound() ? sender.get() : null;
  }

  /// Drops all queued work, and accepts no more.
  synchronized void end() {
    ended = true;
    busy.values().forEach(box -> box.waiting.clear());
  }

  private void drain(NodeId from, Mailbox box) {
    for (Work next = next(from, box); next != null; next = next(from, box)) {
      try {
        next.task().run();
      } catch (Throwable e) {
        LOG.warn("Failed to handle a message from {}", from, e);
      }
    }
  }

  private synchronized @Nullable Work next(NodeId from, Mailbox box) {
    Work next = box.waiting.poll();
    if (next == null) {
      busy.remove(from);
    } else {
      box.bytes -= next.bytes();
    }
    return next;
  }
}
