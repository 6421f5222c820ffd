package dev.dcore.sim.contracts;

import dev.dcore.kernel.contracts.TransportContract;
import dev.dcore.kernel.contracts.TransportHarness;

/// Runs the transport contract against the simulated network.
final class SimTransportContractTest extends TransportContract {
  @Override
  protected TransportHarness harness() {
    return new VirtualNetwork();
  }
}
