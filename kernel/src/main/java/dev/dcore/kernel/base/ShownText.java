package dev.dcore.kernel.base;

import dev.dcore.kernel.annotations.Internal;
import java.util.function.IntPredicate;

/// Text from outside as it may be shown to people, in a log or on a terminal: it cannot start a new
/// line, send a command to the terminal, or reverse the order in which the rest is read.
@Internal
public final class ShownText {
  private static final char HIDDEN = '?';

  /// Persian and emojis are written with these, and they do nothing else.
  private static final int ZERO_WIDTH_NON_JOINER = 0x200C;

  private static final int ZERO_WIDTH_JOINER = 0x200D;

  private ShownText() {}

  /// On one line, with `?` for each character that would do something.
  public static String of(String text) {
    return replaced(text, ShownText::isHarmless);
  }

  /// Like [#of], but lines and tabs stay.
  public static String lines(String text) {
    return replaced(text, c -> c == '\n' || c == '\t' || isHarmless(c));
  }

  /// A value among others: quoted when it could be read as several.
  ///
  /// @param separator between the values
  public static String among(char separator, String value) {
    boolean one = !value.isEmpty() && value.indexOf(separator) < 0 && value.indexOf('"') < 0;
    String shown = of(value);
    return one ? shown : '"' + shown.replace("\"", "\\\"") + '"';
  }

  /// JSON that means the same, for programs, and is harmless for a terminal.
  public static String json(String json) {
    if (isHarmless(json)) {
      return json;
    }
    StringBuilder escaped = new StringBuilder(json.length() + 16);
    for (int i = 0; i < json.length(); i++) {
      char c = json.charAt(i);
      // What does something is of one character, and in JSON it stands in texts only.
      if (c == '\n' || c == '\t' || c == '\r' || Character.isSurrogate(c) || isHarmless(c)) {
        escaped.append(c);
      } else {
        escaped.append("\\u").append(Integer.toHexString(c | 0x10000), 1, 5);
      }
    }
    return escaped.toString();
  }

  /// Whether nothing in the text does anything but be read.
  public static boolean isHarmless(String text) {
    return text.codePoints().allMatch(ShownText::isHarmless);
  }

  private static String replaced(String text, IntPredicate stays) {
    if (isPrintableAscii(text) || text.codePoints().allMatch(stays)) {
      return text;
    }
    StringBuilder shown = new StringBuilder(text.length());
    text.codePoints().forEach(c -> shown.appendCodePoint(stays.test(c) ? c : HIDDEN));
    return shown.toString();
  }

  /// The usual case, which needs no stream.
  private static boolean isPrintableAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ' || c > '~') {
        return false;
      }
    }
    return true;
  }

  private static boolean isHarmless(int codePoint) {
    if (codePoint >= ' ' && codePoint <= '~') {
      return true;
    }
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      case Character.FORMAT -> codePoint == ZERO_WIDTH_NON_JOINER || codePoint == ZERO_WIDTH_JOINER;
      default -> true;
    };
  }
}
