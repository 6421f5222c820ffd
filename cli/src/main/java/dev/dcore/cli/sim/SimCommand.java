package dev.dcore.cli.sim;

import static dev.dcore.cli.sim.options.Usage.require;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.check.CheckCommand;
import dev.dcore.cli.sim.lessons.LessonsCommand;
import dev.dcore.cli.sim.lessons.NewProtocolCommand;
import dev.dcore.cli.sim.measure.MeasureCommand;
import dev.dcore.cli.sim.options.CampaignOptions;
import dev.dcore.cli.sim.options.ShrinkOptions;
import dev.dcore.cli.sim.reports.ResultJson;
import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.cli.sim.run.MergeCommand;
import dev.dcore.cli.sim.run.RunCommand;
import dev.dcore.cli.sim.scenarios.ScenarioReport;
import dev.dcore.cli.sim.scenarios.ScenarioTarget;
import dev.dcore.cli.sim.scenarios.ScenarioTotals;
import dev.dcore.cli.sim.scenarios.SimCrash;
import dev.dcore.cli.sim.scenarios.SimScenario;
import dev.dcore.cli.sim.script.ScriptCommand;
import dev.dcore.sim.campaign.runner.Campaign;
import dev.dcore.sim.campaign.runner.Shrunk;
import dev.dcore.sim.campaign.runner.Summary;
import dev.dcore.sim.campaign.runner.Target;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.campaign.seeds.FinalReport;
import dev.dcore.sim.campaign.seeds.Progress;
import dev.dcore.sim.campaign.seeds.Shard;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `dcore sim`, which runs a built-in scenario in the simulator. It is also the parent
/// of the other simulator commands.
@Command(
    name = "sim",
    description = {
      "Runs a scenario in the deterministic simulator.",
      "Runs in virtual time, and exits 0 if the scenario passes. Otherwise prints the "
          + "failure and a command that replays it, and exits 1.",
      "To test your own protocol, run `dcore sim new Lease.java`, then `dcore sim run Lease.java`."
    },
    subcommands = {
      RunCommand.class,
      MergeCommand.class,
      CheckCommand.class,
      MeasureCommand.class,
      NewProtocolCommand.class,
      ShowCommand.class,
      ScriptCommand.class,
      LessonsCommand.class
    })
public final class SimCommand implements Callable<Integer> {
  /// The default number of random runs for `crash`: enough for every fault to occur.
  private static final int CRASH_RUNS = 1_000;

  /// Maximum number of runs with `--for`, because every result stays in memory for the summary.
  private static final int TIMED_RUNS_MAX = 100_000;

