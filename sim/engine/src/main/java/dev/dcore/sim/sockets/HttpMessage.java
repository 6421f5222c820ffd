package dev.dcore.sim.sockets;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the start of one HTTP/1 message, for a report.
public final class HttpMessage {
  /// A regular expression for a method.
  public static final String METHOD = "[A-Z]{3,16}";

  static final Pattern REQUEST = Pattern.compile("(" + METHOD + ") (\\S+) HTTP/1\\.[01]");
  static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] (\\d{3})");

  private HttpMessage() {}

  /// Returns a request's method and target, or a response's status. Returns null for another
  /// protocol.
  public static @Nullable String head(byte[] bytes, int offset, int length) {
    if (length == 0 || bytes[offset] < 'A' || bytes[offset] > 'Z') {
      return null;
    }
    String text = new String(bytes, offset, length, StandardCharsets.UTF_8);
    Matcher request = REQUEST.matcher(text);
    if (request.lookingAt()) {
      return request.group(1) + " " + request.group(2);
    }
    Matcher status = STATUS.matcher(text);
    return status.lookingAt() ? status.group(1) : null;
  }

  /// Returns the part of the body that these bytes contain.
  public static byte[] body(byte[] start) {
    return HttpFraming.bodyOf(start);
  }
}
