package dev.dcore.cli.sim.run;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.reports.ResultJson;
import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.sim.campaign.runner.Findings;
import dev.dcore.sim.campaign.runner.FindingsText;
import dev.dcore.sim.scenario.RunResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `dcore sim merge`: combines the results of a *campaign*, which is a simulation of many seeds
/// that was split into shards. If one shard's result file is invalid, the campaign fails, but the
/// findings of the other shards are still printed.
@Command(
    name = "merge",
    description = {
      "Merges the results of `dcore sim run --shard I/N --json`.",
      "Prints each distinct failure once, with its shortest run and the command that replays it.",
      "Exits 0 if all shards are complete and all runs pass, and 1 otherwise."
    })
public final class MergeCommand implements Callable<Integer> {
  /// Maximum size of a shard's result file, enough for ten million failing seeds.
  private static final long FILE_BYTES_MAX = 256L << 20;

  /// Decides which result to use if a shard was given more than once. The result with the most
  /// failures wins. Ties go to a result that detected nondeterminism, then to a complete result,
  /// and then to the one with more runs.
  private static final Comparator<Findings> DUPLICATE_PRIORITY =
      Comparator.comparingLong(Findings::failed)
          .thenComparing(each -> each.nondeterminism() != null)
          .thenComparing(each -> !each.isIncomplete())
          .thenComparingLong(each -> each.totals().runs());

  @Mixin private Output output = new Output();

  @Parameters(arity = "1..*", paramLabel = "FILE", description = "The result of each shard.")
  private List<Path> files = List.of();

  private final List<String> problems = new ArrayList<>();

  @Override
  public Integer call() throws CommandFailed {
    List<ShardReport> shards = select(read());
    Findings combined = new Findings(shards.getFirst().findings().subject());
    shards.forEach(each -> combined.add(each.findings()));
    if (!problems.isEmpty()) {
      combined.markIncomplete();
    }
    List<String> jdks = shards.stream().map(ShardReport::jdk).distinct().toList();
    if (jdks.size() > 1) {
      combined.addWarning("the shards ran on different JDKs: " + String.join(", ", jdks));
    }
    combined.printWarnings();
    double seconds = shards.stream().mapToDouble(ShardReport::wallSeconds).max().orElseThrow();
    SimReport merged =
        new SimReport(
                combined.passed(),
                ResultJson.of(combined, seconds),
                text(combined, shards.size(), seconds))
            .with("shortest", ShardReport.shortest(combined))
            .with("shards", shards.size())
            .with("problems", problems);
    merged.print(output);
    return merged.exitCode();
  }

  private Map<Path, ShardReport> read() throws CommandFailed {
    Map<Path, ShardReport> reports = new LinkedHashMap<>();
    for (Path file : files) {
      try {
        reports.put(file, ShardReport.parse(contents(file)));
      } catch (IOException e) {
        problems.add(file + " cannot be merged: " + e.getMessage());
      }
    }
    if (reports.isEmpty()) {
      throw new CommandFailed(problems.getFirst());
    }
    return reports;
  }

  private static String contents(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException("it is a directory, so name the files in it");
    } else if (!Files.isReadable(file)) {
      throw new IOException(Files.exists(file) ? "it is not readable" : "there is no such file");
    } else if (Files.size(file) > FILE_BYTES_MAX) {
      throw new IOException("it is too large to be a shard's result");
    }
    return TypedText.decode(Files.readAllBytes(file));
  }

  /// Returns one report per shard. If the files come from different campaigns, the campaign with
  /// the most files is used, and the other files are reported as problems.
  private List<ShardReport> select(Map<Path, ShardReport> reports) {
    Map<String, Integer> filesPerCampaign = new LinkedHashMap<>();
    reports.values().forEach(each -> filesPerCampaign.merge(each.campaign(), 1, Integer::sum));
    String campaign =
        Collections.max(filesPerCampaign.entrySet(), Map.Entry.comparingByValue()).getKey();
    Map<Integer, ShardReport> selected = new TreeMap<>();
    reports.forEach(
        (file, report) -> {
          if (report.campaign().equals(campaign)) {
            selected.merge(report.shard().remainder(), report, MergeCommand::resolveDuplicate);
          } else {
            problems.add(
                file
                    + " is from another campaign: its release, source, class path, options or seeds differ");
          }
        });
    List<ShardReport> shards = List.copyOf(selected.values());
    shards.stream()
        .filter(each -> each.findings().isIncomplete())
        .forEach(each -> problems.add("a signal stopped shard " + each.shard()));
    int count = shards.getFirst().shard().count();
    List<String> missing =
        IntStream.range(0, count)
            .filter(index -> !selected.containsKey(index))
            // Users may number the shards from 0 or from 1, so shard 0 is also called shard N.
            .mapToObj(index -> index == 0 ? "0 (or " + count + ")" : String.valueOf(index))
            .toList();
    if (!missing.isEmpty()) {
      problems.add("of " + count + " shards, these are missing: " + String.join(", ", missing));
    }
    return shards;
  }

  private static ShardReport resolveDuplicate(ShardReport first, ShardReport second) {
    System.err.println(
        "dcore: warning: shard " + first.shard() + " is given twice, and counts once");
    return DUPLICATE_PRIORITY.compare(first.findings(), second.findings()) < 0 ? second : first;
  }

  private String text(Findings combined, int shards, double seconds) {
    FindingsText overview = new FindingsText(combined);
    StringBuilder text =
        new StringBuilder(
            overview.head(
                combined.subject().name() + ", " + Output.count(shards, "shard"), seconds));
    for (Findings.Failure failure : combined.failures()) {
      RunResult run = failure.shortest().run();
      text.append(FindingsText.describeRun(run, run.recentEvents()));
      text.append("  again: ").append(failure.shortest().replay()).append('\n');
      text.append(failure.otherSeeds());
    }
    text.append(overview.inconclusiveReasons());
    if (!problems.isEmpty()) {
      text.append("\nThe campaign is incomplete, so it fails:\n")
          .append(String.join("\n", problems).indent(2));
    }
    return text.toString();
  }
}
