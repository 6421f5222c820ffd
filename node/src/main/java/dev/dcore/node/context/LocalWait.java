package dev.dcore.node.context;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Waits for another thread of this process. A pause of the whole process stops that thread too, so
/// it uses up only one slice of the timeout, however long it lasts.
final class LocalWait {
  private static final int SLICES = 5;

  private LocalWait() {}

  static <T> T get(Future<T> result, Duration timeout)
      throws ExecutionException, InterruptedException, TimeoutException {
    for (int slice = 1; ; slice++) {
      try {
        return result.get(timeout.toNanos() / SLICES, TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        if (slice == SLICES) {
          throw e;
        }
      }
    }
  }
}
