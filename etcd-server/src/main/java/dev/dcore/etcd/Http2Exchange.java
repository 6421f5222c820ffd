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
///
/// A call of the KV service is shed before it begins, if the [InputBacklog] or the [StoreBacklog]
/// is too long for its timeout.
final class Http2Exchange implements Exchange {
  private final Connection connection;
  private final Http2ConnectionHandler handler;
  private final ChannelHandlerContext ctx;
  private final Http2Stream stream;
  private final String method;
  private final InputBacklog backlog;
  private final ShedCalls shed;
  private final long startNanos = System.nanoTime();
  private Http2Headers request;
  private @Nullable Call call;
  private boolean reading = true;
  private boolean closed;

  /// How much of its time the call had left when it was read, if it had to wait for that.
  private long leftNanos = Long.MAX_VALUE;

  private long timeoutNanos;
  private long waitedNanos;

  /// The method of a call that will be shed, unless its body turns out to release a lock.
  private @Nullable Method awaitsBody;

  /// Whether the call counts in the [StoreBacklog].
  private boolean counted;

  /// The number of bytes received while reading was stopped, and not yet returned to the window.
  private int withheld;

  Http2Exchange(
      Connection connection,
      Http2ConnectionHandler handler,
      ChannelHandlerContext ctx,
      Http2Stream stream,
      Http2Headers request,
      InputBacklog backlog,
      ShedCalls shed) {
    this.shed = shed;
    this.backlog = backlog;
    this.connection = connection;
    this.handler = handler;
    this.ctx = ctx;
    this.stream = stream;
    this.request = request;
    this.method = Objects.toString(request.method(), "");
  }

  void start() {
    Method sheddable = connection.isAuthenticated() ? routes().sheddable(this) : null;
    if (sheddable == null || admits()) {
      beginCall();
    } else if (LockReleases.mayCarry(sheddable) && connection.tryBeginCall()) {
      awaitsBody = sheddable;
    } else {
      shed(sheddable);
    }
  }

  private Routes routes() {
    return connection.port.routes();
  }

  private boolean admits() {
    timeoutNanos = CallOptions.timeoutNanos(this);
    if (timeoutNanos < 0) {
      return true; // The call fails with the reason.
    }
    boolean hasDeadline = timeoutNanos != CallOptions.NO_TIMEOUT;
    if ((hasDeadline && !backlog.admits(startNanos, timeoutNanos))
        || !routes().storeBacklog.admits(startNanos, timeoutNanos)) {
      routes().storeBacklog.onShed(startNanos);
      return false;
    }
    long waitNanos = backlog.waitNanos(startNanos);
    if (hasDeadline && waitNanos > 0) {
      leftNanos = timeoutNanos - waitNanos;
      waitedNanos = backlog.spentNanos(startNanos, timeoutNanos);
    }
    counted = true;
    routes().storeBacklog.onBegun();
    return true;
  }

  private void beginCall() {
    call = connection.begin(this);
    request = EmptyHttp2Headers.INSTANCE;
  }

  private void shed(Method refused) {
    shed.add(ctx, stream, refused);
    request = EmptyHttp2Headers.INSTANCE;
  }

  private void stopAwaitingBody() {
    awaitsBody = null;
    connection.endCall();
  }

  /// Passes request data on to the call.
  ///
  /// @return the number of bytes to give back to the flow-control window now; 0 while reading is
  ///   paused
  int onData(ByteBuf data, boolean last) {
    int size = data.readableBytes();
    Method undecided = awaitsBody;
    if (undecided != null) {
      stopAwaitingBody();
      if (routes().releases.spares(undecided, data)) {
        beginCall();
      } else {
        shed(undecided);
      }
    }
    if (call != null) {
      call.onData(data, last);
    }
    if (reading) {
      return size;
    }
    withheld += size;
    return 0;
  }

  @Override
  public long waitedNanos() {
    return waitedNanos;
  }

  @Override
  public void onStoreOverloaded() {
    if (counted) {
      counted = false;
      routes().storeBacklog.onFailed(System.nanoTime(), startNanos, timeoutNanos);
    }
  }

  long startNanos() {
    return startNanos;
  }

  void onClosed() {
    if (leftNanos != Long.MAX_VALUE && System.nanoTime() - startNanos > leftNanos) {
      backlog.onMissed(System.nanoTime(), timeoutNanos);
      onStoreOverloaded();
    }
    if (awaitsBody != null) {
      stopAwaitingBody();
    }
    if (counted) {
      counted = false;
      routes().storeBacklog.onAnswered(System.nanoTime() - startNanos, timeoutNanos);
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
