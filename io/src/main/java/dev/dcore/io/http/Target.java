package dev.dcore.io.http;

import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// The parsed target of an HTTP request: a path, and query parameters with binary values.
///
/// ```text
/// /path?name=value&name=value        optionally after http://HOST, as sent to proxies
/// ```
///
/// In a value, `%` starts two hexadecimal digits and `+` is a space. Other characters are literal.
record Target(String path, List<Parameter> parameters) {
  record Parameter(String name, byte[] value) {}

  /// Parses a request target.
  ///
  /// @param text the target as received, with each byte represented by one character (ISO 8859-1)
  static Target parse(String text) throws RequestRefused {
    int question = text.indexOf('?');
    String path = question < 0 ? text : text.substring(0, question);
    int scheme = path.indexOf("://");
    if (scheme > 0 && !path.startsWith("/")) {
      int slash = path.indexOf('/', scheme + 3);
      path = slash < 0 ? "/" : path.substring(slash);
    }
    List<Parameter> parameters = new ArrayList<>();
    if (question >= 0) {
      for (String pair : text.substring(question + 1).split("&", -1)) {
        int equals = pair.indexOf('=');
        if (equals > 0) {
          String name = text(decoded(pair.substring(0, equals)));
          parameters.add(new Parameter(name, decoded(pair.substring(equals + 1))));
        }
      }
    }
    return new Target(text(decoded(path.replace("+", "%2B"))), parameters);
  }

  static String text(byte[] bytes) throws RequestRefused {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException _) {
      throw new RequestRefused(400, "the URL of the request is not UTF-8");
    }
  }

  private static byte[] decoded(String text) throws RequestRefused {
    try {
      Charset latin1 = StandardCharsets.ISO_8859_1;
      return URLDecoder.decode(text, latin1).getBytes(latin1);
    } catch (IllegalArgumentException _) {
      throw new RequestRefused(
          400, "a % in the URL of a request must be followed by two hexadecimal digits, as in %25");
    }
  }
}
