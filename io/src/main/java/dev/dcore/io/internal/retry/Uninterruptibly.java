package dev.dcore.io.internal.retry;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Helpers that keep waiting when the thread is interrupted, for use in `close` methods. A thread
/// often cleans up because it was interrupted, and that interrupt must not cut the cleanup short.
///
/// Each interrupt restarts the wait, so the wait must have its own timeout. The thread's interrupt
/// status is restored afterwards.
public final class Uninterruptibly {
  private Uninterruptibly() {}

  /// A wait that is safe to repeat.
  @FunctionalInterface
  public interface Wait {
    /// Blocks until the awaited event happens or the timeout expires.
    ///
    /// @return false if the wait timed out
    boolean run() throws InterruptedException;
  }

  /// Runs the wait, and restarts it after each interrupt.
  ///
  /// @return false if the wait timed out
  public static boolean await(Wait wait) {
    boolean interrupted = Thread.interrupted();
    try {
      while (true) {
        try {
          return wait.run();
        } catch (InterruptedException _) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Waits for the future to complete, ignoring interrupts.
  ///
  /// @return false if the future failed or the wait timed out
  public static boolean await(Future<?> future, Duration timeout) {
    return await(
        () -> {
          try {
            var _ = future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
          } catch (ExecutionException | TimeoutException | CancellationException _) {
            return false;
          }
        });
  }
}
