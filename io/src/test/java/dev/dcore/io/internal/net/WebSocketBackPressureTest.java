package dev.dcore.io.internal.net;

import dev.dcore.kernel.contracts.BackPressureContract;
import dev.dcore.kernel.contracts.TransportHarness;
import org.junit.jupiter.api.Tag;

/// Runs the backpressure contract on WebSockets.
@Tag("real-time")
final class WebSocketBackPressureTest extends BackPressureContract {
  @Override
  protected TransportHarness harness() {
    return new RealNetwork(NettyTransport::bindWebSocket);
  }
}
