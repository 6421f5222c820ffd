package dev.dcore.node.internal.remote;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminClient.Refused;
import dev.dcore.node.internal.base.Response;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.remote.CallFrames.Reply;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The HTTP connection over which a [CallPipeline] sends its calls to the [RemoteApi#CALLS]
/// endpoint. One thread sends, one receives, and any thread may close the connection.
///
/// Normally all calls are chunks of one request, whose response starts immediately. A buffering
/// proxy, however, forwards a request only when it is complete. Behind such a proxy, each batch of
/// calls is a separate request. The agent finishes each response with an *end frame*, and only then
/// is the next request sent.
final class CallSocket implements AutoCloseable {
  /// The maximum size of a request body behind a proxy. This is nginx's default limit.
  static final int PROXIED_BYTES_MAX = 1 << 20;

  /// If the response has not started within this time, a proxy may be buffering the request.
  private static final Duration BUFFERING_WAIT = Duration.ofSeconds(1);

  private static final byte[] LINE_END = {'\r', '\n'};
  private static final byte[] LAST_CHUNK = ascii("0\r\n\r\n");

  private final AdminClient agent;
  private final Socket socket;
  private final InputStream in;

  // Whether there is a proxy, and whether it buffers requests. Both are set only while opening.
  private boolean proxied;
  private boolean buffered;

  // The HTTP response that is being read, or null between two responses. Confined to the receiving
  // thread.
  private @Nullable Response response;
  private final DataInputStream replies =
      CallFrames.joined(() -> Objects.requireNonNull(response).nextPart());
  private boolean reusable;

  private CallSocket(AdminClient agent) throws IOException {
    this.agent = agent;
    this.socket = agent.openSocket();
    try {
      socket.setTcpNoDelay(true);
      // Disable lingering. If the agent freezes, a write can block, and closing a TLS socket would
      // otherwise wait for that write.
      socket.setSoLinger(true, 0);
      this.in = new BufferedInputStream(socket.getInputStream(), Response.PART_BYTES);
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  /// Connects, and waits until the agent has accepted the HTTP request. No call is sent before
  /// that, so a failure here cannot leave a call's outcome unknown.
  ///
  /// @param buffered whether the previous connection to this address found a buffering proxy
  /// @throws Refused if the agent does not accept calls
  static CallSocket open(AdminClient agent, boolean buffered) throws IOException {
    long halfTimeoutMillis = Math.max(1, agent.timeout().toMillis() / 2);
    CallSocket first =
        begin(agent, buffered ? 0 : Math.min(halfTimeoutMillis, BUFFERING_WAIT.toMillis()));
    if (!first.buffered || first.reusable) {
      return first;
    }
    first.close();
    if (!first.proxied) {
      return begin(agent, Long.MAX_VALUE); // There is no proxy; the agent was just slow.
    }
    // The proxy allows only one request per connection, and the handshake used it up. Open a new
    // connection without a handshake.
    CallSocket second = new CallSocket(agent);
    second.proxied = true;
    second.buffered = true;
    second.socket.setSoTimeout(0);
    return second;
  }

  /// Connects and starts a chunked request.
  ///
  /// @param waitMillis how long to wait for the response to start. After that, a buffering proxy is
  ///   assumed, and the request is completed with an empty body. Pass 0 to assume such a proxy at
  ///   once, or `Long.MAX_VALUE` never to assume one
  private static CallSocket begin(AdminClient agent, long waitMillis) throws IOException {
    CallSocket opened = new CallSocket(agent);
    try {
      opened.handshake(waitMillis);
      return opened;
    } catch (IOException e) {
      opened.close();
      throw e;
    }
  }

  private void handshake(long waitMillis) throws IOException {
    socket.getOutputStream().write(requestHeaders("Transfer-Encoding: chunked"));
    buffered = waitMillis == 0 || (waitMillis != Long.MAX_VALUE && !respondsWithin(waitMillis));
    if (buffered) {
      socket.getOutputStream().write(LAST_CHUNK);
    }
    Response first = beginResponse();
    // Detect a proxy by the response's headers. An agent never sends a `Server` or `Via` header,
    // and always sends `Connection: close` on this endpoint.
    proxied = first.viaProxy() || !first.announcesClose();
    if (buffered) {
      reusable = endResponse();
    }
    socket.setSoTimeout(0);
  }

  /// Returns whether the response starts within this time, without consuming any of it. Afterwards,
  /// the socket's read timeout is the remainder of the agent's timeout.
  private boolean respondsWithin(long millis) throws IOException {
    socket.setSoTimeout((int) millis);
    try {
      in.mark(1);
      int _ = in.read();
      in.reset();
      return true;
    } catch (SocketTimeoutException _) {
      return false;
    } finally {
      socket.setSoTimeout(Math.clamp(agent.timeout().toMillis() - millis, 1, Integer.MAX_VALUE));
    }
  }

  private byte[] requestHeaders(String framing) {
    return ascii(
        "POST %s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\n%s\r\n\r\n"
            .formatted(RemoteApi.CALLS.target(None.NONE), agent.address(), agent.token(), framing));
  }

  private Response beginResponse() throws IOException {
    response = Response.read(in);
    if (!response.isOk()) {
      throw response.refusal(response.excerpt(), Refused::new);
    }
    return response;
  }

  private boolean endResponse() throws IOException {
    Response ended = Objects.requireNonNull(response);
    response = null;
    return ended.finish();
  }

  /// Returns whether a proxy buffers the requests. If so, each [#send] is a separate request, and
  /// the caller must receive the end frame before it sends again.
  boolean isBuffered() {
    return buffered;
  }

  /// Returns how many bytes of frames one request should carry at most.
  long requestBytesMax() {
    return proxied ? PROXIED_BYTES_MAX : Long.MAX_VALUE;
  }

  /// Returns whether another request may follow the end frame that was just received.
  boolean isReusable() {
    return reusable;
  }

  void send(byte[] frames) throws IOException {
    socket
        .getOutputStream()
        .write(
            buffered
                ? Bytes.joined(requestHeaders("Content-Length: " + frames.length), frames)
                : Bytes.joined(
                    ascii(Integer.toHexString(frames.length)), LINE_END, frames, LINE_END));
  }

  /// Blocks until the next reply frame arrives.
  ///
  /// @throws Refused if a buffered request gets an error response
  Reply receive() throws IOException {
    if (response == null) {
      Response _ = beginResponse();
    }
    Reply reply = CallFrames.reply(replies);
    if (buffered && reply.id() == CallFrames.END) {
      reusable = endResponse();
    }
    return reply;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException _) {
      // The socket is being discarded anyway.
    }
  }
}
