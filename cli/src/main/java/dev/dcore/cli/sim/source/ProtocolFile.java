package dev.dcore.cli.sim.source;

import dev.dcore.cli.applications.Protocols;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.base.Ending;
import dev.dcore.sim.campaign.runner.RunStopped;
import dev.dcore.sim.campaign.runner.Target;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.check.Effort;
import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.check.SearchProgress;
import dev.dcore.sim.loading.Delegating;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.ModelCheck;
import dev.dcore.sim.service.RunFailed;
import dev.dcore.sim.service.SimulatedCluster;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.service.TrialScope;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A user's Java source file that defines a protocol for the simulator. Its entry point is a method
/// `static void simulate(Trial trial)`.
///
/// @param parameters the values of `--vary`, by name
public record ProtocolFile(CompiledSource source, Method simulate, Map<String, String> parameters)
    implements SourceFile, Target {
  public static final String SIGNATURE = "static void simulate(Trial trial)";

  private static final String BOUNDS = "BOUNDS";

  /// Looks for the `simulate` method in the compiled classes.
  ///
  /// @return null if no class has the method
  /// @throws CommandFailed if several classes have it
  static @Nullable ProtocolFile find(CompiledSource source)
      throws CommandFailed, ClassNotFoundException {
    List<Method> found =
        Protocols.simulateMethods(source.types(source.loader(ProtocolFile::stopIfInterrupted)));
    if (found.isEmpty()) {
      return null;
    }
    if (found.size() > 1) {
      List<String> types =
          found.stream().map(method -> method.getDeclaringClass().getSimpleName()).toList();
      throw new CommandFailed(
          source.name()
              + " has more than one method `"
              + SIGNATURE
              + "`, in "
              + String.join(" and ", types)
              + ": keep one");
    }
    found.getFirst().setAccessible(true);
    return new ProtocolFile(source, found.getFirst(), Map.of());
  }

  public ProtocolFile with(Map<String, String> values) {
    return new ProtocolFile(source, simulate, values);
  }

  private static void stopIfInterrupted() {
    if (Thread.currentThread().isInterrupted()) {
      throw new RunStopped();
    }
  }

  /// Returns the file's bounds for model checking, or the defaults if it declares none.
  public Bounds bounds() throws CommandFailed {
    try {
      Field field = simulate.getDeclaringClass().getDeclaredField(BOUNDS);
      field.setAccessible(true);
      if (Modifier.isStatic(field.getModifiers())
          && field.get(null) instanceof Bounds declaredBounds) {
        return declaredBounds;
      }
      throw new CommandFailed(
          source.name() + " must declare " + BOUNDS + " as `static final Bounds " + BOUNDS + "`");
    } catch (NoSuchFieldException _) {
      return Bounds.DEFAULT;
    } catch (ExceptionInInitializerError e) {
      throw new CommandFailed(describeFailure(e), e);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Model-checks the protocol within the bounds.
  ///
  /// @throws CommandFailed if `simulate` throws, or does something that cannot be model-checked
  public CheckResult check(Bounds bounds, Effort effort, Consumer<SearchProgress> progress)
      throws CommandFailed {
    try {
      return ModelCheck.run(bounds, effort, progress, new SimulateInvoker(simulate));
    } catch (NotCheckable e) {
      String line = source.line(e.getStackTrace());
      throw new CommandFailed((line.isEmpty() ? source.name() : line) + ": " + e.getMessage(), e);
    } catch (UserCodeException e) {
      throw new CommandFailed(describeFailure(e), e);
    }
  }

  /// Lets the model checker call the user's `simulate` method.
  private record SimulateInvoker(Method simulate) implements Consumer<Trial>, Delegating {
    @Override
    public Class<?> target() {
      return simulate.getDeclaringClass();
    }

    @Override
    public void accept(Trial trial) {
      try {
        simulate.invoke(null, trial);
      } catch (InvocationTargetException e) {
        throw e.getCause() instanceof NotCheckable notCheckable
            ? notCheckable
            : new UserCodeException(e);
      } catch (IllegalAccessException | ExceptionInInitializerError e) {
        throw new UserCodeException(e);
      }
    }
  }

  /// Wraps an exception from the user's file, to distinguish it from a failure of the checker.
  private static final class UserCodeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UserCodeException(Throwable cause) {
      super(cause);
    }
  }

  @Override
  public Target target() {
    return this;
  }

  @Override
  public String name() {
    return source.name();
  }

  @Override
  public String line(StackTraceElement... stack) {
    return source.line(stack);
  }

  @Override
  public boolean mayBeNondeterministic() {
    return !Suspects.find(source.classes()).isEmpty();
  }

  @Override
  public String difference(TargetPlan plan, long seed, @Nullable String observedDifference) {
    return Suspects.describe(source.classes());
  }

  @Override
  public String statements(String trial, Preemption preemption) throws CommandFailed {
    Class<?> type = simulate.getDeclaringClass();
    if (source.isCompact(type)
        || Modifier.isPrivate(type.getModifiers() | simulate.getModifiers())) {
      throw new CommandFailed(
          "a test cannot call the method simulate of "
              + source.name()
              + ": put it into a class that is not private");
    }
    String values =
        parameters.entrySet().stream()
            .map(
                it ->
                    "java.util.Map.entry("
                        + literal(it.getKey())
                        + ", "
                        + literal(it.getValue())
                        + ")")
            .collect(Collectors.joining(", "));
    String with =
        values.isEmpty() ? "" : "\n            .with(java.util.Map.ofEntries(" + values + "))";
    return type.getCanonicalName() + ".simulate(\n        " + trial + with + ");";
  }

  private static String literal(String text) {
    return '"' + ShownText.of(text).replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  @Override
  public String packageName() {
    return simulate.getDeclaringClass().getPackageName();
  }

  @Override
  public RunResult run(Trial trial, Preemption preemption, Function<Running, RunResult> limit) {
    return limit.apply(prepare(trial));
  }

  private Running prepare(Trial trial) {
    Thread caller = Thread.currentThread();
    return new Running() {
      @Override
      public RunResult run() {
        return ProtocolFile.this.run(trial);
      }

      @Override
      public long virtualNanos() {
        SimulatedCluster cluster = trial.cluster();
        return cluster == null ? 0 : cluster.nowNanos();
      }

      @Override
      public boolean isSimulatorBusy() {
        SimulatedCluster cluster = trial.cluster();
        // Virtual time stands still while the simulator checks the run. The user's code is not to
        // blame for that stall.
        return cluster != null && cluster.judging();
      }

      @Override
      public Thread worker() {
        return caller;
      }
    };
  }

  private RunResult run(Trial trial) {
    RunResult run = new TrialScope(trial).run(_ -> invoke(trial.with(parameters)), this::judge);
    return run.ending() == Ending.PASSED && trial.cluster() == null
        ? run.failed(Ending.VIOLATION, "simulate starts no cluster: it needs trial.start(…)", "")
        : run;
  }

  private void invoke(Trial trial) throws Throwable {
    try {
      simulate.invoke(null, trial);
    } catch (InvocationTargetException e) {
      throw Objects.requireNonNullElse(e.getCause(), e);
    }
  }

  private RunResult.Verdict judge(Throwable thrown) {
    Throwable cause = thrown instanceof RunFailed ? thrown.getCause() : thrown;
    return RunResult.Verdict.violation(describeFailure(thrown), cause);
  }

  private String describeFailure(Throwable thrown) {
    if (thrown instanceof RunFailed failed && failed.getCause() == null) {
      return failed.why();
    }
    Throwable cause = thrown;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    String where = source.line(cause.getStackTrace());
    return (where.isEmpty() ? "" : where + ": ") + cause;
  }
}
