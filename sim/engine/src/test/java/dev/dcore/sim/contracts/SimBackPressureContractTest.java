package dev.dcore.sim.contracts;

import dev.dcore.kernel.contracts.BackPressureContract;
import dev.dcore.kernel.contracts.TransportHarness;

/// Runs the back-pressure contract against simulated streams.
final class SimBackPressureContractTest extends BackPressureContract {
  @Override
  protected TransportHarness harness() {
    return new VirtualNetwork();
  }
}
