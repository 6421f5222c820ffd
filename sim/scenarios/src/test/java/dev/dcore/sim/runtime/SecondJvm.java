package dev.dcore.sim.runtime;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.cluster.MembershipScenario;
import dev.dcore.sim.consensus.RaftScenario;
import dev.dcore.sim.product.ProductScenario;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The simulations that [SecondJvmTest] runs in both JVMs.
final class SecondJvm {
  private static final int MEMBERS = 50;
  private static final int REPLICAS = 5;
  private static final Duration SHORT_FAULTS = Duration.ofSeconds(6);

  private SecondJvm() {}

  /// @param arguments seeds
  public static void main(String[] arguments) {
    Arrays.stream(arguments)
        .map(Long::parseLong)
        .flatMap(seed -> lines(seed).stream())
        .forEach(System.out::println);
  }

  static List<String> lines(long seed) {
    List<String> lines = new ArrayList<>();
    lines.add(line(seed, MembershipScenario.run(MembershipScenario.Settings.of(seed, MEMBERS))));
    lines.add(line(seed, RaftScenario.run(RaftScenario.Settings.swarm(seed, REPLICAS))));
    lines.add(HostFacts.of(seed));
    if (Soak.ON) {
      lines.add(product(ProductScenario.Settings.swarm(seed, 3)));
    } else if (seed == 1) {
      lines.add(product(new ProductScenario.Settings(1, 3, SHORT_FAULTS.toNanos(), 0, true)));
    }
    return lines;
  }

  private static String product(ProductScenario.Settings settings) {
    return line(
        settings.seed(), new ProductScenario(settings, RunChoices.plain()).withPreemption().run());
  }

  private static String line(long seed, RunResult result) {
    return "seed " + seed + " " + result.traceHash() + " " + result.events();
  }
}
