package dev.dcore.kernel.internal.base;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/// Decodes text that users have typed. It must be UTF-8, and may begin with a byte order mark.
public final class TypedText {
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  /// Any line may begin with a byte order mark, because files can be concatenated.
  private static final Pattern LEADING_MARK = Pattern.compile("(?m)^" + BYTE_ORDER_MARK);

  private TypedText() {}

  /// Some bytes are not UTF-8 text. The message names the line, and the caller adds the file.
  public static final class NotUtf8 extends IOException {
    private static final long serialVersionUID = 1;

    private NotUtf8(long line) {
      super("line " + line + " is not UTF-8 text: save the file as UTF-8");
    }
  }

  /// Decodes a whole file.
  public static String decode(byte[] bytes) throws NotUtf8 {
    return decode(bytes, 1);
  }

  /// Decodes UTF-8. A zero byte is rejected too, or UTF-16 without a byte order mark would pass.
  ///
  /// @param firstLine the number of the line with which the bytes begin
  public static String decode(byte[] bytes, int firstLine) throws NotUtf8 {
    CharBuffer chars = CharBuffer.allocate(bytes.length);
    boolean malformed =
        StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes), chars, true).isError();
    String text = chars.flip().toString();
    int zero = text.indexOf(0);
    if (malformed || zero >= 0) {
      String valid = zero < 0 ? text : text.substring(0, zero);
      throw new NotUtf8(firstLine + valid.chars().filter(c -> c == '\n').count());
    }
    return LEADING_MARK.matcher(text).replaceAll("");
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
