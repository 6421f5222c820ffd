package dev.dcore.io.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;

/// Completes a promise with the outcome of an outbound stream's TLS handshake.
final class Handshake extends ChannelInboundHandlerAdapter {
  private final ChannelPromise ready;
  private final boolean isFinalHandshake;

  /// Creates the handler for one connection.
  ///
  /// @param ready the promise that succeeds when the stream is ready for use, or fails if the
  ///   handshake fails
  /// @param isFinalHandshake true if the stream is ready once TLS is established, or false if a
  ///   WebSocket handshake follows
  Handshake(ChannelPromise ready, boolean isFinalHandshake) {
    this.ready = ready;
    this.isFinalHandshake = isFinalHandshake;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof SslHandshakeCompletionEvent completion) {
      boolean _ =
          !completion.isSuccess()
              ? ready.tryFailure(Encryption.translate(completion.cause()))
              : isFinalHandshake && ready.trySuccess();
    }
    ctx.fireUserEventTriggered(event);
  }

  /// Forwards the error if a later handler is responsible for it. Once the stream is ready, that is
  /// the stream's own handler. Before then, it is the WebSocket handler, if there is one. In all
  /// other cases, this method closes the connection, which fails the handshake.
  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (ready.isSuccess() || (!isFinalHandshake && !ready.isDone())) {
      ctx.fireExceptionCaught(cause);
    } else {
      LoopThread.escalate(cause);
      NettyTransport.drop(ctx.channel());
    }
  }
}
