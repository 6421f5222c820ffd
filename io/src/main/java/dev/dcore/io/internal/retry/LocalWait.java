package dev.dcore.io.internal.retry;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Waits for another thread of this process. A pause of the whole process stops that thread too, so
/// it uses up only one slice of the timeout, however long it lasts.
public final class LocalWait {
  private static final int SLICES = 5;

  /// A timed wait that is safe to repeat.
  @FunctionalInterface
  public interface Timed<T extends @Nullable Object> {
    T run(long timeout, TimeUnit unit) throws InterruptedException;
  }

  private LocalWait() {}

  /// Returns the first result that is not null, or null after the timeout.
  public static <T> @Nullable T poll(Timed<@Nullable T> wait, Duration timeout)
      throws InterruptedException {
    T result = null;
    for (int i = 0; i < SLICES && result == null; i++) {
      result = wait.run(timeout.toNanos() / SLICES, TimeUnit.NANOSECONDS);
    }
    return result;
  }

  /// Returns whether the wait has returned true before the timeout.
  public static boolean await(Timed<Boolean> wait, Duration timeout) throws InterruptedException {
    return poll((time, unit) -> wait.run(time, unit) ? wait : null, timeout) != null;
  }

  public static <T> T get(Future<T> result, Duration timeout)
      throws ExecutionException, InterruptedException, TimeoutException {
    Timed<Boolean> end =
        (time, unit) -> {
          try {
            var _ = result.get(time, unit);
          } catch (TimeoutException _) {
            return false;
          } catch (ExecutionException _) {
            // It is thrown again below.
          }
          return true;
        };
    if (!await(end, timeout)) {
      throw new TimeoutException();
    }
    return result.get();
  }
}
