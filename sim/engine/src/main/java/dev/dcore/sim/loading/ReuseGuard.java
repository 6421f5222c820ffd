package dev.dcore.sim.loading;

import dev.dcore.sim.base.Reasons;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Detects state that leaks from one simulated run to the next when runs reuse loaded classes. It
/// repeats some runs on freshly loaded classes and compares the results. The first run with each
/// kind of failure is repeated, and so is a sample of the passing runs. Once a difference is found,
/// all later seeds run on fresh classes. Thread-safe.
public final class ReuseGuard {
  /// One in this many passing runs is repeated. A run on fresh classes costs up to ten times as
  /// much, so the overhead is at most 10%.
  private static final int PASSES_PER_CHECK = 100;

  /// How many kinds of failure are remembered. Failures of any further kind are always repeated.
  private static final int KINDS_MAX = 1_000;

  /// The extra runs that diagnose a difference: true means fresh classes, and false means reused
  /// classes. The pattern avoids strict alternation, which could coincide with a flag that the
  /// program toggles on each run.
  private static final List<Boolean> DIAGNOSTIC_RUNS = List.of(true, false, false, true);

  /// How a run ended.
  ///
  /// @param why the failure message, or null if the run passed
  /// @param stopped whether the run was aborted from outside the simulation. Its trace then depends
  ///   on real time, and is not reproducible.
  public record Verdict(@Nullable String why, boolean stopped) {
    @Override
    public String toString() {
      return why == null ? "passes" : "fails with \"" + why.lines().findFirst().orElse("") + "\"";
    }
  }

  /// Why a seed behaved differently when it was repeated on fresh classes.
  public enum Cause {
    /// The seed behaved the same, or was not repeated.
    NONE,
    /// The runs on fresh classes agree, and every run on reused classes differs from them.
    REUSE,
    /// The runs on fresh classes agree, but further runs on reused classes did not reproduce the
    /// difference. The first run was affected either by leaked state or by a side effect of the
    /// test.
    UNKNOWN,
    /// Even the runs on fresh classes differ from each other, so the program is not deterministic.
    PROGRAM
  }

  /// The results of a seed's first run and of its repetition.
  ///
  /// @param fresh the result on fresh classes if that run differed, and otherwise `first`
  public record Checked<T>(T first, T fresh, Cause cause) {
    /// The first result, unless reuse is known to have changed it.
    public T result() {
      return cause == Cause.REUSE ? fresh : first;
    }
  }

  private record Seed<T>(long number, Supplier<T> work, Function<T, Verdict> verdictOf) {
    Run<T> run(boolean fresh) {
      Reuse.Observation<T> observation =
          Reuse.watch(fresh ? () -> Reuse.onFreshClasses(work) : work);
      return new Run<>(observation, verdictOf.apply(observation.result()));
    }
  }

  private record Run<T>(Reuse.Observation<T> observation, Verdict verdict) {
    boolean agreesWith(Run<T> other) {
      return verdict.equals(other.verdict)
          && observation.traces().equals(other.observation.traces());
    }
  }

  private final String option;
  private final Consumer<String> warnings;
  private final AtomicLong passes;

  /// The kinds of failure that have also occurred on fresh classes, and so need no further checks.
  private final Set<String> confirmed = new ConcurrentSkipListSet<>();

  private volatile boolean reuseDisabled;

  /// The cause of the first difference. Guarded by this object's lock.
  private Cause cause = Cause.NONE;

  /// Creates a guard.
  ///
  /// @param option the option that turns class reuse off, to be quoted in the warning
  /// @param warnings a callback that receives a warning about the first difference found
  public ReuseGuard(String option, Consumer<String> warnings) {
    this(option, warnings, new AtomicLong());
  }

  /// @param passes counts the passing runs of all guards that take their sample together
  public ReuseGuard(String option, Consumer<String> warnings, AtomicLong passes) {
    this.passes = passes;
    this.option = option;
    this.warnings = warnings;
  }

  /// Runs a seed, and repeats it on fresh classes if a check is due.
  ///
  /// @param work the task that runs the seed on the calling thread. It may be called several times.
  public <T> Checked<T> run(long seed, Supplier<T> work, Function<T, Verdict> verdictOf) {
    return run(seed, work, verdictOf, result -> isDue(verdictOf.apply(result)));
  }

  /// Runs a seed, and lets the caller decide whether to repeat it on fresh classes.
  ///
  /// @param shouldRepeat a test on the result from reused classes. If it returns true, the seed is
  ///   repeated.
  public <T> Checked<T> run(
      long number, Supplier<T> work, Function<T, Verdict> verdictOf, Predicate<T> shouldRepeat) {
    Seed<T> seed = new Seed<>(number, work, verdictOf);
    Run<T> first = seed.run(reuseDisabled);
    T result = first.observation.result();
    if (!first.observation.hasReused()) {
      confirm(first.verdict);
    } else if (reuseDisabled || shouldRepeat.test(result)) {
      Run<T> fresh = seed.run(true);
      confirm(fresh.verdict);
      if (!fresh.verdict.stopped && !first.agreesWith(fresh)) {
        reuseDisabled = true;
        return new Checked<>(result, fresh.observation.result(), explain(seed, first, fresh));
      }
    }
    return new Checked<>(result, result, Cause.NONE);
  }

  private boolean isDue(Verdict verdict) {
    return verdict.why == null
        ? passes.getAndIncrement() % PASSES_PER_CHECK == 0
        : !confirmed.contains(Reasons.of(verdict.why));
  }

  private void confirm(Verdict verdict) {
    if (verdict.why != null && confirmed.size() < KINDS_MAX) {
      confirmed.add(Reasons.of(verdict.why));
    }
  }

  private synchronized <T> Cause explain(Seed<T> seed, Run<T> first, Run<T> fresh) {
    if (cause == Cause.NONE) {
      cause = diagnose(seed, fresh);
      warnings.accept("seed " + seed.number + " " + report(first.verdict, fresh.verdict));
    }
    return cause;
  }

  private static <T> Cause diagnose(Seed<T> seed, Run<T> fresh) {
    Cause found = Cause.UNKNOWN;
    for (boolean onFreshClasses : DIAGNOSTIC_RUNS) {
      Run<T> rerun = seed.run(onFreshClasses);
      boolean agrees = rerun.agreesWith(fresh);
      if (rerun.observation.hasReused()) {
        if (agrees) {
          return Cause.UNKNOWN;
        }
        found = Cause.REUSE;
      } else if (!agrees) {
        return rerun.verdict.stopped ? Cause.UNKNOWN : Cause.PROGRAM;
      }
    }
    return found;
  }

  private String report(Verdict first, Verdict fresh) {
    if (cause == Cause.PROGRAM) {
      return "gives different runs even on fresh classes, so the program or its test is not deterministic";
    }
    String difference =
        first.equals(fresh)
            ? "has different traces on reused and on fresh classes"
            : first + " on reused classes, but " + fresh + " on fresh ones";
    String reason =
        cause == Cause.REUSE
            ? "State leaks between runs, so the fresh run counts"
            : "Either the test has side effects, or state leaks between runs";
    return "%s. %s. Later seeds get fresh classes; to check the earlier ones, run again with %s"
        .formatted(difference, reason, option);
  }
}
