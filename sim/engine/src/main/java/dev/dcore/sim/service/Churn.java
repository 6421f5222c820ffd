package dev.dcore.sim.service;

import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.chaos.FaultSchedule;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Injects the faults that change which machines a [SimulatedCluster] has.
///
/// Invariant: permanent crashes and lost disks together strike a minority of the first nodes'
/// number, or one node of two. Late joins at most double that number.
final class Churn {
  private final Simulation simulation;
  private final int initialNodes;
  private final Supplier<SimProcess> newNode;
  private final Set<SimProcess> lost = new LinkedHashSet<>();

  /// @param newNode adds a node to the simulation, without starting it
  Churn(Simulation simulation, int initialNodes, Supplier<SimProcess> newNode) {
    this.simulation = simulation;
    this.initialNodes = initialNodes;
    this.newNode = newNode;
  }

  /// Injects the kinds that the test or its user has asked for. A nemesis that draws from all
  /// kinds, and was written before these existed, must not get them.
  void serve(FaultSchedule schedule, Predicate<FaultKind> isRequested) {
    schedule.delegate(FaultKind.PERMANENT_CRASH, (victim, _) -> crash(schedule, victim));
    schedule.delegate(FaultKind.DISK_LOSS, (victim, nanos) -> loseDisk(schedule, victim, nanos));
    schedule.delegate(FaultKind.LATE_JOIN, (_, _) -> join(schedule));
    for (FaultKind kind : FaultPlan.OF_CHURN.stream().filter(isRequested.negate()).toList()) {
      schedule.delegate(
          kind,
          (_, _) -> Warnings.printOnce(kind + " is ignored until cluster.withFaults names it"));
    }
  }

  private void crash(FaultSchedule schedule, SimProcess victim) {
    if (admit(victim)) {
      schedule.recordFault(
          victim.name(), FaultKind.PERMANENT_CRASH, victim + " crashes, and never returns", 0);
      victim.losePower();
      victim.retire();
    }
  }

  private void loseDisk(FaultSchedule schedule, SimProcess victim, long nanos) {
    if (!admit(victim)) {
      return;
    }
    schedule.recordFault(
        victim.name(), FaultKind.DISK_LOSS, victim + " loses its disk, and is down", nanos);
    victim.losePower();
    victim.disk().wipe();
    seedWithAll(victim);
    int starts = victim.starts();
    simulation
        .queue()
        .in(
            nanos,
            () -> {
              if (victim.starts() == starts) {
                victim.start();
              }
            });
  }

  private boolean admit(SimProcess victim) {
    int lostMax = initialNodes == 2 ? 1 : (initialNodes - 1) / 2;
    boolean admitted = victim.running() && (lost.contains(victim) || lost.size() < lostMax);
    if (admitted) {
      lost.add(victim);
    }
    return admitted;
  }

  private void join(FaultSchedule schedule) {
    if (simulation.processes().size() < 2 * initialNodes) {
      SimProcess node = newNode.get();
      schedule.recordFault(node.name(), FaultKind.LATE_JOIN, node + " joins", 0);
      seedWithAll(node);
      node.start();
    }
  }

  /// Lets a node join through any other, since n1 may be gone or may be that node itself.
  private void seedWithAll(SimProcess node) {
    NodeConfig config = node.config();
    Swim.Settings settings =
        new Swim.Settings(
            node.name(),
            node.address(),
            config.settings().metadata(),
            simulation.processes().stream()
                .filter(SimProcess::restartable)
                .map(SimProcess::address)
                .toList());
    node.configure(new NodeConfig(config.cluster(), config.swim(), settings, config.group()));
  }
}
