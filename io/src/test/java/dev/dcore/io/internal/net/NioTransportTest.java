package dev.dcore.io.internal.net;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.io.OnNio;
import dev.dcore.kernel.contracts.TransportContract;
import dev.dcore.kernel.contracts.TransportHarness;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Runs the transport contract on NIO sockets instead of epoll.
@Tag("real-time")
@ExtendWith(OnNio.class)
final class NioTransportTest extends TransportContract {
  @Override
  protected TransportHarness harness() {
    return new RealNetwork(NettyTransport::bind);
  }

  @Test
  void aPortInUseIsDistinguishedFromANonLocalAddress() throws Exception {
    LoopThread thread = LoopThread.start("sockets");
    try {
      InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      InetSocketAddress taken = Sockets.bind(thread, any, null, _ -> {}).local();
      InetSocketAddress foreign = new InetSocketAddress("192.0.2.1", taken.getPort());

      assertEquals(BindException.class, refusal(thread, taken).getClass());
      assertFalse(refusal(thread, foreign) instanceof BindException);
    } finally {
      thread.stopAndWait();
    }
  }

  @Test
  void anUnboundPortRefusesConnections() throws Exception {
    LoopThread thread = LoopThread.start("sockets");
    try (Socket client = new Socket()) {
      InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      Sockets sockets = Sockets.bind(thread, any, null, _ -> {});
      InetSocketAddress address = sockets.local();
      assertInstanceOf(NioServerSocketChannel.class, sockets.streams());
      FutureTask<?> refused =
          new FutureTask<>(
              () -> assertThrows(ConnectException.class, () -> client.connect(address)));

      thread.later(() -> thread.unbind(sockets.streams(), refused));

      refused.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } finally {
      thread.stopAndWait();
    }
  }

  private static IOException refusal(LoopThread thread, InetSocketAddress where) {
    return assertThrows(IOException.class, () -> Sockets.bind(thread, where, null, _ -> {}));
  }
}
