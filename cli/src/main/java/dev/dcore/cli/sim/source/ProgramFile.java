package dev.dcore.cli.sim.source;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.sim.campaign.runner.ProgramTarget;
import dev.dcore.sim.campaign.runner.Target;
import dev.dcore.sim.loading.Delegating;
import dev.dcore.sim.loading.MainMethod;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A Java source file to run in the simulator: either a program with an ordinary `main`, or a JUnit
/// test with one `@Seeds` method. Each run initializes the file's classes afresh, so static fields
/// start from their initial values.
///
/// @param main the entry point. It only identifies the class to launch, since each run loads its
///   own copy of that class
public record ProgramFile(CompiledSource source, MainMethod main) implements SourceFile {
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
    return new ProgramFile(source, found.getFirst());
  }

  @Override
  public Target target() {
    return new ProgramTarget(source.name(), this::program);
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
