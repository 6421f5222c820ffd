package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.campaign.seeds.FinalReport;
import dev.dcore.sim.campaign.seeds.Origin;
import dev.dcore.sim.campaign.seeds.SeedRunner;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.loading.ReuseGuard;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A *campaign* of `dcore sim` or of a test: runs a [Target] with many seeds, and then replays the
/// runs that the report shows. An instance can be used once.
///
/// For speed, runs reuse the classes of earlier runs. [ReuseGuard] repeats suspicious runs on
/// freshly loaded classes, in case static state has leaked.
public final class Campaign {
  /// Maximum number of distinct failures to show in detail. Additional failures usually have the
  /// same root cause.
  static final int REASONS_SHOWN = 3;

  /// How many extra times a run is repeated if the target uses a source of nondeterminism, such as
  /// a real clock. A single repetition might give the same result by chance.
  private static final int REPETITIONS = 5;

  /// A time budget ends early after this many failures, since a method can fail in microseconds.
  private static final int TIMED_FAILURES_MAX = 10_000;

  /// The tests of a JVM share their loaded classes, so they share the guard's sample too.
  private static final AtomicLong PASSES_OF_TESTS = new AtomicLong();

  private final TargetPlan plan;
  private final SeedRunner.Scope scope;
  private final @Nullable Supplier<Origin> origin;
  private final SeedRunner runner;
  private final SortedSet<Long> nondeterministicSeeds = new ConcurrentSkipListSet<>();
  private final ReuseGuard guard;

  // The results so far. Guarded by `this`. Workers stop updating them once the JVM is shutting
  // down.
  private final Findings findings;
  private @Nullable RunResult firstRun;
  private long failedRuns;
  private Consumer<RunResult> listener = _ -> {};

  /// Describes where two runs of the same seed diverged under `--verify`. If that happened for
  /// several seeds, it describes the lowest one.
  private @Nullable String seenDifference;

  /// @param origin the JDK and class path to name in replay commands, or null. Only a failure asks
  ///   for it
  public Campaign(TargetPlan plan, SeedRunner.Scope scope, @Nullable Supplier<Origin> origin) {
    this(plan, scope, origin, true);
  }

  Campaign(
      TargetPlan plan,
      SeedRunner.Scope scope,
      @Nullable Supplier<Origin> origin,
      boolean showsProgress) {
    this.plan = plan;
    this.scope = scope;
    this.origin = origin;
    this.guard =
        new ReuseGuard(
            plan.dialect().either("--no-reuse", "-D" + Reuse.PROPERTY + "=false"),
            this::warn,
            plan.dialect() == Dialect.JUNIT && plan.target().isIsolated()
                ? PASSES_OF_TESTS
                : new AtomicLong());
    this.runner = new SeedRunner(scope, showsProgress);
    this.findings = new Findings(Findings.Subject.of(plan));
    findings.limitTo(scope);
  }

  /// Sets who receives the result of each seed, once. Calls do not overlap.
  public synchronized void onResult(Consumer<RunResult> next) {
    listener = next;
  }

  /// Runs the campaign. It ends early if a run does not finish and has to be stopped.
  ///
  /// @param limit the real time that one run may take
  /// @param messages how many messages the report prints from the end of each run that it shows
  /// @param verify whether each seed runs twice
  public Summary run(Duration limit, int messages, boolean verify) {
    try (RunLimit runLimit = new RunLimit(plan, limit)) {
      runner.run(seed -> record(verify ? runTwice(seed, runLimit) : runSeed(seed, runLimit)));
      List<ShownRun> shown = FinalReport.isInterrupted() ? List.of() : replayForReport(runLimit);
      if (!nondeterministicSeeds.isEmpty()) {
        recordDifference(
            plan.target().difference(plan, nondeterministicSeeds.first(), seenDifference));
      }
      return new Summary(plan, scope, findings, runner.wallSeconds(), shown, messages, null);
    }
  }

  /// Runs the seeds, but records and replays none.
  void sample(Duration limit, Predicate<RunResult> continues) {
    try (RunLimit runLimit = new RunLimit(plan, limit)) {
      new SeedRunner(scope, false).run(seed -> continues.test(runSeed(seed, runLimit)));
    }
  }

  private RunResult runSeed(long seed, RunLimit runLimit) {
    return freshResult(
        seed, guard.run(seed, () -> runLimit.run(plan.trial(seed)), Campaign::verdict));
  }

  /// Returns the result from freshly loaded classes, because that is what a user who replays the
  /// seed will see. Also records the seed if the program proved nondeterministic. If the target has
  /// side effects, the first result counts unless state is proven to leak.
  private <T> T freshResult(long seed, ReuseGuard.Checked<T> checked) {
    if (!plan.target().isIsolated()) {
      return checked.result();
    } else if (checked.cause() == ReuseGuard.Cause.PROGRAM) {
      nondeterministicSeeds.add(seed);
    }
    return checked.fresh();
  }

  /// Runs a seed on fresh classes, and then on reused ones. A difference counts as nondeterminism
  /// unless it is proven to come from leaked state.
  private RunResult runTwice(long seed, RunLimit runLimit) {
    Supplier<ComparedRun> work = () -> ComparedRun.of(seed, plan, runLimit);
    ComparedRun fresh = Reuse.onFreshClasses(work);
    if (fresh.run().timedOut()) {
      return fresh.run();
    }
    Predicate<ComparedRun> differs = each -> !each.run().timedOut() && !fresh.equalTo(each);
    ComparedRun rerun = guard.run(seed, work, each -> verdict(each.run()), differs).result();
    if (rerun.run().timedOut()) {
      return rerun.run(); // It cannot be compared, so the seed must not pass.
    }
    onCompared(seed, fresh, rerun);
    return fresh.run();
  }

