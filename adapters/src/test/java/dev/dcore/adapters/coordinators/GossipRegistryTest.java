package dev.dcore.adapters.coordinators;

import dev.dcore.io.coordinators.Registry;
import dev.dcore.node.Coordinator;
import dev.dcore.node.Coordinators;
import org.junit.jupiter.api.Tag;

@Tag("real-time")
class GossipRegistryTest implements RegistryContract {
  @Override
  public Coordinator<? extends Registry> coordinator() {
    return Coordinators.named("gossip");
  }
}
