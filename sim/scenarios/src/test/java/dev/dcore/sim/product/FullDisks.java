package dev.dcore.sim.product;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.machines.ProgramFaults;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.persistence.DiskFault;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.RunResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Fills all disks when a random fault begins, and frees them once no fault is active. The ordinary
/// disk-full fault rarely makes a write fail on a complete node, because its logs are preallocated
/// and its other files are small.
final class FullDisks implements Observer {
  private static final long POLL_NANOS = 50_000_000;
  private static final List<String> RANDOM =
      Stream.of(FaultKind.values()).map(Faults::label).toList();

  private final Simulation simulation;
  private ProgramFaults faults;
  private int lasting;

  private FullDisks(Simulation simulation) {
    this.simulation = simulation;
  }

  /// Runs the scenario, which must pass, and returns how many writes were refused.
  static Map<String, Integer> run(ProductScenario scenario) {
    List<Simulation> ran = new ArrayList<>();
    RunResult result =
        scenario.run(
            simulation -> {
              ran.add(simulation);
              simulation.observe(Observer.both(simulation.observer(), new FullDisks(simulation)));
            });
    assertEquals(List.of(), result.violations());
    long refused = disks(ran.getFirst()).mapToLong(it -> it.counts().of(DiskFault.FULL)).sum();
    return Map.of(Faults.label(FaultKind.DISK_FULL), Math.toIntExact(refused));
  }

  /// Only a simulated thread can find its world, and one of them starts the first node.
  @Override
  public void started(SimProcess process) {
    if (faults == null) {
      faults = World.current().programFaults();
    }
  }

  @Override
  public void struck(Fault fault) {
    if (RANDOM.contains(fault.kind().replace(' ', '_'))) {
      disks(simulation).forEach(disk -> disk.leave(0));
      lasting++;
      awaitEnd(fault.nanos());
    }
  }

  /// A fault ends early if the scenario ends all faults.
  private void awaitEnd(long remainingNanos) {
    if (remainingNanos > 0 && faults.areActive()) {
      simulation.queue().in(POLL_NANOS, () -> awaitEnd(remainingNanos - POLL_NANOS));
    } else if (--lasting == 0) {
      disks(simulation).forEach(disk -> disk.capacity(Long.MAX_VALUE));
    }
  }

  private static Stream<SimDisk> disks(Simulation simulation) {
    return simulation.processes().stream().map(SimProcess::disk);
  }
}
