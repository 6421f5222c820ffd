package dev.dcore.sim.service;

import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;

/// Warns of a message that a node has dropped for its size. Only a failure shows a run's events,
/// and a protocol may pass without the message.
final class OversizedMessages implements Observer {
  @Override
  public void traced(SimProcess process, TraceEvent event) {
    if (event instanceof RuntimeTrace.MessageTooLarge(String type, _, int limit)) {
      Warnings.printOnce("a " + type + " is never sent, because it exceeds " + limit + " bytes");
    }
  }
}
