package dev.dcore.kernel.base;

import dev.dcore.kernel.annotations.Internal;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/// Decodes text that users have typed, and tolerates what their editors and shells produce: UTF-8
/// or UTF-16, byte order marks, surrounding spaces and Windows line endings.
@Internal
public final class TypedText {
  /// The error message for a *spoilt* line, which is a line with bytes that cannot be decoded. See
  /// [#firstSpoiltLine].
  public static final String SPOILT = "this line is not in UTF-8: save the file as UTF-8";

  private static final char REPLACEMENT = '\uFFFD';
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  private TypedText() {}

  /// Decodes a whole file. An invalid byte becomes a replacement character, and does not affect the
  /// rest.
  public static String decode(byte[] bytes) {
    // Remove every byte order mark, because concatenated files also have them in the middle.
    return new String(bytes, charset(bytes)).replace(String.valueOf(BYTE_ORDER_MARK), "");
  }

  /// Returns the 1-based number of the first line in which [#decode] replaced an invalid byte, or 0
  /// if there is none.
  public static int firstSpoiltLine(String text) {
    return (int) text.substring(0, text.indexOf(REPLACEMENT) + 1).lines().count();
  }

  /// Detects the charset of a text. UTF-16 is recognised by its byte order mark, or by the zero
  /// byte in each ASCII character.
  ///
  /// @param bytes the encoded text. Only the first two bytes are examined.
  public static Charset charset(byte[] bytes) {
    // For a shorter text, use a byte value that matches neither UTF-16 check.
    int first = bytes.length < 2 ? 1 : bytes[0];
    int second = bytes.length < 2 ? 1 : bytes[1];
    if (second == 0 || (first == (byte) 0xFF && second == (byte) 0xFE)) {
      return StandardCharsets.UTF_16LE;
    }
    if (first == 0 || (first == (byte) 0xFE && second == (byte) 0xFF)) {
      return StandardCharsets.UTF_16BE;
    }
    return StandardCharsets.UTF_8;
  }

  /// Strips whitespace, non-breaking spaces and byte order marks from both ends.
  public static String word(String text) {
    int begin = 0;
    int end = text.length();
    while (begin < end && isBlank(text.charAt(begin))) {
      begin++;
    }
    while (end > begin && isBlank(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(begin, end);
  }

  private static boolean isBlank(char c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == BYTE_ORDER_MARK;
  }
}
