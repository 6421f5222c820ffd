package dev.dcore.node.base;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.base.ShownText;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads one HTTP response from an agent (a `dcore` server), or from a proxy in front of it. The
/// body may have a `Content-Length`, be chunked, or end when the connection closes. This class
/// never reads past the response, so the stream can be reused for the next one. Not thread-safe.
public final class Response {
  /// The maximum number of bytes that one call of [#nextPart] returns from a body that is not
  /// chunked.
  public static final int PART_BYTES = 32 << 10;

  /// The maximum size of a chunk, and of a body that [#text] reads. It is enough for the largest
  /// reply to a store call, and for a list of 100,000 members.
  private static final int BODY_BYTES_MAX = 64 << 20;

  private static final int LINE_BYTES_MAX = 8 << 10;
  private static final int CONFLICT = 409;
  private static final int BAD_GATEWAY = 502;
  private static final int UNAVAILABLE = 503;
  private static final int GATEWAY_TIMEOUT = 504;
  private static final byte[] ENDED = new byte[0];

  private final InputStream in;
  private final int status;

  /// The `Content-Length`, or -1 if there is none.
  private long length = -1;

  /// The `Connection` header in lower case, or null if there is none.
  private @Nullable String connection;

  private boolean chunked;
  private boolean viaProxy;

  /// The maximum number of body bytes that remain; 0 at the end of the body.
  private long remaining;

  /// Reads the status line and the headers, and leaves the body unread.
  public static Response read(InputStream in) throws IOException {
    return new Response(in);
  }

  private Response(InputStream in) throws IOException {
    this.in = in;
    String[] parts = line(in).split(" ", 3);
    if (parts.length < 2 || !parts[0].startsWith("HTTP/1.")) {
      throw new IOException("the server does not speak HTTP");
    }
    status = (int) number(parts[1]);
    for (String line = line(in); !line.isEmpty(); line = line(in)) {
      int colon = line.indexOf(':');
      String value = line.substring(colon + 1).strip().toLowerCase(Locale.ROOT);
      switch (line.substring(0, Math.max(0, colon)).toLowerCase(Locale.ROOT)) {
        case "content-length" -> length = number(value);
        case "transfer-encoding" -> chunked = value.equals("chunked");
        case "connection" -> connection = value;
        case "server", "via" -> viaProxy = true;
        default -> {}
      }
    }
    remaining = chunked || length < 0 ? Long.MAX_VALUE : length;
  }

  public int status() {
    return status;
  }

  public boolean isOk() {
    return status < 300;
  }

  /// Returns whether the response came through a proxy. A `Server` or `Via` header shows that,
  /// because an agent sends neither.
  public boolean viaProxy() {
    return viaProxy;
  }

  public boolean hasLength() {
    return length >= 0;
  }

  /// Returns whether the connection of an HTTP/1.0 request stays open.
  public boolean keepsAlive() {
    return "keep-alive".equals(connection);
  }

  /// Returns whether the connection of an HTTP/1.1 request ends with this response.
  public boolean announcesClose() {
    return "close".equals(connection);
  }

  /// Reads the whole body.
  ///
  /// @throws IOException if it is truncated or too large
  public String text() throws IOException {
    if (length > BODY_BYTES_MAX) {
      throw new IOException("the response is too large");
    }
    byte[] body = bytes(BODY_BYTES_MAX + 1);
    if (body.length > BODY_BYTES_MAX) {
      throw new IOException("the response is too large");
    }
    if (remaining > 0 && (chunked || hasLength())) {
      throw new IOException("the server closed the connection in the middle of its answer");
    }
    return new String(body, StandardCharsets.UTF_8);
  }

  /// Reads enough of the body for an error message, and tolerates a body that is shorter than its
  /// `Content-Length`.
  public String excerpt() throws IOException {
    return new String(bytes(PART_BYTES), StandardCharsets.UTF_8);
  }

