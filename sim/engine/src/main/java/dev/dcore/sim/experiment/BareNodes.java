package dev.dcore.sim.experiment;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.IdentityFiles;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Starts simulated nodes for measuring the store or a user's service. The nodes are driven
/// directly by the simulator's event queue, without threads. The fault injection sites in the code
/// (buggify points) are disabled.
final class BareNodes {
  /// Time for the nodes to learn of each other.
  private static final long JOIN_NANOS = Duration.ofSeconds(5).toNanos();

  private BareNodes() {}

  static NodeId id(int index) {
    return new NodeId(0, index + 1L);
  }

  static Simulation start(
      long seed, int nodes, Consumer<Simulation> prepare, Consumer<SimProcess> configure) {
    Simulation simulation = new Simulation(seed, RunChoices.plain(), false);
    simulation.observe(
        new Observer() {
          @Override
          public void delivered(SimProcess node, Delivery delivery) {
            if (delivery instanceof Delivery.Failed(String reason)) {
              throw new AssertionError(node + " has stopped: " + reason);
            }
          }
        });
    prepare.accept(simulation);
    for (int index = 0; index < nodes; index++) {
      SimProcess node = simulation.add("measured", "n" + (index + 1), List.of("n1"));
      node.disk().load(IdentityFiles.of(id(index)));
      configure.accept(node);
      node.start();
    }
    simulation.runFor(JOIN_NANOS);
    return simulation;
  }

  /// Wraps a running simulation as the system to be measured.
  static Subject.RunningSystem asRunningSystem(
      Simulation simulation, Subject.Dispatcher dispatcher) {
    return new Subject.RunningSystem(
        simulation,
        simulation.processes(),
        dispatcher,
        (condition, deadlineNanos) -> {
          boolean _ = simulation.queue().runUntil(condition, deadlineNanos);
        });
  }
}
