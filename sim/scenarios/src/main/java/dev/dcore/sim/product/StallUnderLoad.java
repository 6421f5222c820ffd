package dev.dcore.sim.product;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.base.Choice;
import dev.dcore.node.Node;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.overload.RecoveryChecker;
import dev.dcore.sim.overload.RetryingCallers;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.List;

/// The final phase of a [ProductRun] that is short of CPU. One replica stalls while impatient
/// callers write through another.
final class StallUnderLoad {
  /// About a third of what three nodes with a quarter of a core complete, since the scenario may
  /// have more replicas and other work.
  private static final int WRITES_PER_SECOND = 600;

  private static final byte[] KEY = "stall".getBytes(UTF_8);

  private StallUnderLoad() {}

  /// @throws AssertionError if the cluster does not recover
  static void check(Deployment deployment) throws InterruptedException {
    Simulation simulation = World.current().simulation();
    Choice random = simulation.choices("starvation").choice("stall");
    List<String> replicas = deployment.replicas();
    int victim = random.below(replicas.size());
    Node writer = deployment.incarnation(replicas.get((victim + 1) % replicas.size())).node();
    RetryingCallers callers =
        new RetryingCallers(
            () -> writer.keyValues().bytes().put(KEY, KEY), Duration.ofSeconds(2), 3, random);
    List<String> violations =
        RecoveryChecker.observe(simulation, callers::successes)
            .checkStall(
                List.of(deployment.process(replicas.get(victim))),
                Duration.ofSeconds(3),
                time -> callers.offer(WRITES_PER_SECOND, time));
    if (!violations.isEmpty() || callers.successes() == 0) {
      throw new AssertionError(
          String.join("; ", violations) + "; failed tries: " + callers.failures());
    }
  }
}
