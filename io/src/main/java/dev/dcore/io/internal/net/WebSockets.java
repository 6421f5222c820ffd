package dev.dcore.io.internal.net;

import dev.dcore.kernel.transport.Address;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler.ClientHandshakeStateEvent;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler.HandshakeComplete;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Carries the traffic between nodes over WebSockets (RFC 6455), for networks that allow only HTTP.
/// One connection interleaves a stream's bytes and datagrams, as binary messages.
///
/// ```text
///   GET /dcore/node          opens a stream; the header `dcore-address` has the client's own
///                            HOST:PORT, to which replies to its datagrams are sent
///   message  0 | bytes       a piece of the stream, split at any byte
///            1 | bytes       one datagram
/// ```
final class WebSockets {
  private static final int STREAM = 0;
  private static final int DATAGRAM = 1;

  private static final String ADDRESS = "dcore-address";

  /// The error when the peer does not use WebSockets.
  private static final String PEER_REJECTS_WEBSOCKETS =
      "the peer does not accept WebSockets: start all members with the same transport";

  /// The error when the peer uses only WebSockets.
  static final String PEER_REQUIRES_WEBSOCKETS =
      "the peer speaks HTTP, so it probably uses the websocket transport: start all members with"
          + " the same transport";

  private static final String PATH = "/dcore/node";

  private static final int MESSAGE_BYTES_MAX = 1 + OutboundStream.CHUNK_BYTES;

  /// Maximum size of an HTTP body. It is small, because the handshake's request and response have
  /// none.
  private static final int BODY_BYTES_MAX = 1_024;

  /// Interval between pings. The server sends no data on a one-way stream, and proxies close a
  /// connection whose server is silent for a minute. The server's pongs keep the connection open.
  private static final Duration PING_PERIOD = Duration.ofSeconds(20);

  private static final String HTTP = "HTTP/";

  private WebSockets() {}

  /// Sets up the pipeline of an outbound connection.
  ///
  /// @param from this node's advertised address
  /// @param ready a promise that is completed when the WebSocket handshake ends
  static void call(
      ChannelPipeline pipeline, Address from, Address to, Duration timeout, ChannelPromise ready) {
    HttpHeaders headers = new DefaultHttpHeaders().add(HttpHeaderNames.HOST, to).add(ADDRESS, from);
    WebSocketClientProtocolConfig config =
        WebSocketClientProtocolConfig.newBuilder()
            // Use a placeholder host, because not every host name is valid in a URI. The Host
            // header carries the real name.
            .webSocketUri("ws://node" + PATH)
            .customHeaders(headers)
            .generateOriginHeader(false)
            .handshakeTimeoutMillis(timeout.toMillis())
            .sendCloseFrame(null)
            .build();
    pipeline
        .addLast(new IdleStateHandler(PING_PERIOD.toSeconds(), 0, 0, TimeUnit.SECONDS))
        .addLast(new HttpClientCodec())
        .addLast(new HttpObjectAggregator(BODY_BYTES_MAX))
        .addLast(new WebSocketClientProtocolHandler(config))
        .addLast(new Caller(ready));
  }

  /// Sets up the pipeline of an inbound connection.
  static void accept(ChannelPipeline pipeline, NettyTransport transport, long streamId) {
    WebSocketServerProtocolConfig config =
        WebSocketServerProtocolConfig.newBuilder()
            .websocketPath(PATH)
            .maxFramePayloadLength(MESSAGE_BYTES_MAX)
            .withUTF8Validator(false)
            .sendCloseFrame(null)
            .build();
    pipeline
        .addLast(new HttpOnly())
        .addLast(new HttpServerCodec())
        .addLast(new HttpObjectAggregator(BODY_BYTES_MAX))
        .addLast(new WebSocketServerProtocolHandler(config))
        // Proxies may fragment messages.
        .addLast(new WebSocketFrameAggregator(MESSAGE_BYTES_MAX))
        .addLast(new Receiver(transport, streamId));
  }

  static WebSocketFrame datagram(ByteBufAllocator allocator, byte[] datagram) {
    return new BinaryWebSocketFrame(
        allocator.directBuffer(1 + datagram.length).writeByte(DATAGRAM).writeBytes(datagram));
  }

  /// Copies a piece of the stream into a WebSocket message, and releases `piece`.
  private static WebSocketFrame stream(ByteBufAllocator allocator, ByteBuf piece) {
    try {
      return new BinaryWebSocketFrame(
          allocator.directBuffer(1 + piece.readableBytes()).writeByte(STREAM).writeBytes(piece));
    } finally {
      piece.release();
    }
  }

