package dev.dcore.sim.campaign.suite;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// What has become of one test.
///
/// @param seeds how many seeds have run
/// @param notes the failure that does not count, if there is one, or else the warnings of its runs
/// @param isInconclusive whether a run has not ended, or has passed in spite of a failed assertion
record Outcome(
    Treatment treatment,
    int seeds,
    List<String> notes,
    boolean isInconclusive,
    List<Finding> findings) {
  enum Treatment {
    ONE_THREAD,
    SIMULATED,
    /// It has failed in some schedules, which the team has accepted.
    FLAKY,
    /// Its control run and all its seeds fail at the same line.
    ALWAYS_FAILS,
    /// The simulator has refused it, or has not finished any of its runs.
    OUTSIDE,
    SKIPPED,
    /// Other shards have its seeds, or `dcore.seeds.times` is 0.
    NO_SEED,
    FAILED_PLAINLY
  }

  private static final String SEPARATOR = "\0";
  private static final int OWN_FIELDS = 4;
  private static final int FINDING_FIELDS = 6;

  static Outcome of(Treatment treatment) {
    return new Outcome(treatment, 0, List.of(), false, List.of());
  }

  static Outcome outside(String why, List<Finding> findings) {
    return new Outcome(Treatment.OUTSIDE, 0, List.of(why), true, findings);
  }

  /// Adds what a replay has found. One seed cannot show that an earlier finding is gone.
  Outcome withReplay(Outcome replay) {
    if (findings.isEmpty()) {
      return replay;
    }
    Map<String, Finding> all = new LinkedHashMap<>();
    Stream.concat(findings.stream(), replay.findings.stream())
        .forEach(each -> all.put(each.key(), each));
    return new Outcome(treatment, seeds, notes, isInconclusive, List.copyOf(all.values()));
  }

  String note() {
    return String.join("; ", notes);
  }

  String encode() {
    List<String> fields =
        new ArrayList<>(
            List.of(treatment.name(), "" + seeds, String.join("\n", notes), "" + isInconclusive));
    for (Finding it : findings) {
      fields.addAll(
          List.of(
              it.title(),
              it.code().name(),
              it.replay(),
              it.report(),
              it.acceptance(),
              it.kind().name()));
    }
    return String.join(SEPARATOR, fields.stream().map(it -> it.replace(SEPARATOR, "")).toList());
  }

  /// @throws IllegalArgumentException if [#encode] has not made the text
  static Outcome decode(String text) {
    String[] fields = text.split(SEPARATOR, -1);
    if (fields.length % FINDING_FIELDS != OWN_FIELDS) {
      throw new IllegalArgumentException("a field is missing");
    }
    List<Finding> findings = new ArrayList<>();
    for (int i = OWN_FIELDS; i < fields.length; i += FINDING_FIELDS) {
      findings.add(
          new Finding(
              Finding.Kind.valueOf(fields[i + 5]),
              fields[i],
              Code.valueOf(fields[i + 1]),
              fields[i + 2],
              fields[i + 3],
              fields[i + 4]));
    }
    return new Outcome(
        Treatment.valueOf(fields[0]),
        Integer.parseInt(fields[1]),
        fields[2].lines().toList(),
        Boolean.parseBoolean(fields[3]),
        findings);
  }
}
