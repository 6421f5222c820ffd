package dev.dcore.sim.picture;

import dev.dcore.kernel.internal.ports.RuntimeInput;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.explain.state.StateLog;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/// Fills a [StateLog] during a simulated run, by reading a node's services after each of its steps.
final class StateRecorder {
  /// Up to this many nodes, a change rereads them all, in case they share the changed object. With
  /// more, they show such a change at their next step.
  private static final int SHARING_NODES_MAX = 10;

  /// Ties a message or an event to the step that handled it. Times cannot do that, because steps
  /// may share a time, and a paused node handles a message long after its arrival.
  static final class Effect {
    /// The [StateLog#count] after the step, or 0 while there is no such step.
    long steps;

    boolean changesFields;
  }

  @SuppressWarnings("ArrayRecordComponent") // A frame is recognized by its identity.
  private record Arrival(byte[] frame, Effect effect) {}

  private final Simulation simulation;
  private final FrameReader frames;
  private final Function<SimProcess, List<Service>> services;
  private final StateLog log;

  /// The frames that no step has handled yet, by receiver and time of arrival.
  private final Map<Integer, NavigableMap<Long, List<Arrival>>> arrivals = new TreeMap<>();

  /// Shared by the events since the last step that have the time `eventNanos`.
  private Effect ofEvents = new Effect();

  private long eventNanos;

  StateRecorder(
      Simulation simulation, FrameReader frames, Function<SimProcess, List<Service>> services) {
    this.simulation = simulation;
    this.frames = frames;
    this.services = services;
    this.log = new StateLog(simulation::named);
    simulation.afterStep(this::onStep);
  }

  Effect effectOf(int receiver, byte[] frame, long arrivesNanos) {
    Effect effect = new Effect();
    arrivals
        .computeIfAbsent(receiver, _ -> new TreeMap<>())
        .computeIfAbsent(arrivesNanos, _ -> new ArrayList<>())
        .add(new Arrival(frame, effect));
    return effect;
  }

  /// Returns the effect of the step in progress.
  Effect effectOfEvent() {
    if (eventNanos != simulation.queue().nowNanos()) {
      eventNanos = simulation.queue().nowNanos();
      ofEvents = new Effect();
    }
    return ofEvents;
  }

  private void onStep(SimProcess node, RuntimeInput input) {
    long before = log.count();
    read(node, () -> cause(node, input));
    Effect ofMessage =
        switch (input) {
          case RuntimeInput.Network(TransportEvent.DatagramReceived(Address _, byte[] bytes)) ->
              take(node, bytes);
          case RuntimeInput.Network(TransportEvent.StreamReceived it) -> take(node, it.frame());
          default -> new Effect();
        };
    for (Effect each : List.of(ofMessage, effectOfEvent())) {
      each.steps = log.count();
      each.changesFields = log.count() > before;
    }
    ofEvents = new Effect();
  }

  /// A node handles frames in the order of their arrival, so it has dropped all earlier ones.
  @SuppressWarnings("ReferenceEquality") // Equal frames are still different messages.
  private Effect take(SimProcess node, byte[] frame) {
    var waiting = arrivals.computeIfAbsent(node.index(), _ -> new TreeMap<>());
    for (var atOnce : waiting.headMap(simulation.queue().nowNanos(), true).entrySet()) {
      for (Arrival each : atOnce.getValue()) {
        if (each.frame == frame) {
          atOnce.getValue().remove(each);
          waiting.headMap(atOnce.getKey()).clear();
          return each.effect;
        }
      }
    }
    return new Effect();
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
