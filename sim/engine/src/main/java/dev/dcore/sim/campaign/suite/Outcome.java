package dev.dcore.sim.campaign.suite;

import java.util.ArrayList;
import java.util.List;

/// What has become of one test.
///
/// @param seeds how many seeds have run
/// @param note why the test ran only outside the simulator, or else the warnings of its runs
record Outcome(Treatment treatment, int seeds, String note, List<Finding> findings) {
  enum Treatment {
    ONE_THREAD,
    SIMULATED,
    OUTSIDE,
    /// The time budget, or the choice of a shard, has left the test no seed.
    NO_SEED,
    FAILED_PLAINLY
  }

  private static final String SEPARATOR = "\0";

  static Outcome of(Treatment treatment) {
    return new Outcome(treatment, 0, "", List.of());
  }

  String encode() {
    List<String> fields = new ArrayList<>(List.of(treatment.name(), "" + seeds, note));
    findings.forEach(it -> fields.addAll(List.of(it.title(), it.replay(), it.report())));
    return String.join(SEPARATOR, fields.stream().map(it -> it.replace(SEPARATOR, "")).toList());
  }

  /// @throws IllegalArgumentException if [#encode] has not made the text
  static Outcome decode(String text) {
    String[] fields = text.split(SEPARATOR, -1);
    if (fields.length % 3 != 0) {
      throw new IllegalArgumentException("a field is missing");
    }
    List<Finding> findings = new ArrayList<>();
    for (int i = 3; i < fields.length; i += 3) {
      findings.add(new Finding(fields[i], fields[i + 1], fields[i + 2]));
    }
    return new Outcome(
        Treatment.valueOf(fields[0]), Integer.parseInt(fields[1]), fields[2], findings);
  }
}
