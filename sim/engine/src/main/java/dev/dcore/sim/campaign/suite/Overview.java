package dev.dcore.sim.campaign.suite;

import dev.dcore.sim.base.Plural;
import dev.dcore.sim.campaign.suite.Outcome.Treatment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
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
      case FLAKY -> (isOne ? "is" : "are") + " flaky";
      case ALWAYS_FAILS -> (isOne ? "passes" : "pass") + " only outside the simulator";
      case SKIPPED -> (isOne ? "is" : "are") + " left out";
      case OUTSIDE -> "ran only outside the simulator";
      case NO_SEED -> (isOne ? "has" : "have") + " threads but got no seed";
      case FAILED_PLAINLY -> "failed before the simulator ran";
    };
  }

  /// Returns a line such as `1 deadlock in production code, 2 data races in test code`.
  String findings() {
    List<String> parts = new ArrayList<>(sections().keySet());
    int failing = with(Treatment.ALWAYS_FAILS).size();
    if (failing > 0) {
      parts.add(Plural.of(failing, "test") + " failed in every simulated run");
    }
    int flaky = with(Treatment.FLAKY).size();
    if (flaky > 0) {
      parts.add(Plural.of(flaky, "test") + " failed as accepted");
    }
    long inconclusive = outcomes.values().stream().filter(Outcome::isInconclusive).count();
    if (parts.isEmpty() && inconclusive > 0) {
      parts.add("no findings, but no verdict for " + Plural.of(inconclusive, "test"));
    } else if (parts.isEmpty()) {
      boolean havePassed = with(Treatment.FAILED_PLAINLY).isEmpty();
      parts.add(havePassed ? "nothing found" : "no findings in the tests that passed");
    }
    int warned = withWarnings().size();
    return String.join(", ", parts)
        + (warned == 0 ? "" : "; warnings in " + Plural.of(warned, "test"));
  }

  /// Returns each distinct finding, as each of its tests has shown it, under headings such as `2
  /// data races in test code`.
  Map<String, List<Map<String, Finding>>> sections() {
    Map<String, List<Map<String, Finding>>> sections = new LinkedHashMap<>();
    for (Code code : Code.values()) {
      for (Finding.Kind kind : Finding.Kind.values()) {
        List<Map<String, Finding>> findings =
            findings(kind).stream().filter(byTest -> codeOf(byTest) == code).toList();
        if (!findings.isEmpty()) {
          sections.put(kind.count(findings.size()) + code.suffix, findings);
        }
      }
    }
    return sections;
  }

  /// Production code may race on a field in one test, and only the test's own code in another.
  private static Code codeOf(Map<String, Finding> byTest) {
    return Collections.min(byTest.values().stream().map(Finding::code).toList());
  }

  private List<Map<String, Finding>> findings(Finding.Kind kind) {
    Map<String, Map<String, Finding>> byKey = new TreeMap<>();
    outcomes.forEach(
        (test, outcome) -> {
          for (Finding each : outcome.findings()) {
            if (each.kind() == kind) {
              byKey.computeIfAbsent(each.key(), _ -> new TreeMap<>()).put(test, each);
            }
          }
        });
    return List.copyOf(byKey.values());
  }

  Map<String, Outcome> withWarnings() {
    Map<String, Outcome> matching = new TreeMap<>(outcomes);
    matching
        .values()
        .removeIf(
            it ->
                it.note().isEmpty()
                    || (it.treatment() != Treatment.SIMULATED
                        && it.treatment() != Treatment.ONE_THREAD));
    return matching;
  }

  Map<String, Outcome> with(Treatment treatment) {
    Map<String, Outcome> matching = new TreeMap<>(outcomes);
    matching.values().removeIf(each -> each.treatment() != treatment);
    return matching;
  }
}
