package dev.dcore.cli.sim.run;

import static dev.dcore.cli.sim.options.Usage.require;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.options.CampaignOptions;
import dev.dcore.cli.sim.options.ClassPathOption;
import dev.dcore.cli.sim.options.FaultOptions;
import dev.dcore.cli.sim.options.ShrinkOptions;
import dev.dcore.cli.sim.options.Surprises;
import dev.dcore.cli.sim.reports.ReportFile;
import dev.dcore.cli.sim.reports.ResultJson;
import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.cli.sim.source.ProtocolFile;
import dev.dcore.cli.sim.source.SourceFile;
import dev.dcore.cli.sim.source.StartedJars;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.campaign.runner.Campaign;
import dev.dcore.sim.campaign.runner.Dialect;
import dev.dcore.sim.campaign.runner.ReportFormat;
import dev.dcore.sim.campaign.runner.Shrunk;
import dev.dcore.sim.campaign.runner.Summary;
import dev.dcore.sim.campaign.runner.Target;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.campaign.seeds.FinalReport;
import dev.dcore.sim.campaign.seeds.Origin;
import dev.dcore.sim.campaign.seeds.SeedList;
import dev.dcore.sim.campaign.seeds.Shard;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `dcore sim run`, which simulates a user's source file under faults. The file is
/// either a *protocol*, whose nodes the simulator starts, or a *program*, which starts its own.
@Command(
    name = "run",
    description = {
      "Simulates a Java source file many times under faults. The file is a protocol, or a "
          + "program or JUnit test that starts processes or a LocalCluster.",
      "Needs no project or build. `dcore sim new` creates a starter protocol.",
      "Exits 0 if all runs pass, and 1 otherwise."
    })
public final class RunCommand implements Callable<Integer> {
  private static final int DEFAULT_RUNS = 100;
  private static final int RUNS_MAX = SeedList.SIZE_MAX;
  private static final int DEFAULT_MESSAGES = 40;
  private static final Duration WATCH_INTERVAL = Duration.ofMillis(100);

  @Mixin private Output output = new Output();

  @Parameters(paramLabel = "FILE", description = "The protocol or program, such as Lease.java.")
  private Path file = Path.of("");

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes, for a protocol (default: 5).")
  private @Nullable Integer nodes;

  @Option(
      names = "--runs",
      paramLabel = "R",
      description =
          "Total number of seeds to run across all shards (default: 100, unless --for is given).")
  private @Nullable Integer runs;

  @Option(
      names = "--seed",
      paramLabel = "S",
      description =
          "Runs only this seed, and prints its timeline with messages. With --runs, --for "
              + "or --shard, sets the first seed.")
  private @Nullable Long seed;

  @Option(
      names = "--vary",
      paramLabel = "NAME=VALUES",
      description =
          "Runs a protocol with each of these values of `nodes`, or of a parameter that it reads "
              + "with trial.parameter. Repeatable.")
  private List<String> varied = new ArrayList<>();

  @Mixin private ClassPathOption classPath = new ClassPathOption();
  @Mixin private FaultOptions faults = new FaultOptions();

  @Option(
      names = "--messages",
      paramLabel = "N",
      description = "Prints the last N messages of a run (default: 0; with --seed: 40).")
  private @Nullable Integer messages;

  @Option(
      names = "--report",
      paramLabel = "FILE.html",
      description =
          "Writes an HTML report with all events and messages of the --seed run, or of the "
              + "first failing run printed. A name that ends in .txt or .json selects that format.")
  private @Nullable Path report;

  @Option(
      names = {"--timeout", "--limit"},
      paramLabel = "TIME",
      description =
          "Wall-clock time limit for each run (default: 2m; with --class-path or startJar: 10m).")
  private @Nullable Duration timeout;

  @Option(names = "--watch", description = "Reruns whenever the file changes.")
  private boolean watch;

  @Option(
      names = "--verify",
      description =
          "Checks determinism: runs each seed twice, and fails if the runs differ. For a "
              + "program, reports the first difference.")
  private boolean verify;

  @Option(
      names = "--no-reuse",
      description =
          "Loads a program's classes afresh for every run, which is several times slower.")
  private boolean noReuse;

  @Option(
      names = "--shard",
      paramLabel = "I/N",
      description =
          "Runs only every Nth seed: 3/20 runs 3, 23, 43 and so on. Number the shards from 0 "
              + "or from 1, and pass their --json results to `dcore sim merge`.")
  private @Nullable String shard;

  @Mixin private CampaignOptions limits = new CampaignOptions();

  @Mixin private Surprises drawOptions = new Surprises();

  @Mixin private ShrinkOptions shrinking = new ShrinkOptions();

  /// Whether the file has libraries or starts a jar, and therefore gets a longer default timeout.
  private boolean isLarge;

  /// The name after `#` in the file argument, if any.
  private @Nullable String test;

