package dev.dcore.sim.loading;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Controls whether a run may use classes that earlier runs have loaded. Thread-safe.
public final class Reuse {
  private static final ScopedValue<Boolean> FRESH = ScopedValue.newInstance();
  private static final ThreadLocal<Long> RUNS = ThreadLocal.withInitial(() -> 0L);

  private static volatile boolean ended;

  private Reuse() {}

  /// From now on, every run in this JVM loads its classes afresh.
  public static void end() {
    ended = true;
    LoaderPool.clear();
  }

  /// Whether a run that the calling thread starts now may reuse classes.
  public static boolean isOn() {
    return !ended && !FRESH.isBound();
  }

  /// The runs that this work starts on the calling thread load their classes afresh.
  public static <T extends @Nullable Object> T onFreshClasses(Supplier<T> work) {
    return ScopedValue.where(FRESH, true).call(work::get);
  }

  /// How many of the calling thread's finished runs have reused classes.
  public static long runs() {
    return RUNS.get();
  }

  static void countRun() {
    RUNS.set(RUNS.get() + 1);
  }
}
