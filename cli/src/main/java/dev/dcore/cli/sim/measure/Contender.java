package dev.dcore.cli.sim.measure;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.sim.lessons.Lessons;
import dev.dcore.cli.sim.lessons.Starter;
import dev.dcore.cli.sim.source.CompiledSource;
import dev.dcore.cli.sim.source.SourceFile;
import dev.dcore.sim.base.Ending;
import dev.dcore.sim.campaign.runner.RunLimit;
import dev.dcore.sim.campaign.runner.RunStopped;
import dev.dcore.sim.campaign.runner.Target;
import dev.dcore.sim.experiment.Experiment;
import dev.dcore.sim.experiment.LoadResult;
import dev.dcore.sim.experiment.Staleness;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One of the protocols that `dcore sim measure` compares: either the built-in Raft store, or a
/// user's source file with a `measure` method. Thread-safe.
final class Contender {
  private static final String STORE = "raft";
  private static final String SIGNATURE = "static void measure(Experiment experiment)";

  /// How long virtual time may stall before a run counts as stuck. It is generous because checking
  /// a long history for linearizability takes seconds of real time.
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(20);

  private final String name;
  private final @Nullable CompiledSource source;
  private final Consumer<Experiment> measure;

  /// The threads that execute runs. Only an interrupt of these threads means that [RunLimit] is
  /// stopping the run; user code may interrupt other threads for its own reasons.
  private final Set<Thread> workers = ConcurrentHashMap.newKeySet();

  /// The result of one run.
  ///
  /// @param figures the measurements, or null if the run failed
  /// @param staleness null unless the variant allows stale reads
  /// @param why the reason for the failure, or an empty string if the run passed
  /// @param timedOut whether [RunLimit] had to stop the run
  record Run(
      long seed,
      @Nullable LoadResult figures,
      @Nullable Staleness staleness,
      String why,
      boolean timedOut) {}

  private Contender(String name, @Nullable CompiledSource source) throws CommandFailed {
    this.name = name;
    this.source = source;
    this.measure = source == null ? Experiment::store : findMeasureMethod(source);
  }

  /// Loads the protocol that the user named on the command line.
  ///
  /// @param argument `raft` or a file name. If the file does not exist, the `sim new` template of
  ///   that name is used
  static Contender of(String argument, List<Path> libraries) throws CommandFailed {
    if (argument.equalsIgnoreCase(STORE)) {
      return new Contender(STORE, null);
    }
    String stem = argument.replaceFirst("\\.java$", "");
    for (Starter starter : Starter.ALL) {
      boolean matchesTemplate =
          stem.equalsIgnoreCase(starter.type()) || stem.equals(starter.word());
      if (matchesTemplate
          && !Files.exists(Path.of(argument))
          && !Files.exists(Path.of(stem + ".java"))) {
        System.err.println(
            "dcore: there is no file "
                + argument
                + "; using the protocol of `sim new --from "
                + starter.word()
                + "`");
        return new Contender(
            argument, Lessons.load(starter.type() + ".java", starter.source()).source());
      }
    }
    return new Contender(
        argument, CompiledSource.of(SourceFile.find(Path.of(argument)), libraries));
  }

  private Consumer<Experiment> findMeasureMethod(CompiledSource compiled) throws CommandFailed {
    List<Method> found;
    try {
      found =
          compiled.types(compiled.loader(this::stopIfInterrupted)).stream()
              .flatMap(type -> Stream.of(type.getDeclaredMethods()))
              .filter(method -> method.getName().equals("measure"))
              .filter(
                  method -> List.of(method.getParameterTypes()).equals(List.of(Experiment.class)))
              .filter(method -> Modifier.isStatic(method.getModifiers()))
              .toList();
    } catch (ClassNotFoundException | LinkageError e) {
      throw new CommandFailed(name + " cannot be loaded: " + e, e);
    }
    if (found.size() != 1) {
      throw new CommandFailed(
          name
              + " needs one method `"
              + SIGNATURE
              + "`; `dcore sim new --from chain` writes an example");
    }
    found.getFirst().setAccessible(true);
    return experiment -> call(found.getFirst(), experiment);
  }

