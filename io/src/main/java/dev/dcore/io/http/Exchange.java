package dev.dcore.io.http;

import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.io.internal.platform.ClientMemory.Use;
import dev.dcore.kernel.errors.ErrorCode;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves one HTTP request: validates it, calls the [RequestHandler], and writes the response to
/// the [Connection]. Runs on its own thread, which blocks while the client is slow.
final class Exchange implements Runnable {
  static final HttpVersion VERSION = HttpVersion.HTTP_1_1;

  /// Maximum size of one socket write. The stall timeout applies to each write.
  static final int CHUNK_BYTES = 32 << 10;

  /// Estimated additional memory for a stream, which holds a watch and a deeper thread stack.
  private static final int STREAM_BYTES = 16 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

  final Connection connection;
  final ByteSemaphore.Share requestMemory;
  final ResponseBudget.Holder responseMemory;
  private final HttpPort port;
  private final HttpRequest head;
  private final boolean probesOnly;
  private boolean bodyRead;

  /// Makes the writer of the stream repeat its last event, or null if it cannot.
  @Nullable Runnable rewind;

  /// A connection of at least this age is closed after this response.
  volatile long ageNanosMax = Long.MAX_VALUE;

  /// The `Allow` header of an error response, or null.
  private @Nullable String allowHeader;

  /// Set when the handler returns or the client disconnects. Only the first of these events takes
  /// effect.
  private final AtomicBoolean outcomeDecided = new AtomicBoolean();

  /// The handler's cleanup action, which runs if the response is not delivered. It is cleared once
  /// it has run or the response has been sent.
  private final AtomicReference<@Nullable Runnable> abandonAction = new AtomicReference<>();

  /// Creates the exchange for a request whose head has arrived.
  ///
  /// @param probesOnly whether the request uses a connection that is reserved for health probes
  Exchange(HttpPort port, Connection connection, HttpRequest head, boolean probesOnly) {
    this.probesOnly = probesOnly;
    this.port = port;
    this.connection = connection;
    this.head = head;
    this.requestMemory = port.requestBudget.new Share();
    this.responseMemory = port.responseBudget.new Holder(connection::close);
  }

  @Override
  public void run() {
    boolean keepAlive = false;
    Runnable afterwards = () -> {};
    try {
      Answer answer = answer();
      afterwards = answer.afterwards();
      if (!outcomeDecided.compareAndSet(false, true)) {
        throw new IOException("the client closed the connection");
      }
      keepAlive = send(answer);
      abandonAction.set(null);
    } catch (IOException e) {
      LOG.debug("a response could not be delivered: {}", e.getMessage());
      connection.close();
    } catch (InterruptedException _) {
      connection.close(); // The client or the port is gone.
    } catch (RuntimeException e) {
      LOG.warn("writing a response failed", e);
      connection.close();
    } finally {
      abandon();
      requestMemory.close();
      responseMemory.close();
      boolean reuseConnection = keepAlive;
      port.later(() -> connection.finishRequest(reuseConnection));
      afterwards.run();
    }
  }

  private Answer answer() throws IOException, InterruptedException {
    RequestHandler handler = port.handler();
    try {
      check();
      Request request = new Request(head, this);
      if (probesOnly && !handler.isProbe(request.path())) {
        throw new RequestRefused(503, port.connectionLimitMessage());
      }
      if (!connection.memory().tryOpen() && !handler.isProbe(request.path())) {
        throw new RequestRefused(503, ErrorCode.OVERLOADED, noMemoryMessage("another connection"));
      }
      return handler.answer(request);
    } catch (RequestRefused e) {
      allowHeader = e.allowed();
      return handler.refusal(e.status(), e.code(), e.sentence());
    } catch (RuntimeException e) {
      LOG.warn("a request failed", e);
      return handler.refusal(500, "the agent failed to answer; see its log");
    }
  }

  /// Rejects a request that is malformed, too large or unsupported.
  private void check() throws RequestRefused {
    if (head.decoderResult().isFailure()) {
      switch (head.decoderResult().cause()) {
        case TooLongHttpLineException _ ->
            throw new RequestRefused(
                414,
                "the URL of a request can have at most "
                    + Connection.LINE_BYTES_MAX
                    + " bytes: send large data in the body");
        case TooLongHttpHeaderException _ ->
            throw new RequestRefused(
                431,
                "the header of a request can have at most "
                    + Connection.HEADER_BYTES_MAX
                    + " bytes");
        default -> throw new RequestRefused(400, "this is not an HTTP/1.1 or HTTP/1.0 request");
      }
    }
    if (!connection.tryHoldUrl(head.uri().length())) {
      throw new RequestRefused(503, ErrorCode.OVERLOADED, noMemoryMessage("such a long URL"));
    }
    if (head.protocolVersion().majorVersion() != 1) {
      throw new RequestRefused(505, "this server speaks HTTP/1.1 and HTTP/1.0 only");
    }
    if (hasUnknownCoding()) {
      throw new RequestRefused(
          501, "the header Transfer-Encoding can only be chunked: send the body uncompressed");
    }
    String expected = head.headers().get(HttpHeaderNames.EXPECT);
    if (expected != null && !HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(expected)) {
      throw new RequestRefused(417, "the header Expect can only be 100-continue");
    }
  }

