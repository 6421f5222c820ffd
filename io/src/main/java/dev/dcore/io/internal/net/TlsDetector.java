package dev.dcore.io.internal.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;

/// Detects from the first byte of an inbound stream whether the peer uses TLS. If it does, a TLS
/// handler is added to the pipeline. If it does not and encryption is required, the stream is
/// rejected. No memory is allocated for TLS before the first byte arrives.
final class TlsDetector extends ChannelInboundHandlerAdapter {
  /// The first byte of a TLS handshake. An unencrypted stream starts with 0 or 1, the high byte of
  /// a frame's length.
  private static final int HANDSHAKE = 22;

  /// The first byte of a TLS alert.
  private static final int ALERT = 21;

  /// The reply that rejects an unencrypted stream: the TLS alert `protocol_version`. The peer
  /// recognises it with [#isRefusal].
  private static final byte[] REFUSAL = {ALERT, 3, 3, 0, 2, 2, 70};

  /// The error when the peer requires encryption.
  static final String ONLY_ENCRYPTED =
      "the peer accepts only encrypted streams: remove --insecure, or give this node a certificate with a join token";

  private final NettyTransport transport;
  private final InboundStream stream;

  TlsDetector(NettyTransport transport, InboundStream stream) {
    this.transport = transport;
    this.stream = stream;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    boolean ownProcess = transport.admitsOwnProcess(bytes);
    if (!ownProcess && bytes.getByte(bytes.readerIndex()) == HANDSHAKE) {
      SslHandler tls = transport.onHandshake(stream, ctx.channel());
      // The handler from pace() throttles the TLS handler's input until the handshake is done.
      ctx.pipeline()
          .addAfter(ctx.name(), null, tls)
          .addAfter(ctx.name(), null, transport.pace().until(tls.handshakeFuture()));
    } else if (!ownProcess && !transport.acceptsPlain()) {
      bytes.release();
      var _ = ctx.writeAndFlush(Unpooled.wrappedBuffer(REFUSAL));
      stream.refuse(Encryption.NOT_ENCRYPTED);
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
