package dev.dcore.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The calls of an HTTP/2 connection, one for each stream. Pings are always answered, however often
/// a client sends them.
final class Http2Calls extends Http2FrameAdapter {
  /// Maximum number of concurrent streams. It is high because some clients open one per watch.
  static final int STREAMS_MAX = 1 << 15;

  /// Enough to reset every open stream several times over.
  private static final int SENT_RESETS_PER_SECOND_MAX = 4 * STREAMS_MAX;

  /// A stream's flow control window, sized so that a large request needs few round trips.
  private static final int STREAM_WINDOW_BYTES = 256 << 10;

  /// The connection's flow control window. It is far larger than a stream's, so that paused streams
  /// do not block the others. Memory is limited by the [Budget] instead.
  private static final int CONNECTION_WINDOW_BYTES = 1 << 30;

  /// How long a client has to confirm the first GOAWAY, as in grpc-go. The client gets the same
  /// time to close its connection after its last call.
  private static final long GO_AWAY_NANOS = Duration.ofSeconds(5).toNanos();

  // The payloads of the server's pings.
  private static final long GO_AWAY_PING = 1;
  private static final long BACKLOG_PING = 2;

  private final Connection connection;
  private final Http2Connection streams = new DefaultHttp2Connection(true);
  private final Http2Connection.PropertyKey key = streams.newKey();
  private final Http2ConnectionHandler handler;
  private final ShedCalls shed;
  private final RapidResets rapidResets = new RapidResets(System.nanoTime());
  private final InputBacklog backlog =
      new InputBacklog(System.nanoTime(), () -> ping(BACKLOG_PING));
  private boolean windowEnlarged;

  /// Whether the last GOAWAY has been sent, so that no further call begins.
  private boolean finalGoAwaySent;

  Http2Calls(Connection connection) {
    this.connection = connection;
    // By default, one turn reads thousands of calls before it answers any.
    if (connection.channel().config().getRecvByteBufAllocator()
        instanceof MaxMessagesRecvByteBufAllocator reads) {
      reads.maxMessagesPerRead(2);
    }
    streams
        .remote()
        .flowController(
            new DefaultHttp2RemoteFlowController(
                streams, new UniformStreamByteDistributor(streams)));
    streams.addListener(
        new Http2ConnectionAdapter() {
          @Override
          public void onStreamClosed(Http2Stream stream) {
            Http2Exchange exchange = stream.getProperty(key);
            if (exchange != null) {
              exchange.onClosed();
            }
            if (stream.isHeadersSent()) {
              rapidResets.onAnswered();
            } else if (exchange != null) {
              rapidResets.onUnanswered(exchange.startNanos(), System.nanoTime());
            }
            closeIfUnused();
          }
        });
    handler =
        builderAllowingResets()
            .connection(streams)
            .frameListener(this)
            .initialSettings(
                Http2Settings.defaultSettings()
                    .maxConcurrentStreams(STREAMS_MAX)
                    .maxHeaderListSize(Exchange.HEADER_BYTES_MAX)
                    .initialWindowSize(STREAM_WINDOW_BYTES))
            .build();
    shed = new ShedCalls(connection, handler);
  }

  /// By default, Netty closes a connection after 200 resets in either direction, which correct
  /// clients exceed. [RapidResets] replaces the limit on the client's resets. The server sends one
  /// for each cancelled call whose response is still queued.
  private static Http2ConnectionHandlerBuilder builderAllowingResets() {
    Http2ConnectionHandlerBuilder builder =
        new Http2ConnectionHandlerBuilder().decoderEnforceMaxRstFramesPerWindow(0, 0);
    try {
      return builder.encoderEnforceMaxRstFramesPerWindow(SENT_RESETS_PER_SECOND_MAX, 1);
    } catch (NoSuchMethodError _) {
      return builder; // The program brings an early release of Netty 4.2, without this option.
    }
  }

  Http2ConnectionHandler handler() {
    return handler;
  }

  /// Asks the client to make its next calls on another connection (RFC 9113, section 6.8).
  ///
  /// The server first sends a GOAWAY that rejects no stream, because new calls may already be on
  /// their way. It then sends a ping. Once the client acknowledges the ping, all those calls have
  /// arrived, and a second GOAWAY names the last accepted stream.
  void goAway() {
    if (goAway(Integer.MAX_VALUE) != null) {
      ping(GO_AWAY_PING);
      connection.after(GO_AWAY_NANOS, this::sendFinalGoAway);
    }
  }

  private void ping(long payload) {
    ChannelHandlerContext ctx = connection.channel().pipeline().context(handler);
    if (ctx != null) {
      var _ = handler.encoder().writePing(ctx, false, payload, ctx.newPromise());
      var _ = ctx.flush();
    }
  }

  /// Sends a GOAWAY frame. Returns the handler's context, or null if the connection is closed.
  private @Nullable ChannelHandlerContext goAway(int lastStreamId) {
    ChannelHandlerContext ctx = connection.channel().pipeline().context(handler);
    if (ctx != null) {
      long code = Http2Error.NO_ERROR.code();
      var _ = handler.goAway(ctx, lastStreamId, code, Unpooled.EMPTY_BUFFER, ctx.newPromise());
      connection.flushSoon();
    }
    return ctx;
  }

  @Override
  public void onPingAckRead(ChannelHandlerContext ctx, long data) {
    if (data == BACKLOG_PING) {
      backlog.onPingAcknowledged(System.nanoTime());
    } else if (data == GO_AWAY_PING && streams.goAwaySent()) {
      sendFinalGoAway();
    }
  }

  private void sendFinalGoAway() {
    if (!finalGoAwaySent) {
      finalGoAwaySent = true;
      var _ = goAway(streams.remote().lastStreamCreated());
      closeIfUnused();
    }
  }

  boolean isFinalGoAwaySent() {
    return finalGoAwaySent;
  }

  /// Schedules the connection to be closed if the final GOAWAY has been sent and all calls have
  /// ended. The delay lets the client close first. Closing while the client is still sending would
  /// reset the connection, and could discard responses that it has not read.
  private void closeIfUnused() {
    if (finalGoAwaySent && streams.numActiveStreams() == 0) {
      connection.after(GO_AWAY_NANOS, connection::close);
    }
  }

  @Override
  public void onSettingsAckRead(ChannelHandlerContext ctx) {
    backlog.onHandshakeEnded(System.nanoTime());
  }

  @Override
  public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings)
      throws Http2Exception {
    if (settings.headerTableSize() != null) {
      shed.onTableResized();
    }
    if (!windowEnlarged) {
      windowEnlarged = true;
      streams
          .local()
          .flowController()
          .incrementWindowSize(streams.connectionStream(), CONNECTION_WINDOW_BYTES);
    }
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext ctx,
      int streamId,
      Http2Headers headers,
      int streamDependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean endStream)
      throws Http2Exception {
    if (rapidResets.isExceeded()) {
      throw Http2Exception.connectionError(
          Http2Error.ENHANCE_YOUR_CALM,
          "dcore: too many calls were cancelled as soon as they began");
    }
    Http2Stream stream = streams.stream(streamId);
    Http2Exchange exchange = stream.getProperty(key);
    if (exchange == null) {
      exchange = new Http2Exchange(connection, handler, ctx, stream, headers, backlog, shed);
      stream.setProperty(key, exchange);
      exchange.start();
    }
    if (endStream) {
      int _ = exchange.onData(Unpooled.EMPTY_BUFFER, true);
    }
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream) {
    Http2Exchange exchange = streams.stream(streamId).getProperty(key);
    return padding + exchange.onData(data, endOfStream);
  }
}
