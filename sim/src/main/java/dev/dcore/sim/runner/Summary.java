package dev.dcore.sim.runner;

import dev.dcore.sim.campaign.FinalReport;
import dev.dcore.sim.campaign.FirstFailures;
import dev.dcore.sim.campaign.Plural;
import dev.dcore.sim.campaign.SeedRunner;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The result of a [Campaign], and its report.
///
/// @param detailedRuns the runs to show in detail: one example of each of the most frequent
///   failures or, if there was only one run, that run
/// @param messageCount how many messages to print from the end of each of these runs
public record Summary(
    TargetPlan plan,
    SeedRunner.Scope scope,
    Findings findings,
    double wallSeconds,
    List<ShownRun> detailedRuns,
    int messageCount) {
  private static final int REASONS_LISTED = 20;

  public boolean passed() {
    return findings.passed();
  }

  /// Reduces the [#chosen] run to a simpler run that still fails.
  ///
  /// @param limit the wall-clock timeout of each run
  /// @param budget the time for shrinking, or null for the default
  /// @return null if there is no reproducible failure, or if the failing runs timed out
  public @Nullable Shrunk<TargetPlan> shrink(Duration limit, @Nullable Duration budget) {
    RunResult first = chosen().map(ShownRun::run).filter(run -> !run.passed()).orElse(null);
    return first == null || findings.nondeterminism() != null
        ? null
        : plan.shrink(first.seed(), limit, scope.jobs(), budget);
  }

  /// Returns the run that `--report` and `--shrink` use. This is the first run in `detailedRuns`
  /// that ended by itself, without having to be stopped.
  Optional<ShownRun> chosen() {
    return detailedRuns.stream().filter(each -> !each.run().timedOut()).findFirst();
  }

  /// Returns the HTML report of the shrunk run, or else of the [#chosen] one; null if there is
  /// neither.
  ///
  /// @param limit the real time that a run may take
  public @Nullable String page(@Nullable Shrunk<TargetPlan> shrunk, Duration limit) {
    return shrunk != null
        ? shrunk.plan().shrunkPage(shrunk.seed(), limit)
        : chosen().map(each -> each.page(plan, plan.title(each.run().seed()))).orElse(null);
  }

  /// Returns the events of the runs that are shown in detail.
  public List<String> events() {
    return detailedRuns.stream().flatMap(each -> each.lines(messageCount).stream()).toList();
  }

  /// Formats the report.
  ///
  /// @param hasReport whether an HTML report is written too
  public String text(boolean hasReport) {
    FindingsText overview = new FindingsText(findings);
    String shard = scope.shard().count() == 1 ? "" : ", shard " + scope.shard();
    StringBuilder text = new StringBuilder(overview.head(plan.subject() + shard, wallSeconds));
    for (ShownRun each : detailedRuns) {
      text.append(FindingsText.describeRun(each.run(), each.lines(messageCount)))
          .append(replay(each.run(), hasReport));
    }
    text.append(otherReasons());
    return text
        + overview.inconclusiveReasons()
        + (findings.isIncomplete() ? FinalReport.INTERRUPTED : "");
  }

  /// Briefly lists the failures that are not shown in detail, since a rare one may be the most
  /// serious.
  private String otherReasons() {
    List<Findings.Failure> others =
        findings.failures().stream().skip(Campaign.REASONS_SHOWN).toList();
    if (others.isEmpty()) {
      return "";
    }
    StringBuilder text =
        new StringBuilder("\nand " + Plural.of(others.size(), "other reason") + ":\n");
    for (Findings.Failure each : others.subList(0, Math.min(others.size(), REASONS_LISTED))) {
      RunResult run = each.shortest().run();
      text.append("  ").append(Plural.of(each.seeds().size(), "run"));
      text.append(", ").append(plan.dialect().option("seed", run.seed())).append(": ");
      text.append(FirstFailures.headline(run.failure())).append('\n');
    }
    return text
        + (others.size() > REASONS_LISTED
            ? plan.dialect().either("  … --json lists all\n", "  …\n")
            : "");
  }

  /// Returns the lines that tell the user how to replay a run, or how to see more of it.
  private String replay(RunResult run, boolean hasReport) {
    if (scope.isSingleSeed()) {
      return hasReport
          ? plan.dialect().either("", "  again: " + plan.replay(run.seed()) + "\n")
          : "  all events and messages: add --report run.html\n";
    }
    return "  faults: "
        + FindingsText.counts(run.faults())
        + (plan.isProgram() ? "\n  again: " : "\n  again, with messages: ")
        + findings.failures().stream()
            .filter(each -> each.seeds().contains(run.seed()))
            .map(each -> each.shortest().replay() + "\n" + each.otherSeeds())
            .findFirst()
            .orElseGet(() -> plan.replay(run.seed()) + "\n");
  }
}
