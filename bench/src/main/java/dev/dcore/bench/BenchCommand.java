package dev.dcore.bench;

import dev.dcore.bench.features.Selection;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Report;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.process.Dcore;
import dev.dcore.bench.process.Scratch;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.testbed.process.Machine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore bench NAME`: runs parts of the [Published] suite, prints their results, and optionally
/// saves a [Report].
@Command(
    name = "bench",
    description = {
      "Measures the product and compares it with other systems.",
      "The results are those of docs/reference/benchmarks.md. Exits 1 if something could not be"
          + " measured."
    })
public final class BenchCommand implements Callable<Integer> {
  private static final String ALL = "all";

  @Mixin private Output output = new Output();
  @Mixin private Selection features = new Selection();

  @Parameters(
      paramLabel = "NAME",
      description =
          "One part, or all, which takes about two hours and runs these: store, etcd, etcd-tls,"
              + " failover, overload, overload-etcd, membership, locks, queues, simulator, features."
              + " The other parts are junit, rates, races and predictions.")
  private String name = "";

  @Option(
      names = "--part",
      paramLabel = "PART",
      description = "With all: measures only this part; repeatable.")
  private List<String> parts = new ArrayList<>();

  @Option(
      names = "--quick",
      description = "Runs each part once and briefly, as a smoke test, and saves nothing.")
  private boolean quick;

  @Option(
      names = "--report",
      paramLabel = "DIRECTORY",
      description =
          "Saves the results of each finished part to all-bench.json in this directory. Parts that"
              + " are not run keep their earlier results.")
  private @Nullable Path report;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    List<Published.Part> chosen = chosen();
    System.err.println("on " + Machine.description());
    try (Scratch scratch = Scratch.make()) {
      List<Row> rows = measure(chosen, Dcore.ofThisProcess(scratch.directory()));
      System.out.print(output.json() ? Row.json(rows) : Row.text(rows));
      return rows.stream().anyMatch(row -> row.error() != null) ? 1 : 0;
    }
  }

  private List<Published.Part> chosen() throws CommandFailed {
    features.validate();
    if (report != null && !features.isDefault()) {
      throw CommandFailed.usage(
          "--report saves only the whole table of features, with its defaults");
    }
    List<Published.Part> usual = Published.parts(features);
    List<Published.Part> known = Stream.concat(usual.stream(), Published.EXTRAS.stream()).toList();
    List<String> names = known.stream().map(Published.Part::name).toList();
    List<String> wanted = name.equals(ALL) ? parts : List.of(name);
    for (String each : wanted) {
      if (!names.contains(each)) {
        throw CommandFailed.unknown(
            "benchmark", each, Stream.concat(Stream.of(ALL), names.stream()).toList());
      }
    }
    if (!name.equals(ALL) && !parts.isEmpty()) {
      throw CommandFailed.usage("--part works only with all");
    }
    return wanted.isEmpty()
        ? usual
        : known.stream().filter(part -> wanted.contains(part.name())).toList();
  }

  /// Runs the parts. If a report was requested, saves each part's results as soon as it finishes.
  private List<Row> measure(List<Published.Part> chosen, Dcore dcore)
      throws CommandFailed, InterruptedException {
    Extent extent = quick ? Extent.QUICK : Extent.FULL;
    @Nullable Report reportFile = report == null || quick ? null : Report.in(report);
    // Record the Git commit before measuring, because the user may check out a different commit
    // during the run.
    String commit = Machine.commit();
    List<Row> rows = new ArrayList<>();
    for (Published.Part part : chosen) {
      String machine = Machine.description();
      long startNanos = System.nanoTime();
      List<Row> partRows = Published.rows(part, dcore, extent, BenchCommand::progress);
      double seconds = (System.nanoTime() - startNanos) / 1e9;
      progress(String.format(Locale.ROOT, "part %s took %.0f s", part.name(), seconds));
      partRows.stream()
          .map(Row::error)
          .filter(Objects::nonNull)
          .distinct()
          .forEach(error -> System.err.println("part " + part.name() + " failed: " + error));
      if (reportFile != null) {
        reportFile.put(part.name(), partRows, seconds, commit, machine);
      }
      rows.addAll(partRows);
    }
    return rows;
  }

  private static void progress(String line) {
    System.err.println(line + "…");
  }
}
