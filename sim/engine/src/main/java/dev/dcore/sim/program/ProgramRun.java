package dev.dcore.sim.program;

import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.seeds.Assumption;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.check.calls.Recorder;
import dev.dcore.sim.explain.spans.Explanation.Clue;
import dev.dcore.sim.explain.story.Story;
import dev.dcore.sim.explain.tracing.Tracer;
import dev.dcore.sim.explain.tracing.Waits;
import dev.dcore.sim.loading.Delegating;
import dev.dcore.sim.loading.LoaderPool;
import dev.dcore.sim.loading.OwnFrames;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.loading.SharedProbes;
import dev.dcore.sim.machines.RunListener;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.monitoring.events.RunEnded;
import dev.dcore.sim.monitoring.events.Unexplored;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.install.Installation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Executes one simulated run of a program for [Simulated], and builds its outcome and failure
/// report.
final class ProgramRun {

  private static final String CAUGHT_ASSERTION_HINT =
      "An AssertionError fails the run even if it is caught. To allow that, call Simulated.allowCaughtAssertions().";

  private final Trial trial;
  private final Simulated.Program main;
  private final Function<Simulation, World.Diary> recorderFactory;

  /// The real thread on which the simulation and all its simulated threads run.
  private final Carrier carrier =
      new Carrier(this::simulate, () -> Installation.require(World.HOOKS));

  private volatile RunListener listener = RunListener.NONE;
  private volatile Consumer<Map<FaultKind, Integer>> onEnded = _ -> {};
  private volatile @Nullable World startedWorld;
  private volatile @Nullable String failureDetails;
  private volatile List<String> warnings = List.of();
  private volatile Simulated.@Nullable Outcome outcome;

  ProgramRun(Trial trial, Simulated.Program main) {
    this(trial, main, _ -> World.Diary.NONE);
  }

  ProgramRun(
      Trial trial, Simulated.Program main, Function<Simulation, World.Diary> recorderFactory) {
    this.trial = trial;
    this.main = main;
    this.recorderFactory = recorderFactory;
  }

  /// Like [#run()], but tells the calling test's listener, if there is one.
  ProgramRun runForTest() {
    listener = RunListener.CURRENT.orElse(RunListener.NONE);
    carrier.onNewThread = listener::onNewThread;
    run();
    if (startedWorld != null && !carrier.isAbandoned() && !outcome().skipped()) {
      onEnded.accept(outcome().faults());
      if (carrier.failure() != null && thrown() == null && failureDetails == null) {
        listener.onRefused();
      }
    }
    return this;
  }

  ProgramRun run() {
    SharedProbes.install(World.HOOKS);
    LoaderPool.runToEnd(carrier);
    Reuse.onRunEnded(outcome().traceHash());
    return this;
  }

  private void simulate() {
    Simulation simulation = new Simulation(trial.seed(), trial.choices(), false);
    Story story = new Story(simulation);
    simulation.observe(story);
    trial.watch().accept(simulation);
    onEnded = listener.onStarted(simulation);
    World world = new World(simulation, trial.faults(), recorderFactory.apply(simulation));
    startedWorld = world;
    Waits _ = Waits.of(world); // Its classes must not be loaded by a simulated thread.
    world.run(this::runMain);
    carrier.unexplored().forEach(gap -> simulation.observer().noted(new Unexplored(gap)));
    world.leftovers().report(Delegating.originOf(main));
    warn(world);
    warnings = world.warnings();
    world.programFaults().recordRelevance();
    simulation.observer().noted(new RunEnded(world.now(), world.evidence()));
    String message = simulation.named(failureMessage());
    String details = explain(world, message, collectFailureDetails(world));
    if (!message.isEmpty()) {
      details = world.programFaults().stallAdvice().map(it -> it + "\n").orElse("") + details;
      simulation.observer().violated(message);
    }
    failureDetails = details.isEmpty() ? null : details;
    Throwable thrown = thrown();
    outcome =
        new Simulated.Outcome(
            message,
            thrown == null ? details : withFailureDetails(Stacks.of(thrown)),
            simulation.traceHash(),
            simulation.queue().nowNanos(),
            simulation.queue().executed(),
            world.programFaults().counts(),
            story.account(message));
  }

  private void warn(World world) {
    Recorder.reviewAll(world, carrier.failure() == null);
    if (trial.faults().strength() == FaultChoice.Strength.NONE || carrier.failure() != null) {
      return;
    }
    if (world.hasSparedNodes()) {
      world.warn(
          "faults cannot crash a node that main starts with Node.builder(): use a LocalCluster, or start the program as a process with Simulated.machine");
    }
    String statics = world.nodeCount() > 1 ? SharedStatics.warning(Delegating.originOf(main)) : "";
    if (!statics.isEmpty()) {
      world.warn(statics);
    }
  }

