package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/// Polls in virtual time for a state that nodes should reach soon.
final class Awaited {
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(10);

  private Awaited() {}

  /// Returns the first value that matches. On timeout, fails the test and reports the last value.
  static <T> T value(Callable<T> look, Predicate<T> wanted) throws Exception {
    T value = look.call();
    long end = Simulated.nanos() + DEADLINE.toNanos();
    while (!wanted.test(value)) {
      if (Simulated.nanos() >= end) {
        fail("timed out; the last value was " + value);
      }
      Thread.sleep(PAUSE);
      value = look.call();
    }
    return value;
  }

  /// @return whether the condition became true in time
  static boolean within(Duration time, Callable<Boolean> condition) throws Exception {
    long end = Simulated.nanos() + time.toNanos();
    while (!condition.call() && Simulated.nanos() < end) {
      Thread.sleep(PAUSE);
    }
    return condition.call();
  }
}
