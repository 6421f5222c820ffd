package dev.dcore.node.internal.operations.chaos;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.io.runtime.Faults;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.node.Chaos;
import dev.dcore.node.Messages;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.operations.chaos.ChaosApi.ActiveFault;
import dev.dcore.node.internal.operations.chaos.ChaosApi.ActiveFaults;
import dev.dcore.node.internal.operations.chaos.ChaosApi.Heal;
import dev.dcore.node.internal.operations.chaos.ChaosApi.Healed;
import dev.dcore.node.internal.operations.chaos.ChaosApi.Inject;
import dev.dcore.node.internal.operations.chaos.ChaosApi.Injected;
import dev.dcore.node.internal.store.StoreFeature;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds fault injection to a node, and serves the endpoints of [ChaosApi].
public final class ChaosFeature implements Feature, Served {
  private final String name;
  private final BroadcastChaos chaos;

  /// @param faults this node's fault injector, or null if fault injection is disabled
  public ChaosFeature(
      NodeContext context, StoreFeature store, Messages messages, @Nullable Faults faults) {
    this.name = context.name();
    this.chaos = new BroadcastChaos(context, store, messages, faults);
  }

  public Chaos chaos() {
    return chaos;
  }

  @Override
  public void closing() {
    if (chaos.enabled()) {
      chaos.healAlone(); // A paused node cannot leave.
    }
  }

  @Override
  public void serve(Server server) {
    server.serve(ChaosApi.LIST, _ -> list());
    server.serve(ChaosApi.INJECT, request -> inject(request));
    server.serve(ChaosApi.HEAL, request -> heal(request));
  }

  private ActiveFaults list() {
    return new ActiveFaults(
        name, chaos.enabled(), chaos.active().stream().map(ActiveFault::of).toList());
  }

  private Injected inject(Inject request) throws RequestRefused, InterruptedException {
    Fault fault = Fault.parse(request.fault());
    String id = request.id();
    try {
      if (id != null) {
        // An ID means that the fault is already active on other members. Inject it here only.
        chaos.join(id, fault, request.lasts());
        return new Injected(id, fault.toString(), request.lasts(), List.of());
      }
      if (chaos.enabled() && !request.force() && chaos.takesMajority(fault)) {
        throw new RequestRefused(
            409,
            "the voters of the store would have no majority, so nothing could be written: add"
                + " --force to do it anyway");
      }
      Chaos.Begun begun = chaos.begin(fault, request.lasts());
      return new Injected(begun.id(), fault.toString(), request.lasts(), begun.missing());
    } catch (IllegalStateException e) {
      throw new RequestRefused(409, String.valueOf(e.getMessage()));
    }
  }

  private Healed heal(Heal request) throws RequestRefused, InterruptedException {
    try {
      if (request.alone()) {
        // Clear the faults on this node only.
        chaos.healAlone();
        return new Healed(name, List.of());
      }
      return new Healed(name, chaos.heal());
    } catch (IllegalStateException e) {
      throw new RequestRefused(409, String.valueOf(e.getMessage()));
    }
  }
}