  private boolean runMain() throws Exception {
    main.run();
    World.current().races().onMainReturned();
    Recorder.checkAll(World.current());
    return true;
  }

  /// Returns the failure message, or an empty string if the run passed or was skipped.
  private String failureMessage() {
    Carrier.Failure failure = carrier.failure();
    if (failure == null || Assumption.hasFailed(failure.thrown())) {
      return "";
    }
    if (!failure.why().isEmpty()) {
      return failure.why();
    }
    return switch (failure.thrown()) {
      case null -> "";
      case AssertionError assertion
          when assertion.getMessage() != null && !assertion.getMessage().isBlank() ->
          assertion.getMessage().strip() + " (" + lineOf(assertion) + ")";
      case Throwable other -> lineOf(other) + " throws " + other;
    };
  }

  private String lineOf(Throwable thrown) {
    return OwnFrames.line(thrown.getStackTrace(), Delegating.originOf(main));
  }

  /// Returns details that explain the failure, such as a thread dump, without the exception's
  /// stack.
  private String collectFailureDetails(World world) {
    Carrier.Failure failure = carrier.failure();
    if (failure == null) {
      return "";
    } else if (carrier.hasFailedEarly()) {
      return CAUGHT_ASSERTION_HINT;
    }
    return hangs(world) && failure.stacks().isEmpty() ? world.stacks() : failure.stacks();
  }

  private boolean hangs(World world) {
    Throwable thrown = thrown();
    return thrown != null ? Stacks.isTimeout(thrown) : carrier.isAbandoned() || world.isStuck();
  }

  /// Explains the run if it is traced.
  ///
  /// @return the failure's details, with the state of a hang unless the explanation has that
  private String explain(World world, String message, String details) {
    Carrier.Failure failure = carrier.failure();
    boolean isDeadlock = failure != null && failure.isDeadlock();
    List<Clue> waits =
        new ArrayList<>(hangs(world) || isDeadlock ? Waits.of(world).ofSessions() : List.of());
    Tracer tracer = Tracer.current();
    if (tracer == null || carrier.isAbandoned()) {
      return waits.stream().map(each -> each.text() + "\n").collect(Collectors.joining()) + details;
    }
    Class<?> program = Delegating.originOf(main);

    // The stacks move into the report. A test that has a listener writes no report.
    boolean movesStacks =
        hangs(world) && !carrier.hasFailedEarly() && listener.equals(RunListener.NONE);
    try {
      if (hangs(world) || isDeadlock) {
        waits.addAll(Waits.of(world).ofThreads(program));
      } else if (!message.isEmpty()) {
        waits.addAll(Waits.of(world).ofStuckHandlers(program));
      }
      tracer.explain(message, waits, movesStacks ? details : "", program);
      return movesStacks ? "" : details;
    } catch (RuntimeException | StackOverflowError e) {
      // Explaining calls the program's exceptions and parses its texts. The verdict must stand.
      return message.isEmpty()
          ? details
          : ("The failure cannot be explained: " + e + "\n" + details).strip();
    }
  }

  private String withFailureDetails(String text) {
    return failureDetails == null ? text : text + "\n" + failureDetails;
  }

  private @Nullable Throwable thrown() {
    Carrier.Failure failure = carrier.failure();
    return failure == null ? null : failure.thrown();
  }

  /// Returns the run's outcome. If the run was aborted by an interrupt or by the watchdog for
  /// hangs, the outcome has no trace, because the simulation thread may still be running.
  Simulated.Outcome outcome() {
    Simulated.Outcome completed = outcome;
    if (completed != null) {
      return completed;
    }
    Carrier.Failure failure = carrier.failure();
    String stacks = failure == null ? "" : failure.stacks();
    failureDetails = stacks.isEmpty() ? null : stacks;
    World world = startedWorld;
    if (world == null) {
      return new Simulated.Outcome(
          failureMessage(), stacks, "", 0, 0, Collections.emptyMap(), List.of());
    }
    var queue = world.simulation().queue();
    return new Simulated.Outcome(
        failureMessage(),
        stacks,
        "",
        queue.nowNanos(),
        queue.executed(),
        world.programFaults().fired(),
        List.of());
  }

  /// Prints the run's warnings, and throws if the run failed or was skipped. A failure report
  /// includes the run's last events.
  void requirePassed() {
    warnings.forEach(Warnings::printOnce);
    Simulated.Outcome result = outcome();
    if (result.skipped() && thrown() instanceof RuntimeException assumption) {
      throw assumption;
    }
    if (!result.why().isEmpty()) {
      String report = Story.report(trial.seed(), result.nanos(), result.why(), result.lately());
      throw new AssertionError(withFailureDetails(report), thrown());
    }
  }
}
