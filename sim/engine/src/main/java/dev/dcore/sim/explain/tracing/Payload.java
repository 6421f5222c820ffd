package dev.dcore.sim.explain.tracing;

import dev.dcore.sim.explain.spans.Words;
import dev.dcore.sim.sockets.HttpMessage;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The bytes of a request, a reply or a write to a file, as a person would read them.
final class Payload {
  /// Enough for HTTP's headers and the start of a body.
  private static final int KEPT_BYTES = 2_048;

  private static final int SHOWN_CHARACTERS = 100;
  private static final int SHOWN_BINARY_BYTES = 12;
  private static final int VALUES_MAX = 40;
  private static final Pattern UNREADABLE = Pattern.compile("[\\p{Cntrl}\\x{fffd}&&[^\\s]]");

  /// @param quote the body in quotes, or null if it is not worth reading
  private record Content(@Nullable String head, @Nullable String quote, List<String> values) {}

  private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
  private long length;

  /// Cached, because a program may transfer a large message byte by byte.
  private @Nullable Content content;

  static Payload of(byte[] bytes, int offset, int count) {
    Payload payload = new Payload();
    payload.add(bytes, offset, count);
    return payload;
  }

  void add(byte[] bytes, int offset, int count) {
    content = isCut() ? content : null;
    kept.write(bytes, offset, Math.min(count, KEPT_BYTES - kept.size()));
    length += count;
  }

  long length() {
    return length;
  }

  /// Returns HTTP's method and target, or its status. Returns null for another protocol.
  @Nullable String head() {
    return content().head;
  }

  boolean isHttpError() {
    String head = head();
    return head != null && (head.startsWith("4") || head.startsWith("5"));
  }

  List<String> values() {
    return content().values;
  }

  private boolean isCut() {
    return length > KEPT_BYTES;
  }

  private Content content() {
    if (content == null) {
      content = parse(kept.toByteArray());
    }
    return content;
  }

  private Content parse(byte[] bytes) {
    String head = HttpMessage.head(bytes, 0, bytes.length);
    byte[] body = head == null ? bytes : HttpMessage.body(bytes);
    String decoded = new String(body, StandardCharsets.UTF_8);
    // The cut may have split a character.
    String text = isCut() ? decoded.replaceFirst("\\x{fffd}$", "") : decoded;
    long unreadable = UNREADABLE.matcher(text).results().count();
    boolean isShown =
        3 * unreadable <= text.length() && (head == null || !(text.isBlank() || isPage(text)));
    String target = Objects.toString(head, "").replaceFirst("^\\S+", "");
    return new Content(
        head,
        isShown ? quoted(unreadable > 0 ? escaped(body) : text) : null,
        Words.in(target + " " + (isShown && !isPage(text) ? text : "")).limit(VALUES_MAX).toList());
  }

  private static boolean isPage(String body) {
    return body.stripLeading().regionMatches(true, 0, "<!doctype html", 0, 14);
  }

  private static String escaped(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    for (byte each : bytes) {
      text.append(
          each >= ' ' && each <= '~'
              ? Character.toString(each)
              : "\\x" + HexFormat.of().toHexDigits(each));
    }
    return text.toString();
  }

  private String quoted(String text) {
    String line = text.strip().replaceAll("\\s+", " ");
    int[] start = line.codePoints().limit(SHOWN_CHARACTERS).toArray();
    return '"'
        + (isCut()
            ? new String(start, 0, start.length) + "…"
            : Words.shortened(line, SHOWN_CHARACTERS))
        + '"';
  }

  /// Such as `POST /orders "id=7"`, `204` or `0x00000007`.
  @Override
  public String toString() {
    String head = head();
    String quote = content().quote;
    if (quote != null) {
      return head == null ? quote : head + " " + quote;
    } else if (head != null) {
      return head;
    }
    return length > SHOWN_BINARY_BYTES
        ? length + " bytes"
        : "0x" + HexFormat.of().formatHex(kept.toByteArray());
  }
}
