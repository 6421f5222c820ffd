package dev.dcore.node.internal.base;

import dev.dcore.kernel.internal.base.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Converts users' strings to and from UTF-8. Encoding rejects an unpaired surrogate, because Java
/// would replace it with a question mark and two different keys could then collide.
public final class Texts {
  private Texts() {}

  /// Encodes the text as UTF-8.
  ///
  /// @throws IllegalArgumentException if it contains an unpaired surrogate; see [#requireEncodable]
  public static byte[] utf8(String text) {
    return Bytes.utf8(requireEncodable(text));
  }

  /// Decodes the bytes. Malformed sequences become replacement characters.
  public static String of(byte[] utf8) {
    return new String(utf8, StandardCharsets.UTF_8);
  }

  /// Decodes the bytes, or returns null if they are not valid UTF-8.
  public static @Nullable String ofValid(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException _) {
      return null;
    }
  }

  /// Checks that the text can be encoded as UTF-8.
  ///
  /// @return the same string
  /// @throws IllegalArgumentException if it contains an unpaired surrogate
  public static String requireEncodable(String text) {
    for (int at = 0; at < text.length(); ) {
      int codePoint = text.codePointAt(at);
      if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
        throw new IllegalArgumentException(
            "the text has half of a surrogate pair at index " + at + ", which UTF-8 cannot encode");
      }
      at += Character.charCount(codePoint);
    }
    return text;
  }
}
