package dev.dcore.sim.explain.spans;

import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Splits, classifies and shortens the texts of spans.
public final class Words {
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\d](?:[\\p{L}\\d_-]*[\\p{L}\\d])?");

  private static final Pattern FRAME = Pattern.compile("at \\S+\\(.*\\).*|\\.\\.\\. \\d+ .*");
  private static final Pattern ERROR = Pattern.compile("(Exception|Error|ERROR|SEVERE|FATAL)\\b");
  private static final Pattern ROUTINE = Pattern.compile("\\b(INFO|DEBUG|TRACE)\\b");

  private Words() {}

  public static boolean isStackFrame(String output) {
    return FRAME.matcher(output).matches();
  }

  public static boolean isError(String output) {
    return ERROR.matcher(output).find() && !isStackFrame(output);
  }

  /// Whether a line of output is a log record below the level of a warning.
  public static boolean isRoutine(String output) {
    return ROUTINE.matcher(output).find() && !output.contains("WARN") && !isError(output);
  }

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
