package dev.dcore.io.internal.net;

import dev.dcore.kernel.contracts.TransportContract;
import dev.dcore.kernel.contracts.TransportHarness;
import org.junit.jupiter.api.Tag;

/// Runs the transport contract on encrypted streams.
@Tag("real-time")
final class EncryptedTransportTest extends TransportContract {
  @Override
  protected TransportHarness harness() {
    return RealNetwork.encrypted(NettyTransport::bind);
  }
}