  private synchronized void onCompared(long seed, ComparedRun fresh, ComparedRun rerun) {
    if (FinalReport.isInterrupted()) {
      return;
    }
    if (fresh.equalTo(rerun)) {
      findings.add(Totals.ONE_VERIFIED);
    } else {
      nondeterministicSeeds.add(seed);
      if (nondeterministicSeeds.first() == seed) {
        seenDifference = fresh.difference(rerun).orElse(null);
      }
    }
  }

  private static ReuseGuard.Verdict verdict(RunResult run) {
    return new ReuseGuard.Verdict(
        run.passed() ? null : run.failure(), run.timedOut() || FinalReport.isInterrupted());
  }

  private synchronized void warn(String warning) {
    if (!FinalReport.isInterrupted()) {
      findings.addWarning(warning);
    }
  }

  private boolean checkSameResult(RunResult run, RunResult rerun) {
    boolean same = run.equalTo(rerun);
    if (!same && !FinalReport.isInterrupted()) {
      nondeterministicSeeds.add(run.seed());
    }
    return same;
  }

  /// Adds a finished run to the findings. Returns whether the campaign should continue.
  private synchronized boolean record(RunResult run) {
    if (FinalReport.isInterrupted()) {
      return false;
    }
    findings.add(run);
    listener.accept(run);
    firstRun = run.seed() == findings.totals().firstSeed() ? run : firstRun;
    if (!run.passed()) {
      String replay =
          plan.replay(run.seed())
              + (origin == null ? "" : " " + plan.dialect().option("origin", origin.get()));
      Findings.Example example = new Findings.Example(run, replay);
      findings.add(new Findings.Failure(example, example, new TreeSet<>(List.of(run.seed()))));
      runner.onFailure(run.seed(), run.failure(), replay);
      failedRuns++;
    }
    return !run.timedOut()
        && !(scope.failFast() && !nondeterministicSeeds.isEmpty())
        && (scope.time() == null || plan.target().isIsolated() || failedRuns < TIMED_FAILURES_MAX);
  }

  private synchronized void recordDifference(String description) {
    findings.addNondeterminism(
        "Seed " + nondeterministicSeeds.first() + " gave two different runs. " + description);
  }

  /// Replays the shortest run of each of the most common failures. If no run failed, checks that
  /// the first run is reproducible.
  private List<ShownRun> replayForReport(RunLimit runLimit) {
    List<RunResult> runs = shortestFailingRuns().stream().limit(REASONS_SHOWN).toList();
    List<ShownRun> shown = new ArrayList<>();
    int repetitions = plan.target().mayBeNondeterministic() ? REPETITIONS : 0;
    for (RunResult run : runs.isEmpty() && firstRun != null ? List.of(firstRun) : runs) {
      ShownRun rerun =
          plan.target().mayRepeat(plan, run) ? show(run, runLimit) : new ShownRun(run, null);
      boolean same = checkSameResult(run, rerun.run());
      for (int i = 0; same && i < repetitions; i++) {
        same = checkSameResult(run, runLimit.run(plan.trial(run.seed())));
      }
      if (!run.passed() && rerun.run().passed()) {
        shown.add(new ShownRun(run, null));
      } else if (!rerun.run().passed()
          || (scope.isSingleSeed() && plan.target().mayRepeat(plan, run))) {
        shown.add(rerun);
      }
    }
    return shown;
  }

  /// Replays a run and records its events for the report. When a campaign has several failures,
  /// some may have been seen only on reused classes. In that case the failure is also confirmed on
  /// freshly loaded classes.
  private ShownRun show(RunResult run, RunLimit runLimit) {
    boolean isShown = !run.passed() || scope.isSingleSeed();
    boolean needsConfirmation = !run.passed() && findings.failed() > 1;
    return freshResult(
        run.seed(),
        guard.run(
            run.seed(),
            () ->
                isShown
                    ? ShownRun.replay(run, plan, runLimit)
                    : new ShownRun(runLimit.run(plan.trial(run.seed())), null),
            rerun -> verdict(rerun.run()),
            rerun -> needsConfirmation || !run.equalTo(rerun.run())));
  }

  private List<RunResult> shortestFailingRuns() {
    return findings.failures().stream().map(each -> each.shortest().run()).toList();
  }

  /// Returns the first seed's run, if all seeds were skipped.
  synchronized Optional<RunResult> skippedRun() {
    return Optional.ofNullable(firstRun)
        .filter(_ -> findings.totals().skipped() == findings.totals().runs());
  }

  /// Summarizes the finished runs during JVM shutdown, when there is no time to replay any.
  public synchronized Summary interrupted() {
    findings.markIncomplete();
    if (!nondeterministicSeeds.isEmpty()) {
      recordDifference("Run it with --verify to see where they differ.");
    }
    List<ShownRun> shown =
        shortestFailingRuns().stream()
            .limit(REASONS_SHOWN)
            .map(run -> new ShownRun(run, null))
            .toList();
    return new Summary(plan, scope, findings, runner.wallSeconds(), shown, 0, null);
  }
}
