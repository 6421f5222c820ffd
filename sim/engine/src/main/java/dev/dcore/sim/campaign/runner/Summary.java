package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.base.Debugger;
import dev.dcore.sim.base.Plural;
import dev.dcore.sim.base.Reasons;
import dev.dcore.sim.campaign.seeds.FinalReport;
import dev.dcore.sim.campaign.seeds.SeedRunner;
import dev.dcore.sim.picture.RunText;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The result of a [Campaign], and its report.
///
/// @param detailedRuns the runs to show in detail: one example of each of the most frequent
///   failures or, if there was only one run, that run
/// @param messageCount how many messages to print from the end of each of these runs
/// @param reduced the shrunk form of the [#chosen] run, if there is one
public record Summary(
    TargetPlan plan,
    SeedRunner.Scope scope,
    Findings findings,
    double wallSeconds,
    List<ShownRun> detailedRuns,
    int messageCount,
    @Nullable Reduced reduced) {
  private static final int REASONS_LISTED = 20;

  /// A longer list of surprises is printed only on request.
  private static final int SURPRISES_LISTED = 20;

  /// A shrunk run, and its recorded replay.
  ///
  /// @param isBrief whether it was shrunk unasked, so that no [Shrunk#text] follows the summary
  record Reduced(Shrunk shrunk, ShownRun shown, boolean isBrief) {}

  public boolean passed() {
    return findings.passed();
  }

  /// Reduces the [#chosen] run to a simpler run that still fails.
  ///
  /// @param limit the wall-clock timeout of each run
  /// @param budget the time for shrinking, or null for the default
  /// @return null if there is no reproducible failure, or if the failing runs timed out
  public @Nullable Shrunk shrink(Duration limit, @Nullable Duration budget) {
    RunResult first = chosen().map(ShownRun::run).filter(run -> !run.passed()).orElse(null);
    return first == null
            || findings.nondeterminism() != null
            || !(plan.target().isIsolated() || first.hasSimulated())
        ? null
        : plan.shrink(first.seed(), limit, scope.jobs(), budget);
  }

  /// Returns the run that `--report` and `--shrink` use. This is the first run in `detailedRuns`
  /// that ended by itself, without having to be stopped.
  Optional<ShownRun> chosen() {
    return detailedRuns.stream().filter(each -> !each.run().timedOut()).findFirst();
  }

  /// Returns a summary that explains the failure with this shrunk run, if there is one.
  ///
  /// @param limit the real time that a run may take
  public Summary with(@Nullable Shrunk shrunk, Duration limit) {
    return with(shrunk, false, limit);
  }

  /// Like [#with], after shrinking a program's failure within a small budget. The replay of a
  /// single run stays as it is, and so does a run under a debugger. So do a shard and a campaign
  /// that has used up its time, because their jobs have deadlines.
  public Summary shrunkBriefly(Duration limit) {
    Duration spent = Duration.ofMillis((long) (wallSeconds * 1_000));
    Duration time = scope.time();
    // A variant of the run may hang. It must not get the user's whole timeout.
    Duration attemptLimit =
        Collections.min(List.of(limit, spent.multipliedBy(2).plus(Shrunk.BRIEF_TIME)));
    boolean applies =
        !scope.isSingleSeed()
            && scope.shard().count() == 1
            && (time == null || spent.plus(Shrunk.BRIEF_TIME).compareTo(time) < 0)
            && plan.draws().only() == null
            && findings.nondeterminism() == null
            && !Debugger.isEnabled();
    return chosen()
        .filter(each -> applies && each.isExplained())
        .map(each -> with(plan.shrinkBriefly(each.run().seed(), attemptLimit), true, limit))
        .orElse(this);
  }

  private Summary with(@Nullable Shrunk shrunk, boolean isBrief, Duration limit) {
    if (shrunk == null) {
      return this;
    }
    try (RunLimit runLimit =
        new RunLimit(isBrief ? plan : plan.with(plan.target().withoutReuse()), limit)) {
      ShownRun shown = ShownRun.of(shrunk.seed(), shrunk.plan(), runLimit);
      String reason = Reasons.of(chosen().orElseThrow().run().violation());
      return !Reasons.of(shown.run().violation()).equals(reason)
          ? this
          : new Summary(
              plan,
              scope,
              findings,
              wallSeconds,
              detailedRuns,
              messageCount,
              new Reduced(shrunk, shown, isBrief));
    }
  }

  public boolean isShrunk() {
    return reduced != null;
  }

  /// Returns the whole story of the shrunk run, or else of the [#chosen] one; null if there is
  /// neither.
  public @Nullable String report(ReportFormat format) {
    return reduced != null
        ? reduced.shown.report(
            format, reduced.shrunk.plan(), plan.title(reduced.shrunk.seed()) + ", shrunk")
        : chosen()
            .or(() -> detailedRuns.stream().findFirst())
            .map(each -> each.report(format, plan, plan.title(each.run().seed())))
            .orElse(null);
  }

  /// Returns the explanation of the run that [#report] shows, in lines.
  public List<String> cause() {
    return reduced != null
        ? reduced.shown.cause()
        : chosen().map(ShownRun::cause).orElse(List.of());
  }

  /// Returns the last fields of a protocol's services in the [#chosen] run, by node.
  public Map<String, Map<String, String>> state() {
    return chosen().map(ShownRun::state).orElseGet(Collections::emptyMap);
  }

  /// Returns the first run that is shown in detail. Call it only if there is one.
  public RunResult firstShown() {
    return detailedRuns.getFirst().run();
  }

  /// Returns the timeline of the [#chosen] run, if that was recorded.
  public Optional<List<String>> timeline() {
    return chosen().map(ShownRun::observers).map(it -> RunText.of(it.recording()));
  }

  /// Returns the events of the runs that are shown in detail.
  public List<String> events() {
    return detailedRuns.stream().flatMap(each -> each.lines(messageCount).stream()).toList();
  }

  /// Formats the report.
  ///
  /// @param hasReport whether an HTML report is written too
  public String text(boolean hasReport) {
    String shard = scope.shard().count() == 1 ? "" : ", shard " + scope.shard();
    return new FindingsText(findings).head(plan.subject() + shard, wallSeconds) + body(hasReport);
  }

  /// Formats what follows the totals: the runs that are shown, and the other failures.
  public String body(boolean hasReport) {
    StringBuilder text = new StringBuilder();
    for (ShownRun each : detailedRuns) {
      text.append(describe(each)).append(replay(each, hasReport));
    }
    text.append(otherReasons());
    return text
        + new FindingsText(findings).inconclusiveReasons()
        + (findings.isIncomplete() ? FinalReport.INTERRUPTED : "");
  }

  /// Formats the failure of a single seed. The failure comes first, since a build may show only one
  /// line.
  String failureText() {
    ShownRun shown = detailedRuns.getFirst();
    FindingsText overview = new FindingsText(findings);
    return describe(shown).stripLeading()
        + Reasons.headline(overview.head(plan.subject(), wallSeconds)).indent(2)
        + ("  again: " + plan.replay(shown.run().seed()) + "\n")
        + overview.inconclusiveReasons();
  }

  private String describe(ShownRun original) {
    if (reduced == null || !showsShrunk(original)) {
      return original.text(messageCount);
    }
    Shrunk shrunk = reduced.shrunk;
    boolean hasCommand =
        reduced.isBrief && shrunk.smallest().surprises().size() <= SURPRISES_LISTED;
    return reduced.shown.text(messageCount)
        + shrunk.needs()
        + (hasCommand
            ? "  to replay it shrunk, add: "
                + String.join(" ", shrunk.plan().draws().options(plan.dialect()))
                + "\n"
            : "");
  }

  /// Whether the text shows the shrunk form of this run in its place.
  boolean showsShrunk(ShownRun original) {
    return reduced != null
        && reduced.shrunk.seed() == original.run().seed()
        && original.isExplained();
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
      text.append(Reasons.headline(run.failure())).append('\n');
    }
    return text
        + (others.size() > REASONS_LISTED
            ? plan.dialect().either("  … --json lists all\n", "  …\n")
            : "");
  }

  /// Returns the lines that tell the user how to replay a run, or how to see more of it.
  private String replay(ShownRun shown, boolean hasReport) {
    RunResult run = shown.run();
    if (scope.isSingleSeed()) {
      return hasReport
          ? plan.dialect().either("", "  again: " + plan.replay(run.seed()) + "\n")
          : "  all events and messages: add --report run.html\n";
    }
    String faults = showsShrunk(shown) ? "  faults before shrinking: " : "  faults: ";
    return (run.hasSimulated() || plan.dialect() == Dialect.COMMAND
            ? faults + FindingsText.counts(run.faults()) + "\n"
            : "")
        + (plan.isProgram() ? "  again: " : "  again, with messages: ")
        + findings.failures().stream()
            .filter(each -> each.seeds().contains(run.seed()))
            .map(each -> each.shortest().replay() + "\n" + each.otherSeeds())
            .findFirst()
            .orElseGet(() -> plan.replay(run.seed()) + "\n");
  }
}
