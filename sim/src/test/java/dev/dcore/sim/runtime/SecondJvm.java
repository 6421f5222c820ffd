package dev.dcore.sim.runtime;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.cluster.MembershipScenario;
import dev.dcore.sim.consensus.RaftScenario;
import dev.dcore.sim.product.ProductScenario;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/// What [SecondJvmTest] runs in both JVMs.
final class SecondJvm {
  private static final int MEMBERS = 50;
  private static final int REPLICAS = 5;

  private SecondJvm() {}

  /// @param arguments seeds
  public static void main(String[] arguments) {
    Arrays.stream(arguments)
        .map(Long::parseLong)
        .flatMap(seed -> lines(seed).stream())
        .forEach(System.out::println);
  }

  static List<String> lines(long seed) {
    return List.of(
        line(seed, MembershipScenario.run(MembershipScenario.Settings.of(seed, MEMBERS))),
        line(seed, RaftScenario.run(RaftScenario.Settings.swarm(seed, REPLICAS))),
        line(seed, new ProductScenario(product(seed), RunChoices.plain()).run()));
  }

  private static ProductScenario.Settings product(long seed) {
    return Soak.ON
        ? ProductScenario.Settings.swarm(seed, 3)
        : new ProductScenario.Settings(seed, 3, Duration.ofSeconds(6).toNanos(), 0, true);
  }

  private static String line(long seed, ScenarioResult result) {
    return result.scenario() + " seed " + seed + " " + result.traceHash() + " " + result.events();
  }
}
