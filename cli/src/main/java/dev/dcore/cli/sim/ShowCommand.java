package dev.dcore.cli.sim;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.options.ClassPathOption;
import dev.dcore.cli.sim.options.FaultOptions;
import dev.dcore.cli.sim.options.ShrinkOptions;
import dev.dcore.cli.sim.options.Usage;
import dev.dcore.cli.sim.reports.ReportFile;
import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.cli.sim.scenarios.ScenarioPlan;
import dev.dcore.cli.sim.scenarios.ScenarioReport;
import dev.dcore.cli.sim.scenarios.SimCrash;
import dev.dcore.sim.picture.Recording;
import dev.dcore.sim.picture.RunPage;
import dev.dcore.sim.picture.RunText;
import dev.dcore.sim.runtime.ScenarioResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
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
  /// Maximum number of nodes. The diagram has a lane for each, and would be unreadable with more.
  private static final int NODES_MAX = 200;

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
    ScenarioPlan plan = options.plan(scenario, false);
    Usage.require(
        plan.nodes() <= NODES_MAX, "cannot show a run with more than " + NODES_MAX + " nodes");
    long startNanos = System.nanoTime();
    AtomicReference<@Nullable Recording> recordingRef = new AtomicReference<>();
    ScenarioResult result =
        plan.run(
            seed,
            plan.newChoices(_ -> false),
            simulation -> recordingRef.set(Recording.of(simulation)));
    Recording recording = recordingRef.get();
    if (recording == null) {
      throw new CommandFailed("the run did not begin: " + String.join("; ", result.violations()));
    }
    // Add the violations to the timeline.
    result.violations().forEach(recording::broken);
    String title = plan.title(seed);
    if (report != null) {
      ReportFile.write(
          report, new RunPage(recording).html(title, plan.replay(seed), result.picture()));
    }
    List<String> lines = RunText.of(recording);
    SimReport summary = ScenarioReport.of(plan, result, (System.nanoTime() - startNanos) / 1e9);
    String head = title + ": " + SimReport.verdict(result.passed()) + '\n';
    summary.with("timeline", lines).withText(head + text(result, lines)).print(output);
    return summary.exitCode();
  }

  private String text(ScenarioResult result, List<String> lines) {
    return report == null
        ? String.join("\n", lines).indent(0)
            + "for all events and messages, add: --report run.html\n"
        : String.join("\n", result.violations()).indent(2) + "to see it, open: " + report + '\n';
  }
}