  private boolean hasUnknownCoding() {
    List<String> codings = head.headers().getAll(HttpHeaderNames.TRANSFER_ENCODING);
    return !codings.isEmpty()
        && !HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(String.join(",", codings));
  }

  /// Whether a client is on the server's own machine.
  ///
  /// @param server the connection's local address; a client with the same address is local
  static boolean isHere(@Nullable InetAddress client, @Nullable InetAddress server) {
    return client != null && (client.isLoopbackAddress() || client.equals(server));
  }

  byte[] body(int bytesMax) throws RequestRefused, IOException, InterruptedException {
    long length = HttpUtil.getContentLength(head, -1L);
    boolean chunked = HttpUtil.isTransferEncodingChunked(head);
    if (length <= 0 && !chunked) {
      return new byte[0];
    }
    if (length > bytesMax) {
      throw Connection.tooLarge(bytesMax);
    }
    reserveMemory(chunked ? bytesMax : length);
    if (HttpUtil.is100ContinueExpected(head)) {
      var _ =
          connection
              .channel()
              .writeAndFlush(new DefaultFullHttpResponse(VERSION, HttpResponseStatus.CONTINUE));
    }
    CompletableFuture<byte[]> received = new CompletableFuture<>();
    port.later(() -> connection.read(bytesMax, received));
    try {
      byte[] body = received.get(); // The connection enforces the timeout.
      bodyRead = true;
      return body;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RequestRefused refused) {
        throw refused;
      }
      throw new IOException("the body did not arrive", e);
    }
  }

  /// Registers the cleanup action for an undelivered response. If `watchDisconnect` is true, also
  /// watches for a disconnect while the handler runs.
  void onAbandoned(boolean watchDisconnect, Runnable action) {
    abandonAction.set(action);
    if (watchDisconnect) {
      boolean cancelOnHalfClose = head.headers().contains("Dcore-Withdraw", "on-close", true);
      port.later(() -> connection.watch(cancelOnHalfClose, this::onDisconnect));
    }
  }

  private void onDisconnect() {
    if (outcomeDecided.compareAndSet(false, true)) {
      abandon();
    }
  }

  private void abandon() {
    Runnable action = abandonAction.getAndSet(null);
    if (action != null) {
      action.run();
    }
  }

  /// Reserves this many bytes of memory for processing the request, and waits for them if
  /// necessary.
  void reserveMemory(long bytes) throws RequestRefused, InterruptedException {
    if (!requestMemory.resize(bytes, port.limits.stallWait())) {
      throw new RequestRefused(
          503, "too many large requests are in progress: try again, with fewer at a time");
    }
  }

  /// Sends the response, or an error if there is not enough memory for it.
  ///
  /// @return whether to keep the connection alive
  private boolean send(Answer answer) throws IOException, InterruptedException {
    return switch (answer.content()) {
      case Answer.Whole(byte[] bytes) -> {
        // Reserve the response's memory before releasing the request's, so that the bytes are
        // always accounted for.
        boolean fits = responseMemory.take(bytes.length);
        requestMemory.close();
        if (fits) {
          yield send(answer, bytes);
        }
        Answer refusal = noMemoryResponse();
        yield send(refusal, errorBody(refusal));
      }
      case Answer.Written written -> {
        requestMemory.close();
        if (head.method().equals(HttpMethod.HEAD)) {
          discard(written);
          yield send(answer, new byte[0]);
        }
        yield (written.endless() && !tryStream()) ? refuse(written) : send(answer, written);
      }
    };
  }

  /// Tries to reserve memory for a streaming response. A `GET` stream is charged as a watch. Any
  /// other stream carries a client's calls, and is charged as a session. Streams therefore cannot
  /// use up the memory that ordinary requests need.
  private boolean tryStream() {
    return connection.memory().tryMove(isGet() ? Use.WATCHES : Use.SESSIONS, STREAM_BYTES);
  }

  private boolean isGet() {
    return head.method().equals(HttpMethod.GET);
  }

  /// Runs the writer of a body that is not sent. Its output always fails, so it releases its
  /// resources.
  private static void discard(Answer.Written stream) throws InterruptedException {
    try {
      stream.writer().write(new ResponseStream.Rejected());
    } catch (IOException _) {
      // Expected: the output always fails.
    }
  }

  /// Sends a 503 instead of a streaming response.
  private boolean refuse(Answer.Written stream) throws IOException, InterruptedException {
    discard(stream);
    String message = noMemoryMessage(isGet() ? "another watch" : "another client");
    Answer refusal = port.handler().refusal(503, ErrorCode.OVERLOADED, message);
    return send(refusal, errorBody(refusal));
  }

  private static String noMemoryMessage(String what) {
    return "there is no memory for " + what + ": " + ClientMemory.ADVICE;
  }

  /// Returns the error to send if a response does not fit in memory. Clients retry after a 503, so
  /// that status is used only if a retry is safe: the request is a `GET`, or the handler's cleanup
  /// action undoes it.
  private Answer noMemoryResponse() {
    boolean retryable = isGet() || abandonAction.get() != null;
    abandon();
    String reason = "other clients have not read their large answers yet";
    return retryable
        ? port.handler().refusal(503, reason + ": try again later")
        : port.handler()
            .refusal(500, "the request was served, but its answer was dropped: " + reason);
  }

  private boolean send(Answer answer, byte[] bytes) throws IOException, InterruptedException {
    boolean keepAlive = keepsAlive();
    int firstChunkBytes =
        head.method().equals(HttpMethod.HEAD) ? 0 : Math.min(bytes.length, CHUNK_BYTES);
    DefaultHttpResponse response =
        firstChunkBytes == bytes.length
            ? new DefaultFullHttpResponse(VERSION, status(answer), Unpooled.wrappedBuffer(bytes))
            : new DefaultHttpResponse(VERSION, status(answer));
    setCommonHeaders(response, answer, keepAlive);
    addErrorHeaders(response);
    write(response);
    if (firstChunkBytes < bytes.length) {
      for (int at = 0; firstChunkBytes > 0 && at < bytes.length; at += CHUNK_BYTES) {
        int count = Math.min(CHUNK_BYTES, bytes.length - at);
        write(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes, at, count)));
      }
      write(LastHttpContent.EMPTY_LAST_CONTENT);
    }
    return keepAlive;
  }

  private boolean send(Answer answer, Answer.Written written)
      throws IOException, InterruptedException {
    boolean chunked = head.protocolVersion().isKeepAliveDefault();
    boolean keepAlive = chunked && keepsAlive() && !written.endless();
    HttpResponse response = new DefaultHttpResponse(VERSION, status(answer));
    setCommonHeaders(response, answer, keepAlive);
    addErrorHeaders(response);
    HttpUtil.setTransferEncodingChunked(response, chunked);
    if (written.endless()) {
      // Disable proxy buffering, or nginx would hold events back until its buffer is full.
      response.headers().set("X-Accel-Buffering", "no");
      Thread thread = Thread.currentThread();
      port.later(() -> connection.stream(thread));
    }
    ResponseStream out = new ResponseStream(this, response, written.endless());
    written.writer().write(out);
    out.finish();
    return keepAlive;
  }

  /// Whether to keep the connection alive after this response. False if the request's body was left
  /// unread.
  private boolean keepsAlive() {
    return HttpUtil.isKeepAlive(head)
        && connection.ageNanos() < ageNanosMax
        && head.decoderResult().isSuccess()
        && (bodyRead
            || (HttpUtil.getContentLength(head, 0L) == 0
                && !head.headers().contains(HttpHeaderNames.TRANSFER_ENCODING)));
  }

  static HttpResponseStatus status(Answer answer) {
    return HttpResponseStatus.valueOf(answer.status());
  }

  /// Returns the body of an error response.
  static byte[] errorBody(Answer refusal) {
    return refusal.content() instanceof Answer.Whole(byte[] bytes) ? bytes : new byte[0];
  }

  /// Sets the headers that every response has.
  static void setCommonHeaders(HttpResponse response, Answer answer, boolean keepAlive) {
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, answer.type());
    response.headers().set(HttpHeaderNames.DATE, DateFormatter.format(Date.from(Instant.now())));
    // Prevents MIME sniffing and clickjacking.
    response.headers().set("X-Content-Type-Options", "nosniff");
    response.headers().set(HttpHeaderNames.X_FRAME_OPTIONS, "DENY");
    if (answer.content() instanceof Answer.Whole(byte[] bytes)) {
      response.headers().set(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
    }
    response
        .headers()
        .set(
            HttpHeaderNames.CONNECTION,
            keepAlive ? HttpHeaderValues.KEEP_ALIVE : HttpHeaderValues.CLOSE);
  }

  /// Adds the headers that an error status requires.
  private void addErrorHeaders(HttpResponse response) {
    String challenge = port.handler().challenge();
    if (response.status().equals(HttpResponseStatus.UNAUTHORIZED) && !challenge.isEmpty()) {
      response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, challenge);
    }
    if (allowHeader != null) {
      response.headers().set(HttpHeaderNames.ALLOW, allowHeader);
    }
  }

  /// Writes a part of the response, and waits until the OS has accepted it.
  void write(Object part) throws IOException, InterruptedException {
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    port.later(() -> connection.write(part, written));
    try {
      // Wait without a timeout, because the port's event loop already enforces one. A timed wait
      // here would wake two more threads for each write.
      if (!written.get()) {
        long seconds = port.limits.stallWait().toSeconds();
        throw new IOException("the client read nothing for " + seconds + " s");
      }
    } catch (ExecutionException e) {
      throw new IOException("the client disconnected", e);
    }
    responseMemory.progressed();
  }
}
