package dev.dcore.node.context;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/// Runs a burst of callbacks on few threads. One that blocks delays no other: while any waits, a
/// further thread is on its way. Thread-safe.
final class CallbackQueue {
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean called = new AtomicBoolean();
  private final Executor threads;

  CallbackQueue(Executor threads) {
    this.threads = threads;
  }

  /// @param callback runs after the next [#release] at the latest
  void add(Runnable callback) {
    waiting.add(callback);
  }

  void release() {
    if (!called.get() && !waiting.isEmpty() && called.compareAndSet(false, true)) {
      threads.execute(this::drain);
    }
  }

  private void drain() {
    called.set(false);
    for (Runnable next = waiting.poll(); next != null; next = waiting.poll()) {
      release();
      next.run();
      // An interrupt was meant for that callback alone.
      var _ = Thread.interrupted();
    }
  }
}
