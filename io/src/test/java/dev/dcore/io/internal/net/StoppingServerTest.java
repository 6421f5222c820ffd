package dev.dcore.io.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("real-time")
final class StoppingServerTest {
  private final LoopThread thread = LoopThread.start("stopping");

  private final class StopOnAccept extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object connection) {
      thread.stop();
      context.fireChannelRead(connection);
    }
  }

  /// The stop comes before the server's first handler, or before the one that registers.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aConnectionThatArrivesDuringTheStopIsClosedWithoutAWarning(boolean late) throws Exception {
    List<String> warnings = new CopyOnWriteArrayList<>();
    assertInstanceOf(JdkLoggerFactory.class, InternalLoggerFactory.getDefaultFactory());
    Logger log = Logger.getLogger(ServerBootstrap.class.getName());
    log.setFilter(record -> !thread.inLoop() || warnings.add(record.getMessage()));
    try (Socket client = new Socket()) {
      ServerBootstrap bootstrap = thread.server(Sockets.ALLOCATOR, _ -> {});
      Channel server = LoopThread.bound(bootstrap.bind(InetAddress.getLoopbackAddress(), 0));
      var pipeline = server.pipeline();
      var next = late ? pipeline.lastContext() : pipeline.firstContext();
      pipeline.addBefore(next.name(), null, new StopOnAccept());
      client.connect(server.localAddress());

      server.config().setAutoRead(true);

      assertEquals(-1, client.getInputStream().read());
      assertTrue(thread.awaitStopped());
      assertEquals(List.of(), warnings);
    } finally {
      log.setFilter(null);
      thread.stopAndWait();
    }
  }
}
