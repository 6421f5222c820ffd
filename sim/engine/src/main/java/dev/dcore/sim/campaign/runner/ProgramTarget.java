package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.loading.Delegating;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.machines.LeftoverThreads;
import dev.dcore.sim.machines.MeetingRun;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.Trial;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A program or a test, whose threads run in the simulator.
///
/// @param reusesClasses whether a run may reuse the loaded classes of earlier runs
public record ProgramTarget(String name, Factory factory, boolean reusesClasses) implements Target {
  private static final String USUAL_CAUSES =
      "Usual causes are state that outlives a run, such as a real file, and values that the JVM"
          + " decides, such as free memory or the identity hash of an object from outside the run.";

  private static final String VERIFY_HINT =
      "Add --verify to compare the output and preemptions of every run, including the first.";
  private static final String NOT_REPRODUCED =
      "Two further runs agreed, so the cause is rare, or affects only a JVM's first run.";

  /// This many checks count as one loop iteration, which also bounds recursion and streams.
  private static final int CHECKS_PER_LOOP = 64;

  /// Creates the `main` of each run. It is called outside the run, on several threads.
  @FunctionalInterface
  public interface Factory {
    /// @param check a callback that instrumented code may call in each loop, so that an endless
    ///   loop is found early and can be stopped
    Simulated.Program program(long seed, Preemption preemption, Runnable check);
  }

  public ProgramTarget(String name, Factory factory) {
    this(name, factory, Reuse.isOn());
  }

  @Override
  public Target withoutReuse() {
    return new ProgramTarget(name, factory, false);
  }

  /// Returns a target whose threads are never delayed for more than a millisecond.
  ProgramTarget withShortDelays() {
    Runnable shorten = () -> World.current().programFaults().shortenDelays();
    return new ProgramTarget(
        name,
        (seed, preemption, check) ->
            new Prepared(shorten, factory.program(seed, preemption, check)),
        reusesClasses);
  }

  private record Prepared(Runnable prepare, Simulated.Program main)
      implements Simulated.Program, Delegating {
    @Override
    public void run() throws Exception {
      prepare.run();
      main.run();
    }

    @Override
    public Class<?> target() {
      return Delegating.originOf(main);
    }
  }

  @Override
  public RunResult run(Trial trial, Preemption preemption, Function<Running, RunResult> limit) {
    return new TimeoutSearch(
            trial, (each, meeting) -> limit.apply(new Launch(each, preemption, meeting)))
        .run();
  }

  /// Explains why two runs of one seed differed, by running the seed twice more.
  /// `observedDifference` describes where the original runs diverged, or is null if that is
  /// unknown.
  @Override
  public String difference(TargetPlan plan, long seed, @Nullable String observedDifference) {
    String firstDifference =
        Simulated.verify(
            () -> plan.trial(seed), () -> factory.program(seed, plan.preemption(), () -> {}));
    return firstDifference.isEmpty()
        ? String.join(
                " ",
                observedDifference == null
                    ? plan.dialect().either(VERIFY_HINT, "")
                    : observedDifference,
                NOT_REPRODUCED,
                USUAL_CAUSES)
            .strip()
        : Character.toUpperCase(firstDifference.charAt(0))
            + firstDifference.substring(1)
            + " "
            + USUAL_CAUSES;
  }

  /// One run of the program. When the run ends, the `finished` flag stops any loops that the
  /// program is still executing. An interrupt would not do, because the program may use interrupts
  /// for its own purposes.
  private final class Launch implements Running {
    private final Trial trial;
    private final Preemption preemption;
    private final MeetingRun meeting;
    private volatile @Nullable Simulation simulation;
    private volatile Thread worker = Thread.currentThread();
    private volatile boolean finished;
    private long checks;

    /// Whether the user's code has run since [#isSimulatorBusy] was last called. Two threads update
    /// this flag without a lock. That is harmless, because a lost update only delays the detection
    /// of a stalled run.
    private volatile boolean userCodeRan;

    Launch(Trial trial, Preemption preemption, MeetingRun meeting) {
      this.trial = trial;
      this.preemption = preemption;
      this.meeting = meeting;
    }

    @Override
    public RunResult run() {
      Trial watched =
          new Trial(
              trial.seed(),
              trial.nodes(),
              trial.faults(),
              trial.choices(),
              trial.watch().andThen(this::begin));
      try {
        Supplier<RunResult> attempt = () -> Simulated.result(watched, program());
        return reusesClasses ? attempt.get() : Reuse.onFreshClasses(attempt);
      } finally {
        finished = true;
      }
    }

    private Simulated.Program program() {
      Simulated.Program main = factory.program(trial.seed(), preemption, this::check);
      return new Prepared(() -> meeting.attach(() -> Delegating.originOf(main)), main);
    }

    private void begin(Simulation started) {
      worker = Thread.currentThread();
      simulation = started;
    }

    // Called from the user's instrumented code. It records that the code is running, and aborts it
    // if the run has ended.
    private void check() {
      if (finished) {
        throw new RunStopped();
      }
      if (!userCodeRan) {
        userCodeRan = true;
      }
      if (++checks % CHECKS_PER_LOOP == 0) {
        LeftoverThreads.countLoop();
      }
    }

    @Override
    public long virtualNanos() {
      Simulation started = simulation;
      return started == null ? 0 : started.queue().nowNanos();
    }

    /// Returns whether the simulator, and not the program, is to blame if virtual time has stalled.
    /// That is the case if none of the user's code has run since the last call. For example, the
    /// first run spends seconds loading a node's classes.
    @Override
    public boolean isSimulatorBusy() {
      boolean excused = !userCodeRan;
      userCodeRan = false;
      return excused;
    }

    @Override
    public Thread worker() {
      return worker;
    }
  }
}
