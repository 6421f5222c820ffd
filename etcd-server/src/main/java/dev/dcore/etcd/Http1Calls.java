package dev.dcore.etcd;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/// Serves the calls of an HTTP/1.1 connection, one at a time. A pipelined request is not served:
/// the connection closes after the current response, and the client retries.
final class Http1Calls extends ChannelInboundHandlerAdapter {
  private final Connection connection;
  private final Channel channel;
  private @Nullable Http1Exchange current;
  private boolean closing;

  Http1Calls(Connection connection) {
    this.connection = connection;
    this.channel = connection.channel();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    try {
      if (message instanceof HttpObject part && part.decoderResult().isFailure()) {
        onMalformed(part);
        return;
      }
      if (message instanceof HttpRequest request) {
        onRequest(request);
      }
      Call call = closing || current == null ? null : current.call;
      if (call != null && message instanceof HttpContent content) {
        call.onData(content.content(), content instanceof LastHttpContent);
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void onMalformed(HttpObject part) {
    if (part instanceof HttpRequest request
        && part.decoderResult().cause() instanceof TooLongHttpHeaderException
        && (current == null || current.ended)) {
      closing = true;
      var _ =
          new Http1Exchange(request)
              .respondLine(
                  HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                  "dcore: the headers can have at most " + Exchange.HEADER_BYTES_MAX + " bytes");
    } else {
      connection.close();
    }
  }

  private void onRequest(HttpRequest request) {
    // If the previous response is still on its way out, close the connection instead of queueing
    // this request. Otherwise a client that never reads its responses could exhaust the server's
    // memory.
    if (closing || !channel.isWritable() || (current != null && !current.ended)) {
      closing = true;
      if (current != null && current.ended) {
        var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> connection.close());
      }
      return;
    }
    release();
    Http1Exchange next = new Http1Exchange(request);
    current = next;
    next.call = connection.begin(next);
    request.headers().clear();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    release();
  }

  private void release() {
    if (current != null && current.call != null) {
      current.call.onClosed();
    }
  }

  /// The request that is being served, and the state of its response.
  private final class Http1Exchange implements Exchange {
    private final HttpRequest request;
    private @Nullable Call call;
    private boolean keepsAlive;
    private boolean ended;

    Http1Exchange(HttpRequest request) {
      this.request = request;
      this.keepsAlive = HttpUtil.isKeepAlive(request);
    }

    @Override
    public Connection connection() {
      return connection;
    }

    @Override
    public String method() {
      return request.method().name();
    }

    @Override
    public String path() {
      return request.uri();
    }

    @Override
    public String header(String name) {
      return request.headers().get(name, "");
    }

    @Override
    public ChannelFuture respond(HttpResponseStatus status, String contentType, byte[] body) {
      HttpResponse response =
          new DefaultFullHttpResponse(
              request.protocolVersion(), status, Unpooled.wrappedBuffer(body));
      HttpUtil.setContentLength(response, body.length);
      return sendLast(withHeaders(response, contentType));
    }

    @Override
    public void begin(String contentType) {
      HttpResponse response =
          new DefaultHttpResponse(request.protocolVersion(), HttpResponseStatus.OK);
      boolean hasChunks = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
      HttpUtil.setTransferEncodingChunked(response, hasChunks);
      keepsAlive &= hasChunks;
      response.headers().set(PROXY_BUFFERING, "no");
      var _ = send(withHeaders(response, contentType));
    }

    private HttpResponse withHeaders(HttpResponse response, String contentType) {
      response.headers().set(HttpHeaderNames.CONTENT_TYPE, contentType);
      keepsAlive &= !connection.isRetired();
      HttpUtil.setKeepAlive(response, keepsAlive && !closing);
      return response;
    }

    @Override
    public ChannelFuture write(byte[] part) {
      return send(new DefaultHttpContent(Unpooled.wrappedBuffer(part)));
    }

    @Override
    public void end() {
      var _ = sendLast(LastHttpContent.EMPTY_LAST_CONTENT);
    }

    private ChannelFuture sendLast(Object part) {
      ended = true;
      ChannelFuture sent = send(part);
      return keepsAlive && !closing ? sent : sent.addListener(ChannelFutureListener.CLOSE);
    }

    private ChannelFuture send(Object part) {
      connection.flushSoon();
      return channel.write(part);
    }

    @Override
    public void abort() {
      connection.close();
    }

    @Override
    public void setReading(boolean reading) {
      channel.config().setAutoRead(reading);
    }
  }
}
