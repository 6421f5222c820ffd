package dev.dcore.node.chaos;

import dev.dcore.io.runtime.Faults;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.node.Chaos;
import java.time.Duration;
import java.util.List;

/// Implements the fault injection API by delegating to the [ChaosFeature], which injects each fault
/// on this node and broadcasts it to the other members.
public final class BroadcastChaos extends Chaos {
  private final ChaosFeature feature;

  public BroadcastChaos(ChaosFeature feature) {
    this.feature = feature;
  }

  @Override
  public boolean enabled() {
    return feature.enabled();
  }

  @Override
  public List<Faults.Active> active() {
    return feature.active();
  }

  @Override
  public Begun begin(Fault fault, Duration duration) throws InterruptedException {
    return feature.begin(fault, duration);
  }

  /// Injects a fault that is already active on other members into this node too, without
  /// broadcasting it.
  @Override
  public void join(String id, Fault fault, Duration duration) {
    feature.join(id, fault, duration);
  }

  @Override
  public List<String> heal() throws InterruptedException {
    return feature.heal();
  }

  /// Ends all faults on this node only.
  @Override
  public void healAlone() {
    feature.healAlone();
  }

  /// Sets the action that runs when a fault kills this node.
  @Override
  public void killBy(Runnable action) {
    feature.killBy(action);
  }
}
