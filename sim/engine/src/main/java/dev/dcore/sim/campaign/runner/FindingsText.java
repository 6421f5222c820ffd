package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.base.Plural;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.scenario.RunResult;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// Formats the [Findings] of a campaign, or of its merged shards.
public final class FindingsText {
  private final Findings findings;
  private final Totals totals;

  public FindingsText(Findings findings) {
    this.findings = findings;
    this.totals = findings.totals();
  }

  /// Returns the summary lines that precede the failures.
  public String head(String title, double wallSeconds) {
    if (totals.runs() == 0) {
      return title + ": no runs\n";
    }
    StringBuilder text = new StringBuilder(title);
    if (totals.runs() == 1) {
      text.append(", seed ")
          .append(totals.firstSeed())
          .append(": ")
          .append(totals.skipped() > 0 ? "skipped" : findings.failed() == 0 ? "pass" : "fail");
    } else {
      text.append(", seeds ")
          .append(totals.firstSeed())
          .append(" to ")
          .append(totals.lastSeed())
          .append(": ");
      text.append(tally());
    }
    text.append(String.format(Locale.ROOT, ", in %.1f s\n", wallSeconds));
    if (findings.hasSimulated()) {
      text.append("  faults: ").append(counts(findings.faults())).append('\n');
    }
    text.append(Restarts.text(findings.restarts(), totals.runs(), findings.subject().dialect()));
    if (totals.verified() > 0 && findings.nondeterminism() == null) {
      String compared = findings.isProgram() ? "events, contents and output" : "events";
      text.append("  verified: ").append(Plural.of(totals.verified(), "seed"));
      text.append(" ran twice, with the same ").append(compared).append('\n');
    }
    return text
        + (findings.failed() == 0
            ? new Gaps(findings).text()
            : ""); // Failed runs end early, so gaps are expected.
  }

  private String tally() {
    String skippedSuffix =
        totals.skipped() == 0
            ? ""
            : String.format(Locale.ROOT, ", %,d skipped by assumptions", totals.skipped());
    if (findings.failed() > 0) {
      return String.format(
          Locale.ROOT, "%,d of %,d runs fail%s", findings.failed(), totals.runs(), skippedSuffix);
    }
    return totals.skipped() == 0
        ? String.format(Locale.ROOT, "all %,d runs pass", totals.runs())
        : String.format(
            Locale.ROOT,
            "%,d of %,d runs pass%s",
            totals.runs() - totals.skipped(),
            totals.runs(),
            skippedSuffix);
  }

  /// Returns the reasons why the result cannot be trusted, or an empty string.
  public String inconclusiveReasons() {
    StringBuilder text = new StringBuilder(vacuity());
    for (Findings.Warning warning : findings.warnings()) {
      if (warning.fatal()) {
        text.append("\nInconclusive, because the requested faults did not occur: ")
            .append(warning.text())
            .append('\n');
      }
    }
    if (findings.nondeterminism() != null) {
      text.append("\nInconclusive, because the runs are not deterministic. ")
          .append(findings.nondeterminism())
          .append('\n');
    }
    return text.toString();
  }

  /// Formats [Findings#whyVacuous], or returns an empty string.
  private String vacuity() {
    return findings.whyVacuous().map(why -> "\nInconclusive, because " + why + "\n").orElse("");
  }

  /// Formats a run's outcome and the events that led to it.
  public static String describeRun(RunResult run, List<String> events) {
    StringBuilder text = new StringBuilder("\n");
    text.append(run.passed() ? "" : run.failure() + "\n").append(run.details().indent(2));
    String eventsIntro = events.isEmpty() ? "" : ", and before that:";
    String time =
        run.nanos() == 0 && !run.hasSimulated()
            ? ""
            : String.format(Locale.ROOT, ", at %.3f s", run.seconds());
    text.append("  seed " + run.seed() + time + eventsIntro + "\n");
    events.forEach(line -> text.append("  ").append(line).append('\n'));
    return text.toString();
  }

  static String counts(Map<FaultKind, Integer> faults) {
    String counts =
        faults.entrySet().stream()
            .filter(each -> each.getValue() > 0)
            .map(each -> TargetPlan.faultName(each.getKey()) + " " + each.getValue())
            .collect(Collectors.joining(", "));
    return counts.isEmpty() ? "none" : counts;
  }
}