  @Mixin private Output output = new Output();
  @Mixin private PlanOptions options = new PlanOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "SCENARIO",
      hideParamSyntax = true,
      description = "The scenario to run; `list` shows all scenarios.")
  private @Nullable String scenario;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description =
          "Random seed, or the first seed with --runs (default: 1). The same seed replays a "
              + "run exactly.")
  private long seed = 1;

  @Option(names = "--runs", paramLabel = "R", description = "Number of seeds to run.")
  private @Nullable Integer runs;

  @Option(
      names = "--choices",
      paramLabel = "FILE",
      description =
          "Writes every random choice to a file, one per line: label, number, value, and "
              + "the value in a fault-free run.")
  private @Nullable Path choices;

  @Option(
      names = "--picture",
      paramLabel = "FILE",
      description =
          "For raft: writes an HTML diagram of the clients' operations if they are not "
              + "linearizable.")
  private @Nullable Path picture;

  @Mixin private CampaignOptions limits = new CampaignOptions();
  @Mixin private ShrinkOptions shrinking = new ShrinkOptions();

  @Option(
      names = "--matrix",
      negatable = true,
      defaultValue = "true",
      fallbackValue = "true",
      description =
          "For crash: tests every crash point of the workloads before the random runs "
              + "(default: on).")
  private boolean matrix = true;

  @Override
  public Integer call() throws CommandFailed {
    if (scenario == null || scenario.isEmpty()) {
      throw CommandFailed.usage("name a scenario, such as raft; `dcore sim list` shows all");
    }
    if (scenario.equals("list")) {
      System.out.print(scenarios());
      return 0;
    }
    if (scenario.equals(SimCrash.WORD)) {
      require(
          !shrinking.isEnabled() && !shrinking.writesTest(),
          "--shrink and --junit do not apply to crash: each failure is already a single crash");
      require(!limits.isSet(), "--for, --jobs and --fail-fast do not apply to crash: use --runs");
      return crash();
    }
    return campaign(plan(scenario));
  }

  /// Returns whether the user asked for a campaign, which runs the scenario with many seeds.
  private boolean isCampaign() {
    return runs != null || limits.time() != null;
  }

  private TargetPlan plan(String name) throws CommandFailed {
    limits.check();
    TargetPlan plan = options.plan(name, isCampaign(), false);
    ScenarioTarget target = ScenarioTarget.of(plan);
    require(runs == null || runs > 0, "--runs takes a positive number");
    require(
        !isCampaign() || choices == null,
        "--choices works with a single run: leave out --runs and --for");
    require(
        !isCampaign() || picture == null,
        "--picture works with a single run: leave out --runs and --for");
    require(
        picture == null || target.scenario() == SimScenario.RAFT, "--picture works with raft only");
    require(choices == null || !shrinking.isEnabled(), "use --choices or --shrink, not both");
    shrinking.check(plan.draws().only());
    require(
        !shrinking.writesTest() || target.settled().isEmpty(),
        "use --junit or --settle, not both: the generated test cannot apply --settle");
    return plan;
  }

  private void writePicture(RunResult result) throws CommandFailed {
    Path file = picture;
    if (file == null) {
      return;
    }
    String drawn = result.picture();
    if (drawn == null) {
      System.err.println("dcore: the operations were linearizable: there is nothing to draw");
      return;
    }
    try {
      Files.writeString(file, drawn);
      System.err.println("dcore: the picture is in " + file);
    } catch (IOException e) {
      throw new CommandFailed("the picture cannot be written to " + file + " (" + e + ")", e);
    }
  }

  private String scenarios() {
    Map<String, String> descriptions = SimScenario.descriptions();
    if (output.json()) {
      return Output.prettyJson(new LinkedHashMap<>(descriptions)) + "\n";
    }
    List<List<String>> rows = new ArrayList<>();
    descriptions.forEach((name, description) -> rows.add(List.of(name, description)));
    return Output.table(rows);
  }

  private int crash() throws CommandFailed {
    int count = runs == null ? CRASH_RUNS : runs;
    require(count >= 0, "--runs takes 0 or more");
    require(count > 0 || matrix, "--no-matrix and --runs 0 leave nothing to do");
    Progress progress = new Progress();
    SimReport report = new SimCrash(seed, count, matrix).run(progress);
    progress.clear();
    report.print(output);
    return report.exitCode();
  }

  private int campaign(TargetPlan plan) throws CommandFailed {
    int count = runs != null ? runs : isCampaign() ? TIMED_RUNS_MAX : 1;
    Campaign campaign = new Campaign(plan, limits.scope(seed, count, Shard.ALL, false), null);
    Map<Long, RunResult> results = new ConcurrentSkipListMap<>();
    campaign.onResult(run -> results.put(run.seed(), run));
    Runnable onSignal =
        () ->
            report(campaign.interrupted(), results)
                .withVerdict(false)
                .with("incomplete", true)
                .print(output);
    try (FinalReport finalReport = new FinalReport(onSignal)) {
      Summary summary = campaign.run(ScenarioTarget.NO_LIMIT, 0, false);
      Shrunk shrunk = shrinking.isEnabled() ? summary.shrink(ScenarioTarget.NO_LIMIT, null) : null;
      SimReport report = report(summary, results);
      finalReport.print(
          () -> {
            if (isCampaign()) {
              shrinking.print(output, report, shrunk, "no run failed");
            } else if (shrunk != null) {
              printShrunk(shrunk, summary.wallSeconds());
            } else {
              shrinking.print(
                  output,
                  report,
                  null,
                  "seed " + seed + (report.passed() ? " passes" : " is not reproducible"));
              writeChoices(plan);
              writePicture(Objects.requireNonNull(results.get(seed)));
            }
            shrinking.write(shrunk, ScenarioTarget::test);
          });
      return report.exitCode();
    }
  }

  private SimReport report(Summary summary, Map<Long, RunResult> results) {
    List<RunResult> all = List.copyOf(results.values());
    if (isCampaign() || all.isEmpty()) {
      return new ScenarioTotals(summary.plan(), all, summary.wallSeconds())
          .report()
          .append(summary.body(false));
    }
    RunResult run = all.getFirst();
    return ScenarioReport.of(summary.plan(), run, summary.wallSeconds())
        .append(summary.body(true))
        .append(run.passed() ? "" : "  again with: " + summary.plan().replay(seed) + "\n")
        .append(run.picture() == null ? "" : "  for a picture, add: --picture FILE.html\n");
  }

  private void printShrunk(Shrunk shrunk, double wallSeconds) throws CommandFailed {
    TargetPlan plan = shrunk.plan();
    RunResult run = plan.target().run(plan.trial(seed), plan.preemption(), Target.Running::run);
    ScenarioReport.of(plan, run, wallSeconds)
        .withAll(ResultJson.of(shrunk))
        .withText(shrunk.text())
        .print(output);
    writePicture(run);
  }

  private void writeChoices(TargetPlan plan) throws CommandFailed {
    Path file = choices;
    if (file == null) {
      return;
    }
    try (PrintWriter lines = new PrintWriter(Files.newBufferedWriter(file))) {
      for (RunChoices.Drawn drawn : ScenarioTarget.of(plan).draws(plan.trial(seed))) {
        lines.printf("%s %d %d %d\n", drawn.label(), drawn.ordinal(), drawn.value(), drawn.quiet());
      }
      if (lines.checkError()) {
        throw new IOException("the disk may be full");
      }
    } catch (IOException e) {
      throw new CommandFailed(
          "the choices cannot be written to " + file + " (" + e.getMessage() + ")", e);
    }
  }
}
