package dev.dcore.io.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;

/// Looks at the first byte of a stream that a peer opened, and takes it encrypted or not. Until
/// then the stream needs no memory for encryption.
final class FirstByte extends ChannelInboundHandlerAdapter {
  /// The first byte of TLS; that of a frame, which begins with its length, is 0 or 1.
  private static final int HANDSHAKE = 22;

  /// The first byte when TLS says why it ends.
  private static final int ALERT = 21;

  /// In TLS: there is no protocol that both ends speak. A node without encryption knows it, too.
  private static final byte[] REFUSAL = {ALERT, 3, 3, 0, 2, 2, 70};

  /// Reason when the other end takes nothing else.
  static final String ONLY_ENCRYPTED =
      "the peer takes only encrypted streams: give this node a certificate, with a join token";

  private final NettyTransport transport;
  private final InboundStream stream;

  FirstByte(NettyTransport transport, InboundStream stream) {
    this.transport = transport;
    this.stream = stream;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (bytes.getByte(bytes.readerIndex()) == HANDSHAKE) {
      SslHandler tls = transport.onHandshake(stream);
      ctx.pipeline()
          .addAfter(ctx.name(), null, tls)
          .addAfter(ctx.name(), null, transport.pace().until(tls.handshakeFuture()));
    } else if (!transport.takesPlain()) {
      bytes.release();
      var _ = ctx.writeAndFlush(Unpooled.wrappedBuffer(REFUSAL));
      stream.refuse(Encryption.NONE);
      return;
    }
    ctx.fireChannelRead(message);
    ctx.pipeline().remove(this);
  }

  /// Whether these are the first bytes of a [#REFUSAL].
  static boolean isRefusal(Object message) {
    return message instanceof ByteBuf bytes
        && bytes.isReadable()
        && bytes.getByte(bytes.readerIndex()) == ALERT;
  }
}
