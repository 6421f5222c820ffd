package dev.dcore.io.internal.net;

import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.Transport;
import dev.dcore.kernel.internal.wire.TransportEvent;
import dev.dcore.kernel.transport.Address;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// A stream that a peer has opened to this node. It splits the input into frames and applies flow
/// control.
///
/// A frame's first four bytes are its length (see [dev.dcore.kernel.internal.wire.Frame]). An
/// invalid length closes the connection. Memory is allocated as bytes arrive, and not in advance
/// for the announced length. If the node has more than `WINDOW_BYTES` left to process, the stream
/// stops reading the socket, so that TCP slows the peer down.
final class InboundStream extends LengthFieldBasedFrameDecoder {
  private final NettyTransport transport;
  private final long id;
  private final Channel channel;
  private final Address from;
  private long unconsumed;
  private int partialFrameBytes;
  private boolean receivedFrame;
  private boolean closed;

  /// The identity in the peer's certificate, once a TLS handshake has completed.
  private @Nullable Peer peer;

  InboundStream(NettyTransport transport, long id, Channel channel, Address from) {
    super(Transport.STREAM_FRAME_BYTES_MAX, 0, Integer.BYTES, -Integer.BYTES, 0);
    this.transport = transport;
    this.id = id;
    this.channel = channel;
    this.from = from;
  }

  /// Records that the node has processed this many bytes, and resumes reading if the window has
  /// room.
  void consumed(int bytes) {
    unconsumed -= bytes;
    if (unconsumed <= Transport.WINDOW_BYTES && !channel.config().isAutoRead()) {
      channel.config().setAutoRead(true);
    }
  }

  long id() {
    return id;
  }

  /// Closes the stream. It immediately stops counting toward the transport's limits on streams and
  /// memory.
  void close() {
    deregister();
    LoopThread.drop(channel);
  }

  private void deregister() {
    if (!closed) {
      holdPartial(0);
      closed = true;
      transport.onInboundClosed(id);
    }
  }

  /// Closes the stream if its peer is no longer trusted, or if it lacks encryption that is now
  /// required.
  void check(Encryption encryption) {
    try {
      encryption.check(channel);
    } catch (IOException e) {
      refuse(NettyTransport.describe(e));
    }
  }

  /// Closes the stream, and reports the reason.
  void refuse(String reason) {
    if (!closed) {
      transport.refuse(from, reason);
      close();
    }
  }

  /// Closes the stream to make room for another handshake.
  void evictHandshake() {
    HandshakePace.reportOverload(channel);
    refuse("too many handshakes at once");
  }

  /// Whether an incomplete frame is buffered.
  boolean holdsPartial() {
    return partialFrameBytes > 0;
  }

  @Override
  protected @Nullable Object decode(ChannelHandlerContext ctx, ByteBuf in) throws Exception {
    if (closed) {
      in.skipBytes(in.readableBytes());
      return null;
    }
    Object decoded = super.decode(ctx, in);
    if (decoded instanceof ByteBuf frame) {
      holdPartial(0);
      if (!receivedFrame) {
        receivedFrame = true;
        transport.onFirstFrame(id);
      }
      byte[] bytes = ByteBufUtil.getBytes(frame);
      frame.release();
      if (peer != null && !peer.isFor(Frame.sender(bytes))) {
        refuse("the certificate does not belong to the message's sender: " + peer.name());
        return null;
      }
      unconsumed += bytes.length;
      if (unconsumed > Transport.WINDOW_BYTES) {
        channel.config().setAutoRead(false);
      }
      transport.onReceived(new TransportEvent.StreamReceived(id, from, bytes));
    } else {
      holdPartial(in.readableBytes());
    }
    // Nothing goes further up the pipeline.
    return null;
  }

  /// Overridden so that only flow control decides when to read. The superclass requests more bytes
  /// whenever a read passes no message down the pipeline, and this decoder never passes any.
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    discardSomeReadBytes();
    ctx.fireChannelReadComplete();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    // Close an idle stream: a live peer would have closed it by now. Skip this while bytes are
    // unconsumed, because the stream may be silent only because this node has paused reading.
    if (event instanceof IdleStateEvent && unconsumed == 0) {
      close();
    }
    if (event instanceof SslHandshakeCompletionEvent handshake) {
      onHandshake(ctx.pipeline(), handshake);
    }
  }

  private void onHandshake(ChannelPipeline pipeline, SslHandshakeCompletionEvent handshake) {
    if (closed) {
      return;
    }
    if (!handshake.isSuccess()) {
      // Netty sends an alert and then closes the connection.
      transport.refuse(from, NettyTransport.describe(Encryption.translate(handshake.cause())));
      deregister();
      return;
    }
    ChannelHandlerContext tls = pipeline.context(SslHandler.class);
    peer = Encryption.peer((SslHandler) tls.handler());
    if (peer == null) {
      // The peer has no certificate, so hand it to the enrolment handler. The stream counts as
      // unauthenticated, and can be evicted, until it closes.
      pipeline.addAfter(tls.name(), null, transport.enroller(this));
    } else {
      transport.onAuthenticated(this);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LoopThread.escalate(cause);
    if (cause instanceof IOException && !(cause instanceof SSLException)) {
      close();
    } else {
      boolean invalidLength = cause instanceof DecoderException && cause.getCause() == null;
      refuse(
          invalidLength
              ? "the length of a frame is out of bounds"
              : NettyTransport.describe(Encryption.translate(cause)));
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    // Let the decoder process the remaining bytes first, which updates `partialFrameBytes`.
    super.channelInactive(ctx);
    if (partialFrameBytes > 0) {
      refuse("the stream ended within a frame");
    }
    close();
  }

  /// Reports to the transport how many bytes of an incomplete frame are buffered.
  private void holdPartial(int bytes) {
    if (!closed) {
      int deltaBytes = bytes - partialFrameBytes;
      partialFrameBytes = bytes;
      transport.holdPartial(this, deltaBytes);
    }
  }
}
