package dev.dcore.io.internal.net;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.SocketException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Netty logs a stack trace for each error that reaches the end of a pipeline. An embedded channel
/// throws it instead.
final class HandshakeTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();

  @BeforeEach
  void begin() {
    channel
        .pipeline()
        .addLast(
            new Handshake(
                channel.newPromise(),
                /* isFinalHandshake= */ true,
                NettyTransport.CONNECT_TIMEOUT));
  }

  @Test
  void aResetDuringTheHandshakeClosesTheConnectionQuietly() {
    channel.pipeline().fireExceptionCaught(new SocketException("Connection reset"));

    assertDoesNotThrow(channel::checkException);
    assertFalse(channel.isOpen());
  }

  @Test
  void aResetAfterTheHandshakeIsLeftToTheStream() {
    channel.pipeline().fireUserEventTriggered(SslHandshakeCompletionEvent.SUCCESS);

    channel.pipeline().fireExceptionCaught(new SocketException("Connection reset"));

    assertThrows(SocketException.class, channel::checkException);
  }
}