  /// Reads until the body ends or `enough` bytes have arrived. A chunk is always read whole.
  private byte[] bytes(int enough) throws IOException {
    if (!chunked) {
      byte[] body = in.readNBytes((int) Math.min(remaining, enough));
      remaining -= body.length;
      return body;
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (byte[] part = nextPart(); part.length > 0 && body.size() < enough; part = nextPart()) {
      body.writeBytes(part);
    }
    return body.toByteArray();
  }

  /// Returns the next part of the body as soon as it has arrived, or an empty array at the end.
  public byte[] nextPart() throws IOException {
    if (remaining == 0) {
      return ENDED;
    }
    if (chunked) {
      return chunk();
    }
    byte[] part = new byte[(int) Math.min(remaining, PART_BYTES)];
    int count = in.read(part);
    remaining = count < 0 ? 0 : remaining - count;
    return Arrays.copyOf(part, Math.max(0, count));
  }

  private byte[] chunk() throws IOException {
    int next = chunkByte();
    while (next == '\r' || next == '\n') {
      next = chunkByte(); // The end of the previous chunk.
    }
    int size = 0;
    for (; HexFormat.isHexDigit(next) && size <= BODY_BYTES_MAX; next = chunkByte()) {
      size = 16 * size + HexFormat.fromHexDigit(next);
    }
    if (next != '\r' || chunkByte() != '\n' || size > BODY_BYTES_MAX) {
      throw new IOException("the server does not speak HTTP");
    }
    if (size == 0) {
      remaining = 0;
      while (!line(in).isEmpty()) {
        // Skip the trailers.
      }
    }
    return in.readNBytes(size);
  }

  private int chunkByte() throws IOException {
    int next = in.read();
    if (next < 0) {
      throw new EOFException();
    }
    return next;
  }

  /// Reads to the end, and returns whether the connection can carry another HTTP/1.1 request.
  public boolean finish() throws IOException {
    boolean reusable = !announcesClose() && (chunked || hasLength());
    while (reusable && nextPart().length > 0) {
      // Discard the rest of the body.
    }
    return reusable;
  }

  /// Makes the exception for a request that the agent has refused.
  @FunctionalInterface
  public interface ExceptionFactory {
    IOException of(int status, ErrorCode code, String message);
  }

  /// Converts an error response to an exception, normally by calling `exceptionFactory`.
  ///
  /// If a proxy reports that it lost its connection to the agent, the result is a plain
  /// `IOException` instead, because the request may have taken effect. Most proxies report a lost
  /// connection with 502 or 504; some, such as Envoy, use 503.
  public IOException refusal(String body, ExceptionFactory exceptionFactory) {
    Map<?, ?> json = fields(body);
    if (json.get("error") instanceof String error) {
      String message = ShownText.of(error);
      ErrorCode code =
          ErrorCode.named(json.get("code") instanceof String name ? name : null)
              .orElseGet(() -> codeOf(status, message));
      return exceptionFactory.of(status, code, message);
    }
    String message = (viaProxy ? "a proxy" : "the agent") + " answered with status " + status;
    return status == BAD_GATEWAY || status == GATEWAY_TIMEOUT || (viaProxy && status == UNAVAILABLE)
        ? new IOException(message)
        : exceptionFactory.of(status, codeOf(status, message), message);
  }

  /// Infers the error code of a response that does not include one.
  public static ErrorCode codeOf(int status, String message) {
    return status == CONFLICT ? Refusal.uncoded(message).code() : RequestRefused.codeOf(status);
  }

  /// Parses the body as a JSON object, or returns an empty map if it is not one.
  private static Map<?, ?> fields(String body) {
    try {
      return JSON.std.anyFrom(body) instanceof Map<?, ?> fields ? fields : Map.of();
    } catch (IOException _) {
      return Map.of();
    }
  }

  private static long number(String text) throws IOException {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IOException("the server does not speak HTTP", e);
    }
  }

  /// Reads a line, and returns it without its terminator.
  private static String line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    while (line.size() <= LINE_BYTES_MAX) {
      int next = in.read();
      if (next < 0) {
        throw new IOException("the server closed the connection without an answer");
      }
      if (next == '\n') {
        return line.toString(StandardCharsets.US_ASCII).strip();
      }
      line.write(next);
    }
    throw new IOException("a response header is too long");
  }
}
