package dev.dcore.sim.program;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/// Polls in virtual time for a state that nodes should reach soon.
final class Awaited {
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(10);

  private Awaited() {}

  /// @return the first matching value or, on timeout, the last value, so an assertion can show it
  static <T> T value(Callable<T> look, Predicate<T> wanted) throws Exception {
    T value = look.call();
    for (long end = Simulated.nanos() + DEADLINE.toNanos();
        !wanted.test(value) && Simulated.nanos() < end;
        value = look.call()) {
      Thread.sleep(PAUSE);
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
