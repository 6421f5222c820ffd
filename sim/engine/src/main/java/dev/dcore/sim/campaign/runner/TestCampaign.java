package dev.dcore.sim.campaign.runner;

import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.base.BuildProperty;
import dev.dcore.sim.base.Debugger;
import dev.dcore.sim.base.Ending;
import dev.dcore.sim.base.Reasons;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.seeds.Origin;
import dev.dcore.sim.campaign.seeds.SeedProperties;
import dev.dcore.sim.campaign.seeds.SeedRunner;
import dev.dcore.sim.campaign.seeds.Shard;
import dev.dcore.sim.campaign.seeds.Workers;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.scenario.RunResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs the [Campaign] of one test, as the system properties direct. A failure is shrunk, and drawn
/// in the build's directory.
public final class TestCampaign {
  /// The first runs of a framework can take minutes on a busy machine.
  private static final Duration TIMEOUT_DEFAULT = Duration.ofMinutes(10);

  /// A sample is one of many in a suite, so it cannot take as long.
  private static final Duration SAMPLE_TIMEOUT = Duration.ofMinutes(2);

  private static final Duration SAMPLE_SHRINK_TIME = Duration.ofSeconds(10);

  /// How many of its last messages or lines of output a replay prints.
  private static final int REPLAY_MESSAGES = 40;

  /// File systems allow 255 bytes in a name.
  private static final int FILE_NAME_MAX = 200;

  private final String type;
  private final String method;
  private final Target target;
  private final SeedProperties properties;
  private final ReplayCommand build;

  /// @param type the binary name of the test's class
  /// @param target its name must differ from that of other tests in the package, because it names
  ///   the report
  public TestCampaign(String type, String method, Target target) {
    this(type, method, target, System.getProperties());
  }

  public TestCampaign(String type, String method, Target target, Properties properties) {
    this.type = type;
    this.method = method;
    this.target = target;
    this.properties = new SeedProperties(properties);
    this.build = new ReplayCommand(properties);
  }

  /// Runs the seeds, and prints the summary if they pass.
  ///
  /// @param count the number of seeds, unless the properties change it
  /// @return why the test is skipped, if no seed ran to its end
  /// @throws AssertionError with the report, if the campaign fails
  /// @throws IllegalArgumentException if a property is mistyped
  public Optional<String> run(
      long firstSeed, int count, FaultChoice faults, Preemption preemption) {
    List<Long> seeds = properties.checkedSeeds(firstSeed, count);
    return seeds.isEmpty()
        ? Optional.of(properties.whyNoSeeds())
        : run(plan(faults, preemption), seeds, _ -> {}).map(it -> Reasons.headline(it.details()));
  }

  /// Like the other `run`, for a [MethodTarget]. If all seeds are skipped, it throws the first
  /// one's failed assumption.
  ///
  /// @param review may add warnings once all seeds have run
  public void run(List<Long> seeds, Consumer<Findings> review) {
    if (run(plan(), seeds, review).map(RunResult::thrown).orElse(null)
        instanceof RuntimeException assumption) {
      throw assumption;
    }
  }

  /// Returns the first run, if all were skipped.
  private Optional<RunResult> run(TargetPlan plan, List<Long> seeds, Consumer<Findings> review) {
    Duration shrinkBudget = shrinkBudget(null);
    boolean isQuiet = target instanceof MethodTarget && properties.isQuiet();
    boolean hasOwnReplay = target instanceof MethodTarget own && own.replay() != null;
    Campaign campaign =
        new Campaign(
            plan, properties.scope(seeds), hasOwnReplay ? null : Origin::ofThisJvm, !isQuiet);
    Summary summary = campaign.run(timeout(), properties.isReplay() ? REPLAY_MESSAGES : 0, false);
    Findings findings = summary.findings();
    if (isQuiet) {
      findings.runWarnings().stream()
          .filter(it -> it.caveat().kind() != Caveat.Kind.TEST_FORM)
          .forEach(it -> Warnings.printOnce(findings.text(it)));
    } else {
      review.accept(findings);
      findings.printWarnings();
    }
    String report = report(summary, shrinkBudget, it -> it.text(true));
    if (!summary.passed()) {
      Throwable cause =
          target instanceof MethodTarget && !summary.detailedRuns().isEmpty()
              ? summary.firstShown().thrown()
              : null;
      throw new AssertionError((report + delayAdvice(summary)).stripTrailing(), cause);
    } else if ((findings.hasSimulated() && !isQuiet) || findings.totals().skipped() > 0) {
      System.err.print("dcore: " + report);
    }
    return campaign.skippedRun();
  }

  /// Runs seeds without replaying or reporting any.
  ///
  /// @param time the time after which no seed but the first starts
  /// @param continues receives each result, on any thread
  public void sample(List<Long> seeds, Duration time, Predicate<RunResult> continues) {
    campaignOf(seeds, time).sample(properties.timeout().orElse(SAMPLE_TIMEOUT), continues);
  }

