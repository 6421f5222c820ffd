package dev.dcore.node.admin;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.base.Connections;
import dev.dcore.node.internal.base.InheritedGrants;
import dev.dcore.node.internal.base.Response;
import dev.dcore.node.internal.base.Tokens;
import dev.dcore.node.internal.base.Trust;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A client for the admin API of an agent (a `dcore` server process). It opens one connection per
/// request, unless a `DcoreClient` pools them. It speaks HTTP/1.0, so that it need not handle
/// chunked encoding. It avoids the JDK's HTTP clients, which take longer to load than a typical
/// command takes to run.
///
/// ```java
/// agent.get("/v1/rtt", "from", from, "to", to).textOrNull("note");
/// ```
///
/// Pass parameters as alternating names and values. A value is a string, a number or a byte array.
/// A list becomes one parameter per element, and a null value is omitted.
///
/// The token goes only to a server that has proved that it is an agent: by its certificate over
/// HTTPS, and otherwise by answering a challenge.
///
/// @param name the agent's name, for use in messages
/// @param timeout the timeout for each read from the socket, not for the whole response
/// @param trust the certificate authorities to trust for HTTPS, or null for plain HTTP
/// @param home the agent's data directory, or null if it is unknown
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public record AdminClient(
    String name,
    Address address,
    String token,
    Duration timeout,
    @Nullable Trust trust,
    @Nullable Path home) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  /// The timeout for probing an idle pooled connection. If it expires, a new connection is opened.
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(200);

  private static final String KEEP_ALIVE = "\r\nConnection: keep-alive";

  private static final byte[] NO_BODY = new byte[0];
  private static final int BAD_REQUEST = 400;
  private static final int UNAUTHORIZED = 401;
  private static final int UNAVAILABLE = 503;

  /// Creates a client that uses plain HTTP. It does not connect until the first request.
  ///
  /// @param name the agent's name, for error messages
  public AdminClient(String name, Address address, String token) {
    this(name, address, token, null);
  }

  /// Creates a client that uses HTTPS, or plain HTTP if `trust` is null.
  ///
  /// @hidden
  @Internal
  public AdminClient(String name, Address address, String token, @Nullable Trust trust) {
    this(name, address, token, TIMEOUT, trust, null);
  }

  /// Returns a client for a local agent. `facts` holds the name and address that the agent has
  /// recorded in its data directory.
  ///
  /// @throws IOException if the token in that directory cannot be read
  public static AdminClient of(AgentFacts facts, Path directory) throws IOException {
    String token = token(directory.resolve(AdminServer.TOKEN_FILE));
    return new AdminClient(facts.name(), Address.parse(facts.admin()), token).recordedIn(directory);
  }

  /// Reads a token from a file.
  public static String token(Path file) throws IOException {
    return TypedText.word(TypedText.decode(Files.readAllBytes(file)));
  }

  /// Returns a copy that waits at most this long for an answer.
  public AdminClient within(Duration newTimeout) {
    return new AdminClient(name, address, token, newTimeout, trust, home);
  }

  /// Returns a copy that knows the agent's data directory. Before the copy sends the token over
  /// plain HTTP, it verifies that the server is the agent recorded in that directory.
  ///
  /// @hidden
  @Internal
  public AdminClient recordedIn(Path directory) {
    return new AdminClient(name, address, token, timeout, trust, directory);
  }

  /// Returns a client for the same agent that uses HTTPS, or plain HTTP if `trusted` is null.
  ///
  /// @hidden
  @Internal
  public AdminClient over(@Nullable Trust trusted) {
    return new AdminClient(name, address, token, timeout, trusted, home);
  }

  /// The agent responded with an error status.
  public static final class Refused extends IOException implements Coded {
    private static final long serialVersionUID = 1;
    private final int status;
    private final ErrorCode code;

    /// Creates the exception for a response without an error code, and infers it from the status.
    public Refused(int status, String message) {
      this(status, RequestRefused.codeOf(status), message);
    }

    /// Creates the exception from the parts of an error response.
    public Refused(int status, ErrorCode code, String message) {
      super(message);
      this.status = status;
      this.code = code;
    }

    @Override
    public ErrorCode code() {
      return code;
    }

    /// Returns the HTTP status code of the response.
    public int status() {
      return status;
    }
  }

  /// The agent received all or part of a mutating request, but no response arrived. The outcome is
  /// indeterminate.
  public static final class Unanswered extends IOException implements Coded {
    private static final long serialVersionUID = 1L;

    Unanswered(IOException cause) {
      super(cause.getMessage(), cause);
    }

    @Override
    public ErrorCode code() {
      return ErrorCode.INDETERMINATE;
    }
  }

  /// Sends a `GET` request, and returns the JSON object in the response.
  ///
  /// @throws Refused if the agent answers with an error status
  public JsonObject get(String path, @Nullable Object... parameters) throws IOException {
    return send("GET", path, NO_BODY, parameters);
  }

  /// Sends a `GET` to a route that returns a JSON array.
  public List<JsonObject> list(String path, @Nullable Object... parameters) throws IOException {
    return JsonObject.parseList(request("GET", target(path, parameters), NO_BODY, null));
  }

  /// Sends a `POST` request without a body, and returns the JSON object in the response.
  ///
  /// @throws Refused if the agent answers with an error status
  public JsonObject post(String path, @Nullable Object... parameters) throws IOException {
    return send("POST", path, NO_BODY, parameters);
  }

  /// Like [#post], for a route that waits (a long poll). Completing `cancellation` cancels the
  /// request: the agent stops waiting and sends no response ([Unanswered]). A response that was
  /// already sent still arrives.
  ///
  /// @hidden
  @Internal
  public JsonObject postUntil(
      CompletableFuture<?> cancellation, String path, @Nullable Object... parameters)
      throws IOException {
    return JsonObject.parse(request("POST", target(path, parameters), NO_BODY, cancellation));
  }

  /// Sends a `DELETE` request, and returns the JSON object in the response.
  ///
  /// @throws Refused if the agent answers with an error status
  public JsonObject delete(String path, @Nullable Object... parameters) throws IOException {
    return send("DELETE", path, NO_BODY, parameters);
  }

  /// Sends a request with any method and a body, and returns the JSON object in the response.
  ///
  /// @throws Refused if the agent answers with an error status
  public JsonObject send(String method, String path, byte[] body, @Nullable Object... parameters)
      throws IOException {
    return JsonObject.parse(request(method, target(path, parameters), body, null));
  }

  /// Sends a `GET` and copies the response body to a stream as it arrives. This method does not
  /// detect a truncated body, so the caller must verify the content.
  ///
  /// @hidden
  @Internal
  public void copy(String path, OutputStream to) throws IOException {
    try (Socket socket = connect()) {
      exchange(socket, "GET", path, NO_BODY).transferTo(to);
    }
  }

  /// Opens a connection, and checks that it is safe to send the token over it. This is for callers
  /// that write their own HTTP requests.
  ///
  /// @hidden
  @Internal
  public Socket openSocket() throws IOException {
    return connect();
  }

  /// Opens a stream of events.
  public Events stream(String path, @Nullable Object... parameters) throws IOException {
    Socket socket = connect();
    try {
      InputStream in =
          within(Events.SILENCE_MAX).exchange(socket, "GET", target(path, parameters), NO_BODY);
      return new Events(
          socket, new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)));
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /// An open stream of events. Only one thread may read it, but any thread may close it.
  public record Events(Socket socket, BufferedReader lines) implements AutoCloseable {
    /// The read timeout. The agent sends an empty line as a heartbeat every 5 seconds.
    private static final Duration SILENCE_MAX = Duration.ofSeconds(12);

    /// Returns the line of the next event, or null if the deadline passes.
    ///
    /// @param deadlineNanos a `System.nanoTime()` value, or `Long.MAX_VALUE` for no deadline
    /// @throws IOException if the agent disconnects or stops sending heartbeats
    public @Nullable String next(long deadlineNanos) throws IOException {
      while (true) {
        long remaining =
            deadlineNanos == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : (deadlineNanos - System.nanoTime()) / 1_000_000;
        if (remaining <= 0) {
          return null;
        }
        boolean deadlineComesFirst = remaining < SILENCE_MAX.toMillis();
        socket.setSoTimeout((int) (deadlineComesFirst ? remaining : SILENCE_MAX.toMillis()));
        try {
          String line = lines.readLine();
          if (line == null) {
            throw new IOException("the agent closed the stream");
          }
          if (!line.isEmpty()) {
            return line;
          }
        } catch (SocketTimeoutException e) {
          if (!deadlineComesFirst) {
            throw new IOException("the agent stopped sending heartbeats", e);
          }
        }
      }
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

  private static String target(String path, @Nullable Object... parameters) {
    StringJoiner target = new StringJoiner("&", path + "?", "").setEmptyValue(path);
    for (int i = 0; i < parameters.length; i += 2) {
      String name = parameters[i] + "=";
      switch (parameters[i + 1]) {
        case null -> {}
        case List<?> values -> values.forEach(element -> target.add(name + encoded(element)));
        case Object value -> target.add(name + encoded(value));
      }
    }
    return target.toString();
  }

  private static String encoded(Object value) {
    return value instanceof byte[] bytes
        // ISO 8859-1 maps each byte to one character.
        ? URLEncoder.encode(
            new String(bytes, StandardCharsets.ISO_8859_1), StandardCharsets.ISO_8859_1)
        : URLEncoder.encode(value.toString(), StandardCharsets.UTF_8);
  }

  /// Sends a request, and returns the response body.
  ///
  /// @param cancellation a future whose completion cancels the request, or null if the request
  ///   cannot be cancelled
  private String request(
      String method, String target, byte[] requestBody, @Nullable CompletableFuture<?> cancellation)
      throws IOException {
    Connections connections = Connections.inUse();
    Socket socket = connections == null ? connect() : connect(connections);
    boolean pooled = false;
    try {
      String keepAliveHeader = connections == null ? "" : KEEP_ALIVE;
      write(
          socket,
          method,
          target,
          requestBody,
          cancellation == null
              ? keepAliveHeader
              : keepAliveHeader + "\r\nDcore-Withdraw: on-close");
      // Cancelling the request races with returning the connection to the pool, and must not shut
      // down a pooled connection. Only the side that sets this flag first may proceed.
      AtomicBoolean socketClaimed = new AtomicBoolean();
      if (cancellation != null) {
        var _ =
            cancellation.thenRun(
                () -> {
                  if (socketClaimed.compareAndSet(false, true)) {
                    endOutput(socket);
                  }
                });
      }
      Response response = response(socket);
      String body = response.text();
      // Do not reuse the connection after a request with a body was rejected, because the server
      // may not have read the body.
      boolean reusable =
          response.keepsAlive()
              && response.hasLength()
              && (response.isOk() || requestBody.length == 0);
      pooled =
          connections != null
              && reusable
              && socketClaimed.compareAndSet(false, true)
              && connections.keep(destination(), socket);
      if (!response.isOk()) {
        throw response.refusal(body, Refused::new);
      }
      return body;
    } catch (Refused e) {
      throw e;
    } catch (IOException e) {
      throw method.equals("GET") ? e : new Unanswered(e);
    } finally {
      if (!pooled) {
        socket.close();
      }
    }
  }

  private static void endOutput(Socket socket) {
    try {
      socket.shutdownOutput();
    } catch (IOException _) {
      // The request has already finished.
    }
  }

  private Socket connect(Connections connections) throws IOException {
    Socket pooled =
        connections.take(destination(), idle -> respondsToProbe(idle, connections.probe()));
    return pooled != null ? pooled : connect(Connections.newSocket());
  }

  /// The key in the connection pool. Two clients share a connection only if they would verify the
  /// agent's identity in the same way.
  private record Destination(Address address, @Nullable Trust trust, @Nullable Path home) {}

  private Destination destination() {
    return new Destination(address, trust, home);
  }

  private boolean respondsToProbe(Socket idle, String probe) {
    try {
      within(PROBE_TIMEOUT).write(idle, "GET", probe, NO_BODY, KEEP_ALIVE);
      Response response = response(idle);
      var _ = response.text();
      return response.keepsAlive() && response.hasLength();
    } catch (IOException _) {
      return false;
    }
  }

  private Socket connect() throws IOException {
    return connect(Platform.current().tcp().socket());
  }

  private Socket connect(Socket unconnected) throws IOException {
    Socket socket = open(unconnected);
    try {
      Trust trusted = trust;
      if (trusted != null) {
        return trusted.encrypt(socket, address);
      }
      InetAddress agent = socket.getInetAddress();
      boolean remote = !agent.isLoopbackAddress() && !agent.equals(socket.getLocalAddress());
      if (verifyPlain(socket, remote)) {
        return socket;
      }
      socket.close();
      return open(Connections.newSocket());
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /// Checks that the token may be sent in plain text.
  ///
  /// @param remote whether the connection leads to another machine
  /// @return false if it may, but a proxy of an insecure agent has closed this connection
  boolean verifyPlain(Socket socket, boolean remote) throws IOException {
    if (remote && token.startsWith(Tokens.GRANTED)) {
      throw httpsRequired();
    }
    AtomicBoolean open = new AtomicBoolean(true);
    AgentProof.Peer peer = target -> getWithoutToken(socket, target, remote, open);
    boolean needsThisConnection = true;
    if (home == null) {
      needsThisConnection = AgentProof.requireKnows(token, socket, address, peer);
    } else {
      AgentProof.require(home, address, peer);
    }
    if (!open.get() && needsThisConnection) {
      throw new IOException("the agent closed the connection before the request was sent");
    }
    return open.get();
  }

  /// Sends a `GET` without the token.
  ///
  /// @param open is set to whether the connection stays open for the request that follows
  private JsonObject getWithoutToken(
      Socket socket, String target, boolean remote, AtomicBoolean open) throws IOException {
    String request =
        "GET " + target + " HTTP/1.0\r\nHost: " + address + "\r\nConnection: keep-alive\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    Response response = response(socket);
    String body = response.text();
    open.set(response.keepsAlive());
    if (response.status() == UNAVAILABLE) {
      throw response.refusal(body, Refused::new);
    }
    if (response.status() == BAD_REQUEST && remote) {
      throw httpsRequired();
    }
    if (response.status() == UNAUTHORIZED && home == null) {
      throw new Refused(UNAUTHORIZED, ErrorCode.UNAUTHENTICATED, Tokens.unknown(token));
    }
    return response.isOk() ? JsonObject.parse(body) : new JsonObject();
  }

  private Socket open(Socket socket) throws IOException {
    try {
      socket.connect(
          new InetSocketAddress(address.host(), address.port()), (int) CONNECT_TIMEOUT.toMillis());
      socket.setSoTimeout((int) timeout.toMillis());
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static Refused httpsRequired() {
    return new Refused(
        BAD_REQUEST,
        "the agent requires https:// from other machines, so the token was not sent: pass the"
            + " cluster's "
            + Trust.FILE
            + " to --authority or DcoreClient.connect");
  }

  /// Sends a request, and returns a stream positioned at the start of the response body.
  private InputStream exchange(Socket socket, String method, String target, byte[] requestBody)
      throws IOException {
    write(socket, method, target, requestBody, "");
    InputStream in = new BufferedInputStream(socket.getInputStream());
    Response response = Response.read(in);
    if (!response.isOk()) {
      throw response.refusal(response.text(), Refused::new);
    }
    return in;
  }

  private static Response response(Socket socket) throws IOException {
    return Response.read(new BufferedInputStream(socket.getInputStream()));
  }

  private static String grantsHeader(String method) {
    String grants = method.equals("GET") ? "" : InheritedGrants.ofThisProcess();
    return grants.isEmpty() ? "" : "\r\n" + InheritedGrants.HEADER + ": " + grants;
  }

  /// Writes a request to the socket.
  ///
  /// @param extraHeaders additional header lines, each preceded by a line break; may be empty
  private void write(
      Socket socket, String method, String target, byte[] requestBody, String extraHeaders)
      throws IOException {
    socket.setSoTimeout((int) timeout.toMillis());
    String head =
        method
            + " "
            + target
            + " HTTP/1.0\r\nHost: "
            + address
            + "\r\nAuthorization: Bearer "
            + token
            + extraHeaders
            + grantsHeader(method)
            + "\r\nContent-Length: "
            + requestBody.length
            + "\r\n\r\n";
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    message.writeBytes(head.getBytes(StandardCharsets.US_ASCII));
    message.writeBytes(requestBody);
    socket.getOutputStream().write(message.toByteArray());
  }
}
