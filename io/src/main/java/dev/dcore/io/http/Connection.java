package dev.dcore.io.http;

import dev.dcore.io.internal.http.ClientConnection;
import dev.dcore.io.internal.net.LoopThread;
import dev.dcore.io.internal.platform.ClientMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// One client's connection to an [HttpPort]. It passes requests one at a time to an [Exchange], and
/// reads from the socket only on demand. Confined to the event loop, except where noted.
///
/// ```text
///            a request                     answered
///   WAITING -----------> SERVING -----------------------------> WAITING or ENDING
///                           | the response is an event stream       ^
///                           +--------------------> STREAMING -------+
/// ```
///
/// `ENDING` is a lingering close: input is discarded until the client closes its side. Closing
/// earlier would reset the connection, and the client would lose the response.
final class Connection extends ClientConnection {
  /// The longest request line. It fits a percent-encoded value of about 100 KB.
  static final int LINE_BYTES_MAX = 384 << 10;

  static final int HEADER_BYTES_MAX = 16 << 10;

  /// Estimated memory per connection: the socket, its decoder, a request's thread and small
  /// buffers.
  private static final long CONNECTION_BYTES = 16 << 10;

  /// URLs up to this length are not charged separately, because [#CONNECTION_BYTES] covers them.
  private static final int SHORT_URL_CHARS = 1 << 10;

  /// Bytes charged per character of a longer URL. The URL is held several times: in the decoder's
  /// buffer, as a string, and as parsed parameters.
  private static final int URL_COPIES = 4;

  /// The first byte of a TLS handshake. A plain request begins with a letter.
  private static final int TLS_HANDSHAKE = 22;

  private enum State {
    WAITING,
    SERVING,
    STREAMING,
    ENDING
  }

  /// A body that is being read.
  private record PendingBody(
      int bytesMax, ByteArrayOutputStream bytes, CompletableFuture<byte[]> result) {}

  private final HttpPort port;
  private final Deque<HttpObject> pendingInput = new ArrayDeque<>();
  private final ProbingEncoder encoder = new ProbingEncoder();
  private final long openedNanos = System.nanoTime();
  private State state = State.WAITING;

  /// The number of bytes received of the next request's head (request line and headers).
  private long headBytes;

  private boolean receivedRequest;
  // Whether the current request's body has been consumed completely.
  private boolean bodyEnded = true;
  private @Nullable PendingBody pendingBody;
  private @Nullable BodyParts parts;
  private @Nullable Thread streamWriter;
  private @Nullable Runnable onDisconnect;
  private boolean halfCloseCancels;
  private boolean inputClosed;

  /// The length of the longest URL for which memory is reserved.
  private volatile int urlChars = SHORT_URL_CHARS;

  /// When request body data last arrived. The stall timer checks this field when it fires, which is
  /// cheaper than resetting the timer for each part.
  private long progressNanos = openedNanos;

  Connection(HttpPort port, Channel channel) {
    super(
        channel,
        port.memory,
        ClientMemory.Use.CONNECTIONS,
        CONNECTION_BYTES,
        port.engines() != null);
    this.port = port;
  }

  /// Reserves memory for a URL, if it is the longest so far. Called on the request's thread.
  boolean tryHoldUrl(int chars) {
    boolean fits = chars <= urlChars || memory().tryAdd((long) URL_COPIES * (chars - urlChars));
    urlChars = fits ? Math.max(urlChars, chars) : urlChars;
    return fits;
  }

  /// Returns the time since the connection was opened. May be called on any thread.
  long ageNanos() {
    return System.nanoTime() - openedNanos;
  }

