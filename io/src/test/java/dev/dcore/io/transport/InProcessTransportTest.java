package dev.dcore.io.transport;

import dev.dcore.kernel.contracts.TransportContract;
import dev.dcore.kernel.contracts.TransportHarness;
import org.junit.jupiter.api.Tag;

/// Nodes of one process do without a network what others do with one.
@Tag("real-time")
final class InProcessTransportTest extends TransportContract {
  @Override
  protected TransportHarness harness() {
    return new RealNetwork(InProcessTransport::bind);
  }
}
