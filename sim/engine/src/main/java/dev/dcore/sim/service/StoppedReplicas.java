package dev.dcore.sim.service;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.replica.GroupTrace;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Tracks the nodes whose replica has stopped after a disk failure. Their processes keep running,
/// so [SimulatedCluster] restarts them when the faults end.
final class StoppedReplicas implements Observer {
  private final Set<SimProcess> nodes = new LinkedHashSet<>();

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    if (event instanceof GroupTrace.Stopped && process.disk().failing()) {
      nodes.add(process);
    }
  }

  @Override
  public void stopped(SimProcess process) {
    nodes.remove(process);
  }

  void restart() {
    for (SimProcess node : List.copyOf(nodes)) {
      node.kill();
      node.start();
    }
  }
}
