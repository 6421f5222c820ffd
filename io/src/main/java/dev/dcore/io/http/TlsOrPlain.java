package dev.dcore.io.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/// Detects from a connection's first byte whether the client uses TLS, and adds a TLS handler if
/// so. The [Connection] enforces the handshake's timeout.
final class TlsOrPlain extends ByteToMessageDecoder {
  /// The first byte of a TLS handshake. A plain request begins with a letter.
  private static final int HANDSHAKE = 22;

  private final Supplier<SSLEngine> engines;
  private final ClientHandshakes handshakes;

  TlsOrPlain(Supplier<SSLEngine> engines, ClientHandshakes handshakes) {
    this.handshakes = handshakes;
    this.engines = engines;
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (in.getByte(in.readerIndex()) == HANDSHAKE) {
      SslHandler tls = new SslHandler(engines.get());
      tls.setHandshakeTimeoutMillis(0);
      ctx.pipeline()
          .addAfter(ctx.name(), null, tls)
          .addAfter(ctx.name(), null, handshakes.gate(ctx.channel(), tls));
    }
    ctx.pipeline().remove(this);
  }
}