  private void call(Method method, Experiment experiment) {
    try {
      method.invoke(null, experiment);
    } catch (InvocationTargetException | IllegalAccessException | ExceptionInInitializerError e) {
      throw new IllegalArgumentException(describeFailure(e), e);
    }
  }

  private void stopIfInterrupted() {
    Thread current = Thread.currentThread();
    if (current.isInterrupted() && workers.contains(current)) {
      throw new RunStopped();
    }
  }

  String name() {
    return name;
  }

  /// Creates an experiment for one combination of parameter values, and has the protocol's
  /// `measure` method set it up.
  ///
  /// @throws IllegalArgumentException with a message for the user, if `measure` rejects the variant
  Experiment declare(Variant variant) {
    Experiment experiment = new Experiment(variant.setup().placement().size(), variant.values());
    measure.accept(experiment);
    return experiment;
  }

  /// Simulates the protocol once with this seed.
  ///
  /// @param timeout the limit on the run's real time. It applies only to a source file, not to the
  ///   built-in store
  Run run(Variant variant, long seed, Duration timeout) {
    Attempt attempt = new Attempt(variant, seed);
    workers.add(Thread.currentThread());
    RunResult outcome =
        source == null
            ? attempt.run()
            : RunLimit.once(source::line, attempt, timeout, STALL_TIMEOUT);
    return new Run(
        seed,
        outcome.passed() ? attempt.figures : null,
        attempt.staleness,
        outcome.violation(),
        outcome.timedOut());
  }

  private final class Attempt implements Target.Running {
    private final Variant variant;
    private final long seed;
    private volatile Thread worker = Thread.currentThread();
    private volatile @Nullable Simulation simulation;
    private @Nullable LoadResult figures;
    private @Nullable Staleness staleness;

    Attempt(Variant variant, long seed) {
      this.variant = variant;
      this.seed = seed;
    }

    @Override
    public RunResult run() {
      try {
        Experiment experiment = declare(variant);
        figures =
            variant.allowsStale()
                ? LoadResult.takeStale(
                    experiment, variant.setup(), seed, this::begin, it -> staleness = it)
                : LoadResult.take(experiment, variant.setup(), seed, this::begin);
        return RunResult.of(seed, RunResult.Verdict.PASSED);
      } catch (RuntimeException | AssertionError | RunStopped | StackOverflowError e) {
        return RunResult.of(
            seed, RunResult.Verdict.failed(Ending.VIOLATION, describeFailure(e), "", e));
      }
    }

    private void begin(Simulation startedSimulation) {
      worker = Thread.currentThread();
      simulation = startedSimulation;
    }

    @Override
    public long virtualNanos() {
      Simulation startedSimulation = simulation;
      return startedSimulation == null ? 0 : startedSimulation.queue().nowNanos();
    }

    @Override
    public boolean isSimulatorBusy() {
      return false; // A stall of virtual time is never attributed to the simulator.
    }

    @Override
    public Thread worker() {
      return worker;
    }
  }

  /// Describes a failure. If the exception came from the user's code, the description starts with
  /// the source line and the exception's class. The class is omitted for an
  /// `IllegalArgumentException`, whose message is already written for the user.
  private String describeFailure(Throwable thrown) {
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      String line = source == null ? "" : source.line(cause.getStackTrace());
      if (!line.isEmpty()) {
        return line + ": " + (cause instanceof IllegalArgumentException ? message(cause) : cause);
      }
    }
    return message(thrown);
  }

  private static String message(Throwable thrown) {
    return thrown.getMessage() == null ? thrown.toString() : thrown.getMessage();
  }
}
