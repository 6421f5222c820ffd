package dev.dcore.sim.junit;

import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.loading.ReuseGuard;
import dev.dcore.sim.machines.RunListener;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/// Calls a `@Seeds` test method under a [ReuseGuard]. Runs normally reuse loaded classes, so state
/// could leak from one seed to the next. The guard detects this by repeating some seeds on freshly
/// loaded classes.
///
/// The two calls may also differ for another reason: the first call may have had side effects. The
/// second result therefore replaces the first only if the guard can attribute the difference to
/// class reuse.
final class GuardedProperty implements ParallelSeeds.Property {
  private final ParallelSeeds.Property method;
  private final boolean mayRepeat;
  private final ReuseGuard guard =
      new ReuseGuard("-D" + Reuse.PROPERTY + "=false", Warnings::print);

  /// Wraps a test method.
  ///
  /// @param instances the test instance and its enclosing instances
  GuardedProperty(List<Object> instances, ParallelSeeds.Property method) {
    this.method = method;
    this.mayRepeat = Reuse.isRequested() || instances.stream().noneMatch(Fixtures::hasLifecycle);
  }

  @Override
  public void check(long seed) throws Throwable {
    // A repeated seed must not count twice in the test's summary.
    AtomicReference<RunListener> listener =
        new AtomicReference<>(RunListener.CURRENT.orElse(RunListener.NONE));
    Supplier<Optional<Throwable>> call =
        () ->
            ScopedValue.where(RunListener.CURRENT, listener.getAndSet(RunListener.NONE))
                .call(() -> failureOf(seed));
    Optional<Throwable> failure =
        mayRepeat
            ? guard.run(seed, call, GuardedProperty::verdict).result()
            : Reuse.onFreshClasses(call);
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private Optional<Throwable> failureOf(long seed) {
    try {
      method.check(seed);
      return Optional.empty();
    } catch (Throwable e) {
      return Optional.of(e);
    }
  }

  private static ReuseGuard.Verdict verdict(Optional<Throwable> failure) {
    return new ReuseGuard.Verdict(
        failure.map(e -> e.toString().lines().findFirst().orElse("")).orElse(null),
        Thread.currentThread().isInterrupted());
  }
}
