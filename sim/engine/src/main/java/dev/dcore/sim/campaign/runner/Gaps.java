package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.base.Plural;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.monitoring.evidence.EvidenceText;
import dev.dcore.sim.runtime.Preemption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// What the runs of a campaign did not test.
public final class Gaps {
  private static final int FAULTS_LISTED = 6;
  private static final String OTHER_FAULTS = "other kinds of faults";

  /// A campaign with at least this many runs fails if the user passed `--faults` but no fault had
  /// an effect. With fewer runs, that could happen by chance.
  private static final int MIN_RUNS_TO_REQUIRE_FAULT = 20;

  private final Findings findings;
  private final Totals totals;

  public Gaps(Findings findings) {
    this.findings = findings;
    this.totals = findings.totals();
  }

  /// Returns the warnings about the runs as a whole.
  public List<Findings.Warning> warnings() {
    return Stream.concat(noFaultsWarning().stream(), noSuccessWarning().stream()).toList();
  }

  private Optional<Findings.Warning> noSuccessWarning() {
    return findings.failed() == 0 && findings.evidence().hasOnlyFailedRequests()
        ? Optional.of(
            new Findings.Warning(
                "no request succeeded, so the assertions may have checked nothing: replay one seed to see why",
                false))
        : Optional.empty();
  }

  /// Returns a warning if fault injection was enabled but the runs passed without any fault taking
  /// effect. In a campaign of only a few seeds, this can happen by chance.
  private Optional<Findings.Warning> noFaultsWarning() {
    if (totals.runs() == totals.skipped()
        || findings.failed() > 0
        || !expectsFaults()
        || anyFaultHadAnEffect()) {
      return Optional.empty();
    }
    if (findings.faults().isEmpty()) {
      String advice =
          findings.isProgram()
              ? "start processes with Simulated.machine or nodes with LocalCluster.start, and let time pass before the faults are healed"
              : "call runWithFaults";
      return Optional.of(
          new Findings.Warning(
              "no fault could be injected: " + advice, findings.subject().faultsNamed()));
    }
    String text =
        "no fault had an effect, perhaps because the workload ends before the faults begin."
            + " Keep it running while the faults last, run more seeds, or choose other faults";
    return totals.runs() == 1
        ? Optional.empty()
        : Optional.of(
            new Findings.Warning(
                text,
                findings.subject().faultsNamed() && totals.runs() >= MIN_RUNS_TO_REQUIRE_FAULT));
  }

  private boolean anyFaultHadAnEffect() {
    return findings.faults().values().stream().anyMatch(times -> times > 0);
  }

  /// A test without machines is about threads. The command has `--faults none` to say so.
  private boolean expectsFaults() {
    return findings.subject().faultsWanted()
        && (findings.hasMachines() || findings.subject().dialect() == Dialect.COMMAND);
  }

  public List<String> unreached() {
    return findings.evidence().reached().entrySet().stream()
        .filter(each -> !each.getValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  private List<String> untriedFaults() {
    if (!anyFaultHadAnEffect()) {
      return List.of("faults");
    }
    if (findings.subject().faultsNamed()) {
      return List.of(OTHER_FAULTS);
    }
    // Without evidence about a kind of fault, it is relevant if the findings list it.
    Map<FaultKind, Boolean> relevant = findings.evidence().relevantFaults();
    List<String> names =
        Stream.of(FaultKind.values())
            .filter(kind -> relevant.getOrDefault(kind, findings.faults().containsKey(kind)))
            .filter(kind -> findings.faults().getOrDefault(kind, 0) == 0)
            .map(TargetPlan::faultName)
            .toList();
    if (names.size() > FAULTS_LISTED) {
      return List.of(String.join(", ", names.subList(0, FAULTS_LISTED)), OTHER_FAULTS);
    }
    return names.isEmpty() ? List.of() : List.of(String.join(", ", names));
  }

  /// Lists what the runs did not test, since a passing program may still have bugs there. The list
  /// is empty for a protocol.
  public List<String> unexplored() {
    List<String> gaps = new ArrayList<>();
    if (!findings.isProgram()) {
      return gaps;
    }
    gaps.addAll(untriedFaults());
    if (anyFaultHadAnEffect() && !findings.subject().faultsNamed()) {
      gaps.add("absences of over 45 s, except during Simulated.await");
    }
    Dialect dialect = findings.subject().dialect();
    Preemption preemption = findings.subject().preemption();
    if (preemption == Preemption.NONE) {
      gaps.add("races between threads" + dialect.either(" (omit --preempt none)", ""));
    }
    String finer = preemption == Preemption.SYNCHRONIZATION ? "add --preempt fields" : "";
    gaps.addAll(uncheckedRaces(dialect.either(finer, "")));
    gaps.add("weak memory");
    gaps.addAll(findings.exemptions());
    if (totals.skipped() > 0) {
      gaps.add(Plural.of(totals.skipped(), "skipped run"));
    }
    long caveats =
        findings.runWarnings().stream()
            .filter(it -> it.caveat().kind() != Caveat.Kind.RACE)
            .count();
    if (caveats > 0) {
      gaps.add("the gaps named in " + Plural.of(caveats, "warning"));
    }
    return gaps;
  }

  /// Names the code in which no data race could be detected, and what to do about it.
  ///
  /// @param option advice on finding such races by preemption, or an empty string
  private List<String> uncheckedRaces(String option) {
    List<String> checked = findings.checkedPackages();
    if (checked.isEmpty()) {
      return List.of("data races" + (option.isEmpty() ? "" : " (" + option + ")"));
    }
    return List.of(
        "data races outside "
            + String.join(", ", checked)
            + " (set dcore.races.packages"
            + (option.isEmpty() ? ")" : ", or " + option + ")"),
        "data races on most JDK objects other than collections");
  }

  /// Returns the report lines that list what the runs did and did not cover.
  public String text() {
    StringBuilder text =
        new StringBuilder(
            findings.isProgram()
                ? EvidenceText.of(findings.evidence())
                : EvidenceText.ofProtocol(findings.evidence()));
    unreached().forEach(each -> text.append("  never reached: ").append(each).append('\n'));
    if (!unexplored().isEmpty()) {
      text.append("  not explored: ").append(String.join("; ", unexplored())).append('\n');
    }
    return text.toString();
  }
}
