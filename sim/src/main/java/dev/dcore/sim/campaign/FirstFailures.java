package dev.dcore.sim.campaign;

import dev.dcore.kernel.base.ShownText;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Prints the first failure for each reason at once, so that even a killed campaign has named it.
/// Thread-safe.
public final class FirstFailures {
  /// Bounds the log if each failure has a reason of its own.
  private static final int REASONS_MAX = 100;

  private final Set<String> reasons = new TreeSet<>();
  private final Consumer<String> log;

  public FirstFailures(Consumer<String> log) {
    this.log = log;
  }

  public synchronized void onFailure(long seed, String why, String replay) {
    if (reasons.size() < REASONS_MAX && reasons.add(reason(why))) {
      log.accept(
          ShownText.lines(
              "dcore: seed " + seed + " fails: " + headline(why) + "\n  again: " + replay));
    }
  }

  public static String headline(String why) {
    return why.lines().findFirst().orElse("");
  }

  /// A failure without the numbers and nodes that differ between runs that fail alike.
  public static String reason(String why) {
    return headline(why)
        .replaceFirst(";.*", "")
        .replaceAll("\\[.*]", "")
        .replaceAll("(?<!\\.java:)\\b[0-9a-f]*\\d[0-9a-f.]*\\b|\\bn\\d+\\b", "#");
  }
}
