package dev.dcore.cli.sim;

import dev.dcore.cli.command.Output;
import dev.dcore.sim.campaign.FirstFailures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The report that `dcore sim run` prints after it has run a user's source file once per seed
/// ([FileCampaign]).
///
/// @param detailedRuns the runs to show in detail: one example of each of the most frequent
///   failures or, if there was only one run, that run
/// @param messageCount how many messages to print from the end of each of these runs
record FileSummary(
    FilePlan plan,
    SeedRunner.Scope scope,
    Findings findings,
    double wallSeconds,
    List<ShownRun> detailedRuns,
    int messageCount) {
  private static final int REASONS_LISTED = 20;

  boolean passed() {
    return findings.passed();
  }

  /// Reduces the [#chosen] run to a simpler run that still fails.
  ///
  /// @param limit the wall-clock timeout of each run
  /// @return null if there is no reproducible failure, or if the failing runs timed out
  @Nullable Shrunk<FilePlan> shrink(Duration limit, int jobs) {
    FileRun first = chosen().map(ShownRun::run).filter(run -> !run.passed()).orElse(null);
    return first == null || findings.nondeterminism != null
        ? null
        : plan.shrink(first.seed(), limit, jobs);
  }

  /// Returns the run that `--report` and `--shrink` use. This is the first run in `detailedRuns`
  /// that ended by itself, without having to be stopped.
  Optional<ShownRun> chosen() {
    return detailedRuns.stream().filter(each -> !each.run().timedOut()).findFirst();
  }

  /// Returns the HTML report of the [#chosen] run, or null if there is none.
  @Nullable String page() {
    return chosen().map(each -> each.page(plan, plan.title(each.run().seed()))).orElse(null);
  }

  /// Builds the report in both text and JSON form.
  ///
  /// @param hasReport whether the user also asked for an HTML report with `--report`
  SimReport report(boolean hasReport) {
    return findings
        .report(wallSeconds, text(hasReport))
        .with(
            "events",
            detailedRuns.stream().flatMap(each -> each.lines(messageCount).stream()).toList());
  }

  private String text(boolean hasReport) {
    String shard = scope.shard().count() == 1 ? "" : ", shard " + scope.shard();
    StringBuilder text = new StringBuilder(findings.head(plan.subject() + shard, wallSeconds));
    for (ShownRun each : detailedRuns) {
      text.append(Findings.describeRun(each.run(), each.lines(messageCount)))
          .append(replay(each.run(), hasReport));
    }
    text.append(otherReasons());
    return text
        + findings.inconclusiveReasons()
        + (findings.incomplete ? FinalReport.INTERRUPTED : "");
  }

  /// Briefly lists the failures that are not shown in detail, since a rare one may be the most
  /// serious.
  private String otherReasons() {
    List<Findings.Failure> others =
        findings.failures().stream().skip(FileCampaign.REASONS_SHOWN).toList();
    if (others.isEmpty()) {
      return "";
    }
    StringBuilder text =
        new StringBuilder("\nand " + Output.count(others.size(), "other reason") + ":\n");
    for (Findings.Failure each : others.subList(0, Math.min(others.size(), REASONS_LISTED))) {
      FileRun run = each.shortest().run();
      text.append("  ").append(Output.count(each.seeds().size(), "run"));
      text.append(", --seed ").append(run.seed()).append(": ");
      text.append(FirstFailures.headline(run.failure())).append('\n');
    }
    return text + (others.size() > REASONS_LISTED ? "  … --json lists all\n" : "");
  }

  /// Returns the lines that tell the user how to replay a run, or how to see more of it.
  private String replay(FileRun run, boolean hasReport) {
    if (scope.seeds() == 1) {
      return hasReport ? "" : "  all events and messages: add --report run.html\n";
    }
    return "  faults: "
        + Findings.counts(run.faults())
        + (plan.nodes() == FilePlan.NODES_SET_BY_PROGRAM
            ? "\n  again: "
            : "\n  again, with messages: ")
        + findings.failures().stream()
            .filter(each -> each.seeds().contains(run.seed()))
            .map(each -> each.shortest().replay() + "\n" + each.otherSeeds())
            .findFirst()
            .orElseGet(() -> plan.replay(run.seed()) + "\n");
  }
}
