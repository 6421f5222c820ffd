package dev.dcore.io.internal.net;

import dev.dcore.kernel.contracts.TransportContract;
import dev.dcore.kernel.contracts.TransportHarness;
import org.junit.jupiter.api.Tag;

/// Runs the transport contract on WebSockets.
@Tag("real-time")
final class WebSocketTransportTest extends TransportContract {
  @Override
  protected TransportHarness harness() {
    return new RealNetwork(NettyTransport::bindWebSocket);
  }
}
