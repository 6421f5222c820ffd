package dev.dcore.io.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.TestAuthority;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.contracts.TestFrames;
import dev.dcore.kernel.contracts.TransportEndpoint;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.wire.TransportEvent.StreamReceived;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks enabling encryption while nodes are exchanging frames.
@Tag("real-time")
final class ProtectionTest {
  private static final int FRAMES = 200;

  private final Credentials own = new TestAuthority().credentials("n1");
  private final Tls tls = new Tls(own, Secrets.NONE, TestAuthority.CLUSTER);

  @Test
  void noFrameIsLostOrOvertakenWhenEncryptionBegins() {
    RealNetwork net = new RealNetwork(NettyTransport::bind);
    try {
      TransportEndpoint sender = net.open();
      TransportEndpoint receiver = net.open();
      protect(sender, Protection.PREPARED);
      protect(receiver, Protection.PREPARED);

      send(sender, receiver, 0);
      protect(sender, Protection.SENDING);
      send(sender, receiver, FRAMES);
      assertTrue(net.await(() -> receiver.frameCount() == 2 * FRAMES));
      send(sender, receiver, 2 * FRAMES);
      assertTrue(net.await(() -> receiver.frameCount() == 3 * FRAMES));
      protect(receiver, Protection.COMPLETE);
      send(sender, receiver, 3 * FRAMES);
      assertTrue(net.await(() -> receiver.frameCount() == 4 * FRAMES));

      assertEquals(LongStream.range(0, 4 * FRAMES).boxed().toList(), receiver.numbers());
      assertEquals(0, sender.closedCount());
      long streams =
          receiver.events(StreamReceived.class).stream()
              .map(StreamReceived::inboundStream)
              .distinct()
              .count();
      assertEquals(2, streams, "one without encryption, and one with it");
    } finally {
      net.close();
    }
  }

  private void protect(TransportEndpoint endpoint, Protection protection) {
    Encryption encryption = new Encryption(tls, protection, CompletableFuture::completedFuture);
    endpoint.onLoop(port -> ((NodeTransport) port).protect(encryption));
  }

  private static void send(TransportEndpoint from, TransportEndpoint to, int first) {
    from.onLoop(
        port -> {
          for (int i = first; i < first + FRAMES; i++) {
            port.sendStream(to.address(), 1, TestFrames.frame(i, 10_000));
          }
        });
  }
}
