package dev.dcore.cli.sim.scenarios;

import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.scenario.RunResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Formats the results of the built-in scenarios.
public final class ScenarioReport {
  private static final long KIB_PER_MIB = 1_024;

  private ScenarioReport() {}

  /// The statistics that every built-in scenario reports.
  ///
  /// @param seed the first seed
  /// @param runs the number of runs in a series of seeds, or null for a standalone run
  record Totals(
      String scenario,
      long seed,
      @Nullable Integer runs,
      int nodes,
      String traceHash,
      double virtualSeconds,
      double wallSeconds,
      long events) {
    SimReport report(boolean passed, String text) {
      JsonObject json = new JsonObject().with("scenario", scenario).with("seed", seed);
      if (runs != null) {
        json.put("runs", runs);
      }
      return new SimReport(
          passed,
          json.with("nodes", nodes)
              .with("traceHash", traceHash)
              .with("virtualSeconds", SimReport.rounded(virtualSeconds))
              .with("wallSeconds", SimReport.rounded(wallSeconds))
              .with("events", events)
              .with("speed", SimReport.rounded(speed()))
              .with("verdict", SimReport.verdict(passed)),
          text);
    }

    String wallTime() {
      return String.format(
          Locale.ROOT, "%.1f s, %.0f times as fast as real time", wallSeconds, speed());
    }

    private double speed() {
      return wallSeconds > 0 ? virtualSeconds / wallSeconds : 0;
    }
  }

  /// Reports a single run of a built-in scenario.
  public static SimReport of(TargetPlan plan, RunResult result, double wallSeconds) {
    Totals totals =
        new Totals(
            plan.target().name(),
            result.seed(),
            null,
            plan.nodes(),
            result.traceHash(),
            result.seconds(),
            wallSeconds,
            result.events());
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("virtual time", String.format(Locale.ROOT, "%.1f s", result.seconds())));
    rows.add(List.of("took", totals.wallTime()));
    rows.add(List.of("events", String.format(Locale.ROOT, "%,d", result.events())));
    rows.add(List.of("trace", Output.orDash(result.traceHash())));
    boolean brief = Coverage.replacesCounters();
    Map<String, Map<?, ?>> counters = new LinkedHashMap<>();
    result
        .figures()
        .forEach(
            (name, value) -> {
              if (brief && value instanceof Map<?, ?> counts) {
                counters.put(name, counts);
              } else {
                rows.add(List.of(splitName(name), value(value)));
              }
            });
    String body = Output.table(rows).indent(2) + Coverage.text(counters, List.of());
    String head =
        String.format("%s: %s\n", plan.title(result.seed()), SimReport.verdict(result.passed()));
    return totals
        .report(result.passed(), head + body)
        .withAll(result.figures())
        .with("peakMib", peakMib())
        .with("violations", result.violations())
        .with("replay", plan.replay(result.seed()));
  }

  static String untested(List<String> neverFired) {
    return neverFired.stream()
        .map(kind -> "  never happened, so it was not tested:  " + kind + "\n")
        .collect(Collectors.joining());
  }

  /// Formats counts as `crash 3, pause 1`.
  static String counts(Map<?, ?> counts) {
    return counts.entrySet().stream()
        .map(each -> splitName(String.valueOf(each.getKey())) + " " + each.getValue())
        .collect(Collectors.joining(", "));
  }

  private static String value(Object value) {
    return switch (value) {
      case Map<?, ?> counts -> counts(counts);
      case Long number -> String.format(Locale.ROOT, "%,d", number);
      default -> value.toString();
    };
  }

  /// Converts `viewChanges` or `power_loss` to separate words.
  static String splitName(String name) {
    return name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").replace('_', ' ').toLowerCase(Locale.ROOT);
  }

  /// Returns the peak resident memory of this process, or null if there is no `/proc`.
  private static @Nullable Long peakMib() {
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
