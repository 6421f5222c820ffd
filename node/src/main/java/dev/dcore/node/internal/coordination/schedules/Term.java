package dev.dcore.node.internal.coordination.schedules;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A period during which this application instance is the leader of an election. It also tracks the
/// work that runs during that period. Thread-safe.
public final class Term {
  private final Grant grant;

  // The thread that is running work, or null if there is none. Guarded by `this`.
  private @Nullable Thread worker;
  private boolean ended;
  private boolean interrupted;

  Term(Grant grant) {
    this.grant = grant;
  }

  public long fencingToken() {
    return grant.fencingToken();
  }

  /// Whether this instance still holds the leadership. It may still do so after [#end].
  public boolean held() {
    return grant.held();
  }

  /// Whether new work may begin.
  public synchronized boolean isOpen() {
    return !ended && grant.held();
  }

  /// Runs work on the calling thread, if the term is open. Only one thread may call it at a time.
  public void run(Runnable work) {
    synchronized (this) {
      if (!isOpen()) {
        return;
      }
      worker = Thread.currentThread();
    }
    grant.own();
    try {
      work.run();
    } finally {
      grant.disown();
      finish();
    }
  }

  private synchronized void finish() {
    worker = null;
    if (interrupted) {
      boolean _ = Thread.interrupted(); // Clear the interrupt before the thread's next task.
    }
    notifyAll();
  }

  /// Returns the thread that runs work now, or null.
  synchronized @Nullable Thread worker() {
    return worker;
  }

  /// Prevents new work from starting.
  public synchronized void end() {
    ended = true;
    notifyAll();
  }

  /// Like [#end], but also interrupts any running work.
  public synchronized void abort() {
    end();
    if (worker != null && !interrupted && !worker.equals(Thread.currentThread())) {
      interrupted = true;
      worker.interrupt();
    }
  }

  /// Waits until the term has ended and its work has returned. The wait is uninterruptible, because
  /// the caller then releases the leadership, which must not happen while work is running.
  public void awaitEnd() {
    await(() -> ended && worker == null);
  }

  /// Waits until the term is no longer open, but at most for the given time.
  void awaitClose(Scheduler scheduler, Duration time) {
    try {
      boolean _ = scheduler.await(this, time.toNanos(), () -> !isOpen());
    } catch (InterruptedException _) {
      // The interrupt was meant for work that ran earlier on this thread.
    }
  }

  /// Waits until the term has ended, and returns true if work is still running at that point.
  public synchronized boolean awaitOverrun() {
    await(() -> ended);
    return worker != null;
  }

  private synchronized void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      try {
        wait();
      } catch (InterruptedException _) {
        // Keep waiting: the interrupt was meant for work that ran earlier on this thread.
      }
    }
  }
}
