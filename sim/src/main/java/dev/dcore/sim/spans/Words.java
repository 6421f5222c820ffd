package dev.dcore.sim.spans;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Splits and shortens the texts of spans.
public final class Words {
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\d](?:[\\p{L}\\d_-]*[\\p{L}\\d])?");

  private Words() {}

  /// Returns the distinct words, numbers and ids, such as `order-7`.
  public static Stream<String> in(String text) {
    return WORD.matcher(text).results().map(MatchResult::group).distinct();
  }

  /// Cuts out the middle of a long text. Its end often has the key or the result.
  public static String shortened(String text, int charactersMax) {
    if (text.codePointCount(0, text.length()) <= charactersMax) {
      return text;
    }
    int tail = charactersMax / 3;
    return text.substring(0, text.offsetByCodePoints(0, charactersMax - tail - 1))
        + "…"
        + text.substring(text.offsetByCodePoints(text.length(), -tail));
  }
}
