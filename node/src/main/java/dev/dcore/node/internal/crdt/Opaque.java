package dev.dcore.node.internal.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.Writer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes the opaque tokens that an HTTP client passes back: page cursors and causal contexts.
/// They are base64url, so they need no escaping in a URL.
///
/// A causal context is a list of *dots*. A dot identifies one write by its writer (the first three
/// fields below) and a counter. Sizes are in bytes:
///
/// ```text
///   context: for each dot, lineage (8) | epoch (8) | id (8) | counter (8)
/// ```
final class Opaque {
  private static final int DOT_BYTES = 4 * Long.BYTES;

  private Opaque() {}

  static @Nullable String ofCursor(byte @Nullable [] cursor) {
    return cursor == null ? null : text(cursor);
  }

  /// Decodes a page cursor. A null text selects the first page.
  static byte[] cursor(@Nullable String text) {
    try {
      return text == null ? new byte[0] : Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the parameter `from` must be the `next` value of an earlier page", e);
    }
  }

  static String ofDots(List<Dot> dots) {
    ByteBuffer bytes = ByteBuffer.allocate(dots.size() * DOT_BYTES);
    for (Dot dot : dots) {
      Writer writer = dot.writer();
      bytes.putLong(writer.lineage()).putLong(writer.epoch()).putLong(writer.id());
      bytes.putLong(dot.counter());
    }
    return text(bytes.array());
  }

  static List<Dot> dots(String context) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(context));
      if (bytes.remaining() % DOT_BYTES != 0) {
        throw new IllegalArgumentException("a dot is incomplete");
      }
      List<Dot> dots = new ArrayList<>();
      while (bytes.hasRemaining()) {
        Writer writer = new Writer(bytes.getLong(), bytes.getLong(), bytes.getLong());
        dots.add(new Dot(writer, bytes.getLong()));
      }
      return dots;
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "the parameter `replaces` must be the `context` of an earlier read", e);
    }
  }

  private static String text(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
