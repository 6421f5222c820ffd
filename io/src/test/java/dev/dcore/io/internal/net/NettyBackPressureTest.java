package dev.dcore.io.internal.net;

import dev.dcore.kernel.contracts.BackPressureContract;
import dev.dcore.kernel.contracts.TransportHarness;
import org.junit.jupiter.api.Tag;

/// Runs the backpressure contract on real sockets.
@Tag("real-time")
final class NettyBackPressureTest extends BackPressureContract {
  @Override
  protected TransportHarness harness() {
    return new RealNetwork(NettyTransport::bind);
  }
}
