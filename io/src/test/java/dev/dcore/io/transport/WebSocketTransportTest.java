package dev.dcore.io.transport;

import dev.dcore.kernel.contracts.TransportContract;
import dev.dcore.kernel.contracts.TransportHarness;
import org.junit.jupiter.api.Tag;

/// Messages of a WebSocket carry what sockets of their own do.
@Tag("real-time")
final class WebSocketTransportTest extends TransportContract {
  @Override
  protected TransportHarness harness() {
    return new RealNetwork(NettyTransport::bindWebSocket);
  }
}
