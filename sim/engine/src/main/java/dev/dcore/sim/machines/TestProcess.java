package dev.dcore.sim.machines;

import dev.dcore.sim.files.Overlay;
import dev.dcore.sim.files.SimFiles;
import dev.dcore.sim.loading.ClassPath;
import dev.dcore.sim.loading.ReusableLoader;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Mistakes;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.jvm.Jvm;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

/// Gives a run's `main` what a process on a machine has: its own classes, JVM and files. A JUnit
/// test runs in it, so that nothing passes between its seeds, or to the real JVM. No fault strikes
/// it, and it is not restarted.
public final class TestProcess implements Jvm.Supervisor {
  /// JUnit has this configuration parameter in a run that only lists tests, and skips them all.
  public static final String LISTING = "dcore.listing";

  private static final int PID = 100;

  /// Executes a test, given the run's copy of its class.
  @FunctionalInterface
  public interface Body {
    void run(Class<?> type) throws Exception;
  }

  private final Carrier carrier;

  private TestProcess(Carrier carrier) {
    this.carrier = carrier;
  }

  /// Runs a test on the process's main thread, and waits for it. Call this at the start of a run.
  ///
  /// @param type the test's class, from `loader`
  public static void run(ReusableLoader loader, Class<?> type, Body test)
      throws InterruptedException {
    World world = World.current();
    Carrier carrier = world.carrier();
    Incarnation main = (Incarnation) carrier.mainHome();
    Overlay tree =
        new Overlay(
            world.simulation().queue(),
            world.spareDisk(),
            world.simulation().choices("world").of("main").of("disk"));
    world.loadSystemFiles(tree, main);

    Map<String, String> properties = new TreeMap<>();
    properties.put("java.class.path", ClassPath.of(type).text());
    properties.put("sun.java.command", type.getName());
    Map<String, String> environment = new TreeMap<>();
    environment.put("HOSTNAME", main.name());
    var command = new Jvm.Command(main.name(), PID, loader, properties, environment);
    Jvm jvm = new Jvm(carrier, main, command, new TestProcess(carrier));
    main.files = SimFiles.of(tree, World::caller);
    main.jvm = jvm;

    CountDownLatch ended = new CountDownLatch(1);
    jvm.start(
        () -> {
          carrier.testThread = carrier.running();
          try {
            loader.flushBeanInfo();
            test.run(type);
          } catch (Exception | Error e) {
            carrier.fail(e);
          }
          ended.countDown();
          return true;
        });
    ended.await();
  }

  /// Treats the exception of any of the test's threads as that of a pool's task, which is only a
  /// warning unless it is a programming error.
  public static void allowThreadsToThrow(World world) {
    allowsThreadsToThrow(world).set(true);
  }

  private static AtomicBoolean allowsThreadsToThrow(World world) {
    return world.shared(TestProcess.class, AtomicBoolean::new);
  }

  @Override
  public void onUncaught(String thread, Throwable thrown) {
    if (Thread.getDefaultUncaughtExceptionHandler() != null) {
      return;
    }
    boolean isOfPool = Objects.requireNonNull(carrier.running()).isOfPool;
    if ((isOfPool || allowsThreadsToThrow(World.current()).getPlain())
        && thrown instanceof Exception
        && !carrier.really(() -> Mistakes.isProgrammingError(thrown))) {
      String line = carrier.really(() -> Stacks.line(thrown.getStackTrace()));
      World.current()
          .warn(
              "%s fails, and nobody sees its exception: %s throws %s"
                  .formatted(
                      isOfPool ? "the task of a pool" : "a thread",
                      line,
                      thrown.getClass().getName()));
    } else {
      carrier.fail(thrown);
    }
  }

  @Override
  public void onExit(int status) {
    carrier.fail(
        "the test exits with status "
            + status
            + ": start code that calls System.exit with Simulated.machine");
  }
}
