package dev.dcore.testbed.process;

import dev.dcore.sim.program.Simulated;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/// Runs the race detector on dcore's own classes, which it skips by default. Its options apply to a
/// whole JVM, so each check forks one. Only that JVM needs the simulator on its class path.
public final class RaceCheck {
  private static final String FLAGS =
      "-ea -Xmx2g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m"
          + " -XX:+EnableDynamicAgentLoading -Djdk.attach.allowAttachSelf=true"
          + " -Ddcore.races=fail -Ddcore.races.packages="
          + "dev.dcore.node,dev.dcore.io,dev.dcore.spring,dev.dcore.jackson,dev.dcore.vertx";

  private RaceCheck() {}

  /// Runs a main class as a simulated process, once for each seed. It must exit by itself.
  public static void simulate(Path checkout, Class<?> main, long firstSeed, int seeds)
      throws TestbedFailed {
    fork(
        checkout.resolve("sim/engine/target/classes"),
        Runs.class.getName(),
        main.getName(),
        String.valueOf(firstSeed),
        String.valueOf(seeds));
  }

  /// Runs `java` with the detector's options.
  ///
  /// @param classes added to this JVM's class path
  /// @throws AssertionError with the JVM's output, if it fails
  public static void fork(Path classes, String... arguments) throws TestbedFailed {
    List<String> command = new ArrayList<>(List.of(Child.ofJdk("java")));
    command.addAll(List.of(FLAGS.split(" ")));
    command.add("-cp");
    command.add(classes + File.pathSeparator + System.getProperty("java.class.path"));
    command.addAll(List.of(arguments));
    Child.Ended ended = Child.run(Duration.ofMinutes(9), command, 1, "");
    if (ended.code() != 0) {
      throw new AssertionError(ended.out() + ended.errors());
    }
  }

  /// Makes the call on four threads. It uses no pool, whose synchronization would order them.
  public static void concurrently(Callable<?> call) throws Exception {
    var tasks = Stream.generate(() -> new FutureTask<>(call)).limit(4).toList();
    tasks.forEach(Thread::startVirtualThread);
    for (Future<?> each : tasks) {
      var _ = each.get();
    }
  }

  static final class Runs {
    private Runs() {}

    static void main(String[] words) throws ClassNotFoundException {
      Class<?> main = Class.forName(words[0], false, Runs.class.getClassLoader());
      for (int i = 0; i < Integer.parseInt(words[2]); i++) {
        Simulated.run(
            Long.parseLong(words[1]) + i,
            () -> {
              Simulated.heal();
              Simulated.machine("host").start(main).awaitExit();
            });
      }
    }
  }
}
