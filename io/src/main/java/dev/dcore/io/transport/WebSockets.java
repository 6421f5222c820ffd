package dev.dcore.io.transport;

import dev.dcore.kernel.transport.Address;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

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
  static final int STREAM = 0;
  static final int DATAGRAM = 1;

  static final String ADDRESS = "dcore-address";

  /// The error when the peer does not use WebSockets.
  static final String PEER_REJECTS_WEBSOCKETS =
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
        .addLast(new WebSocketCaller(ready));
  }

  /// Sets up the pipeline of an inbound connection.
  static void accept(ChannelPipeline pipeline, WebSocketReceiver receiver) {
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
        .addLast(receiver);
  }

  static WebSocketFrame datagram(ByteBufAllocator allocator, byte[] datagram) {
    return new BinaryWebSocketFrame(
        allocator.directBuffer(1 + datagram.length).writeByte(DATAGRAM).writeBytes(datagram));
  }

  /// Copies a piece of the stream into a WebSocket message, and releases `piece`.
  static WebSocketFrame stream(ByteBufAllocator allocator, ByteBuf piece) {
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
}
