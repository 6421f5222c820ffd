package dev.dcore.io.internal.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.Errors;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.time.Duration;

/// Completes a promise with the outcome of an outbound stream's TLS handshake.
final class Handshake extends ChannelInboundHandlerAdapter {
  private final ChannelPromise ready;
  private final boolean isFinalHandshake;
  private final Duration silenceMax;

  /// Creates the handler for one connection.
  ///
  /// @param ready the promise that succeeds when the stream is ready for use, or fails if the
  ///   handshake fails
  /// @param isFinalHandshake true if the stream is ready once TLS is established, or false if a
  ///   WebSocket handshake follows
  /// @param silenceMax how long the peer's host may be unreachable during the handshake
  Handshake(ChannelPromise ready, boolean isFinalHandshake, Duration silenceMax) {
    this.ready = ready;
    this.isFinalHandshake = isFinalHandshake;
    this.silenceMax = silenceMax;
  }

  /// Turns on TCP keepalive until the stream is ready, so that the handshake fails early if the
  /// peer becomes unreachable. The host of a peer that is merely busy still acknowledges the
  /// probes.
  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    if (ctx.channel() instanceof EpollSocketChannel socket && socket.isOpen()) {
      socket.config().setTcpKeepIdle(1).setTcpKeepIntvl(1).setKeepAlive(true);
      socket.config().setTcpUserTimeout((int) silenceMax.toMillis());
      var _ =
          ready.addListener(
              _ -> {
                if (socket.isOpen()) {
                  socket.config().setKeepAlive(false).setTcpUserTimeout(0);
                }
              });
    }
    ctx.fireChannelActive();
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
    if (isUnreachable(cause)) {
      // Closing alone would be reported as a peer without encryption.
      boolean _ = ready.tryFailure(cause);
    }
    if (ready.isSuccess() || (!isFinalHandshake && !ready.isDone())) {
      ctx.fireExceptionCaught(cause);
    } else {
      LoopThread.escalate(cause);
      LoopThread.drop(ctx.channel());
    }
  }

  /// Returns whether the socket failed although the peer did not close it.
  private static boolean isUnreachable(Throwable cause) {
    return cause instanceof Errors.NativeIoException failure
        && failure.expectedErr() != Errors.ERRNO_ECONNRESET_NEGATIVE
        && failure.expectedErr() != Errors.ERRNO_EPIPE_NEGATIVE;
  }
}
