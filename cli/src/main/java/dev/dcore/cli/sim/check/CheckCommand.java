package dev.dcore.cli.sim.check;

import static dev.dcore.cli.sim.options.Usage.require;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.MemorySize;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.reports.Launcher;
import dev.dcore.cli.sim.reports.ReportFile;
import dev.dcore.cli.sim.source.ProtocolFile;
import dev.dcore.cli.sim.source.SourceFile;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.sim.campaign.seeds.Progress;
import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.check.Effort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `dcore sim check`, which model-checks the protocol in a user's source file.
@Command(
    name = "check",
    description = {
      "Model-checks a protocol: tries every run within bounds, and prints a shortest one that "
          + "violates a property.",
      "Takes the same file as `dcore sim run`. A field `static final Bounds BOUNDS` in the file "
          + "replaces the default bounds, and options override both.",
      "Exits 0 if all runs pass, 1 if a property fails, and 3 if the search is cut short."
    })
public final class CheckCommand implements Callable<Integer> {
  /// Upper limit for `--threads`, well above any realistic core count.
  private static final int THREADS_MAX = 1_024;

  @Mixin private Output output = new Output();

  @Parameters(paramLabel = "FILE", description = "The protocol, such as Paxos.java.")
  private Path file = Path.of("");

  @Mixin private BoundOptions bounds = new BoundOptions();

  @Option(
      names = "--report",
      paramLabel = "FILE.html",
      description = "Writes the failing run as an HTML page with a diagram of its messages.")
  private @Nullable Path report;

  @Option(
      names = "--for",
      paramLabel = "TIME",
      description = "Stops the search after this time (default: no limit).")
  private Duration time = Effort.DEFAULT.time();

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      converter = MemorySize.BytesConverter.class,
      description =
          "Stops the search when it uses this much memory, such as 512m (default and "
              + "maximum: two thirds of the heap).")
  private long memoryBytes = Effort.DEFAULT.memoryBytes();

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Number of search threads (default: one per core).")
  private int threads = Effort.DEFAULT.threads();

  @Option(
      names = "--no-symmetry",
      description = "Also explores states that differ only by a renaming of nodes.")
  private boolean noSymmetry;

  @Option(
      names = "--no-independence",
      description = "Also explores redundant orders of independent steps.")
  private boolean noIndependence;

  @Override
  public Integer call() throws CommandFailed {
    require(threads >= 1 && threads <= THREADS_MAX, "--threads takes 1 to " + THREADS_MAX);
    require(time.isPositive(), "--for must be positive");
    require(memoryBytes > 0, "--memory must be positive");
    ReportFile.requireDirectory(report);
    Path source = SourceFile.find(file);
    if (!(SourceFile.load(source) instanceof ProtocolFile protocol)) {
      throw new CommandFailed(
          source
              + " is a program, and only a protocol with `"
              + ProtocolFile.SIGNATURE
              + "` can be model-checked: use `dcore sim run`");
    }
    Effort effort = new Effort(threads, memoryBytes, time, !noSymmetry, !noIndependence);
    Progress progress = new Progress();
    CheckResult result;
    try {
      // Bounds from the command line override those in the protocol's file.
      result =
          protocol.check(
              bounds.applyTo(protocol.bounds()),
              effort,
              now -> progress.show(CheckReport.progressLine(now)));
    } finally {
      progress.clear();
    }
    CheckReport checkReport =
        new CheckReport(protocol.source(), result, replayCommand(source), report != null);
    int _ = output.lines(checkReport.json(), _ -> ShownText.lines(checkReport.text()));
    if (report != null) {
      write(report, checkReport.page());
    }
    return checkReport.exitCode();
  }

  private String replayCommand(Path source) {
    List<String> words = new ArrayList<>(List.of(Launcher.name(), "sim", "check"));
    words.add(Output.quoted(source.toString()));
    words.addAll(bounds.arguments());
    return String.join(" ", words);
  }

  private static void write(Path report, @Nullable String page) throws CommandFailed {
    if (page == null) {
      System.err.println("dcore: " + report + " was not written: no run failed");
    } else {
      ReportFile.write(report, page);
      System.err.println("dcore: the run is in " + report);
    }
  }
}
