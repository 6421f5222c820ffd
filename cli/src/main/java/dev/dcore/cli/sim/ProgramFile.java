package dev.dcore.cli.sim;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.story.ApplicationFailure;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A Java source with an ordinary `main`, in any form that `java Shop.java` launches (JEP 512).
/// Each run loads its classes afresh, so static fields start from their initial values.
///
/// @param type the class that is launched; it is never initialized, and runs have their own
record ProgramFile(CompiledSource source, Class<?> type, Method main) implements SourceFile {
  private static final String USUAL_CAUSES =
      "Usual causes are identity hashes, which order a HashMap or HashSet whose keys are enums or"
          + " have no hashCode, and state that outlives a run, such as a real file.";

  /// As the launcher, prefers the file's first class, and then the one with the file's name.
  ///
  /// @return null when no class has a `main`
  static @Nullable ProgramFile find(CompiledSource source)
      throws CommandFailed, ClassNotFoundException {
    List<Class<?>> all =
        source.types(source.loader(() -> {})).stream()
            .filter(each -> each.getEnclosingClass() == null)
            .toList();
    Stream<Class<?>> named =
        all.stream().filter(each -> source.name().equals(each.getSimpleName() + ".java"));
    Optional<ProgramFile> found =
        Stream.of(all.stream().limit(1), named, all.stream())
            .flatMap(types -> types)
            .flatMap(each -> main(each).map(main -> new ProgramFile(source, each, main)).stream())
            .findFirst();
    if (found.isPresent() && !found.get().isStatic() && !isInstantiable(found.get().type)) {
      throw new CommandFailed(
          source.name()
              + " cannot be launched: make main static, or give "
              + found.get().type.getSimpleName()
              + " a constructor without parameters that is not private");
    }
    return found.orElse(null);
  }

  /// Declared or inherited; one with arguments comes first.
  private static Optional<Method> main(Class<?> type) {
    Stream<Method> declared =
        Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
            .flatMap(each -> Stream.of(each.getDeclaredMethods()));
    List<Method> all =
        Stream.concat(declared, Stream.of(type.getMethods()))
            .filter(each -> each.getName().equals("main") && each.getReturnType() == void.class)
            .filter(each -> !Modifier.isPrivate(each.getModifiers()))
            .toList();
    return all.stream()
        .filter(each -> Arrays.equals(each.getParameterTypes(), new Class<?>[] {String[].class}))
        .findFirst()
        .or(() -> all.stream().filter(each -> each.getParameterCount() == 0).findFirst());
  }

  private static boolean isInstantiable(Class<?> type) {
    return !Modifier.isAbstract(type.getModifiers())
        && Stream.of(type.getDeclaredConstructors())
            .anyMatch(
                each -> each.getParameterCount() == 0 && !Modifier.isPrivate(each.getModifiers()));
  }

  private boolean isStatic() {
    return Modifier.isStatic(main.getModifiers());
  }

  @Override
  public Running prepare(Trial trial) {
    return new Launch(trial);
  }

  /// A program may interrupt its own threads, so a flag stops its loops.
  private final class Launch implements Running, Observer {
    private final Trial trial;
    private final Queue<String> applicationFailures = new ConcurrentLinkedQueue<>();
    private volatile Thread worker = Thread.currentThread();
    private volatile @Nullable Simulation simulation;
    private volatile boolean over;

    /// Whether the file's code has run lately. A lost update only delays the verdict.
    private volatile boolean ran;

    Launch(Trial trial) {
      this.trial = trial;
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
        Simulated.Outcome outcome = Simulated.attempt(watched, program(this::check));
        return new FileRun(
            trial.seed(),
            outcome.why(),
            outcome.details(),
            false,
            outcome.traceHash(),
            outcome.nanos(),
            outcome.faults(),
            List.copyOf(applicationFailures),
            outcome.lately(),
            Map.of());
      } finally {
        over = true;
      }
    }

    private void begin(Simulation begun) {
      worker = Thread.currentThread();
      simulation = begun;
      begun.observe(Observer.both(begun.observer(), this));
    }

    @Override
    public void traced(SimProcess process, TraceEvent event) {
      if (event instanceof ApplicationFailure(String words)) {
        applicationFailures.add(words);
      }
    }

    private void check() {
      if (over) {
        throw new LoopGuard.Stopped();
      }
      if (!ran) {
        ran = true;
      }
    }

    @Override
    public long virtualNanos() {
      Simulation begun = simulation;
      return begun == null ? 0 : begun.queue().nowNanos();
    }

    /// The first run loads the classes of a whole node, which takes seconds.
    @Override
    public boolean isExcused() {
      boolean excused = !ran;
      ran = false;
      return excused;
    }

    @Override
    public Thread worker() {
      return worker;
    }
  }

  private Simulated.Program program(Runnable check) {
    ClassLoader loader = source.loader(check);
    return () -> {
      Thread.currentThread().setContextClassLoader(loader);
      try {
        launch(Class.forName(type.getName(), true, loader));
      } catch (Exception | Error e) {
        throw e;
      } catch (Throwable e) {
        throw new UndeclaredThrowableException(e);
      }
    };
  }

  /// With method handles: reflection may call through native code, below which no thread can block.
  private void launch(Class<?> fresh) throws Throwable {
    Method method = main(fresh).orElseThrow();
    method.setAccessible(true);
    MethodHandle call = MethodHandles.lookup().unreflect(method).asFixedArity();
    if (!isStatic()) {
      Constructor<?> constructor = fresh.getDeclaredConstructor();
      constructor.setAccessible(true);
      call = call.bindTo(MethodHandles.lookup().unreflectConstructor(constructor).invoke());
    }
    if (method.getParameterCount() == 0) {
      call.invoke();
    } else {
      call.invoke(new String[0]);
    }
  }

  @Override
  public boolean isSuspect() {
    return false;
  }

  @Override
  public String difference(Supplier<Trial> trials) {
    String first = Simulated.verify(trials, () -> program(() -> {}));
    return first.isEmpty()
        ? USUAL_CAUSES
        : Character.toUpperCase(first.charAt(0)) + first.substring(1) + " " + USUAL_CAUSES;
  }

  @Override
  public String statements(String trial) {
    return """
    var trial =
            %s;
        dev.dcore.sim.program.Simulated.Program main =
            () -> %s;
        assertEquals("", dev.dcore.sim.program.Simulated.attempt(trial, main).why());\
    """
        .formatted(trial, call());
  }

  private String call() {
    boolean words = main.getParameterCount() > 0;
    boolean direct =
        !source.isCompact(type) && !List.of(main.getExceptionTypes()).contains(Throwable.class);
    if (direct) {
      String target = isStatic() ? type.getSimpleName() : "new " + type.getSimpleName() + "()";
      return target + ".main(" + (words ? "new String[0]" : "") + ")";
    }
    String named = "Class.forName(\"" + type.getName() + "\")";
    return "%s\n            .getDeclaredMethod(\"main\"%s)\n            .invoke(%s%s)"
        .formatted(
            named,
            words ? ", String[].class" : "",
            isStatic() ? "null" : named + ".getDeclaredConstructor().newInstance()",
            words ? ", (Object) new String[0]" : "");
  }

  @Override
  public String packageName() {
    return type.getPackageName();
  }
}
