package dev.dcore.cli.sim;

import dev.dcore.cli.command.Output;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.runtime.ScenarioResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One run, as JSON and in words.
///
/// @param wallSeconds how long it took
record SimReport(ScenarioPlan plan, ScenarioResult result, double wallSeconds) {
  JsonObject json() {
    JsonObject json =
        new JsonObject()
            .with("scenario", result.scenario())
            .with("seed", result.seed())
            .with("nodes", result.nodes())
            .with("traceHash", result.traceHash())
            .with("virtualSeconds", rounded(result.virtualSeconds()))
            .with("wallSeconds", rounded(wallSeconds))
            .with("events", result.events())
            .with("verdict", verdict(result.passed()));
    json.putAll(result.figures());
    json.put("speed", rounded(speed(result.virtualSeconds(), wallSeconds)));
    json.put("peakMib", mib());
    json.put("violations", result.violations());
    json.put("replay", plan.replay(result.seed()));
    return json;
  }

  String text() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(
        List.of("virtual time", String.format(Locale.ROOT, "%.1f s", result.virtualSeconds())));
    rows.add(
        List.of(
            "took",
            String.format(
                Locale.ROOT,
                "%.1f s, %.0f times as fast as real time",
                wallSeconds,
                speed(result.virtualSeconds(), wallSeconds))));
    rows.add(List.of("events", String.format(Locale.ROOT, "%,d", result.events())));
    rows.add(List.of("trace", Output.orDash(result.traceHash())));
    result.figures().forEach((name, value) -> rows.add(List.of(words(name), value(value))));
    String head = String.format("%s: %s\n", plan.title(result.seed()), verdict(result.passed()));
    return head + Output.table(rows).indent(2) + failure(plan, result);
  }

  /// The failure and the command that repeats it; empty when there is none.
  static String failure(ScenarioPlan plan, ScenarioResult result) {
    if (result.passed()) {
      return "";
    }
    String violations = String.join("\n", result.violations()).indent(4);
    String seen = result.picture() == null ? "" : "  for a picture, add: --picture FILE.html\n";
    return "seed " + result.seed() + " fails:\n" + violations + replay(plan, result.seed()) + seen;
  }

  static String replay(ScenarioPlan plan, long seed) {
    return "  again with: " + plan.replay(seed) + "\n";
  }

  static String verdict(boolean passed) {
    return passed ? "pass" : "fail";
  }

  static double speed(double virtualSeconds, double wallSeconds) {
    return wallSeconds > 0 ? virtualSeconds / wallSeconds : 0;
  }

  static double rounded(double value) {
    return Math.round(value * 1_000) / 1_000.0;
  }

  /// `crash 3, pause 1`.
  static String counts(Map<?, ?> counts) {
    return counts.entrySet().stream()
        .map(each -> words(String.valueOf(each.getKey())) + " " + each.getValue())
        .collect(Collectors.joining(", "));
  }

  private static String value(Object value) {
    return switch (value) {
      case Map<?, ?> counts -> counts(counts);
      case Long number -> String.format(Locale.ROOT, "%,d", number);
      default -> value.toString();
    };
  }

  /// From `viewChanges` or `power_loss` to words.
  private static String words(String name) {
    return name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").replace('_', ' ').toLowerCase(Locale.ROOT);
  }

  private static final long KIB_PER_MIB = 1_024;

  /// Null where there is no `/proc`.
  static @Nullable Long mib() {
    try (var lines = Files.lines(Path.of("/proc/self/status"))) {
      return lines
          .filter(line -> line.startsWith("VmHWM:"))
          .map(line -> Long.parseLong(line.replaceAll("\\D", "")) / KIB_PER_MIB)
          .findFirst()
          .orElse(null);
    } catch (IOException notLinux) {
      return null;
    }
  }
}
