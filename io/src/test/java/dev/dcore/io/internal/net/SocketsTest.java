package dev.dcore.io.internal.net;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.kernel.testing.Needs;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
final class SocketsTest {
  /// Enough UDP sockets to occupy about one in thirty of the free TCP port numbers.
  private static final int TAKEN = 900;

  private static final int BINDS = 300;

  @Test
  @Needs("linux")
  void anotherPortIsPickedWhenOneIsTakenForDatagrams() throws Exception {
    // An address that other tests do not use.
    InetSocketAddress any = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.77"), 0);
    Map<Integer, DatagramSocket> taken = new HashMap<>();
    LoopThread thread = LoopThread.start("sockets");
    try {
      while (taken.size() < TAKEN) {
        DatagramSocket socket = new DatagramSocket(any);
        taken.put(socket.getLocalPort(), socket);
      }
      for (int i = 0; i < BINDS; i++) {
        Sockets sockets = Sockets.bind(thread, any, new DatagramReceiver(null), _ -> {});
        assertFalse(taken.containsKey(sockets.local().getPort()));
        sockets.close();
      }
    } finally {
      taken.values().forEach(DatagramSocket::close);
      thread.stop();
    }
  }
}
