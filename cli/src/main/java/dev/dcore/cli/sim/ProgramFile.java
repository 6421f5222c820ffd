package dev.dcore.cli.sim;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.loading.Delegating;
import dev.dcore.sim.loading.MainMethod;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.story.ApplicationFailure;
import dev.dcore.sim.story.Caveat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A Java source file to run in the simulator: either a program with an ordinary `main`, or a JUnit
/// test with one `@Seeds` method. Each run initializes the file's classes afresh, so static fields
/// start from their initial values.
///
/// @param main the entry point. It only identifies the class to launch, since each run loads its
///   own copy of that class
/// @param reusesClasses whether a run may reuse the loaded classes of earlier runs
record ProgramFile(CompiledSource source, MainMethod main, boolean reusesClasses)
    implements SourceFile {
  private static final String USUAL_CAUSES =
      "Usual causes are state that outlives a run, such as a real file, and values that the JVM"
          + " decides, such as free memory or the identity hash of an object from outside the run.";

  private static final String VERIFY_HINT =
      "Add --verify to compare the output and preemptions of every run, including the first.";
  private static final String NOT_REPRODUCED =
      "Two further runs agreed, so the cause is rare, or affects only a JVM's first run.";

  /// Finds the entry point. The file's classes are considered in this order:
  ///
  /// 1. A class with a `@Seeds` method. Any other `main` belongs to a process that the test starts.
  /// 2. The first class, and then the class named after the file, as with the `java` launcher.
  /// 3. Any other top-level class.
  ///
  /// [MainMethod#orSeeded] chooses the method within the class.
  ///
  /// @return the program, or null if the file has no entry point
  static @Nullable ProgramFile find(CompiledSource source)
      throws CommandFailed, ClassNotFoundException {
    List<Class<?>> topLevel =
        source.types(source.loader(() -> {})).stream()
            .filter(each -> each.getEnclosingClass() == null)
            .toList();
    Stream<Class<?>> namedAfterFile =
        topLevel.stream().filter(each -> source.name().equals(each.getSimpleName() + ".java"));
    List<MainMethod> tests =
        topLevel.stream().flatMap(each -> MainMethod.seeded(each).stream()).toList();
    Stream<Class<?>> candidates =
        tests.isEmpty()
            ? Stream.of(topLevel.stream().limit(1), namedAfterFile, topLevel.stream())
                .flatMap(types -> types)
            : Stream.of(tests.getFirst().type());
    List<MainMethod> found =
        candidates
            .flatMap(each -> MainMethod.of(each).stream())
            .findFirst()
            .map(List::of)
            .orElse(tests);
    if (found.isEmpty()) {
      return null;
    }
    String problem =
        found.size() > 1
            ? "it has several methods with @Seeds, so add a main that calls one of them"
            : found.getFirst().obstacle();
    if (!problem.isEmpty()) {
      throw new CommandFailed(source.name() + " cannot be launched: " + problem);
    }
    return new ProgramFile(source, found.getFirst(), Reuse.isOn());
  }

  @Override
  public SourceFile withoutReuse() {
    return new ProgramFile(source, main, false);
  }

  @Override
  public Running prepare(Trial trial, Preemption preemption) {
    return new Launch(trial, preemption);
  }

  /// One run of the program. When the run ends, the `finished` flag stops any loops that the
  /// program is still executing. An interrupt would not do, because the program may use interrupts
  /// for its own purposes.
  private final class Launch implements Running, Observer {
    private final Trial trial;
    private final Preemption preemption;
    private final Queue<String> applicationFailures = new ConcurrentLinkedQueue<>();
    private final Queue<String> warnings = new ConcurrentLinkedQueue<>();
    private volatile Thread worker = Thread.currentThread();
    private volatile @Nullable Simulation simulation;
    private volatile boolean finished;

    /// Whether the user's code has run since [#isSimulatorBusy] was last called. Two threads update
    /// this flag without a lock. That is harmless, because a lost update only delays the detection
    /// of a stalled run.
    private volatile boolean userCodeRan;

    Launch(Trial trial, Preemption preemption) {
      this.trial = trial;
      this.preemption = preemption;
    }

    @Override
    public FileRun run() {
      Trial watched =
          new Trial(
              trial.seed(),
              trial.nodes(),
              trial.faults(),
              trial.choices(),
              trial.watch().andThen(this::begin));
      try {
        Supplier<Simulated.Outcome> attempt =
            () -> Simulated.attempt(watched, program(trial.seed(), preemption, this::check));
        Simulated.Outcome outcome = reusesClasses ? attempt.get() : Reuse.onFreshClasses(attempt);
        return new FileRun(
            trial.seed(),
            outcome.why().isEmpty() ? null : outcome.why(),
            outcome.details(),
            false,
            outcome.traceHash(),
            outcome.nanos(),
            outcome.faults(),
            List.copyOf(applicationFailures),
            List.copyOf(warnings),
            outcome.lately(),
            Map.of());
      } finally {
        finished = true;
      }
    }

    private void begin(Simulation activeSimulation) {
      worker = Thread.currentThread();
      simulation = activeSimulation;
      activeSimulation.observe(Observer.both(activeSimulation.observer(), this));
    }

    @Override
    public void traced(SimProcess process, TraceEvent event) {
      if (event instanceof ApplicationFailure(String message)) {
        applicationFailures.add(message);
      }
    }

    @Override
    public void noted(TraceEvent event) {
      if (event instanceof Caveat(String message)) {
        warnings.add(message);
      } else if (event instanceof ApplicationFailure(String message)) {
        applicationFailures.add(message);
      }
    }

    // Called from the user's instrumented code. It records that the code is running, and aborts it
    // if the run has ended.
    private void check() {
      if (finished) {
        throw new LoopGuard.Stopped();
      }
      if (!userCodeRan) {
        userCodeRan = true;
      }
    }

    @Override
    public long virtualNanos() {
      Simulation activeSimulation = simulation;
      return activeSimulation == null ? 0 : activeSimulation.queue().nowNanos();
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

  private Simulated.Program program(long seed, Preemption preemption, Runnable check) {
    return new IsolatedProgram(source.forMain(preemption, check), preemption, seed);
  }

  /// Launches the program from the run's own copy of its classes.
  private final class IsolatedProgram implements Simulated.Program, Delegating {
    private final Supplier<ClassLoader> classes;
    private final Preemption preemption;
    private final long seed;
    private volatile Class<?> type = main.type();

    IsolatedProgram(Supplier<ClassLoader> classes, Preemption preemption, long seed) {
      this.classes = classes;
      this.preemption = preemption;
      this.seed = seed;
    }

    @Override
    public void run() throws Exception {
      ClassLoader loader = classes.get();
      type = loader.loadClass(main.type().getName());
      Thread.currentThread().setContextClassLoader(loader);
      Simulated.preempt(preemption);
      MainMethod.orSeeded(type).orElseThrow().launch(seed);
    }

    @Override
    public Class<?> target() {
      return type;
    }
  }

  @Override
  public boolean mayBeNondeterministic() {
    return false; // Reports no known source of nondeterminism.
  }

  /// Explains why two runs of one seed differed, by running the seed twice more.
  /// `observedDifference` describes where the original runs diverged, or is null if that is
  /// unknown.
  @Override
  public String difference(FilePlan plan, long seed, @Nullable String observedDifference) {
    String firstDifference =
        Simulated.verify(() -> plan.trial(seed), () -> program(seed, plan.preemption(), () -> {}));
    return firstDifference.isEmpty()
        ? String.join(
            " ",
            observedDifference == null ? VERIFY_HINT : observedDifference,
            NOT_REPRODUCED,
            USUAL_CAUSES)
        : Character.toUpperCase(firstDifference.charAt(0))
            + firstDifference.substring(1)
            + " "
            + USUAL_CAUSES;
  }

  @Override
  public String statements(String trial, Preemption preemption) {
    return """
    var trial =
            %s;
        dev.dcore.sim.program.Simulated.Program main =
            () -> {
              dev.dcore.sim.program.Simulated.preempt(%s.%s);
              dev.dcore.sim.program.Simulated.launch("%s");
            };
        assertEquals("", dev.dcore.sim.program.Simulated.attempt(trial, main).why());\
    """
        .formatted(trial, Preemption.class.getName(), preemption.name(), main.type().getName());
  }

  @Override
  public String packageName() {
    return main.type().getPackageName();
  }
}
