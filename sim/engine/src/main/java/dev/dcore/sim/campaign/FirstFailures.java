package dev.dcore.sim.campaign;

import dev.dcore.kernel.base.ShownText;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Prints failures while a campaign (a run of many seeds) is still in progress, so that they are
/// not lost if it is killed. If several seeds fail for the same reason, only the first is printed.
/// Thread-safe.
public final class FirstFailures {
  /// Maximum number of distinct reasons to print, in case every seed fails differently.
  private static final int REASONS_MAX = 100;

  /// Matches a UUID, a signed number, or a lowercase word with a digit: `zk2`, `0x1f`, `30ms` or
  /// `log_7`. It does not match source line numbers, or names such as `G1c`.
  private static final Pattern VARYING =
      Pattern.compile(
          "\\b\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}\\b"
              + "|(?<!\\.java:)(\\B-)?\\b[a-z_]*+\\d\\w*+(\\.\\d\\w*+)*+");

  private final Set<String> reasons = new TreeSet<>();
  private final Consumer<String> log;

  public FirstFailures(Consumer<String> log) {
    this.log = log;
  }

  public synchronized void onFailure(long seed, String message, String replay) {
    if (reasons.size() < REASONS_MAX && reasons.add(reason(message))) {
      log.accept(
          ShownText.lines(
              "dcore: seed " + seed + " fails: " + headline(message) + "\n  again: " + replay));
    }
  }

  public static String headline(String message) {
    return message.lines().findFirst().orElse("");
  }

  /// Normalizes a failure message by removing the numbers and node names that vary between seeds.
  public static String reason(String message) {
    // Drop the details after the first semicolon, except for a final source location. Also drop any
    // list in square brackets.
    String brief =
        headline(message)
            .replaceFirst(";.*?( \\(\\S+\\.java:\\d+\\))?$", "$1")
            .replaceAll("\\[.*]", "");
    return VARYING.matcher(brief).replaceAll("#");
  }
}
