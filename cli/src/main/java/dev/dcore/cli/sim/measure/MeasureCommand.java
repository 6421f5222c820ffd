package dev.dcore.cli.sim.measure;

import static dev.dcore.cli.sim.options.Usage.require;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.options.ClassPathOption;
import dev.dcore.cli.sim.reports.Launcher;
import dev.dcore.cli.sim.reports.ReportFile;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.campaign.seeds.Origin;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Implements `dcore sim measure`, which compares the performance of protocols in the simulator. It
/// runs a parameter sweep: each protocol (a [Contender]) with each combination of option values (a
/// [Variant]).
@Command(
    name = "measure",
    description = {
      "Measures the throughput and latency of protocols, in virtual time.",
      "Runs every protocol with every combination of the listed values, on all cores. The same "
          + "command always gives the same figures.",
      "Exits 1 if a protocol fails, for example because a history is not linearizable."
    })
public final class MeasureCommand implements Callable<Integer> {
  private static final int RUNS_MAX = 1_000;

  /// Maximum total number of runs, because all results are held in memory.
  private static final int ALL_RUNS_MAX = 200_000;

  /// A failed run is reported with a command that replays it. These options are left out of that
  /// command.
  private static final List<String> NOT_REPLAYED =
      List.of("vary", "runs", "seed", "report", "csv", "json");

  private static final String SWEEP_MIXIN = "sweep";

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private Output output = new Output();

  @Parameters(
      arity = "1..*",
      paramLabel = "PROTOCOL",
      description = "Either `raft` (the built-in store) or a source file with a `measure` method.")
  private List<String> protocols = new ArrayList<>();

  @Mixin(name = SWEEP_MIXIN)
  private SweepOptions options = new SweepOptions();

  @Mixin private ClassPathOption classPath = new ClassPathOption();

  @Option(
      names = "--runs",
      paramLabel = "R",
      description = "Number of seeds to run for each combination (default: 3).")
  private int runs = 3;

  @Option(names = "--seed", paramLabel = "S", description = "The first seed (default: 1).")
  private long seed = 1;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Wall-clock time limit for each run of a source file (default: 10m).")
  private Duration timeout = Duration.ofMinutes(10);

  @Option(names = "--csv", description = "Prints CSV, with a row for each combination.")
  private boolean csv;

  @Option(
      names = "--report",
      paramLabel = "FILE.html",
      description =
          "Writes an HTML page with plots and tables. If the name ends in .svg, writes only "
              + "the first plot.")
  private @Nullable Path report;

  @Override
  public Integer call() throws CommandFailed {
    require(runs >= 1 && runs <= RUNS_MAX, "--runs takes 1 to " + RUNS_MAX);
    require(!csv || output.showsProgress(), "give --csv or --json, not both");
    String file = String.valueOf(report).toLowerCase(Locale.ROOT);
    require(
        report == null || file.matches("(?s).*\\.(html?|svg)"),
        "--report takes a FILE.html or a FILE.svg");
    ReportFile.requireDirectory(report);
    List<Variant> variants;
    try {
      variants = options.variants();
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
    require(
        (long) protocols.size() * variants.size() * runs <= ALL_RUNS_MAX,
        "a sweep can have 200,000 runs at most");
    List<Contender> contenders = new ArrayList<>();
    List<Path> libraries = classPath.entries();
    classPath.checkOrigin(() -> Origin.here(libraries));
    for (String protocol : protocols.stream().distinct().toList()) {
      contenders.add(Contender.of(protocol, libraries));
    }
    Sweep sweep = Sweep.run(contenders, variants, ParallelSeeds.range(seed, runs), timeout);
    SweepReport results = new SweepReport(sweep, this::replay);
    if (csv) {
      System.out.print(ShownText.lines(results.csv()));
      System.err.print(ShownText.lines(results.failures()));
    } else {
      int _ = output.lines(results.json(), _ -> ShownText.lines(results.text()));
    }
    if (report != null) {
      SweepPage page = new SweepPage(results);
      boolean isSvg = file.endsWith(".svg");
      String command = toShellCommand(arguments(protocols, _ -> true));
      ReportFile.write(report, isSvg ? page.picture() : page.html(command));
      System.err.println("dcore: the plots are in " + report);
    }
    return sweep.failures().isEmpty() ? 0 : 1;
  }

  private String replay(Sweep.Failure failure) {
    List<String> arguments =
        arguments(
            List.of(failure.protocol()),
            name -> !NOT_REPLAYED.contains(name) && !SweepOptions.VARIABLES.contains(name));
    failure
        .variant()
        .values()
        .forEach((name, value) -> arguments.addAll(List.of("--vary", name + "=" + value)));
    arguments.addAll(List.of("--seed", Long.toString(failure.seed()), "--runs", "1"));
    return toShellCommand(arguments);
  }

  /// Rebuilds the command line for these protocols, with only the options that `includeOption`
  /// accepts.
  private List<String> arguments(List<String> protocolNames, Predicate<String> includeOption) {
    List<String> arguments = new ArrayList<>(List.of(Launcher.name(), "sim", "measure"));
    arguments.addAll(protocolNames);
    List<OptionSpec> sweepOptions =
        Objects.requireNonNull(spec.mixins().get(SWEEP_MIXIN)).options();
    for (OptionSpec option : spec.options()) {
      if (option.type().equals(boolean.class)) {
        // The other flags only choose the format of the output.
        if (sweepOptions.contains(option) && Boolean.TRUE.equals(option.getValue())) {
          arguments.add(option.longestName());
        }
      } else if (includeOption.test(option.longestName().substring(2))) {
        option
            .originalStringValues()
            .forEach(it -> arguments.addAll(List.of(option.longestName(), it)));
      }
    }
    return arguments;
  }

  private static String toShellCommand(List<String> arguments) {
    return arguments.stream().map(Output::quoted).collect(Collectors.joining(" "));
  }
}