  /// Returns the report of a seed that a [#sample] has seen fail, unless it now passes.
  public Optional<String> explain(long seed, boolean shrinks) {
    Summary summary = campaignOf(List.of(seed), null).run(timeout(), 0, false);
    Duration budget = shrinks ? shrinkBudget(SAMPLE_SHRINK_TIME) : Duration.ZERO;
    return summary.findings().failed() == 0
        ? Optional.empty()
        : Optional.of(report(summary, budget, Summary::failureText).stripTrailing());
  }

  /// The properties have already selected these seeds, so no shard applies.
  private Campaign campaignOf(List<Long> seeds, @Nullable Duration time) {
    return new Campaign(
        plan(), new SeedRunner.Scope(seeds, Shard.ALL, time, Workers.fitting(), false), null);
  }

  /// Returns the command that replays a seed.
  public String replay(long seed) {
    return plan().replay(seed);
  }

  /// Returns the name of the HTML report, in the build's
  /// [directory][ReplayCommand#reportDirectory].
  public String pageName() {
    return fileName() + ReportFormat.HTML.extension();
  }

  private Duration timeout() {
    return properties.timeout().orElse(TIMEOUT_DEFAULT);
  }

  private String report(
      Summary summary, @Nullable Duration shrinkBudget, Function<Summary, String> format) {
    Shrunk shrunk =
        Duration.ZERO.equals(shrinkBudget) ? null : summary.shrink(timeout(), shrinkBudget);
    Summary explained = summary.with(shrunk, timeout());
    return ShownText.lines(
        format.apply(explained)
            + (shrunk == null || !(target.isIsolated() || explained.isShrunk())
                ? ""
                : describe(shrunk, explained))
            + save(explained));
  }

  /// Says so if the failures of a test without machines disappear with its long delays.
  private String delayAdvice(Summary summary) {
    if (!(target instanceof ProgramTarget program)
        || summary.findings().hasMachines()
        || properties.hasShortDelays()
        || Debugger.isEnabled()) {
      return "";
    }
    List<Long> seeds =
        summary.findings().failures().stream()
            .filter(each -> !each.first().run().timedOut())
            .filter(each -> each.first().run().ending() != Ending.RACE)
            .flatMap(each -> each.seeds().stream())
            .limit(Campaign.REASONS_SHOWN)
            .toList();
    TargetPlan plan = summary.plan().with(program.withShortDelays());
    try (RunLimit limit = new RunLimit(plan, timeout())) {
      return seeds.isEmpty() || !seeds.stream().allMatch(it -> limit.run(plan.trial(it)).passed())
          ? ""
          : "  %s if no delay exceeds 1 ms; if the test's timeouts should hold, add -D%s=short\n"
              .formatted(
                  seeds.size() == 1 ? "this seed passes" : "the first failing seeds pass",
                  BuildProperty.DELAYS);
    }
  }

  /// The list of surprises would only repeat an explanation, or bury it.
  private static String describe(Shrunk shrunk, Summary summary) {
    return summary.detailedRuns().stream().anyMatch(summary::showsShrunk)
        ? shrunk.replay()
        : "\n" + shrunk.text();
  }

  private TargetPlan plan() {
    return plan(FaultChoice.DRAWN, Preemption.SYNCHRONIZATION);
  }

  private TargetPlan plan(FaultChoice faults, Preemption preemption) {
    List<String> only =
        properties.only().map(text -> Draws.parseOnly(text, Dialect.JUNIT)).orElse(null);
    return new TargetPlan(
        properties.hasShortDelays() && target instanceof ProgramTarget program
            ? program.withShortDelays()
            : target,
        Dialect.JUNIT,
        build.of(type, method),
        TargetPlan.NODES_SET_BY_PROGRAM,
        faults,
        preemption,
        new Draws(only));
  }

  /// Returns zero for no shrinking, and null for the default. A replay, or a test under a debugger,
  /// is shrunk only on request, since each attempt would stop at the user's breakpoints.
  private @Nullable Duration shrinkBudget(@Nullable Duration usual) {
    Duration budget =
        properties
            .shrinkBudget()
            .orElse(properties.isReplay() || Debugger.isEnabled() ? Duration.ZERO : usual);
    return properties.only().isPresent() ? Duration.ZERO : budget;
  }

  /// Writes the report in each format, and returns the line that names the page. Without a run to
  /// show, it deletes the reports of an earlier failure. An error here must not replace the test's
  /// verdict.
  private String save(Summary summary) {
    Path directory = build.reportDirectory();
    String line = "";
    for (ReportFormat format : ReportFormat.values()) {
      Path file = directory.resolve(fileName() + format.extension());
      String content = summary.report(format);
      try {
        if (content == null) {
          Files.deleteIfExists(file);
        } else {
          Files.createDirectories(directory);
          Files.write(file, content.getBytes(StandardCharsets.UTF_8));
          line = format == ReportFormat.HTML ? "  report: " + file + "\n" : line;
        }
      } catch (IOException e) {
        return content == null
            ? ""
            : line + "  the report cannot be written to " + file + " (" + e + ")\n";
      }
    }
    return line;
  }

  private String fileName() {
    String name = type.substring(0, type.lastIndexOf('.') + 1) + target.name();
    String safe =
        name.substring(0, Math.min(name.length(), FILE_NAME_MAX)).replaceAll("[^\\w.]+", "-");
    return safe.equals(name) ? name : safe + Integer.toHexString(name.hashCode());
  }
}
