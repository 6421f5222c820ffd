package dev.dcore.cli.sim;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.options.ClassPathOption;
import dev.dcore.cli.sim.options.FaultOptions;
import dev.dcore.cli.sim.options.ShrinkOptions;
import dev.dcore.cli.sim.options.Usage;
import dev.dcore.cli.sim.reports.ReportFile;
import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.cli.sim.scenarios.ScenarioReport;
import dev.dcore.cli.sim.scenarios.ScenarioTarget;
import dev.dcore.cli.sim.scenarios.SimCrash;
import dev.dcore.sim.campaign.runner.Campaign;
import dev.dcore.sim.campaign.runner.ReportFormat;
import dev.dcore.sim.campaign.runner.Summary;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.campaign.seeds.SeedRunner;
import dev.dcore.sim.scenario.RunResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `dcore sim show`, which records one simulated run and prints its timeline.
@Command(
    name = "show",
    description = {
      "Shows the timeline of a simulated run: faults, notable events and failures.",
      "With --report, writes an HTML report that includes all messages."
    })
final class ShowCommand implements Callable<Integer> {

  @Mixin private Output output = new Output();
  @Mixin private PlanOptions options = new PlanOptions();
  @Mixin private ClassPathOption classPath = new ClassPathOption();
  @Mixin private FaultOptions faults = new FaultOptions();
  @Mixin private ShrinkOptions shrinking = new ShrinkOptions();

  @Parameters(
      paramLabel = "SCENARIO|FILE.java",
      description = "A scenario of `dcore sim`, or a source file for `dcore sim run`.")
  private String scenario = "";

  @Option(names = "--seed", paramLabel = "S", description = "The run's seed (default: 1).")
  private long seed = 1;

  @Option(
      names = "--report",
      paramLabel = "FILE.html",
      description = "Writes an HTML report to this file.")
  private @Nullable Path report;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    ReportFile.requireDirectory(report);
    if (scenario.toLowerCase(Locale.ROOT).endsWith(".java") || scenario.contains(".java#")) {
      return options
          .ofFile(Path.of(scenario), classPath, faults, shrinking, seed, report, output)
          .call();
    }
    Usage.require(
        classPath.argument().isEmpty(), "--class-path applies to a file, not to a scenario");
    Usage.require(!faults.isSet(), "--faults and --strength apply to a file, not to a scenario");
    Usage.require(!faults.isPreemptionSet(), "--preempt applies to a file, not to a scenario");
    Usage.require(
        !shrinking.isEnabled() && !shrinking.writesTest(),
        "to shrink a run of a scenario, use `dcore sim SCENARIO --seed S --shrink`");
    Usage.require(
        !scenario.equals(SimCrash.WORD),
        SimCrash.WORD + " has no nodes to show: choose another scenario");
    return show(options.plan(scenario, false, true));
  }

  private int show(TargetPlan plan) throws CommandFailed {
    Usage.require(
        plan.nodes() <= ScenarioTarget.SHOWN_NODES_MAX,
        "cannot show a run with more than " + ScenarioTarget.SHOWN_NODES_MAX + " nodes");
    Summary summary =
        new Campaign(plan, new SeedRunner.Scope(seed, 1), null)
            .run(ScenarioTarget.NO_LIMIT, 0, false);
    RunResult result = summary.firstShown();
    List<String> lines =
        summary
            .timeline()
            .orElseThrow(
                () -> new CommandFailed("the run cannot be recorded: " + result.violation()));
    if (report != null) {
      ReportFile.write(report, Objects.requireNonNull(summary.report(ReportFormat.HTML)));
    }
    String head = plan.title(seed) + ": " + SimReport.verdict(result.passed()) + '\n';
    SimReport shown = ScenarioReport.of(plan, result, summary.wallSeconds());
    shown.with("timeline", lines).withText(head + text(result, lines)).print(output);
    return shown.exitCode();
  }

  private String text(RunResult result, List<String> lines) {
    return report == null
        ? String.join("\n", lines).indent(0)
            + "for all events and messages, add: --report run.html\n"
        : String.join("\n", result.violations()).indent(2) + "to see it, open: " + report + '\n';
  }
}
