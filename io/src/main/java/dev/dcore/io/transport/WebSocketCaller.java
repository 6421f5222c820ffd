package dev.dcore.io.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler.ClientHandshakeStateEvent;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import javax.net.ssl.SSLException;

/// The client end of a WebSocket between nodes. It wraps an [OutboundStream]'s bytes in binary
/// messages, sends pings, and reports the outcome of the handshake.
final class WebSocketCaller extends ChannelDuplexHandler {
  /// The status that Netty gives a response that it cannot parse.
  private static final int UNPARSABLE_STATUS = 999;

  private final ChannelPromise ready;

  /// Creates the handler for one connection.
  ///
  /// @param ready the promise that this handler completes when the WebSocket handshake succeeds or
  ///   fails
  WebSocketCaller(ChannelPromise ready) {
    this.ready = ready;
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    Object wrapped =
        message instanceof ByteBuf piece ? WebSockets.stream(ctx.alloc(), piece) : message;
    var _ = ctx.write(wrapped, promise);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event == ClientHandshakeStateEvent.HANDSHAKE_COMPLETE) {
      boolean _ = ready.trySuccess();
    } else if (event instanceof IdleStateEvent && ready.isSuccess()) {
      var _ = ctx.writeAndFlush(new PingWebSocketFrame());
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (ready.isSuccess()) {
      ctx.fireExceptionCaught(cause);
    } else {
      boolean _ = ready.tryFailure(translate(cause));
      var _ = ctx.close();
    }
  }

  /// Converts a handshake failure into an exception that explains it. An HTTP error usually comes
  /// from a proxy that cannot reach the node.
  private static Throwable translate(Throwable cause) {
    if (cause instanceof WebSocketClientHandshakeException refused && refused.response() != null) {
      // If the response is not HTTP at all, assume that it is a TLS alert from a peer that requires
      // encryption.
      boolean http = refused.response().status().code() != UNPARSABLE_STATUS;
      String message =
          "the HTTP server at that address responded with " + refused.response().status();
      return http
          ? new IOException(message, cause)
          : new Mismatch(Mismatch.Kind.PROTOCOL, FirstByte.ONLY_ENCRYPTED, cause);
    }
    return cause.getCause() instanceof SSLException ? Encryption.translate(cause) : cause;
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    boolean _ = ready.tryFailure(new IOException(WebSockets.PEER_REJECTS_WEBSOCKETS));
    ctx.fireChannelInactive();
  }
}
