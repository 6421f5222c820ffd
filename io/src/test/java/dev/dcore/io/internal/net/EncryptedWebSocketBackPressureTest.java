package dev.dcore.io.internal.net;

import dev.dcore.kernel.contracts.BackPressureContract;
import dev.dcore.kernel.contracts.TransportHarness;
import org.junit.jupiter.api.Tag;

/// Runs the backpressure contract on encrypted WebSockets.
@Tag("real-time")
final class EncryptedWebSocketBackPressureTest extends BackPressureContract {
  @Override
  protected TransportHarness harness() {
    return RealNetwork.encrypted(NettyTransport::bindWebSocket);
  }
}
