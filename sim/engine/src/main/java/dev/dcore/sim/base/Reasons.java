package dev.dcore.sim.base;

import java.util.regex.Pattern;

/// Tells whether the messages of two failed runs describe the same failure.
public final class Reasons {
  /// Matches a UUID, a signed number, or a lowercase word with a digit: `zk2`, `0x1f`, `30ms` or
  /// `log_7`. It does not match source line numbers, or names such as `G1c`.
  private static final Pattern VARYING =
      Pattern.compile(
          "\\b\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}\\b"
              + "|(?<!\\.java:)(\\B-)?\\b[a-z_]*+\\d\\w*+(\\.\\d\\w*+)*+");

  private Reasons() {}

  public static String withoutTime(String message) {
    return message.replaceFirst("^(at )?[0-9.]+ s:? ", "");
  }

  public static String headline(String message) {
    return message.lines().findFirst().orElse("");
  }

  /// Normalizes a failure message by removing the times, numbers and node names that vary between
  /// seeds. It keeps source line numbers.
  public static String of(String message) {
    // Drop the details after the first semicolon, except for a final source location. Also drop any
    // list in square brackets.
    String brief =
        headline(withoutTime(message))
            .replaceFirst(";.*?( \\(\\S+\\.java:\\d+\\))?$", "$1")
            .replaceAll("\\[.*]", "");
    return VARYING.matcher(brief).replaceAll("#");
  }
}
