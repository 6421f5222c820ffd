package dev.dcore.io.internal.net;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// An event loop, real or simulated: one thread that runs tasks and timers in order. Thread-safe.
public interface Loop {
  /// Queues a task.
  ///
  /// @param wakes false if the task can wait until something else wakes the loop
  /// @return false if the loop has stopped, so that the task will not run
  boolean later(Runnable task, boolean wakes);

  /// Runs a task on the loop after a delay, and returns a future that can cancel the task.
  ///
  /// @throws java.util.concurrent.RejectedExecutionException if the loop has stopped
  Future<?> schedule(long delayNanos, Runnable task);

  /// Returns the current time on the clock that the loop's timers use.
  long nanoTime();

  /// Whether the caller is the loop's thread.
  boolean inLoop();

  /// Stops the thread after its pending tasks, and closes all its sockets. Does not wait.
  void stop();

  /// Waits for the thread to stop. Must not be called on the loop.
  ///
  /// @return false if the wait timed out
  boolean awaitStopped() throws InterruptedException;

  /// Sets a listener that is notified if a task throws an [Error], or if the loop's thread dies
  /// without a call to [#stop]. May be called on any thread.
  default void onFailure(Consumer<Throwable> listener) {}

  /// Queues a task, and wakes the loop to run it.
  ///
  /// @return false if the loop has stopped, so that the task will not run
  default boolean later(Runnable task) {
    return later(task, true);
  }

  /// Runs a task on the loop after a delay.
  ///
  /// @throws java.util.concurrent.RejectedExecutionException if the loop has stopped
  default void after(Duration time, Runnable task) {
    var _ = schedule(time.toNanos(), task);
  }
}
