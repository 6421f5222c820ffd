package dev.dcore.io.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/// Encodes the answers of one connection, and finds out whether a client that sends no more still
/// listens. Confined to the loop.
///
/// TCP does not tell a closed socket from one that is only shut down for sending, as `nc` leaves
/// it, until something is written: the closed one resets the connection, and the next write fails.
/// So the bytes with which every answer begins are sent ahead, one at a time.
final class ProbingEncoder extends HttpResponseEncoder {
  private static final byte[] START =
      (Exchange.VERSION.text() + " ").getBytes(StandardCharsets.US_ASCII);

  /// It triples with each probe, so that a distant client's reset arrives before the last.
  private static final long FIRST_PAUSE_MILLIS = 2;

  private int sentAhead;
  private boolean answering;

  /// A request has arrived.
  void expectAnswer() {
    answering = false;
  }

  /// Closes the channel if the client is gone, until the answer begins.
  ///
  /// @param own this handler's place in the pipeline
  void probe(ChannelHandlerContext own) {
    probe(own, FIRST_PAUSE_MILLIS);
  }

  private void probe(ChannelHandlerContext own, long pauseMillis) {
    if (answering || sentAhead == START.length || !own.channel().isActive()) {
      return;
    }
    own.writeAndFlush(Unpooled.wrappedBuffer(START, sentAhead++, 1))
        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    var _ =
        own.executor()
            .schedule(() -> probe(own, pauseMillis * 3), pauseMillis, TimeUnit.MILLISECONDS);
  }

  @Override
  protected void encodeInitialLine(ByteBuf buffer, HttpResponse response) throws Exception {
    super.encodeInitialLine(buffer, response);
    buffer.skipBytes(sentAhead);
    sentAhead = 0;
    answering = true;
  }
}
