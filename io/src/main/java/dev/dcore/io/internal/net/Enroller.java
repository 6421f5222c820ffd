package dev.dcore.io.internal.net;

import dev.dcore.io.internal.security.Enrolment;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Takes over an inbound TLS connection whose peer has presented no certificate. All that such a
/// peer may do is send one [Enrolment] request for a certificate.
final class Enroller extends LengthFieldBasedFrameDecoder {
  /// Maximum size of a request: enough for a node's name, its public key and several host names.
  private static final int REQUEST_BYTES_MAX = 16 << 10;

  private final Function<byte[], CompletableFuture<byte[]>> enrolments;
  private final InboundStream stream;
  private boolean requestReceived;

  /// Creates the handler for one connection.
  ///
  /// @param enrolments a function from an encoded [Enrolment] request to the encoded reply. Its
  ///   future may complete on any thread
  Enroller(InboundStream stream, Function<byte[], CompletableFuture<byte[]>> enrolments) {
    // A frame starts with a four-byte length, which includes those four bytes. Strip it.
    super(REQUEST_BYTES_MAX, 0, Integer.BYTES, -Integer.BYTES, Integer.BYTES);
    this.stream = stream;
    this.enrolments = enrolments;
  }

  @Override
  protected @Nullable Object decode(ChannelHandlerContext ctx, ByteBuf in) throws Exception {
    if (super.decode(ctx, in) instanceof ByteBuf request) {
      byte[] bytes = ByteBufUtil.getBytes(request);
      request.release();
      if (!requestReceived) {
        requestReceived = true;
        var _ = enrolments.apply(bytes).whenComplete((reply, failure) -> sendReply(ctx, reply));
      }
    }
    return null;
  }

  private static void sendReply(ChannelHandlerContext ctx, byte @Nullable [] reply) {
    if (reply == null || reply.length > Enrolment.BYTES_MAX) {
      var _ = ctx.close();
      return;
    }
    ByteBuf frame = ctx.alloc().buffer(Integer.BYTES + reply.length);
    frame.writeInt(Integer.BYTES + reply.length).writeBytes(reply);
    var _ = ctx.writeAndFlush(frame).addListener(ChannelFutureListener.CLOSE);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    stream.exceptionCaught(ctx, cause);
  }
}
