package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/// Polls for a condition on real nodes, whose views and replicas converge only eventually.
public final class Awaited {
  private static final Duration PAUSE = Duration.ofMillis(10);

  private Awaited() {}

  /// Returns the first value that matches. On timeout, fails the test and reports the last value.
  public static <T> T value(Callable<T> look, Predicate<T> wanted) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    T value = look.call();
    while (!wanted.test(value)) {
      if (System.nanoTime() - end >= 0) {
        fail("timed out; the last value was " + value);
      }
      Thread.sleep(PAUSE);
      value = look.call();
    }
    return value;
  }
}
