package dev.dcore.sim.program;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.base.Ending;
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
import dev.dcore.sim.machines.World;
import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.monitoring.events.RunEnded;
import dev.dcore.sim.monitoring.events.RunNotes;
import dev.dcore.sim.monitoring.events.Unexplored;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.RunFailed;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.service.TrialScope;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.OwnLoader;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.install.Installation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Executes one simulated run of a program for [Simulated], and builds its result.
final class ProgramRun implements Observer {

  private static final String CAUGHT_ASSERTION_HINT =
      "An AssertionError fails the run even if it is caught. To allow that, call Simulated.allowCaughtAssertions().";

  private final Trial trial;
  private final Simulated.Program main;
  private final Function<Simulation, World.Diary> recorderFactory;

  /// The real thread on which the simulation and all its simulated threads run.
  private final Carrier carrier =
      new Carrier(this::simulate, () -> Installation.require(World.HOOKS));

  /// An abandoned run may still add to this while its result is built.
  private final Queue<TraceEvent> noted = new ConcurrentLinkedQueue<>();

  /// Where code that is not preempted has first created a thread.
  private volatile StackWalker.@Nullable StackFrame threadCreator;

  private volatile @Nullable World startedWorld;
  private volatile @Nullable String failureDetails;
  private volatile Evidence evidence = new Evidence();
  private volatile List<String> checkedPackages = List.of();
  private volatile @Nullable RunResult result;

  ProgramRun(Trial trial, Simulated.Program main) {
    this(trial, main, _ -> World.Diary.NONE);
  }

  ProgramRun(
      Trial trial, Simulated.Program main, Function<Simulation, World.Diary> recorderFactory) {
    this.trial = trial;
    this.main = main;
    this.recorderFactory = recorderFactory;
  }

  /// Runs a program for a test, and throws if it fails or is skipped.
  void runForTest() {
    carrier.onNewThread = this::onNewThread;
    requirePassed(Reuse.onlyIfGuarded(this::run));
  }

  /// Hands the result to the campaign, or else prints its warnings. Throws unless it has passed.
  void requirePassed(RunResult run) {
    TrialScope.of(trial)
        .ifPresentOrElse(
            scope -> scope.onEnded(run.with(run.seed(), run.verdict(), notesForTest(run))),
            () -> run.warnings().forEach(Warnings::printOnce));
    if (run.skipped() && thrown() instanceof RuntimeException assumption) {
      throw assumption;
    } else if (!run.passed()) {
      String report = Story.report(trial.seed(), run.nanos(), run.failure(), run.recentEvents());
      throw new RunFailed(withFailureDetails(report), run.failure(), thrown());
    }
  }

  private void onNewThread(StackWalker.StackFrame creator) {
    if (threadCreator == null
        && Stacks.isUsers(creator.getClassName())
        && !OwnLoader.covers(creator.getDeclaringClass().getClassLoader())) {
      threadCreator = creator;
    }
  }

  /// Adds the warnings for a program that shares its classes with the test.
  private RunNotes notesForTest(RunResult run) {
    if (threadCreator != null) {
      String line = Stacks.lineOf(threadCreator.toStackTraceElement());
      advise(line + " starts a thread that cannot be preempted, so its races are not found");
    }
    if (run.ending() == Ending.VIOLATION && thrown() == null && failureDetails == null) {
      advise(
          "the test shares its libraries with other seeds and tests, which may be why a call was refused");
    }
    return notes(run.faults());
  }

  private void advise(String problem) {
    noted(Caveat.ofTestForm(problem));
  }

  RunResult run() {
    SharedProbes.install(World.HOOKS);
    LoaderPool.runToEnd(carrier);
    RunResult run = Objects.requireNonNullElseGet(result, this::abandoned);
    Reuse.onRunEnded(run.traceHash());
    return run;
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    noted(event);
  }

  @Override
  public void noted(TraceEvent event) {
    if (event instanceof Caveat
        || event instanceof Unexplored
        || event instanceof ApplicationFailure) {
      noted.add(event);
    }
  }

  private <E extends TraceEvent> Stream<E> all(Class<E> type) {
    return noted.stream().filter(type::isInstance).map(type::cast);
  }

  private RunNotes notes(Map<FaultKind, Integer> faults) {
    World world = startedWorld;

    return new RunNotes(
        true,
        world != null && !world.simulation().processes().isEmpty(),
        faults,
        evidence,
        all(Caveat.class).toList(),
        all(Unexplored.class).map(Unexplored::name).toList(),
        checkedPackages,
        all(ApplicationFailure.class).map(ApplicationFailure::name).toList());
  }

  private void simulate() {
    Simulation simulation = new Simulation(trial.seed(), trial.choices(), false);
    Story story = new Story(simulation);
    simulation.observe(Observer.both(story, this));
    trial.watch().accept(simulation);

    World world = new World(simulation, trial.faults(), recorderFactory.apply(simulation));
    startedWorld = world;
    Waits _ = Waits.of(world); // Its classes must not be loaded by a simulated thread.
    world.run(this::runMain);
    carrier.unexplored().forEach(gap -> simulation.observer().noted(new Unexplored(gap)));
    world.leftovers().report(Delegating.originOf(main));
    warn(world);
    checkedPackages = carrier.checkedPackages.stream().flatMap(it -> it.get().stream()).toList();
    evidence = world.evidence();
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
    String allDetails = thrown == null ? details : withFailureDetails(Stacks.of(thrown));
    Carrier.Failure failure = carrier.failure();
    RunResult.Verdict verdict =
        failure == null
            ? RunResult.Verdict.PASSED
            : message.isEmpty()
                ? RunResult.Verdict.skipped(allDetails, thrown)
                : RunResult.Verdict.failed(failure.ending(), message, allDetails, thrown);
    result =
        RunResult.of(
            simulation, verdict, story.account(message), notes(world.programFaults().counts()));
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

    // The stacks move into the report.
    boolean movesStacks = hangs(world) && !carrier.hasFailedEarly();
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

  /// Returns the result of a run that an interrupt or the watchdog for hangs has aborted. It has no
  /// trace, because the simulation thread may still be running.
  private RunResult abandoned() {
    Carrier.Failure failure = carrier.failure();
    String stacks = failure == null ? "" : failure.stacks();
    failureDetails = stacks.isEmpty() ? null : stacks;
    String why = failureMessage().isEmpty() ? "the run was interrupted" : failureMessage();
    World world = startedWorld;
    return new RunResult(
        trial.seed(),
        RunResult.Verdict.failed(Ending.STOPPED, why, stacks, thrown()),
        "",
        world == null ? 0 : world.simulation().queue().nowNanos(),
        world == null ? 0 : world.simulation().queue().executed(),
        List.of(),
        notes(world == null ? Collections.emptyMap() : world.programFaults().fired()),
        Collections.emptyMap());
  }
}
