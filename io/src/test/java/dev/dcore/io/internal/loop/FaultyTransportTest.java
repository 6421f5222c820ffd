package dev.dcore.io.internal.loop;

import dev.dcore.io.internal.net.NettyTransport;
import dev.dcore.io.internal.net.RealNetwork;
import dev.dcore.io.runtime.Faults;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.kernel.contracts.TransportContract;
import dev.dcore.kernel.contracts.TransportHarness;
import java.time.Duration;
import org.junit.jupiter.api.Tag;

/// Runs the transport contract with injected delay and jitter, which must not reorder a stream's
/// frames.
@Tag("real-time")
final class FaultyTransportTest extends TransportContract {
  @Override
  protected TransportHarness harness() {
    return new RealNetwork(
        (thread, where) -> {
          Faults faults = new Faults("endpoint");
          faults.setLoop(thread);
          faults.begin(
              "1", Fault.parse("net *->* --delay 5ms --jitter 5ms"), Duration.ofMinutes(5));
          return new FaultyTransport(NettyTransport.bind(thread, where), faults, thread, 1);
        });
  }
}
