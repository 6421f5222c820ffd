package dev.dcore.bench.simulator;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.Dcore;
import dev.dcore.sim.product.ProductScenario;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Measures the speed of `dcore sim cluster --no-swarm` in a child JVM. The child is warmed up
/// first, because a long test campaign runs most of its seeds after JIT compilation has finished.
///
/// This is also the child's main class: it reads a seed, runs it, and answers with the number of
/// virtual seconds simulated.
public final class WarmSimulator {
  static final Figure FIGURE = new Figure("simulator, cluster of 3 nodes", "virtual s/CPU s");

  private static final int ROUNDS = 3;

  /// Every round runs the same seeds, so differences between rounds come from the machine.
  private static final int SEEDS = 5;

  private static final Duration WARM_UP = Duration.ofSeconds(40);
  private static final Duration RUN_MAX = Duration.ofMinutes(2);

  /// The JVM flags that let the simulator attach its Java agent. They must be added here, because
  /// the `dcore` launcher passes them to the `sim` command but not to `bench`.
  private static final List<String> ATTACH =
      List.of("-XX:+EnableDynamicAgentLoading", "-Djdk.attach.allowAttachSelf=true");

  private WarmSimulator() {}

  static Row row(Dcore dcore, Extent extent) throws InterruptedException {
    List<String> flags = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
    flags.addAll(ATTACH);
    List<String> command =
        dcore.jvm(flags, dcore.classPath(), WarmSimulator.class.getName(), List.of());
    try (Child jvm = Child.start("the simulator", command, dcore.scratch().resolve("sim.out"))) {
      long warmUpEnd = System.nanoTime() + extent.time(WARM_UP).toNanos();
      for (int seed = 0; System.nanoTime() - warmUpEnd < 0; seed++) {
        double _ = virtualSeconds(jvm, 1 + seed % SEEDS);
      }
      int seeds = extent.rounds(SEEDS);
      return Row.of(FIGURE, Samples.times(extent.rounds(ROUNDS), () -> speed(jvm, seeds)));
    } catch (TestbedFailed e) {
      return Row.of(FIGURE, Samples.failed(e));
    }
  }

  /// Returns virtual seconds per CPU second. The CPU time includes JIT compilation and garbage
  /// collection.
  private static double speed(Child jvm, int seeds) throws TestbedFailed, InterruptedException {
    double cpuSecondsAtStart = Machine.cpuSeconds(jvm.pid());
    double virtual = 0;
    for (int seed = 1; seed <= seeds; seed++) {
      virtual += virtualSeconds(jvm, seed);
    }
    return virtual / (Machine.cpuSeconds(jvm.pid()) - cpuSecondsAtStart);
  }

  private static double virtualSeconds(Child jvm, int seed)
      throws TestbedFailed, InterruptedException {
    return Double.parseDouble(jvm.ask(String.valueOf(seed), RUN_MAX));
  }

  public static void main(String[] arguments) {
    Child.serve(seed -> answer(Long.parseLong(seed)));
  }

  private static String answer(long seed) {
    ProductScenario.Settings settings =
        ProductScenario.Settings.of(seed, ProductScenario.NODES_MIN);
    RunResult result = new ProductScenario(settings, RunChoices.plain()).withPreemption().run();
    return result.passed()
        ? String.valueOf(result.seconds())
        : "error: `./dcore sim cluster --no-swarm --seed " + seed + "` fails";
  }
}
