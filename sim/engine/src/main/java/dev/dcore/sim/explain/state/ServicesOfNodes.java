package dev.dcore.sim.explain.state;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceFields;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.runtime.SimProcess;
import java.util.List;
import java.util.function.Function;

/// Tells the observers of a simulated cluster where to find the user's services.
///
/// @param lookup returns a node's services, or none while it is down
public record ServicesOfNodes(Function<SimProcess, List<Service>> lookup) implements TraceEvent {
  @Override
  public String name() {
    return "services";
  }

  @Override
  public Level level() {
    return Level.DETAIL;
  }

  @Override
  public void describe(TraceFields fields) {
    // It is never printed.
  }
}
