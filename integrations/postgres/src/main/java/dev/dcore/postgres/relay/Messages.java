package dev.dcore.postgres.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;

/// Splits a stream into the messages of PostgreSQL's protocol.
///
/// ```
/// type (1 byte; a client's first messages have none) | length (4 bytes, counts itself) | body
/// ```
final class Messages {
  /// PostgreSQL's size limits for a startup message and for any other message.
  private static final int STARTUP_BYTES_MAX = 10_000;

  private static final int BYTES_MAX = 1 << 30;

  private ByteBuffer bytes = ByteBuffer.allocate(0);

  void add(byte[] more, int count) {
    if (bytes.capacity() - bytes.limit() < count) {
      bytes = ByteBuffer.allocate(2 * bytes.remaining() + count).put(bytes).flip();
    }
    int end = bytes.limit();
    bytes.limit(end + count).put(end, more, 0, count);
  }

  int size() {
    return bytes.remaining();
  }

  boolean hasNext(boolean hasTypeByte) {
    return size() >= nextLength(hasTypeByte);
  }

  /// Removes and returns the next message. If its length field is invalid, only the header is
  /// returned, so that the server receives it and reports the error.
  ///
  /// @param hasTypeByte whether the message starts with a type byte
  byte[] next(boolean hasTypeByte) {
    byte[] message = new byte[nextLength(hasTypeByte)];
    bytes.get(message);
    return message;
  }

  private int nextLength(boolean hasTypeByte) {
    int offset = hasTypeByte ? 1 : 0;
    int length = size() < offset + 4 ? 0 : bytes.getInt(bytes.position() + offset);
    return offset
        + (length < 4 || length > (hasTypeByte ? BYTES_MAX : STARTUP_BYTES_MAX) ? 4 : length);
  }

  /// Returns an ErrorResponse that ends a connection.
  static byte[] fatal(String sqlState, String text) {
    byte[] body = ("SFATAL\0VFATAL\0C" + sqlState + "\0M" + text + "\0\0").getBytes(UTF_8);
    return ByteBuffer.allocate(5 + body.length)
        .put((byte) 'E')
        .putInt(4 + body.length)
        .put(body)
        .array();
  }

  /// Reads a string that ends with a zero byte.
  static String string(ByteBuffer body) {
    int start = body.position();
    int length = 0;
    while (body.get() != 0) {
      length++;
    }
    return new String(body.array(), body.arrayOffset() + start, length, UTF_8);
  }
}
