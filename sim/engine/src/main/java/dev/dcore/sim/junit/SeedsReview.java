package dev.dcore.sim.junit;

import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.runner.Dialect;
import dev.dcore.sim.campaign.runner.Findings;
import dev.dcore.sim.campaign.runner.FindingsText;
import dev.dcore.sim.campaign.runner.Gaps;
import dev.dcore.sim.campaign.runner.RunNotes;
import dev.dcore.sim.campaign.runner.RunResult;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.campaign.seeds.SeedProperties;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.explain.tracing.Tracer;
import dev.dcore.sim.machines.RunListener;
import dev.dcore.sim.runtime.ParallelSeeds;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.threads.OwnLoader;
import dev.dcore.sim.threads.Stacks;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Summarizes the runs that a [Seeds] test starts with `Simulated.run`, and warns where that form
/// of test can hide a bug. It says nothing about a test without such runs. Thread-safe.
final class SeedsReview implements RunListener {
  private static final String ADVICE = "use @SimulatedTest instead of @Seeds and Simulated.run";

  private final String name;
  private final List<Object> instances;
  private final PrintStream log;
  private final Findings findings;
  private final OutsideThreads outside = new OutsideThreads();
  private final boolean isReplay;
  private final long startNanos = System.nanoTime();

  /// The review's own warnings. Each run has already printed its own.
  private final Set<String> advice = new TreeSet<>();

  /// Where code that is not preempted has created a thread.
  private volatile StackWalker.@Nullable StackFrame threadCreator;

  /// @param instances the test instance and its enclosing instances
  /// @param isReplay whether the user has asked for one seed
  SeedsReview(String name, List<Object> instances, PrintStream log, boolean isReplay) {
    this.isReplay = isReplay;
    this.log = log;
    this.name = name;
    this.instances = instances;
    this.findings =
        new Findings(
            new Findings.Subject(
                name,
                Dialect.JUNIT,
                TargetPlan.NODES_SET_BY_PROGRAM,
                true,
                false,
                Preemption.SYNCHRONIZATION));
  }

  /// Like [ParallelSeeds#check(List, LongFunction, ParallelSeeds.Property)], and then prints the
  /// review. The test also fails if its runs miss a `sometimes` property.
  void check(List<Long> seeds, LongFunction<String> replay, ParallelSeeds.Property property) {
    findings.limitTo(SeedProperties.ofSystem().scope(seeds));
    try {
      ParallelSeeds.check(
          seeds,
          replay,
          seed ->
              ScopedValue.where(CURRENT, this)
                  .call(
                      () -> {
                        property.check(seed);
                        return seed;
                      }));
    } catch (AssertionError e) {
      print(false);
      throw e;
    }
    print(true);
    if (findings.whyVacuous().isPresent()) {
      throw new AssertionError(new FindingsText(findings).vacuity().strip());
    }
  }

  @Override
  public void onNewThread(StackWalker.StackFrame creator) {
    if (threadCreator == null
        && Stacks.isUsers(creator.getClassName())
        && !OwnLoader.covers(creator.getDeclaringClass().getClassLoader())) {
      threadCreator = creator;
    }
  }

  @Override
  public synchronized void onRefused() {
    warn(
        "the test shares its libraries with other seeds and tests, which may be why a call was refused");
  }

  @Override
  public Consumer<Map<FaultKind, Integer>> onStarted(Simulation simulation) {
    // This form of test cannot be repeated unasked, so only the user's own replay is traced.
    if (isReplay) {
      Tracer.attach(simulation);
    }
    RunNotes notes = new RunNotes();
    notes.watch(simulation);
    return faults -> add(notes.result(faults));
  }

  private synchronized void add(RunResult run) {
    findings.add(run);
  }

  /// Prints the warnings, and the summary of a test that has passed.
  private synchronized void print(boolean passed) {
    if (findings.totals().runs() == 0) {
      return;
    }
    if (threadCreator != null) {
      warn(
          Stacks.lineOf(threadCreator.toStackTraceElement())
              + " starts a thread that cannot be preempted, so its races are not found");
    }
    if (findings.totals().runs() > 1) {
      Fixtures.sharedBySeeds(instances).ifPresent(this::warn);
    }
    if (passed) {
      new Gaps(findings).warnings().forEach(warning -> printWarning(warning.text()));
      advice.forEach(this::printWarning);
      log.print(
          "dcore: "
              + new FindingsText(findings).head(name, (System.nanoTime() - startNanos) / 1e9));
    } else {
      outside
          .firstActive()
          .ifPresent(
              thread ->
                  warn(
                      "the real thread \""
                          + thread
                          + "\" was active, so a library may have handed it work that left the simulation"));
      advice.forEach(this::printWarning);
    }
  }

  private void warn(String problem) {
    String warning = problem + ": " + ADVICE;
    advice.add(warning);
    findings.addWarning(warning);
  }

  private void printWarning(String text) {
    Warnings.print(name + ": " + text, log);
  }
}
