package dev.dcore.sim.picture;

import dev.dcore.kernel.runtime.RuntimeInput;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.TransportEvent;
import dev.dcore.sim.explain.state.StateLog;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// Fills a [StateLog] during a simulated run, by reading a node's services after each of its steps.
final class StateRecorder {
  /// Up to this many nodes, a change rereads them all, in case they share the changed object. With
  /// more, they show such a change at their next step.
  private static final int SHARING_NODES_MAX = 10;

  private final Simulation simulation;
  private final FrameReader frames;
  private final Function<SimProcess, List<Service>> services;
  private final StateLog log;

  StateRecorder(
      Simulation simulation, FrameReader frames, Function<SimProcess, List<Service>> services) {
    this.simulation = simulation;
    this.frames = frames;
    this.services = services;
    this.log = new StateLog(simulation::named);
    simulation.afterStep((node, input) -> read(node, () -> cause(node, input)));
  }

  void onStopped(SimProcess node) {
    read(node, () -> node + " stops");
  }

  /// Returns the log, which ends with the current state.
  StateLog log() {
    for (SimProcess node : simulation.processes()) {
      read(node, () -> node + " is changed from outside");
    }
    return log;
  }

  private void read(SimProcess node, Supplier<String> cause) {
    List<StateLog.Change> changes = new ArrayList<>(log.read(node.name(), services.apply(node)));
    if (changes.isEmpty()) {
      return;
    }
    if (simulation.processes().size() <= SHARING_NODES_MAX) {
      simulation.processes().forEach(it -> changes.addAll(log.read(it.name(), services.apply(it))));
    }
    log.add(
        new StateLog.Step(simulation.queue().nowNanos(), simulation.named(cause.get()), changes));
  }

  private String cause(SimProcess node, RuntimeInput input) {
    return switch (input) {
      case RuntimeInput.Network(TransportEvent.DatagramReceived(Address from, byte[] bytes)) ->
          received(node, from, bytes, true);
      case RuntimeInput.Network(TransportEvent.StreamReceived frame) ->
          received(node, frame.from(), frame.frame(), false);
      case RuntimeInput.Network _ -> node + " loses a connection";
      case RuntimeInput.Start _ -> node + " starts";
      case RuntimeInput.Woken _ -> "a timer fires on " + node;
      case RuntimeInput.Storage _ -> node + " has read or written its disk";
      case RuntimeInput.Consulted asked ->
          "a client asks " + node + " " + MessageText.of(asked.question());
      case RuntimeInput.Asked _, RuntimeInput.TurnEnded _ -> node + " takes a step";
    };
  }

  private String received(SimProcess node, Address from, byte[] bytes, boolean datagram) {
    Object message = frames.read(bytes, datagram);
    return node
        + " receives "
        + (message == null ? "a message" : MessageText.of(message))
        + " from "
        + from.host();
  }
}
