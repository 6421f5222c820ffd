package dev.dcore.node.internal.base.json;

import dev.dcore.node.internal.base.Texts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Represents a byte array as two JSON fields. One holds the bytes as a string, and the other names
/// the encoding of that string: `utf-8` if the bytes are valid UTF-8, and otherwise `base64`.
public final class EncodedBytes {
  private EncodedBytes() {}

  /// Adds both fields to a JSON object.
  ///
  /// @param encoding the name of the field that receives the encoding
  public static void put(
      Map<String, @Nullable Object> json, String field, String encoding, byte[] bytes) {
    String text = Texts.ofValid(bytes);
    json.put(field, text == null ? Base64.getEncoder().encodeToString(bytes) : text);
    json.put(encoding, text == null ? "base64" : "utf-8");
  }

  /// Converts `text` back to bytes.
  ///
  /// @param field the name of the field, for error messages
  /// @param encoding the value of the encoding field, or null for `utf-8`
  public static byte[] decode(String field, String text, @Nullable String encoding)
      throws IOException {
    String kind = encoding == null ? "utf-8" : encoding;
    if (kind.equalsIgnoreCase("utf-8") && StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      return text.getBytes(StandardCharsets.UTF_8);
    }
    if (!kind.equalsIgnoreCase("base64")) {
      throw new IOException("the " + field + " must be encoded as utf-8 or base64");
    }
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new IOException("the " + field + " is not valid Base64", e);
    }
  }
}
