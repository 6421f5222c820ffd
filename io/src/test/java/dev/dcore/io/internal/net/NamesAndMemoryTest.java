package dev.dcore.io.internal.net;

import static dev.dcore.io.internal.net.RealNetwork.nativeBytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.kernel.contracts.TestFrames;
import dev.dcore.kernel.contracts.TransportEndpoint;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent.DatagramReceived;
import dev.dcore.kernel.internal.wire.TransportEvent.StreamClosed;
import dev.dcore.kernel.internal.wire.TransportEvent.StreamFull;
import dev.dcore.kernel.internal.wire.TransportEvent.StreamReceived;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.transport.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks aspects specific to the real network: name resolution and native memory.
@Tag("real-time")
final class NamesAndMemoryTest {
  private final RealNetwork net = new RealNetwork(NettyTransport::bind);

  @AfterEach
  void closeNetwork() {
    net.close();
  }

  @Test
  void peersAreReachedByName() {
    TransportEndpoint a = net.open();
    TransportEndpoint b = net.open();
    Address byName = new Address("localhost", b.address().port());

    a.onLoop(port -> port.sendStream(byName, 1, TestFrames.frame(1, 100)));

    assertTrue(net.await(() -> b.frameCount() == 1));
    // The name is resolved by now, so the datagram is sent immediately.
    a.onLoop(port -> port.sendDatagram(byName, TestFrames.frame(2, 100)));
    assertTrue(net.await(() -> !b.events(DatagramReceived.class).isEmpty()));
  }

  @Test
  void peersAreReachedByIpv6() throws IOException {
    InetAddress host = InetAddress.ofLiteral("::1");
    assumeTrue(NetworkInterface.getByInetAddress(host) != null, "this machine has no IPv6");
    TransportEndpoint a = net.open(new InetSocketAddress(host, 0));
    TransportEndpoint b = net.open(new InetSocketAddress(host, 0));
    assertEquals("::1", a.address().host());

    a.onLoop(port -> port.sendStream(b.address(), 1, TestFrames.frame(1, 100)));
    a.onLoop(port -> port.sendDatagram(b.address(), TestFrames.frame(2, 100)));

    assertTrue(net.await(() -> b.frameCount() == 1));
    assertTrue(net.await(() -> !b.events(DatagramReceived.class).isEmpty()));
    assertEquals(a.address(), b.events(DatagramReceived.class).getFirst().from());
  }

  @Test
  void anIpv4SocketSaysThatItReachesNoIpv6Address() {
    TransportEndpoint a = net.open();
    Address there = new Address("::1", 7000);

    a.onLoop(port -> port.sendStream(there, 1, TestFrames.frame(1, 100)));

    assertTrue(net.await(() -> !a.events(StreamClosed.class).isEmpty()));
    String reason = a.events(StreamClosed.class).getFirst().reason();
    assertTrue(reason.contains("reaches only IPv4 addresses, not ::1"), reason);
  }

  /// Not every operating system treats all of 127.0.0.0/8 as loopback.
  @Test
  @Needs("linux")
  void streamsComeFromWhereTheNodeListens() {
    TransportEndpoint a = net.open(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), 0));
    TransportEndpoint b = net.open();

    a.onLoop(port -> port.sendStream(b.address(), 1, TestFrames.frame(1, 100)));

    assertTrue(net.await(() -> b.frameCount() == 1));
    assertEquals("127.0.0.2", b.events(StreamReceived.class).getFirst().from().host());
  }

  /// Includes IPv6 addresses scoped to an interface that this machine does not have.
  @ParameterizedTest
  @ValueSource(strings = {"no-such-host.invalid", "fe80::1%nope", "fe80::1%", "::1%nope"})
  void hostThatIsNotKnownClosesTheStreamAndSaysSo(String host) {
    TransportEndpoint a = net.open();
    Address nowhere = new Address(host, 7000);
    a.onLoop(port -> port.sendDatagram(nowhere, TestFrames.frame(2, 100)));

    a.onLoop(port -> port.sendStream(nowhere, 1, TestFrames.frame(1, 100)));

    assertTrue(net.await(() -> a.closedCount() == 1));
    StreamClosed closed = a.events(StreamClosed.class).getFirst();
    assertEquals(nowhere, closed.to());
    assertTrue(closed.reason().contains("cannot be resolved"), closed::reason);
  }

  @Test
  void fullOutboxHoldsLittleNativeMemory() {
    TransportEndpoint a = net.open();
    TransportEndpoint b = net.open();
    b.stall();
    long before = nativeBytes();
    byte[] frame = TestFrames.frame(1, 1 << 20);

    a.onLoop(
        port -> {
          for (int i = 0; i < 2 * Transport.OUTBOX_BYTES_MAX / frame.length; i++) {
            port.sendStream(b.address(), i, frame);
          }
        });

    assertTrue(net.await(() -> !a.events(StreamFull.class).isEmpty()));
    assertTrue(net.await(() -> b.frameCount() > 0));
    assertTrue(
        nativeBytes() - before < 4 << 20,
        () -> (nativeBytes() - before) + " bytes of native memory");
  }
}
