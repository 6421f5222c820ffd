package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/// Polls for a condition on real nodes, whose views and replicas converge only eventually.
public final class Awaited {
  private static final Duration PAUSE = Duration.ofMillis(10);

  private Awaited() {}

  /// @return the first value that matches, or on timeout the last value, for an assertion to report
  public static <T> T value(Callable<T> look, Predicate<T> wanted) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    T value = look.call();
    while (!wanted.test(value) && System.nanoTime() < end) {
      Thread.sleep(PAUSE);
      value = look.call();
    }
    return value;
  }
}
