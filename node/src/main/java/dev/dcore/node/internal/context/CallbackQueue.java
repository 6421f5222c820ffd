package dev.dcore.node.internal.context;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Runs a burst of callbacks on as few threads as possible. Before a thread runs a callback, it
/// schedules a spare thread for the rest of the queue, so a callback that blocks does not delay the
/// others. Thread-safe.
public final class CallbackQueue {
  private static final ScopedValue<CallbackQueue> CURRENT = ScopedValue.newInstance();

  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean drainScheduled = new AtomicBoolean();
  private final Executor threads;

  /// Creates a queue that runs its callbacks on `threads`. The executor may be an event loop,
  /// provided that no callback blocks.
  public CallbackQueue(Executor threads) {
    this.threads = threads;
  }

  /// Runs the work on the calling thread. If the work sends requests to the node's event loop from
  /// this thread, their futures are completed by this queue instead of the node's default queue.
  public void run(Runnable work) {
    ScopedValue.where(CURRENT, this).run(work);
  }

  /// Returns the queue of the enclosing [#run], if there is one.
  static @Nullable CallbackQueue current() {
    return CURRENT.isBound() ? CURRENT.get() : null;
  }

  /// Queues a callback. Call [#scheduleDrain] afterwards to make sure that it runs.
  void add(Runnable callback) {
    waiting.add(callback);
  }

  /// Schedules a thread to run the queued callbacks, unless one is already scheduled.
  void scheduleDrain() {
    if (!drainScheduled.get() && !waiting.isEmpty() && drainScheduled.compareAndSet(false, true)) {
      threads.execute(this::drain);
    }
  }

  private void drain() {
    drainScheduled.set(false);
    for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
      scheduleDrain();
      next.run();
      // Clear any interrupt, so that it does not affect the next callback.
      var _ = Thread.interrupted();
    }
  }
}
