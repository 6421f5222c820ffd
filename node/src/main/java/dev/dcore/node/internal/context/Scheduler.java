package dev.dcore.node.internal.context;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.io.internal.retry.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Provides threads, clocks, timers and random numbers to a node's components. They must use no
/// other source, so that a simulator can replace all of these. Thread-safe.
public interface Scheduler extends Executor {
  /// Virtual threads and the clocks of this machine.
  @SuppressWarnings("ClassInitializationDeadlock") // Only this line initializes that class.
  Scheduler SYSTEM = new SystemScheduler(Platform::current);

  /// Returns a scheduler like [#SYSTEM] that is bound to one platform (a real or simulated
  /// process). [#SYSTEM] uses the platform of whichever thread calls it.
  static Scheduler of(Platform platform) {
    return new SystemScheduler(() -> platform);
  }

  /// The monotonic clock.
  long nanoTime();

  /// The wall clock.
  Instant now();

  /// Returns a generator for the calling thread only. It is not suitable for secrets.
  RandomGenerator random();

  /// Returns an unstarted thread.
  Thread thread(String name, Runnable task);

  void sleep(Duration time) throws InterruptedException;

  /// Returns an executor that runs each task after the delay, on a new thread.
  Executor after(Duration delay);

  /// Fails the future with `TimeoutException` unless it completes in time. Its dependent stages may
  /// then run on the timer's thread, and must not block.
  ///
  /// @return the same future
  <T extends @Nullable Object> CompletableFuture<T> timeout(
      CompletableFuture<T> future, Duration time);

  /// Runs a task that may block, such as a user's callback, on a thread of its own.
  @Override
  default void execute(Runnable task) {
    thread("dcore-callback", task).start();
  }

  /// Returns the threads for renewals and heartbeats, which users' code cannot hold up.
  Upkeep upkeep();

  /// The wall clock, in milliseconds since 1970.
  default long currentMillis() {
    return now().toEpochMilli();
  }

  /// Returns a new backoff for one retry loop.
  default Backoff backoff(Duration first, Duration max) {
    return new Backoff(first, max, () -> random().nextLong());
  }

  /// Sleeps for the given time. If the thread is interrupted, returns early with the interrupt flag
  /// still set.
  default void pause(Duration time) {
    try {
      sleep(time);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  default Thread start(String name, Runnable task) {
    Thread thread = thread(name, task);
    thread.start();
    return thread;
  }

  /// As [#execute], for work with a result. An exception fails the future. Work for a caller that
  /// has [priority][Upkeep#prioritized] gets an upkeep thread.
  default <T extends @Nullable Object> CompletableFuture<T> supply(Callable<T> work) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return work.call();
          } catch (RuntimeException e) {
            throw e;
          } catch (Exception e) {
            throw new CompletionException(e);
          }
        },
        Upkeep.hasPriority() ? upkeep() : this);
  }

  /// Waits on an object's monitor until a condition holds.
  ///
  /// @param condition the condition to wait for. It is tested with the monitor held, at the start
  ///   and after each notification
  /// @return false on timeout
  default boolean await(Object monitor, long nanos, BooleanSupplier condition)
      throws InterruptedException {
    long startNanos = nanoTime();
    synchronized (monitor) {
      while (!condition.getAsBoolean()) {
        long elapsedNanos = nanoTime() - startNanos;
        if (elapsedNanos >= nanos) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(monitor, nanos - elapsedNanos);
      }
      return true;
    }
  }
}
