package dev.dcore.sim.junit;

import dev.dcore.sim.campaign.Warnings;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.machines.RunListener;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.runner.Dialect;
import dev.dcore.sim.runner.Findings;
import dev.dcore.sim.runner.FindingsText;
import dev.dcore.sim.runner.RunResult;
import dev.dcore.sim.runner.TargetPlan;
import dev.dcore.sim.runtime.ParallelSeeds;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.threads.OwnLoader;
import dev.dcore.sim.threads.Stacks;
import java.io.PrintStream;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
  private final long startNanos = System.nanoTime();

  /// Where code that is not preempted has created a thread.
  private volatile StackWalker.@Nullable StackFrame threadCreator;

  /// @param instances the test instance and its enclosing instances
  SeedsReview(String name, List<Object> instances, PrintStream log) {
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
  /// review.
  void check(List<Long> seeds, LongFunction<String> replay, ParallelSeeds.Property property) {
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
  public synchronized void onEnded(World world, Map<FaultKind, Integer> faults) {
    Simulation simulation = world.simulation();
    findings.add(
        new RunResult(
            simulation.seed(),
            null,
            "",
            false,
            simulation.traceHash(),
            simulation.queue().nowNanos(),
            !simulation.processes().isEmpty(),
            faults,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            Collections.emptyMap()));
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
      findings.warnings().forEach(warning -> Warnings.print(name + ": " + warning.text(), log));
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
      findings.runWarnings().forEach(warning -> Warnings.print(name + ": " + warning, log));
    }
  }

  private void warn(String problem) {
    findings.addWarning(problem + ": " + ADVICE);
  }
}
