package dev.dcore.io.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.charset.StandardCharsets;

/// Rejects non-HTTP connections to a WebSocket port. A peer that is configured with the `tcp`
/// transport receives HTTP status 426, and can then report the mismatch. The first byte
/// distinguishes the two cases: an HTTP request starts with a letter, and a `tcp` frame with a
/// binary length.
final class HttpOnly extends ChannelInboundHandlerAdapter {
  private static final String UPGRADE_REQUIRED_RESPONSE =
      """
      HTTP/1.1 426 Upgrade Required\r
      upgrade: websocket\r
      connection: close\r
      content-length: 0\r
      \r
      """;

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (Character.isLetter(bytes.getByte(bytes.readerIndex()))) {
      ctx.fireChannelRead(message);
      ctx.pipeline().remove(this);
    } else {
      bytes.release();
      var _ =
          ctx.writeAndFlush(
                  Unpooled.copiedBuffer(UPGRADE_REQUIRED_RESPONSE, StandardCharsets.US_ASCII))
              .addListener(ChannelFutureListener.CLOSE);
    }
  }
}
