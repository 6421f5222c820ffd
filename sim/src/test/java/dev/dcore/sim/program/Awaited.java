package dev.dcore.sim.program;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/// Waits in virtual time for what nodes promise to say soon.
final class Awaited {
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(10);

  private Awaited() {}

  /// @return the first value that is wanted, or else the last one, for an assertion to show
  static <T> T value(Callable<T> look, Predicate<T> wanted) throws Exception {
    T value = look.call();
    for (long end = Simulated.nanos() + DEADLINE.toNanos();
        !wanted.test(value) && Simulated.nanos() < end;
        value = look.call()) {
      Thread.sleep(PAUSE);
    }
    return value;
  }

  /// @return whether the condition has come true in time
  static boolean within(Duration time, Callable<Boolean> condition) throws Exception {
    long end = Simulated.nanos() + time.toNanos();
    while (!condition.call() && Simulated.nanos() < end) {
      Thread.sleep(PAUSE);
    }
    return condition.call();
  }
}
