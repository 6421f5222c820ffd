package dev.dcore.node.internal.coordination.catalogue;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.catalogue.Health;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.context.Scheduler;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the health of a service instance: over HTTP, by opening a TCP connection, or by calling a
/// function that the application supplied. An HTTP check looks only at the final status, and
/// follows no redirects.
///
/// @param functions the application's health functions, keyed by [#functionKey]
record HealthCheck(Scheduler scheduler, Map<String, BooleanSupplier> functions) {
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The length of `HTTP/1.1 200`.
  private static final int STATUS_BYTES = 12;

  /// How long to drain the rest of a response, so that the server sees no connection reset.
  private static final long DRAIN_NANOS = 200_000_000L;

  private static final Logger LOG = LoggerFactory.getLogger(HealthCheck.class);

  static String functionKey(Registration registration) {
    return registration.service() + "/" + registration.address();
  }

  /// Checks an instance once. An instance with no check configured (an empty string) is always
  /// healthy.
  ///
  /// @param revision the store revision at which the instance was registered. It is copied to the
  ///   result
  Health run(Registration registration, long revision) {
    try {
      switch (registration.check()) {
        case "" -> {}
        case Registration.PROGRAM -> checkProgram(registration);
        default -> checkNetwork(registration);
      }
      return new Health(revision, true, "");
    } catch (Unhealthy e) {
      return new Health(revision, false, String.valueOf(e.getMessage()));
    }
  }

  private static final class Unhealthy extends Exception {
    private static final long serialVersionUID = 1;

    Unhealthy(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  private void checkProgram(Registration registration) throws Unhealthy {
    BooleanSupplier function = functions.get(functionKey(registration));
    if (function == null) {
      // The registration has survived a restart of this program, but the function has not.
      throw new Unhealthy("its program has not registered it since its last start", null);
    }
    try {
      if (!function.getAsBoolean()) {
        throw new Unhealthy("its health function returned false", null);
      }
    } catch (RuntimeException e) {
      LOG.warn("the health function of {} failed", functionKey(registration), e);
      throw new Unhealthy("its health function failed", e);
    }
  }

  private void checkNetwork(Registration registration) throws Unhealthy {
    Address address = registration.address();
    long deadlineNanos = scheduler.nanoTime() + TIMEOUT.toNanos();
    try (Socket socket = Platform.current().tcp().socket()) {
      socket.connect(
          new InetSocketAddress(address.host(), address.port()), (int) TIMEOUT.toMillis());
      if (!registration.check().equals(Registration.TCP)) {
        String path = registration.check().substring(Registration.HTTP.length());
        checkHttp(socket, path, address.toString(), deadlineNanos);
      }
    } catch (SocketTimeoutException e) {
      throw new Unhealthy("no answer within " + TIMEOUT.toSeconds() + " s", e);
    } catch (IOException e) {
      throw new Unhealthy("no connection: " + e.getMessage(), e);
    }
  }

  private void checkHttp(Socket socket, String path, String host, long deadlineNanos)
      throws IOException, Unhealthy {
    String request =
        "GET "
            + path
            + " HTTP/1.1\r\nHost: "
            + host
            + "\r\nUser-Agent: dcore\r\nAccept: */*\r\nConnection: close\r\n\r\n";
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    InputStream in = new BufferedInputStream(socket.getInputStream());
    String code = status(socket, in, deadlineNanos);
    // Skip interim responses, except 101, after which the protocol is no longer HTTP.
    while (code.startsWith("1") && !code.equals("101")) {
      skipHead(socket, in, deadlineNanos);
      code = status(socket, in, deadlineNanos);
    }
    drain(socket, in);
    if (code.isEmpty()) {
      throw new Unhealthy("the response is not HTTP", null);
    }
    if (!code.startsWith("2")) {
      throw new Unhealthy("HTTP status " + code, null);
    }
  }

  /// Reads a three-digit status code. Returns an empty string if the input is not a status line.
  private String status(Socket socket, InputStream in, long deadlineNanos) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.length() < STATUS_BYTES) {
      int next = read(socket, in, deadlineNanos);
      if (next < 0) {
        return "";
      }
      text.append((char) next);
    }
    return text.toString().matches("HTTP/1\\.\\d \\d{3}") ? text.substring(STATUS_BYTES - 3) : "";
  }

  /// Reads up to the empty line after the headers.
  private void skipHead(Socket socket, InputStream in, long deadlineNanos) throws IOException {
    boolean lineIsEmpty = false;
    for (int next = read(socket, in, deadlineNanos);
        next >= 0;
        next = read(socket, in, deadlineNanos)) {
      if (next == '\n' && lineIsEmpty) {
        return;
      }
      lineIsEmpty = next == '\n' || (lineIsEmpty && next == '\r');
    }
  }

  private int read(Socket socket, InputStream in, long deadlineNanos) throws IOException {
    long left = (deadlineNanos - scheduler.nanoTime()) / 1_000_000;
    if (left <= 0) {
      throw new SocketTimeoutException();
    }
    socket.setSoTimeout((int) left);
    return in.read();
  }

  private void drain(Socket socket, InputStream in) {
    long deadlineNanos = scheduler.nanoTime() + DRAIN_NANOS;
    byte[] part = new byte[8 << 10];
    try {
      for (long left = DRAIN_NANOS; left > 0; left = deadlineNanos - scheduler.nanoTime()) {
        socket.setSoTimeout((int) (left / 1_000_000) + 1);
        if (in.read(part) < 0) {
          return;
        }
      }
    } catch (IOException _) {
      // Only the status matters.
    }
  }
}
