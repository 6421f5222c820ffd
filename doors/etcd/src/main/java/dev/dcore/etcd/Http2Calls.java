package dev.dcore.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;

/// The calls of an HTTP/2 connection, one for each stream. Pings are always answered, however often
/// a client sends them.
final class Http2Calls extends Http2FrameAdapter {
  /// Some clients open a stream for each watch.
  private static final int STREAMS_MAX = 1 << 15;

  /// What a client may send on a stream before it is read: a large request needs few round trips.
  private static final int STREAM_WINDOW_BYTES = 256 << 10;

  /// Far above a stream's window, so that paused streams do not hold up the others. The port's
  /// budget bounds the memory.
  private static final int CONNECTION_WINDOW_BYTES = 1 << 30;

  private final Connection connection;
  private final Http2Connection streams = new DefaultHttp2Connection(true);
  private final Http2Connection.PropertyKey key = streams.newKey();
  private final Http2ConnectionHandler handler;
  private boolean widened;

  Http2Calls(Connection connection) {
    this.connection = connection;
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
          }
        });
    handler =
        new Http2ConnectionHandlerBuilder()
            .connection(streams)
            .frameListener(this)
            .initialSettings(
                Http2Settings.defaultSettings()
                    .maxConcurrentStreams(STREAMS_MAX)
                    .initialWindowSize(STREAM_WINDOW_BYTES))
            // A client resets a stream for each watch that it closes and each call that times out.
            .decoderEnforceMaxRstFramesPerWindow(0, 0)
            .build();
  }

  Http2ConnectionHandler handler() {
    return handler;
  }

  @Override
  public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings)
      throws Http2Exception {
    if (!widened) {
      widened = true;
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
      boolean endStream) {
    Http2Stream stream = streams.stream(streamId);
    Http2Exchange exchange = stream.getProperty(key);
    if (exchange == null) {
      exchange = new Http2Exchange(connection, handler, ctx, stream, headers);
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
