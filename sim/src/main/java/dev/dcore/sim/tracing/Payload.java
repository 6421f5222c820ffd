package dev.dcore.sim.tracing;

import dev.dcore.sim.sockets.PacketText;
import dev.dcore.sim.spans.Words;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The bytes of a request, a reply or a write to a file, as a person would read them.
final class Payload {
  /// Enough for HTTP's headers and the start of a body.
  private static final int KEPT_BYTES = 2_048;

  private static final int SHOWN_CHARACTERS = 100;
  private static final int SHOWN_BINARY_BYTES = 12;
  private static final int VALUES_MAX = 40;
  private static final Pattern CHUNK_SIZE = Pattern.compile("(^|\r\n)\\p{XDigit}{1,6}\r\n");
  private static final Pattern UNREADABLE = Pattern.compile("[\\p{Cntrl}\\x{fffd}&&[^\\s]]");

  private final ByteArrayOutputStream kept = new ByteArrayOutputStream();
  private long length;

  static Payload of(byte[] bytes, int offset, int count) {
    Payload payload = new Payload();
    payload.add(bytes, offset, count);
    return payload;
  }

  void add(byte[] bytes, int offset, int count) {
    kept.write(bytes, offset, Math.min(count, KEPT_BYTES - kept.size()));
    length += count;
  }

  long length() {
    return length;
  }

  /// Returns HTTP's method and target, or its status. Returns null for another protocol.
  @Nullable String head() {
    Matcher http = PacketText.HTTP.matcher(kept.toString(StandardCharsets.UTF_8));
    return !http.lookingAt() ? null : http.group(1) != null ? http.group(1) : http.group(2);
  }

  boolean isHttpError() {
    String head = head();
    return head != null && (head.startsWith("4") || head.startsWith("5"));
  }

  private String body() {
    String all = kept.toString(StandardCharsets.UTF_8);
    if (head() == null) {
      return all;
    }
    int end = all.indexOf("\r\n\r\n");
    String body = end < 0 ? "" : all.substring(end + 4);
    return all.lastIndexOf("chunked", end) < 0 ? body : CHUNK_SIZE.matcher(body).replaceAll("");
  }

  private static boolean isText(String body) {
    return 3 * UNREADABLE.matcher(body).results().count() <= body.length();
  }

  List<String> values() {
    String target = Objects.toString(head(), "").replaceFirst("^\\S+", "");
    String body = body();
    return Words.in(target + " " + (isText(body) && !isPage(body) ? body : ""))
        .limit(VALUES_MAX)
        .toList();
  }

  private static boolean isPage(String body) {
    return body.stripLeading().regionMatches(true, 0, "<!doctype html", 0, 14);
  }

  /// Such as `POST /orders "id=7"`, `204` or `0x00000007`.
  @Override
  public String toString() {
    String head = head();
    String body = body();
    if (head != null && (body.isBlank() || !isText(body) || isPage(body))) {
      return head;
    } else if (!isText(body)) {
      return length > SHOWN_BINARY_BYTES
          ? length + " bytes"
          : "0x" + HexFormat.of().formatHex(kept.toByteArray());
    }
    String text = UNREADABLE.matcher(body).replaceAll("").strip().replaceAll("\\s+", " ");
    return (head == null ? "" : head + " ") + '"' + Words.shortened(text, SHOWN_CHARACTERS) + '"';
  }
}
