package dev.dcore.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.EmptyHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One request and its response, carried by an HTTP/2 stream. To pause reading, it stops
/// replenishing the stream's flow-control window, which forces the client to stop sending.
final class Http2Exchange implements Exchange {
  private final Connection connection;
  private final Http2ConnectionHandler handler;
  private final ChannelHandlerContext ctx;
  private final Http2Stream stream;
  private final String method;
  private final InputBacklog backlog;
  private final long startNanos = System.nanoTime();
  private Http2Headers request;
  private @Nullable Call call;
  private boolean reading = true;
  private boolean closed;

  /// How much of its time the call had left when it was read, if it had to wait for that.
  private long leftNanos = Long.MAX_VALUE;

  private long timeoutNanos;

  /// The number of bytes received while reading was stopped, and not yet returned to the window.
  private int withheld;

  Http2Exchange(
      Connection connection,
      Http2ConnectionHandler handler,
      ChannelHandlerContext ctx,
      Http2Stream stream,
      Http2Headers request,
      InputBacklog backlog) {
    this.backlog = backlog;
    this.connection = connection;
    this.handler = handler;
    this.ctx = ctx;
    this.stream = stream;
    this.request = request;
    this.method = Objects.toString(request.method(), "");
  }

  void start() {
    call = connection.begin(this);
    request = EmptyHttp2Headers.INSTANCE;
  }

  /// Passes request data on to the call.
  ///
  /// @return the number of bytes to give back to the flow-control window now; 0 while reading is
  ///   paused
  int onData(ByteBuf data, boolean last) {
    int size = data.readableBytes();
    if (call != null) {
      call.onData(data, last);
    }
    if (reading) {
      return size;
    }
    withheld += size;
    return 0;
  }

  /// Returns whether the call has waited too long to be read. Call it once.
  boolean isLate(long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
    long waitNanos = backlog.waitNanos(startNanos);
    leftNanos = waitNanos == 0 ? Long.MAX_VALUE : timeoutNanos - waitNanos;
    return timeoutNanos != CallOptions.NO_TIMEOUT && !backlog.admits(startNanos, timeoutNanos);
  }

  long startNanos() {
    return startNanos;
  }

  void onClosed() {
    if (leftNanos != Long.MAX_VALUE && System.nanoTime() - startNanos > leftNanos) {
      backlog.onMissed(System.nanoTime(), timeoutNanos);
    }
    closed = true;
    if (call != null) {
      call.onClosed();
    }
  }

  @Override
  public Connection connection() {
    return connection;
  }

  @Override
  public String method() {
    return method;
  }

  @Override
  public String path() {
    return Objects.toString(request.path(), "");
  }

  @Override
  public String header(String name) {
    return Objects.toString(request.get(name), "");
  }

  static Http2Headers headers(HttpResponseStatus status, String contentType) {
    return new DefaultHttp2Headers(false, 4)
        .status(status.codeAsText())
        .add(HttpHeaderNames.CONTENT_TYPE, contentType);
  }

  @Override
  public ChannelFuture respond(HttpResponseStatus status, String contentType, byte[] body) {
    write(headers(status, contentType), false);
    return write(method().equals("HEAD") ? new byte[0] : body, true);
  }

  @Override
  public void begin(String contentType) {
    Http2Headers headers = headers(HttpResponseStatus.OK, contentType);
    write(
        contentType.equals(GrpcEncoding.CONTENT_TYPE)
            ? headers
            : headers.add(PROXY_BUFFERING, "no"),
        false);
  }

  @Override
  public ChannelFuture write(byte[] part) {
    return write(part, false);
  }

  private ChannelFuture write(byte[] part, boolean last) {
    connection.flushSoon();
    return handler
        .encoder()
        .writeData(ctx, stream.id(), Unpooled.wrappedBuffer(part), 0, last, ctx.newPromise());
  }

  private void write(Http2Headers headers, boolean last) {
    connection.flushSoon();
    var _ = handler.encoder().writeHeaders(ctx, stream.id(), headers, 0, last, ctx.newPromise());
  }

  @Override
  public void end() {
    var _ = write(new byte[0], true);
  }

  /// Ends the response with trailers.
  void end(Http2Headers trailers) {
    write(trailers, true);
  }

  /// Resets the stream. If the client is not reading, closes the connection instead, because the
  /// reset would queue behind the unsent bytes.
  @Override
  public void abort() {
    if (connection.channel().isWritable()) {
      connection.flushSoon();
      var _ =
          handler.resetStream(
              ctx, stream.id(), Http2Error.ENHANCE_YOUR_CALM.code(), ctx.newPromise());
    } else {
      connection.close();
    }
  }

  @Override
  public void setReading(boolean reading) {
    this.reading = reading;
    if (reading && withheld > 0 && !closed) {
      int bytes = withheld;
      withheld = 0;
      try {
        if (handler.decoder().flowController().consumeBytes(stream, bytes)) {
          connection.flushSoon();
        }
      } catch (Http2Exception e) {
        handler.onError(ctx, false, e);
      }
    }
  }
}
