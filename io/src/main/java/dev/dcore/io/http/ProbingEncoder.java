package dev.dcore.io.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/// Encodes the responses of one connection, and detects whether a client that has stopped sending
/// is still listening. Confined to the event loop.
///
/// Some clients, such as `nc`, close only their sending side and then wait for the response. The
/// only way to tell them from clients that have disconnected is to write something: a fully closed
/// socket resets the connection, and our next write fails. Every response starts with `HTTP/1.1`
/// and a space, so we can safely send these bytes before the response is ready. Each probe sends
/// one of them.
final class ProbingEncoder extends HttpResponseEncoder {
  private static final byte[] RESPONSE_PREFIX =
      (Exchange.VERSION.text() + " ").getBytes(StandardCharsets.US_ASCII);

  /// Delay between the first two probes. The delay triples each time, so that even a distant
  /// client's TCP reset arrives before the prefix is used up.
  private static final long FIRST_PAUSE_MILLIS = 2;

  private int prefixBytesSent;
  private boolean responseStarted;

  /// Called when a request has arrived.
  void expectAnswer() {
    responseStarted = false;
  }

  /// Probes the client until the response starts, and closes the channel if the client has
  /// disconnected.
  ///
  /// @param ctx this handler's context in the pipeline
  void probe(ChannelHandlerContext ctx) {
    probe(ctx, FIRST_PAUSE_MILLIS);
  }

  private void probe(ChannelHandlerContext ctx, long pauseMillis) {
    if (responseStarted || prefixBytesSent == RESPONSE_PREFIX.length || !ctx.channel().isActive()) {
      return;
    }
    ctx.writeAndFlush(Unpooled.wrappedBuffer(RESPONSE_PREFIX, prefixBytesSent++, 1))
        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    var _ =
        ctx.executor()
            .schedule(() -> probe(ctx, pauseMillis * 3), pauseMillis, TimeUnit.MILLISECONDS);
  }

  @Override
  protected void encodeInitialLine(ByteBuf buffer, HttpResponse response) throws Exception {
    super.encodeInitialLine(buffer, response);
    buffer.skipBytes(prefixBytesSent);
    prefixBytesSent = 0;
    responseStarted = true;
  }
}
