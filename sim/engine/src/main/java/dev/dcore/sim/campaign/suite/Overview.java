package dev.dcore.sim.campaign.suite;

import dev.dcore.sim.base.Plural;
import dev.dcore.sim.campaign.suite.Outcome.Treatment;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Sums up the outcomes of a suite.
///
/// @param outcomes by the name of each test
record Overview(Map<String, Outcome> outcomes) {
  /// Returns a line such as `547 tests: 431 have one thread and ran once; 116 ran 20 seeds`.
  String tests() {
    List<String> parts = new ArrayList<>();
    for (Treatment each : Treatment.values()) {
      int count = with(each).size();
      if (count > 0) {
        parts.add(count + " " + describe(each, count == 1));
      }
    }
    return Plural.of(outcomes.size(), "test")
        + (parts.isEmpty() ? "" : ": " + String.join("; ", parts));
  }

  private String describe(Treatment treatment, boolean isOne) {
    return switch (treatment) {
      case ONE_THREAD -> (isOne ? "has" : "have") + " one thread and ran once";
      case SIMULATED -> {
        IntSummaryStatistics seeds =
            with(treatment).values().stream().mapToInt(Outcome::seeds).summaryStatistics();
        String from = seeds.getMin() < seeds.getMax() ? seeds.getMin() + " to " : "";
        yield "ran " + from + Plural.of(seeds.getMax(), "seed");
      }
      case OUTSIDE -> "ran only outside the simulator";
      case NO_SEED -> (isOne ? "has" : "have") + " threads but got no seed";
      case FAILED_PLAINLY -> "failed without the simulator";
    };
  }

  /// Returns a line such as `1 deadlock, 2 data races`.
  String findings() {
    List<String> parts = new ArrayList<>();
    for (Finding.Kind each : Finding.Kind.values()) {
      int count = findings(each).size();
      if (count > 0) {
        parts.add(each.count(count));
      }
    }
    int warned = withWarnings().size();
    return (parts.isEmpty() ? "nothing found" : String.join(", ", parts))
        + (warned == 0 ? "" : "; warnings in " + Plural.of(warned, "test"));
  }

  /// Returns each distinct finding, as each of its tests has shown it.
  List<Map<String, Finding>> findings(Finding.Kind kind) {
    Map<String, Map<String, Finding>> byKey = new TreeMap<>();
    outcomes.forEach(
        (test, outcome) -> {
          for (Finding each : outcome.findings()) {
            if (Finding.kindOf(each.title()) == kind) {
              byKey
                  .computeIfAbsent(Finding.keyOf(each.title()), _ -> new TreeMap<>())
                  .put(test, each);
            }
          }
        });
    return List.copyOf(byKey.values());
  }

  Map<String, Outcome> withWarnings() {
    Map<String, Outcome> matching = new TreeMap<>(outcomes);
    matching.values().removeIf(it -> it.treatment() == Treatment.OUTSIDE || it.note().isEmpty());
    return matching;
  }

  Map<String, Outcome> with(Treatment treatment) {
    Map<String, Outcome> matching = new TreeMap<>(outcomes);
    matching.values().removeIf(each -> each.treatment() != treatment);
    return matching;
  }
}
