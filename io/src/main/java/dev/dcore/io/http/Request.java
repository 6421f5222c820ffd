package dev.dcore.io.http;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An HTTP request. Confined to the thread that handles it.
@Api
public final class Request {
  /// Maximum size of a text parameter. It is small, because these parameters are names, addresses
  /// or numbers, and error messages echo them.
  static final int TEXT_BYTES_MAX = 1 << 10;

  private final HttpRequest head;
  private final Target target;
  private final Exchange exchange;
  private final Connection connection;

  Request(HttpRequest head, Exchange exchange) throws RequestRefused {
    this.head = head;
    this.target = Target.parse(head.uri());
    this.exchange = exchange;
    this.connection = exchange.connection;
  }

  /// Returns the HTTP method, such as `GET`.
  public String method() {
    return head.method().name();
  }

  /// Returns the percent-decoded path, such as `/v1/status`.
  public String path() {
    return target.path();
  }

  /// Returns the value of the first header with this name, or null if there is none.
  public @Nullable String header(String name) {
    return head.headers().get(name);
  }

  /// Returns the client's address, or null if the client disconnected immediately.
  public @Nullable InetAddress client() {
    return connection.client();
  }

  /// Returns the address and port from which the client connected.
  public InetSocketAddress source() {
    return (InetSocketAddress) connection.channel().remoteAddress();
  }

  /// Returns the address at which this server accepted the connection.
  public InetSocketAddress server() {
    return (InetSocketAddress) connection.channel().localAddress();
  }

  /// Returns whether the request is safe from eavesdropping, because it used TLS or came from this
  /// machine.
  public boolean isPrivate() {
    return connection.channel().pipeline().get(SslHandler.class) != null
        || Exchange.isHere(
            client(),
            connection.channel().localAddress() instanceof InetSocketAddress local
                ? local.getAddress()
                : null);
  }

  /// Adds `Connection: close` to the response if the connection is at least this old, so that the
  /// client reconnects, perhaps to another server.
  ///
  /// @hidden
  @Internal
  public void limitConnectionAge(Duration age) {
    exchange.ageNanosMax = age.toNanos();
  }

  /// Reads and returns the whole body.
  ///
  /// @throws RequestRefused if the body exceeds `bytesMax`, is malformed or stalls, or if there is
  ///   no memory for it
  /// @throws IOException if the client has disconnected
  public byte[] body(int bytesMax) throws RequestRefused, IOException, InterruptedException {
    return exchange.body(bytesMax);
  }

  /// Returns the body as a stream, which can be read even while the response is being written. Call
  /// it once, instead of [#body], before the handler returns.
  ///
  /// @hidden
  @Internal
  public BodyParts bodyParts() {
    BodyParts parts = new BodyParts(connection);
    connection.later(() -> connection.read(parts));
    return parts;
  }

  /// Reserves memory for building the response, and waits until that memory is available. Use it
  /// for requests without a body; [#body] makes its own reservation. The writer of a streaming
  /// response may call this method again before each write.
  ///
  /// @throws RequestRefused if other requests do not release enough memory in time
  /// @hidden
  @Internal
  public void expectAnswer(int bytesMax) throws RequestRefused, InterruptedException {
    exchange.reserveMemory(bytesMax);
  }

  /// Lets the server drop the rest of a large event while the client is not reading. Once the
  /// client reads again, `rewind` runs on the writer's thread. The writer's next write must then
  /// repeat the whole event, or else the stream fails.
  ///
  /// @hidden
  @Internal
  public void onEventDropped(Runnable rewind) {
    exchange.rewind = rewind;
  }

  /// Registers an action that runs once if the response cannot be delivered. The action might
  /// cancel a wait, or release a resource that was acquired for the client. Once it has run, the
  /// response is never sent.
  ///
  /// @param watchDisconnect whether to watch for a disconnect while the handler runs. A client that
  ///   closes only its sending side still gets the response, unless it has sent `Dcore-Withdraw:
  ///   on-close`
  /// @param action the cleanup action. It must not block, and may run on any thread
  public void onAbandoned(boolean watchDisconnect, Runnable action) {
    exchange.onAbandoned(watchDisconnect, action);
  }

  /// Rejects the request with status 400 if it has a query parameter that is not in `known`.
  public void requireParameters(List<String> known) throws RequestRefused {
    for (Target.Parameter each : target.parameters()) {
      if (!known.contains(each.name())) {
        String accepted = known.isEmpty() ? "no parameters" : String.join(", ", known);
        throw new RequestRefused(
            400, "unknown parameter \"" + each.name() + "\": " + path() + " takes " + accepted);
      }
    }
  }

  /// Returns a required query parameter.
  ///
  /// @throws RequestRefused if it is missing, too long or not valid UTF-8
  public String text(String name) throws RequestRefused {
    String text = textOrNull(name);
    if (text == null) {
      throw new RequestRefused(400, "the parameter " + name + " is missing");
    }
    return text;
  }

  /// Returns a query parameter, or null if it is missing.
  ///
  /// @throws RequestRefused if it is not valid UTF-8
  public @Nullable String textOrNull(String name) throws RequestRefused {
    byte[] bytes = bytesOrNull(name);
    return bytes == null ? null : text(name, bytes);
  }

  /// Returns a query parameter, or `defaultValue` if it is missing.
  public String textOr(String name, String defaultValue) throws RequestRefused {
    return Objects.requireNonNullElse(textOrNull(name), defaultValue);
  }

  /// Returns a required query parameter that is an integer from `min` to `max`, inclusive.
  ///
  /// @param errorMessage the error message for any other value
  public long number(String name, long min, long max, String errorMessage) throws RequestRefused {
    try {
      long number = Long.parseLong(text(name));
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException _) {
      // Fall through to the same error as for a number that is out of range.
    }
    throw new RequestRefused(400, errorMessage);
  }

  /// Like [#number], but returns `defaultValue` if the parameter is absent.
  public long numberOr(String name, long defaultValue, long min, long max, String errorMessage)
      throws RequestRefused {
    return bytesOrNull(name) == null ? defaultValue : number(name, min, max, errorMessage);
  }

  /// Returns all values of a repeated query parameter.
  public List<String> texts(String name) throws RequestRefused {
    List<String> texts = new ArrayList<>();
    for (Target.Parameter each : target.parameters()) {
      if (each.name().equals(name)) {
        texts.add(text(name, each.value()));
      }
    }
    return texts;
  }

  private static String text(String name, byte[] bytes) throws RequestRefused {
    if (bytes.length > TEXT_BYTES_MAX) {
      throw new RequestRefused(
          400, "the parameter " + name + " can have at most " + TEXT_BYTES_MAX + " bytes");
    }
    return Target.text(bytes);
  }

  /// Returns the first value of a query parameter as bytes, or null if it is missing.
  public byte @Nullable [] bytesOrNull(String name) {
    for (Target.Parameter each : target.parameters()) {
      if (each.name().equals(name)) {
        return each.value();
      }
    }
    return null;
  }
}