  /// A client beyond the connection limit gets a 503.
  @Override
  protected void begin(boolean withinLimit) {
    Supplier<SSLEngine> engines = port.engines();
    if (engines != null) {
      channel.pipeline().addLast(new TlsOrPlain(engines));
    }
    channel
        .pipeline()
        .addLast(
            new HttpRequestDecoder(
                new HttpDecoderConfig()
                    .setMaxInitialLineLength(LINE_BYTES_MAX)
                    .setMaxHeaderSize(HEADER_BYTES_MAX)) {
              @Override
              public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
                if (message instanceof ByteBuf bytes) {
                  onBytes(bytes.readableBytes());
                  if (discardsInput()) {
                    bytes.release();
                    return;
                  }
                }
                super.channelRead(ctx, message);
              }
            })
        .addLast(encoder)
        .addLast(this);
    if (withinLimit) {
      startTimeout(port.limits.requestWait());
    } else {
      state = State.ENDING;
      Answer refusal = port.handler().refusal(503, port.connectionLimitMessage());
      DefaultFullHttpResponse response =
          new DefaultFullHttpResponse(
              Exchange.VERSION,
              Exchange.status(refusal),
              Unpooled.wrappedBuffer(Exchange.errorBody(refusal)));
      Exchange.setCommonHeaders(response, refusal, false);
      channel.writeAndFlush(response).addListener(_ -> beginLingeringClose());
    }
  }

  @Override
  protected boolean isUsed() {
    return receivedRequest;
  }

  /// Whether an incomplete request head is buffered.
  boolean hasPartialHead() {
    return headBytes > 0;
  }

  /// Whether a graceful shutdown should wait for this connection: a request is being served or is
  /// arriving, or the connection is new and about to send its first request.
  boolean awaitsResponse() {
    return state == State.SERVING
        || (state == State.WAITING && (!receivedRequest || hasPartialHead()));
  }

  @Override
  protected void onEvicted() {
    releaseHead();
  }

  @Override
  public void close() {
    var _ = channel.close();
  }

  /// Queues a task for the event loop. Returns false if the loop has stopped. See [HttpPort#later].
  boolean later(Runnable task) {
    return port.later(task);
  }

  /// Reads the entire body of the current request, and completes `result` with it.
  void read(int bytesMax, CompletableFuture<byte[]> result) {
    if (state != State.SERVING) {
      result.completeExceptionally(new IOException("the client closed the connection"));
      return;
    }
    pendingBody = new PendingBody(bytesMax, new ByteArrayOutputStream(), result);
    startTimeout(port.limits.stallWait());
    advance();
  }

  /// Streams the current request's body as it arrives, even while the response is being written.
  void read(BodyParts bodyStream) {
    if (state == State.SERVING || state == State.STREAMING) {
      parts = bodyStream;
      startTimeout(port.limits.stallWait());
      advance();
    } else {
      bodyStream.abort();
    }
  }

  private void endParts() {
    if (parts != null) {
      parts.abort();
      parts = null;
      cancelTimeout();
    }
  }

  /// Writes a part of the response.
  ///
  /// @param written a future that completes with true when the OS has accepted the part, or with
  ///   false if the client stalls
  void write(Object part, CompletableFuture<Boolean> written) {
    ChannelFuture writing = channel.writeAndFlush(part);
    if (!writing.isDone()) {
      long nanos = port.limits.stallWait().toNanos();
      Future<?> stall =
          channel.eventLoop().schedule(() -> written.complete(false), nanos, TimeUnit.NANOSECONDS);
      var _ = writing.addListener(_ -> stall.cancel(false));
    }
    var _ =
        writing.addListener(
            _ -> {
              if (writing.isSuccess()) {
                written.complete(true);
              } else {
                written.completeExceptionally(writing.cause());
                LoopThread.escalate(writing.cause());
              }
            });
  }

  /// Writes a part of the response, and closes the connection if the write fails or stalls. Runs
  /// `onDone` afterwards in either case. See [BodyParts#reply].
  void writeOrClose(byte[] bytes, Runnable onDone) {
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    write(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes)), written);
    var _ =
        written.whenComplete(
            (inTime, failure) -> {
              if (failure != null || !inTime) {
                close();
              }
              onDone.run();
            });
  }

  /// Marks the response as an event stream, which continues until the client disconnects.
  ///
  /// @param writer the writer's thread, which is interrupted on disconnect
  void stream(Thread writer) {
    if (state == State.SERVING && !inputClosed) {
      state = State.STREAMING;
      streamWriter = writer;
      advance();
    } else {
      writer.interrupt();
    }
  }

  /// Keeps reading the socket while a request is served, and runs `onEnd` if the client
  /// disconnects. Watching stops if the client sends more data, because that data would have to be
  /// buffered.
  ///
  /// @param halfCloseCancels whether a half-close by the client counts as a disconnect
  void watch(boolean halfCloseCancels, Runnable onEnd) {
    if (state != State.SERVING) {
      onEnd.run();
    } else if (inputClosed || pendingInput.size() <= 1) {
      this.halfCloseCancels = halfCloseCancels;
      onDisconnect = onEnd;
      if (inputClosed) {
        onInputClosed();
      } else {
        advance();
      }
    }
  }

  /// Handles the end of the input, which may be a half-close or a disconnect.
  private void onInputClosed() {
    if (halfCloseCancels) {
      notifyDisconnect();
    } else if (onDisconnect != null) {
      // Only a write can tell a half-closed socket from a closed one.
      encoder.probe(channel.pipeline().context(encoder));
    }
  }

  private void notifyDisconnect() {
    Runnable onEnd = onDisconnect;
    onDisconnect = null;
    if (onEnd != null) {
      onEnd.run();
    }
  }

  /// Finishes the current request after its response.
  ///
  /// @param keepAlive whether to keep the connection alive for another request
  void finishRequest(boolean keepAlive) {
    streamWriter = null;
    onDisconnect = null;
    endParts();
    while (!bodyEnded && !pendingInput.isEmpty()) {
      release(pendingInput.remove());
    }
    if (state == State.SERVING && keepAlive && bodyEnded && !inputClosed) {
      state = State.WAITING;
      port.connections.onIdle(this);
      startTimeout(port.limits.idleWait());
      advance();
    } else if (channel.isActive()) {
      beginLingeringClose();
    }
    port.checkDrained();
  }

  private void beginLingeringClose() {
    state = State.ENDING;
    port.connections.onIdle(this);
    startTimeout(port.limits.requestWait());
    if (inputClosed) {
      close();
      return;
    }
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null) {
      var _ = ((DuplexChannel) channel).shutdownOutput();
    } else {
      // Send TLS's close_notify first, so that the client knows that the response is complete.
      var _ =
          tls.closeOutbound()
              .addListener(
                  _ -> {
                    var _ = ((DuplexChannel) channel).shutdownOutput();
                  });
    }
    advance();
  }

  /// Whether no further request or body is expected. The decoder must not see such input, because
  /// no memory budget covers what it would buffer.
  private boolean discardsInput() {
    return state == State.ENDING || (state == State.STREAMING && parts == null);
  }

  private void onBytes(int count) {
    if (state == State.WAITING) {
      headBytes += count;
      port.addHeadBytes(this, count);
    } else if (onDisconnect != null) {
      onDisconnect = null;
      advance();
    }
  }

  private void releaseHead() {
    long dropped = headBytes;
    headBytes = 0;
    port.addHeadBytes(this, -dropped);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (message instanceof HttpObject object) {
      pendingInput.add(object);
      advance();
    } else {
      ReferenceCountUtil.release(message);
    }
  }

  /// Processes the decoded input that the current state can use, and then enables or disables
  /// reading from the socket, depending on whether more input is needed.
  void advance() {
    while (!pendingInput.isEmpty()
        && (state != State.SERVING || pendingBody != null || parts != null)) {
      HttpObject next = pendingInput.remove();
      PendingBody body = pendingBody;
      if (state == State.WAITING && next instanceof HttpRequest head) {
        onRequest(head);
      } else if (body != null && next instanceof HttpContent content) {
        onContent(body, content);
      } else if (parts != null && next instanceof HttpContent content) {
        onPart(parts, content);
      } else {
        release(next);
      }
    }
    boolean needsInput = state != State.SERVING || pendingBody != null || onDisconnect != null;
    channel.config().setAutoRead(parts == null ? needsInput : !parts.isFull());
  }

  private void onPart(BodyParts bodyStream, HttpContent content) {
    boolean last = content instanceof LastHttpContent;
    boolean valid = content.decoderResult().isSuccess();
    if (valid) {
      bodyStream.add(ByteBufUtil.getBytes(content.content()), last);
      progressNanos = System.nanoTime();
    }
    if (last || !valid) {
      endParts();
    }
    release(content);
  }

  private void onRequest(HttpRequest head) {
    releaseHead();
    state = State.SERVING;
    receivedRequest = true;
    encoder.expectAnswer();
    bodyEnded = head instanceof LastHttpContent;
    port.connections.onBusy(this);
    cancelTimeout();
    boolean isUpkeep = port.handler().isUpkeep(head.uri());
    if (isUpkeep && port.handler().isProbe(head.uri())) {
      port.connections.onProbe(this);
    }
    if (!port.run(new Exchange(port, this, head, port.isUsingProbeReserve()), isUpkeep)) {
      close();
    }
  }

  private void onContent(PendingBody body, HttpContent content) {
    ByteBuf bytes = content.content();
    int count = bytes.readableBytes();
    if (content.decoderResult().isFailure()) {
      refuse(body, new RequestRefused(400, "the request body has malformed chunks"));
    } else if (body.bytes().size() + count > body.bytesMax()) {
      refuse(body, tooLarge(body.bytesMax()));
    } else {
      byte[] copy = new byte[count];
      bytes.readBytes(copy);
      body.bytes().writeBytes(copy);
      progressNanos = System.nanoTime();
      if (content instanceof LastHttpContent) {
        pendingBody = null;
        cancelTimeout();
        body.result().complete(body.bytes().toByteArray());
      }
    }
    release(content);
  }

  static RequestRefused tooLarge(int bytesMax) {
    return new RequestRefused(413, "the body of a request can have at most " + bytesMax + " bytes");
  }

  private void refuse(PendingBody body, RequestRefused refused) {
    pendingBody = null;
    cancelTimeout();
    body.result().completeExceptionally(refused);
  }

  private void release(HttpObject object) {
    bodyEnded |= object instanceof LastHttpContent;
    ReferenceCountUtil.release(object);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      inputClosed = true;
      onInputClosed();
      if (state != State.SERVING || pendingBody != null) {
        close();
      } else {
        endParts();
      }
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    port.connections.onClosed(this);
    port.checkDrained();
    releaseHead();
    state = State.ENDING;
    pendingInput.forEach(ReferenceCountUtil::release);
    pendingInput.clear();
    endParts();
    notifyDisconnect();
    PendingBody body = pendingBody;
    if (body != null) {
      pendingBody = null;
      body.result().completeExceptionally(new IOException("the client closed the connection"));
    }
    Thread thread = streamWriter;
    if (thread != null) {
      thread.interrupt();
    }
  }

  @Override
  protected void onTimeout() {
    PendingBody body = pendingBody;
    Duration left = port.limits.stallWait().minusNanos(System.nanoTime() - progressNanos);
    if ((parts != null || body != null) && left.isPositive()) {
      startTimeout(left);
    } else if (parts != null) {
      endParts();
    } else if (body == null) {
      close();
    } else {
      long seconds = port.limits.stallWait().toSeconds();
      refuse(body, new RequestRefused(408, "the request body stalled for " + seconds + " s"));
    }
  }

  /// Adds a TLS handler if the client's first byte begins a handshake. The handshake counts towards
  /// the timeout for the first request.
  private final class TlsOrPlain extends ByteToMessageDecoder {
    private final Supplier<SSLEngine> engines;

    TlsOrPlain(Supplier<SSLEngine> engines) {
      this.engines = engines;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
      if (in.getByte(in.readerIndex()) == TLS_HANDSHAKE) {
        SslHandler tls = new SslHandler(engines.get());
        tls.setHandshakeTimeoutMillis(0);
        ctx.pipeline()
            .addAfter(ctx.name(), null, tls)
            .addAfter(ctx.name(), null, port.connections.pace(Connection.this, tls));
      }
      ctx.pipeline().remove(this);
    }
  }
}