  /// Whether these are the first bytes of an HTTP response.
  static boolean isHttpResponse(Object message) {
    return message instanceof ByteBuf bytes
        && bytes.readableBytes() >= HTTP.length()
        && HTTP.contentEquals(
            bytes.getCharSequence(bytes.readerIndex(), HTTP.length(), StandardCharsets.US_ASCII));
  }

  /// Rejects non-HTTP connections to a WebSocket port. A peer that is configured with the `tcp`
  /// transport receives HTTP status 426, and can then report the mismatch. The first byte
  /// distinguishes the two cases: an HTTP request starts with a letter, and a `tcp` frame with a
  /// binary length.
  private static final class HttpOnly extends ChannelInboundHandlerAdapter {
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

  /// The client end of a WebSocket between nodes. It wraps an [OutboundStream]'s bytes in binary
  /// messages, sends pings, and reports the outcome of the handshake.
  private static final class Caller extends ChannelDuplexHandler {
    /// The status that Netty gives a response that it cannot parse.
    private static final int UNPARSABLE_STATUS = 999;

    private final ChannelPromise ready;

    /// Creates the handler for one connection.
    ///
    /// @param ready the promise that this handler completes when the WebSocket handshake succeeds
    ///   or fails
    Caller(ChannelPromise ready) {
      this.ready = ready;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
      Object wrapped = message instanceof ByteBuf piece ? stream(ctx.alloc(), piece) : message;
      var _ = ctx.write(wrapped, promise);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
      if (event == ClientHandshakeStateEvent.HANDSHAKE_COMPLETE) {
        boolean _ = ready.trySuccess();
      } else if (event instanceof IdleStateEvent && ready.isSuccess()) {
        var _ = ctx.writeAndFlush(new PingWebSocketFrame());
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      if (ready.isSuccess()) {
        ctx.fireExceptionCaught(cause);
      } else {
        boolean _ = ready.tryFailure(translate(cause));
        var _ = ctx.close();
      }
    }

    /// Converts a handshake failure into an exception that explains it. An HTTP error usually comes
    /// from a proxy that cannot reach the node.
    private static Throwable translate(Throwable cause) {
      if (cause instanceof WebSocketClientHandshakeException refused
          && refused.response() != null) {
        // If the response is not HTTP at all, assume that it is a TLS alert from a peer that
        // requires encryption.
        boolean http = refused.response().status().code() != UNPARSABLE_STATUS;
        String message =
            "the HTTP server at that address responded with " + refused.response().status();
        return http
            ? new IOException(message, cause)
            : new Mismatch(Mismatch.Kind.PROTOCOL, TlsDetector.ONLY_ENCRYPTED, cause);
      }
      return cause.getCause() instanceof SSLException ? Encryption.translate(cause) : cause;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
      boolean _ = ready.tryFailure(new IOException(PEER_REJECTS_WEBSOCKETS));
      ctx.fireChannelInactive();
    }
  }

  /// The server end of a WebSocket between nodes. It passes datagrams to the node, and stream data
  /// to the [InboundStream] that follows it in the Netty pipeline. Any other input closes the
  /// connection.
  private static final class Receiver extends ChannelInboundHandlerAdapter {
    private final NettyTransport transport;
    private final long id;
    private @Nullable Address from;

    Receiver(NettyTransport transport, long id) {
      this.transport = transport;
      this.id = id;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
      if (event instanceof HandshakeComplete done) {
        String address = done.requestHeaders().get(ADDRESS);
        try {
          from = Address.parse(address == null ? "" : address);
        } catch (IllegalArgumentException _) {
          var _ = ctx.close();
        }
      } else {
        ctx.fireUserEventTriggered(event);
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      Address sender = from;
      if (sender != null
          && message instanceof BinaryWebSocketFrame frame
          && frame.content().isReadable()) {
        onMessage(ctx, sender, frame.content());
        return;
      }
      ReferenceCountUtil.release(message);
      if (message instanceof FullHttpRequest) {
        var _ =
            ctx.writeAndFlush(
                    new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.NOT_FOUND))
                .addListener(ChannelFutureListener.CLOSE);
      } else {
        var _ = ctx.close();
      }
    }

    private void onMessage(ChannelHandlerContext ctx, Address sender, ByteBuf content) {
      switch (content.readByte()) {
        case STREAM -> ctx.fireChannelRead(content);
        case DATAGRAM -> {
          byte[] datagram = ByteBufUtil.getBytes(content);
          content.release();
          transport.onDatagram(id, sender, datagram);
        }
        default -> {
          content.release();
          var _ = ctx.close();
        }
      }
    }
  }
}
