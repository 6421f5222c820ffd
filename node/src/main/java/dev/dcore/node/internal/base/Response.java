package dev.dcore.node.internal.base;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.ShownText;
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

  /// The maximum number of status, header and trailer lines. Without it, a server that keeps
  /// sending them would hold up a call forever.
  private static final int LINES_MAX = 1_000;

  private static final int OK = 200;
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
  private boolean chunkRead;
  private int lines;

  /// The maximum number of body bytes that remain; 0 at the end of the body.
  private long remaining;

  /// Reads the status line and the headers, and leaves the body unread.
  public static Response read(InputStream in) throws IOException {
    return new Response(in);
  }

  private Response(InputStream in) throws IOException {
    this.in = in;
    int next = statusLine();
    while (next < OK) { // A proxy may send interim responses, such as `100 Continue`.
      skipFields();
      next = statusLine();
    }
    status = next;
    for (String line = line(); !line.isEmpty(); line = line()) {
      int colon = line.indexOf(':');
      String value = line.substring(colon + 1).strip().toLowerCase(Locale.ROOT);
      switch (line.substring(0, Math.max(0, colon)).toLowerCase(Locale.ROOT)) {
        case "content-length" -> onLength(number(value));
        case "transfer-encoding" -> onCoding(value);
        case "connection" -> connection = value;
        case "server", "via" -> viaProxy = true;
        default -> {}
      }
    }
    remaining = chunked || length < 0 ? Long.MAX_VALUE : length;
  }

  private int statusLine() throws IOException {
    String[] parts = line().split(" ", 3);
    requireHttp(parts.length >= 2 && parts[0].startsWith("HTTP/1.") && parts[1].length() == 3);
    return (int) number(parts[1]);
  }

  private void onLength(long declared) throws IOException {
    requireHttp(!hasLength() || length == declared);
    length = declared;
  }

  private void onCoding(String coding) throws IOException {
    if (coding.equals("chunked")) {
      chunked = true;
    } else if (!coding.equals("identity")) {
      throw new IOException("the response has a Transfer-Encoding other than chunked");
    }
  }

  private void skipFields() throws IOException {
    while (!line().isEmpty()) {
      // An empty line ends them.
    }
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
    if (!chunked && length > BODY_BYTES_MAX) {
      throw new IOException("the response is too large");
    }
    byte[] body = bytes(BODY_BYTES_MAX + 1);
    if (body.length > BODY_BYTES_MAX) {
      throw new IOException("the response is too large");
    }
    if (remaining > 0 && (chunked || hasLength())) {
      throw truncated();
    }
    return new String(body, StandardCharsets.UTF_8);
  }

  /// Reads enough of the body for an error message, and tolerates a truncated body.
  public String excerpt() throws IOException {
    return new String(bytes(PART_BYTES), StandardCharsets.UTF_8);
  }

  /// Reads until the body or the connection ends, or `enough` bytes have arrived. A chunk is always
  /// read whole.
  private byte[] bytes(int enough) throws IOException {
    if (!chunked) {
      byte[] body = in.readNBytes((int) Math.min(remaining, enough));
      remaining -= body.length;
      return body;
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try {
      while (remaining > 0 && body.size() < enough) {
        body.writeBytes(chunk());
      }
    } catch (EOFException _) {
      // The caller can tell from `remaining`.
    }
    return body.toByteArray();
  }

  /// Returns the next part of the body as soon as it has arrived, or an empty array at the end.
  ///
  /// @throws EOFException if the body is truncated
  public byte[] nextPart() throws IOException {
    if (remaining == 0) {
      return ENDED;
    }
    if (chunked) {
      return chunk();
    }
    byte[] part = new byte[(int) Math.min(remaining, PART_BYTES)];
    int count = in.read(part);
    if (count < 0 && hasLength()) {
      throw truncated();
    }
    remaining = count < 0 ? 0 : remaining - count;
    return Arrays.copyOf(part, Math.max(0, count));
  }

  private byte[] chunk() throws IOException {
    if (chunkRead) {
      requireLineEnd(chunkByte()); // The end of the previous chunk.
    }
    chunkRead = true;
    int size = chunkSize();
    if (size == 0) {
      skipFields();
      remaining = 0;
      return ENDED;
    }
    byte[] chunk = in.readNBytes(size);
    if (chunk.length == 0) {
      throw truncated();
    }
    return chunk;
  }

  private int chunkSize() throws IOException {
    int next = chunkByte();
    requireHttp(HexFormat.isHexDigit(next));
    int size = 0;
    int count = 0;
    for (; HexFormat.isHexDigit(next); next = chunkByte()) {
      size = 16 * size + HexFormat.fromHexDigit(next);
      requireHttp(size <= BODY_BYTES_MAX && ++count <= LINE_BYTES_MAX);
    }
    boolean hasExtensions = next == ';' || next == ' ';
    while (hasExtensions && next != '\n' && ++count <= LINE_BYTES_MAX) {
      next = chunkByte();
    }
    requireLineEnd(next);
    return size;
  }

  private void requireLineEnd(int next) throws IOException {
    requireHttp((next == '\r' ? chunkByte() : next) == '\n');
  }

  private int chunkByte() throws IOException {
    int next = in.read();
    if (next < 0) {
      throw truncated();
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
              .orElseGet(() -> RequestRefused.codeOf(status));
      return exceptionFactory.of(status, code, message);
    }
    String message = (viaProxy ? "a proxy" : "the agent") + " answered with status " + status;
    return status == BAD_GATEWAY || status == GATEWAY_TIMEOUT || (viaProxy && status == UNAVAILABLE)
        ? new IOException(message)
        : exceptionFactory.of(status, RequestRefused.codeOf(status), message);
  }

  /// Parses the body as a JSON object, or returns an empty map if it is not one.
  private static Map<?, ?> fields(String body) {
    try {
      return JSON.std.anyFrom(body) instanceof Map<?, ?> fields ? fields : Map.of();
    } catch (IOException _) {
      return Map.of();
    }
  }

  private static EOFException truncated() {
    return new EOFException("the server closed the connection in the middle of its answer");
  }

  private static void requireHttp(boolean valid) throws IOException {
    if (!valid) {
      throw new IOException("the server does not speak HTTP");
    }
  }

  private static long number(String text) throws IOException {
    long number;
    try {
      number = Long.parseLong(text);
    } catch (NumberFormatException _) {
      number = -1;
    }
    requireHttp(number >= 0);
    return number;
  }

  /// Reads a line, and returns it without its terminator.
  private String line() throws IOException {
    if (++lines > LINES_MAX) {
      throw new IOException("the response has too many headers");
    }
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
