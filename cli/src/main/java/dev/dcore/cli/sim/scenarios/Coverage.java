package dev.dcore.cli.sim.scenarios;

import dev.dcore.cli.command.Terminal;
import java.util.List;
import java.util.Map;

/// Tells a person, in short lines, what a built-in scenario has and has not tested.
final class Coverage {
  private static final int COLUMNS = 80;

  private Coverage() {}

  /// Whether to print this summary instead of all counters. Scripts and logs get the counters.
  static boolean replacesCounters() {
    return Terminal.OUTPUT.isOne();
  }

  /// Formats the summary.
  ///
  /// @param counters for each figure, such as `faults`, how often each of its kinds occurred
  /// @param required the kinds whose absence makes the command fail
  static String text(Map<String, Map<?, ?>> counters, List<String> required) {
    StringBuilder text = new StringBuilder();
    counters.forEach((figure, counts) -> text.append(counts.isEmpty() ? "" : text(figure, counts)));
    return text + wrapped("  fails because these never happened:", required);
  }

  private static String text(String figure, Map<?, ?> counts) {
    List<String> untested =
        counts.entrySet().stream()
            .filter(each -> each.getValue() instanceof Number count && count.longValue() == 0)
            .map(each -> String.valueOf(each.getKey()))
            .toList();
    String noun =
        switch (figure) {
          case "faults" -> "kinds of faults and events";
          case "buggify" -> "rare code paths (buggify points)";
          default -> "kinds of " + ScenarioReport.splitName(figure);
        };
    return "  tested %s of %s %s\n".formatted(counts.size() - untested.size(), counts.size(), noun)
        + wrapped("    never tested:", untested);
  }

  private static String wrapped(String label, List<String> kinds) {
    StringBuilder text = new StringBuilder(label);
    for (String kind : kinds) {
      String item = " " + ScenarioReport.splitName(kind) + ",";
      int column = text.length() - text.lastIndexOf("\n") - 1;
      text.append(column + item.length() > COLUMNS ? "\n     " : "").append(item);
    }
    return kinds.isEmpty() ? "" : text.substring(0, text.length() - 1) + "\n";
  }
}
