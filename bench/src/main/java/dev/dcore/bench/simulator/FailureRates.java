package dev.dcore.bench.simulator;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Rounds;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.maven.ReleasedCheckout;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;

/// Counts the seeds that find the cheap bugs of `docs/reference/bugs.md`, in this build and in
/// release 0.6. A rate shows a change of the search, whereas a first failing seed is mostly luck.
public final class FailureRates {
  private static final String RELEASE_COMMIT = "6228418b";
  private static final String DIRECTORY = "checks/src/test/resources/bugs";
  private static final List<String> WORKLOADS =
      List.of(
          "commons-pool/ClosingPool.java",
          "commons-pool/ClearedPool.java",
          "commons-pool/EvictingPool.java",
          "commons-pool/PlainPool.java",
          "commons-pool/Pool411.java",
          "hikaricp/Hikari.java");

  private static final int ROUNDS = 2;
  private static final int SEEDS_PER_ROUND = 1_000;
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private static final Pattern LIBRARY = Pattern.compile("// release: +(\\S+)");
  private static final Pattern BUG =
      Pattern.compile("// (?:finding|issue): +(\\S+)\n(?://.*\n)*?// fails: +(.*)");

  /// A time in the output of the shell's `times`.
  private static final Pattern TIME = Pattern.compile("(\\d+)m([\\d.]+)s");

  /// What one simulator has found of one bug.
  private record Count(int seeds, int failures, double cpuSeconds) {
    Count plus(Count other) {
      return new Count(
          seeds + other.seeds, failures + other.failures, cpuSeconds + other.cpuSeconds);
    }

    double perThousandSeeds() {
      return 1_000.0 * failures / seeds;
    }

    double perCpuMinute() {
      return 60 * failures / cpuSeconds;
    }
  }

  /// @param counts by the bug's name
  private record Side(String name, Path root, Map<String, Count> counts) {}

  private FailureRates() {}

  /// Measures the results that `dcore bench all` publishes under the name `rates`.
  public static List<Row> published(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    try {
      Path release = ReleasedCheckout.of(dcore.root(), RELEASE_COMMIT).root();
      Side ours = new Side("ours", dcore.root(), new LinkedHashMap<>());
      Side released = new Side("release 0.6", release, new LinkedHashMap<>());
      OutsideProject project = OutsideProject.in(dcore.scratch().resolve("maven"));
      int seeds = extent.size(SEEDS_PER_ROUND);
      for (String workload : WORKLOADS) {
        progress.accept("running seeds of " + workload);
        Path file = dcore.root().resolve(DIRECTORY).resolve(workload);
        Path libraries = Files.createTempDirectory(dcore.scratch(), "lib");
        project.fetch(
            LIBRARY.matcher(Files.readString(file)).results().map(it -> it.group(1)).toList(),
            libraries);
        for (int round = 0; round < extent.rounds(ROUNDS); round++) {
          for (Side side : Rounds.order(List.of(ours, released), round)) {
            count(side, file, libraries, 1 + round * seeds, seeds);
          }
        }
      }
      List<Row> rows = rows(ours, released, "per 1,000 seeds", Count::perThousandSeeds);
      rows.addAll(rows(ours, released, "per CPU minute", Count::perCpuMinute));
      return rows;
    } catch (IOException | TestbedFailed e) {
      return List.of(Row.of(new Figure("rates", "-"), Samples.failed(e)));
    }
  }

  /// Runs the seeds in a new JVM, as a shard, because a shard does not shrink its failures.
  private static void count(Side side, Path file, Path libraries, int first, int seeds)
      throws IOException, TestbedFailed {
    List<String> command = new ArrayList<>(List.of("sh", "-c", "\"$@\"; times >&2", "sh"));
    command.addAll(List.of("env", "JAVA_HOME=" + System.getProperty("java.home")));
    // With one processor, the seeds run one after another.
    command.add("DCORE_JVM_FLAGS=-XX:ActiveProcessorCount=1 -XX:TieredStopAtLevel=1");
    command.addAll(List.of(side.root.resolve("dcore").toString(), "sim", "run", file.toString()));
    command.addAll(List.of("--class-path", libraries + "/*", "--timeout", LIMIT.toMinutes() + "m"));
    command.addAll(List.of("--faults", "none", "--shard", "1/1", "--json"));
    command.addAll(List.of("--seed", String.valueOf(first), "--runs", String.valueOf(seeds)));
    Child.Ended ended = Child.run(LIMIT, command);
    double cpuSeconds =
        TIME.matcher(ended.errors().lines().toList().getLast())
            .results()
            .mapToDouble(
                it -> 60 * Double.parseDouble(it.group(1)) + Double.parseDouble(it.group(2)))
            .sum();
    if (!ended.out().startsWith("{")
        || !(JSON.std.mapFrom(ended.out()).get("failed") instanceof List<?> failed)) {
      throw new TestbedFailed(side.name + " cannot run " + file + ": " + ended.errors());
    }
    BUG.matcher(Files.readString(file))
        .results()
        .forEach(
            bug ->
                side.counts.merge(
                    bug.group(1),
                    new Count(seeds, failingSeeds(failed, bug.group(2)), cpuSeconds),
                    Count::plus));
  }

  private static int failingSeeds(List<?> failed, String regex) {
    Pattern symptom = Pattern.compile(regex, Pattern.DOTALL);
    int count = 0;
    for (Object each : failed) {
      if (each instanceof Map<?, ?> failure
          && failure.get("seeds") instanceof List<?> seeds
          && symptom.matcher(failure.get("why") + "\n" + failure.get("details")).find()) {
        count += seeds.size();
      }
    }
    return count;
  }

  /// Returns a row for each bug and side, and each side's geometric mean.
  private static List<Row> rows(
      Side ours, Side released, String per, ToDoubleFunction<Count> rate) {
    List<Row> rows = new ArrayList<>();
    for (Side side : List.of(ours, released)) {
      side.counts.forEach((bug, count) -> rows.add(row(bug, side, per, rate.applyAsDouble(count))));
      double logarithms = side.counts.values().stream().mapToDouble(rate).map(Math::log).sum();
      rows.add(row("geometric mean", side, per, Math.exp(logarithms / side.counts.size())));
    }
    return rows;
  }

  private static Row row(String bug, Side side, String per, double value) {
    String name = "%s, failures %s: %s".formatted(bug, per, side.name);
    return Row.of(new Figure(name, "failures"), Samples.of(value));
  }
}
