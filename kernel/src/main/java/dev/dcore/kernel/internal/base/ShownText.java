package dev.dcore.kernel.internal.base;

import java.util.function.IntPredicate;

/// Sanitizes untrusted text for a log or a terminal, so that it cannot start a new line, send an
/// escape sequence, or reverse the direction of the text that follows.
public final class ShownText {
  private static final char REPLACEMENT = '?';

  /// The two zero-width joiners are the only format characters allowed. They are harmless, and
  /// Persian text and emoji need them.
  private static final int ZERO_WIDTH_NON_JOINER = 0x200C;

  private static final int ZERO_WIDTH_JOINER = 0x200D;

  private ShownText() {}

  /// Replaces each unsafe character, including line breaks, with `?`.
  public static String of(String text) {
    return replaced(text, ShownText::isHarmless);
  }

  /// Like [#of], but shows a tab as `⇥` and a line break as `↵`.
  public static String inline(String text) {
    return isPrintableAscii(text)
        ? text
        : of(text.replace("\r\n", "\n").replace('\n', '↵').replace('\t', '⇥'));
  }

  /// Like [#of], but keeps line feeds and tabs.
  public static String lines(String text) {
    return replaced(text, c -> c == '\n' || c == '\t' || isHarmless(c));
  }

  /// Sanitizes one value of a list, and quotes it if it is empty or contains the separator or a
  /// quote.
  ///
  /// @param separator the character between the values
  public static String among(char separator, String value) {
    boolean unambiguous =
        !value.isEmpty() && value.indexOf(separator) < 0 && value.indexOf('"') < 0;
    String sanitized = of(value);
    return unambiguous ? sanitized : '"' + sanitized.replace("\"", "\\\"") + '"';
  }

  /// Escapes the unsafe characters in JSON text, without changing its meaning.
  public static String json(String json) {
    if (isHarmless(json)) {
      return json;
    }
    StringBuilder escaped = new StringBuilder(json.length() + 16);
    for (int i = 0; i < json.length(); i = json.offsetByCodePoints(i, 1)) {
      int c = json.codePointAt(i);
      // Apart from whitespace, unsafe characters can occur only inside JSON strings, where escapes
      // are legal.
      if (c == '\n' || c == '\t' || c == '\r' || isHarmless(c)) {
        escaped.appendCodePoint(c);
      } else {
        for (char unit : Character.toChars(c)) {
          escaped.append("\\u").append(Integer.toHexString(unit | 0x10000), 1, 5);
        }
      }
    }
    return escaped.toString();
  }

  /// Returns whether the text has no unsafe character.
  public static boolean isHarmless(String text) {
    return text.codePoints().allMatch(ShownText::isHarmless);
  }

  private static String replaced(String text, IntPredicate allowed) {
    if (isPrintableAscii(text) || text.codePoints().allMatch(allowed)) {
      return text;
    }
    StringBuilder sanitized = new StringBuilder(text.length());
    text.codePoints().forEach(c -> sanitized.appendCodePoint(allowed.test(c) ? c : REPLACEMENT));
    return sanitized.toString();
  }

  /// The fast path for the usual case.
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
