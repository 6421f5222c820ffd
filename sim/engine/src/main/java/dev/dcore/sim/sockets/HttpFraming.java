package dev.dcore.sim.sockets;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the first line of each HTTP/1 message in one direction of a connection, however its bytes
/// are split (RFC 9112, section 6).
final class HttpFraming {
  /// Servers refuse much shorter lines, so a longer one belongs to another protocol.
  private static final int LINE_BYTES_MAX = 64 << 10;

  private static final Pattern LENGTH = Pattern.compile("(?i)content-length:\\s*(\\d{1,18})");
  private static final Pattern CHUNKED = Pattern.compile("(?i)transfer-encoding:.*chunked");
  private static final Pattern CHUNK_SIZE = Pattern.compile("\\p{XDigit}{1,15}");

  /// What a message's first line says about its body.
  enum Body {
    AS_DECLARED,
    NONE,
    NOT_HTTP
  }

  private enum Expected {
    FIRST_LINE,
    HEADER,
    /// A trailer, or a header of a message that has no body.
    IGNORED_FIELD,
    CHUNK,
    NOTHING
  }

  private final Function<String, Body> onFirstLine;
  private final StringBuilder line = new StringBuilder();
  private Expected expected = Expected.FIRST_LINE;
  private long declaredBytes;
  private boolean isChunked;
  private long bytesToSkip;

  HttpFraming(Function<String, Body> onFirstLine) {
    this.onFirstLine = onFirstLine;
  }

  /// Returns as much of the body as the start of one message has, without the framing of its
  /// chunks.
  static byte[] bodyOf(byte[] message) {
    HttpFraming framing = new HttpFraming(_ -> Body.AS_DECLARED);
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    boolean hasHeaders = false;
    for (int at = 0; at < message.length; at++) {
      if (hasHeaders && framing.expected == Expected.FIRST_LINE && !framing.isChunked) {
        return Arrays.copyOfRange(message, at, message.length); // It may end with the connection.
      } else if (framing.bytesToSkip > 0) {
        body.write(message[at]);
      }
      framing.accept(message, at, 1);
      hasHeaders |= framing.expected == Expected.HEADER;
    }
    return body.toByteArray();
  }

  /// Whether the connection has carried anything else, such as TLS or HTTP/2.
  boolean hasGivenUp() {
    return expected == Expected.NOTHING;
  }

  boolean isBetweenMessages() {
    return expected == Expected.FIRST_LINE && bytesToSkip == 0 && line.isEmpty();
  }

  void accept(byte[] bytes, int offset, int length) {
    for (int at = offset, end = offset + length; at < end && expected != Expected.NOTHING; ) {
      if (bytesToSkip > 0) {
        int count = (int) Math.min(bytesToSkip, end - at);
        bytesToSkip -= count;
        at += count;
      } else {
        onCharacter((char) (bytes[at++] & 0xff));
      }
    }
  }

  private void onCharacter(char next) {
    if (next == '\n') {
      expected = onLine(line.toString().strip());
      line.setLength(0);
    } else if (next == 0 || line.length() == LINE_BYTES_MAX) {
      expected = Expected.NOTHING;
    } else {
      line.append(next);
    }
  }

  private Expected onLine(String text) {
    return switch (expected) {
      case FIRST_LINE -> text.isEmpty() ? expected : onMessage(text);
      case HEADER -> onHeader(text);
      case IGNORED_FIELD -> text.isEmpty() ? Expected.FIRST_LINE : expected;
      case CHUNK -> text.isEmpty() ? expected : onChunk(text);
      case NOTHING -> expected;
    };
  }

  private Expected onMessage(String text) {
    declaredBytes = 0;
    isChunked = false;
    return switch (onFirstLine.apply(text)) {
      case AS_DECLARED -> Expected.HEADER;
      case NONE -> Expected.IGNORED_FIELD;
      case NOT_HTTP -> Expected.NOTHING;
    };
  }

  private Expected onHeader(String text) {
    if (text.isEmpty()) {
      bytesToSkip = isChunked ? 0 : declaredBytes;
      return isChunked ? Expected.CHUNK : Expected.FIRST_LINE;
    }
    Matcher length = LENGTH.matcher(text);
    declaredBytes = length.matches() ? Long.parseLong(length.group(1)) : declaredBytes;
    isChunked |= CHUNKED.matcher(text).matches();
    return Expected.HEADER;
  }

  private Expected onChunk(String text) {
    Matcher size = CHUNK_SIZE.matcher(text);
    if (!size.lookingAt()) {
      return Expected.NOTHING;
    }
    bytesToSkip = Long.parseLong(size.group(), 16);
    return bytesToSkip == 0 ? Expected.IGNORED_FIELD : Expected.CHUNK;
  }
}