  /// Creates a command that runs a single seed. `dcore sim show` delegates to it.
  public static RunCommand forSingleSeed(
      Path file,
      ClassPathOption classPath,
      @Nullable Integer nodes,
      FaultOptions faults,
      ShrinkOptions shrinking,
      Surprises drawOptions,
      long seed,
      @Nullable Path report,
      Output output) {
    RunCommand command = new RunCommand();
    command.file = file;
    command.classPath = classPath;
    command.nodes = nodes;
    command.faults = faults;
    command.shrinking = shrinking;
    command.drawOptions = drawOptions;
    command.seed = seed;
    command.report = report;
    command.output = output;
    return command;
  }

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    List<Variation> variations = Variation.all(varied, nodes);
    require(varied.isEmpty() || shard == null, "use --vary or --shard, not both");
    require(
        variations.size() == 1 || !shrinking.isEnabled(),
        "to shrink a run, give each variable of --vary one value");
    require(runs == null || (runs > 0 && runs <= RUNS_MAX), "--runs takes 1 to " + RUNS_MAX);
    require(messages == null || messages >= 0, "--messages takes 0 or more");
    ReportFile.requireDirectory(report);
    shrinking.check(drawOptions.only());
    limits.check();
    Shard _ = shard();
    require(!watch || !shrinking.writesTest(), "use --watch or --junit, not both");
    String[] fileAndTest = file.toString().split("(?<=\\.java)#", 2);
    test = fileAndTest.length == 2 ? fileAndTest[1] : null;
    Path source = SourceFile.find(Path.of(fileAndTest[0]));
    FaultChoice choice = faults.choice();
    if (!watch) {
      return run(source, variations, choice);
    }
    while (true) {
      byte[] previousContents = bytes(source);
      try {
        int _ = run(source, variations, choice);
      } catch (CommandFailed e) {
        System.err.println("dcore: " + ShownText.lines(String.valueOf(e.getMessage())));
      }
      System.err.println("dcore: watching " + source + " for changes; press Ctrl-C to stop");
      while (Arrays.equals(previousContents, bytes(source))) {
        Thread.sleep(WATCH_INTERVAL);
      }
      System.out.println(
          "\n--- " + LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS));
    }
  }

  private int run(Path source, List<Variation> variations, FaultChoice choice)
      throws CommandFailed {
    List<Path> libraries = classPath.entries();
    SourceFile loaded = SourceFile.load(source, libraries, test);
    StartedJars jars = StartedJars.of(loaded.source());
    isLarge = jars.callsStartJar() || !libraries.isEmpty();
    Supplier<Origin> origin = () -> jars.addTo(Origin.here(libraries));
    classPath.checkOrigin(origin);
    require(
        !(loaded instanceof ProtocolFile) || !faults.isPreemptionSet(),
        "--preempt does not apply to a protocol, which has no threads");
    require(
        loaded instanceof ProtocolFile || varied.isEmpty(), "--vary applies only to a protocol");
    require(
        loaded instanceof ProtocolFile || Collections.disjoint(choice.kinds(), FaultPlan.OF_CHURN),
        "permanent-crash, disk-loss and late-join apply only to a protocol");
    VariantReports reports = new VariantReports(output, variations.size());
    int exitCode = 0;
    for (Variation variation : variations) {
      SourceFile variant =
          loaded instanceof ProtocolFile protocol ? protocol.with(variation.parameters()) : loaded;
      TargetPlan plan = plan(source, variant, variation, choice);
      if (variation.equals(variations.getFirst())) {
        variation.requireKnown(plan, runTimeout());
      }
      Summary summary = runSeeds(variant, plan, variation, origin, reports);
      if (exitCode == 0 && (!summary.passed() || variation.equals(variations.getLast()))) {
        writeReport(summary);
        exitCode = summary.passed() ? 0 : 1;
      }
    }
    reports.finish();
    return exitCode;
  }

  private TargetPlan plan(Path source, SourceFile loaded, Variation variation, FaultChoice choice)
      throws CommandFailed {
    int count = nodes(loaded, variation);
    String command =
        FileReplay.command(
            test == null ? source.toString() : source + "#" + test,
            classPath.argument(),
            count,
            choice,
            faults.preemption());
    return new TargetPlan(
        target(loaded),
        Dialect.COMMAND,
        command + variation.options(),
        count,
        choice,
        faults.preemption(),
        drawOptions.draws());
  }

  private Target target(SourceFile loaded) {
    return noReuse ? loaded.target().withoutReuse() : loaded.target();
  }

  /// Returns the wall-clock timeout of a run. The default is longer for programs with libraries,
  /// because the first runs of a framework can take minutes on a busy machine.
  private Duration runTimeout() {
    return timeout != null ? timeout : Duration.ofMinutes(isLarge ? 10 : 2);
  }

  private Shard shard() throws CommandFailed {
    try {
      return shard == null ? Shard.ALL : Shard.parse(shard);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
  }

  /// Runs a range of seeds, and prints the result.
  private Summary runSeeds(
      SourceFile loaded,
      TargetPlan plan,
      Variation variation,
      Supplier<Origin> currentOrigin,
      VariantReports reports)
      throws CommandFailed {
    boolean singleSeed = seed != null && runs == null && limits.time() == null && shard == null;
    long defaultRuns = limits.time() == null ? DEFAULT_RUNS : (long) RUNS_MAX * shard().count();
    long count = singleSeed ? 1 : runs == null ? defaultRuns : runs;
    int messagesToPrint = messages != null ? messages : singleSeed ? DEFAULT_MESSAGES : 0;
    boolean program = plan.isProgram();
    long firstSeed = seed == null ? 1 : seed;
    // The origin is a fingerprint of the JDK and the class path. Shards always record it. Other
    // multi-seed runs record it only if a replay could depend on it, which is true of programs and
    // of files with libraries. A plain protocol has no threads, and runs identically on any JDK.
    boolean hasOrigin =
        shard != null || (count > 1 && (program || !classPath.argument().isEmpty()));
    Origin origin = hasOrigin ? currentOrigin.get() : null;
    Campaign campaign =
        new Campaign(
            plan,
            limits.scope(firstSeed, count, shard(), program),
            origin == null ? null : () -> origin);
    Function<Summary, SimReport> conclude =
        summary -> {
          summary.findings().printWarnings();
          return shard == null || origin == null
              ? variation.label(result(summary))
              : result(summary)
                  .with(
                      "shard",
                      ShardReport.of(summary, loaded.source(), origin, firstSeed, count).json());
        };
    try (FinalReport finalReport =
        new FinalReport(() -> conclude.apply(campaign.interrupted()).print(output))) {
      Summary found = campaign.run(runTimeout(), messagesToPrint, verify);
      if (!shrinking.isEnabled()) {
        finalReport.onComplete(() -> reports.add(conclude.apply(found)));
      }
      Shrunk shrunk = shrink(found);
      Summary summary =
          shrinking.isEnabled()
              ? found.with(shrunk, runTimeout())
              : found.shrunkBriefly(runTimeout());
      finalReport.print(
          () -> {
            if (shrinking.isEnabled()) {
              shrinking.print(output, conclude.apply(summary), shrunk, whyNoRun(summary));
            } else {
              reports.add(conclude.apply(summary));
            }
            shrinking.write(shrunk, each -> FileReplay.test(loaded, each));
          });
      return summary;
    }
  }

  private SimReport result(Summary summary) {
    JsonObject json =
        ResultJson.of(summary.findings(), summary.wallSeconds()).with("events", summary.events());
    if (!summary.cause().isEmpty()) {
      json.put("cause", summary.cause());
    }
    if (!summary.passed() && !summary.state().isEmpty()) {
      json.put("state", summary.state());
    }
    return new SimReport(summary.passed(), json, summary.text(report != null));
  }

  private @Nullable Shrunk shrink(Summary summary) {
    return shrinking.isEnabled() ? summary.shrink(runTimeout(), null) : null;
  }

  /// The explanation to print if there is no run to shrink or to report.
  private static String whyNoRun(Summary summary) {
    if (summary.findings().isIncomplete()) {
      return "the runs were interrupted";
    }
    return summary.findings().failed() == 0 && summary.findings().nondeterminism() == null
        ? "no run failed"
        : "the failing run timed out or is not reproducible";
  }

  private void writeReport(Summary summary) throws CommandFailed {
    if (report != null) {
      String page = summary.report(ReportFormat.of(report.toString()));
      if (page != null) {
        ReportFile.write(report, page);
        System.err.println(
            "dcore: the " + (summary.isShrunk() ? "shrunk " : "") + "run is in " + report);
      } else {
        String hint =
            summary.findings().failed() == 0 && !summary.findings().isIncomplete()
                ? "; add --seed S to report on a passing run"
                : "";
        System.err.println("dcore: " + report + " was not written: " + whyNoRun(summary) + hint);
      }
    }
  }

  private int nodes(SourceFile loaded, Variation variation) throws CommandFailed {
    if (!(loaded instanceof ProtocolFile)) {
      require(
          nodes == null,
          "--nodes does not apply to a program: "
              + loaded.source().name()
              + " starts its own nodes");
      return TargetPlan.NODES_SET_BY_PROGRAM;
    }
    return variation.nodes(nodes);
  }

  /// Returns the file's contents, or an empty array if it cannot be read, as happens while an
  /// editor is replacing it.
  private static byte[] bytes(Path source) {
    try {
      return Files.readAllBytes(source);
    } catch (IOException _) {
      return new byte[0];
    }
  }
}
