package dev.dcore.sim.loading;

import dev.dcore.sim.base.BuildProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Controls whether a simulated run may use classes that earlier runs have loaded. Reuse is faster,
/// but static state can then leak from one run to the next. A `ReuseGuard` detects such leaks by
/// repeating some runs with freshly loaded classes. Thread-safe.
public final class Reuse {
  /// If this system property is false, no run reuses classes. If it is true, all runs do, even
  /// those that a [ReuseGuard] cannot safely repeat.
  public static final String PROPERTY = BuildProperty.REUSE;

  private static final ScopedValue<Boolean> FRESH = ScopedValue.newInstance();
  private static final ScopedValue<Watch> WATCH = ScopedValue.newInstance();
  private static final ThreadLocal<Long> REUSING_RUNS = ThreadLocal.withInitial(() -> 0L);

  /// The result of a task that started simulated runs.
  ///
  /// @param traces the trace hash of each run
  /// @param hasReused whether any of the runs reused classes
  record Observation<T>(T result, List<String> traces, boolean hasReused) {}

  private static final class Watch {
    final List<String> traces = new ArrayList<>();

    /// The action that gives the last run's class loaders back to the pool.
    Runnable release = () -> {};
  }

  private Reuse() {}

  /// Whether a run that the calling thread starts now may reuse classes.
  public static boolean isOn() {
    return !propertyIs("false") && !FRESH.isBound();
  }

  /// Whether the user has asked for reuse with the [#PROPERTY].
  public static boolean isRequested() {
    return propertyIs("true");
  }

  private static boolean propertyIs(String expected) {
    String value = System.getProperty(PROPERTY);
    if (value != null && !value.matches("(?i)true|false")) {
      throw new IllegalArgumentException(
          PROPERTY + " must be true or false, not \"" + value + "\"");
    }
    return expected.equalsIgnoreCase(value);
  }

  /// Calls `work` with reuse disabled for all runs that it starts on the calling thread.
  public static <T extends @Nullable Object> T onFreshClasses(Supplier<T> work) {
    return ScopedValue.where(FRESH, true).call(work::get);
  }

  /// Calls `work`, and allows reuse only if a [ReuseGuard] is monitoring the caller or the user has
  /// requested reuse. Otherwise this behaves like [#onFreshClasses].
  public static <T> T onlyIfGuarded(Supplier<T> work) {
    return WATCH.isBound() || isRequested() ? work.get() : onFreshClasses(work);
  }

  static <T> Observation<T> watch(Supplier<T> work) {
    Watch watch = new Watch();
    long reusingRunsAtStart = runs();
    try {
      T result = ScopedValue.where(WATCH, watch).call(work::get);
      return new Observation<>(result, watch.traces, runs() != reusingRunsAtStart);
    } finally {
      watch.release.run();
    }
  }

  /// Records the trace of the run that the calling thread has just finished.
  public static void onRunEnded(String traceHash) {
    if (WATCH.isBound()) {
      WATCH.get().traces.add(traceHash);
    }
  }

  /// Defers the release of a run's loaders until the test returns or finishes its next run, because
  /// the test may still inspect the run's objects.
  static void releaseWhenUnused(Runnable release) {
    if (WATCH.isBound()) {
      WATCH.get().release.run();
      WATCH.get().release = release;
    } else {
      release.run();
    }
  }

  /// How many of the calling thread's finished runs have reused classes.
  public static long runs() {
    return REUSING_RUNS.get();
  }

  static void countRun() {
    REUSING_RUNS.set(REUSING_RUNS.get() + 1);
  }
}
