package dev.dcore.node.internal.context;

import dev.dcore.node.Subscription;
import dev.dcore.node.WorkerGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the threads that call one user handler, such as a job worker or a subscriber, so that the
/// handler can be drained while the node keeps running. Thread-safe.
///
/// Draining stops new calls, waits for the running ones, and interrupts them after a timeout. The
/// node's shutdown coordinator, [OrderlyStop], supplies the timeout and sends the interrupts, so
/// only calls that are also registered with it can be interrupted.
public final class HandlerRun implements WorkerGroup.Run {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerRun.class);

  private final OrderlyStop stop;
  private final Runnable cancel;
  private final Subscription subscription;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  // The threads that are running the handler. Guarded by `this`.
  private final List<Thread> threads = new ArrayList<>();
  private boolean acceptsCalls = true;

  /// The drain in progress, or null if none has started. Later callers get the same future, so the
  /// timeout counts from the first call.
  private @Nullable CompletableFuture<Void> drained;

  /// Creates a tracker with no threads.
  ///
  /// @param cancel an action that prevents further calls of the handler; it must not block
  /// @param subscription the handler's subscription. If the handler is not part of a [WorkerGroup],
  ///   it is stopped by [#close], which closes this subscription
  public HandlerRun(OrderlyStop stop, Runnable cancel, Subscription subscription) {
    this.stop = stop;
    this.cancel = cancel;
    this.subscription = subscription;
  }

  /// Starts the only thread of a worker or subscriber. This run ends when that thread exits.
  ///
  /// @param loop the thread's task, which calls the handler repeatedly until it is cancelled
  public synchronized HandlerRun start(String name, Runnable loop) {
    acceptsCalls = false;
    Runnable task =
        () -> {
          try {
            loop.run();
          } finally {
            exit();
          }
        };
    threads.add(stop.scheduler().start(name, task));
    return this;
  }

  /// Registers a handler call on the current thread. Call [#exit] when the handler returns.
  ///
  /// @return false if new calls are no longer accepted
  public synchronized boolean enter() {
    return acceptsCalls && threads.add(Thread.currentThread());
  }

  public void exit() {
    synchronized (this) {
      threads.remove(Thread.currentThread());
    }
    endIfIdle();
  }

  /// Completes `ended` once no call is running and none can start. The future is completed outside
  /// this object's lock, because its callbacks take the lock of the [WorkerGroup].
  private void endIfIdle() {
    synchronized (this) {
      if (acceptsCalls || !threads.isEmpty()) {
        return;
      }
    }
    ended.complete(null);
  }

  @Override
  public CompletableFuture<Void> drain() {
    cancel.run();
    synchronized (this) {
      acceptsCalls = false;
    }
    endIfIdle();
    // A handler that drains itself must not wait for its own call to finish.
    return runsOn(Thread.currentThread()) ? CompletableFuture.completedFuture(null) : startDrain();
  }

  private synchronized boolean runsOn(Thread thread) {
    return threads.contains(thread);
  }

  private synchronized CompletableFuture<Void> startDrain() {
    if (drained == null) {
      Duration timeout = Duration.ofNanos(stop.timeoutNanos());
      drained = endedWithin(timeout).exceptionallyCompose(_ -> interruptCalls(timeout));
    }
    return drained;
  }

  private CompletableFuture<Void> interruptCalls(Duration timeout) {
    LOG.warn(
        "Interrupting a handler that is still running after the stop timeout of {} ms",
        timeout.toMillis());
    stop.cutShort(this::runsOn);
    return endedWithin(OrderlyStop.CLEANUP).exceptionally(_ -> null);
  }

  private CompletableFuture<Void> endedWithin(Duration time) {
    return stop.scheduler().timeout(ended.copy(), time);
  }

  @Override
  public CompletableFuture<Void> whenEnded() {
    return ended;
  }

  @Override
  public boolean isCallerAHandler() {
    return stop.awaitsCaller();
  }

  @Override
  public void close() {
    subscription.close();
  }
}
