package dev.dcore.io.retry;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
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
    return repeat(wait, Objects::nonNull, timeout);
  }

  /// Returns whether the wait has returned true before the timeout.
  public static boolean await(Timed<Boolean> wait, Duration timeout) throws InterruptedException {
    return repeat(wait, isDone -> isDone, timeout);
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

  private static <T extends @Nullable Object> T repeat(
      Timed<T> wait, Predicate<T> isDone, Duration timeout) throws InterruptedException {
    for (int slice = 1; ; slice++) {
      T result = wait.run(timeout.toNanos() / SLICES, TimeUnit.NANOSECONDS);
      if (isDone.test(result) || slice == SLICES) {
        return result;
      }
    }
  }
}
