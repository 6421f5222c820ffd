package dev.dcore.bench.seeds;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.Dcore;
import dev.dcore.bench.process.Release;
import dev.dcore.bench.seeds.Simulator.Costs;
import dev.dcore.testbed.maven.ReleasedCheckout;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Compares the current simulator with the last release's on large programs. It measures the CPU
/// time of the first seed, the CPU time per seed after warm-up, and the memory after many seeds.
public final class SeedCosts {
  /// The JVM flags that the last release's manual recommends for large programs.
  private static final String RELEASE_FLAGS =
      "-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m";

  /// How many seeds are run as warm-up, and how many are then measured.
  private record Size(int warmUp, int measured) {}

  private static final Size ZOOKEEPER = new Size(40, 8);
  private static final Size SHOP = new Size(12, 4);

  private final Simulator ours;
  private final Simulator released;
  private final Extent extent;
  private final Consumer<String> progress;

  private SeedCosts(
      Dcore dcore, ReleasedCheckout release, Extent extent, Consumer<String> progress) {
    this.ours = new Simulator(dcore.root(), "", progress);
    this.released = new Simulator(release.root(), RELEASE_FLAGS, progress);
    this.extent = extent;
    this.progress = progress;
  }

  /// Measures the results that `dcore bench all` publishes under the name `seeds`.
  public static List<Row> published(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    List<Row> rows = new ArrayList<>();
    try {
      ReleasedCheckout release = new ReleasedCheckout(dcore.released(Release.V0_5).root());
      SeedCosts costs = new SeedCosts(dcore, release, extent, progress);
      rows.addAll(costs.compare(Program.zooKeeper(dcore, release), ZOOKEEPER));
      rows.addAll(costs.compare(Program.shop(dcore, release), SHOP));
    } catch (IOException | TestbedFailed e) {
      rows.add(Row.of(Figure.atMost("seeds", "s", Figure.NONE), Samples.failed(e)));
    }
    return rows;
  }

  /// Measures the same seeds in both simulators. The released simulator reloads the program's
  /// classes for each seed, so a long warm-up would not help it. It therefore starts at the last
  /// warm-up seed, and its cost for seed 1 is measured in a separate run.
  private List<Row> compare(Program program, Size size) throws TestbedFailed, InterruptedException {
    int warmUp = extent.rounds(size.warmUp);
    int last = warmUp + extent.rounds(size.measured);
    String name = program.name();
    progress.accept("running seeds of " + name);
    Costs currentCosts = ours.run(program, 1, last);
    progress.accept("running seeds of " + name + " in " + Release.V0_5.title());
    Costs releaseCosts = released.run(program, warmUp, last);
    Costs releaseColdCosts = warmUp == 1 ? releaseCosts : released.run(program, 1, 1);
    List<Integer> warmSeeds =
        IntStream.rangeClosed(warmUp + 1, last)
            .filter(currentCosts.cpuSeconds()::containsKey)
            .filter(releaseCosts.cpuSeconds()::containsKey)
            .boxed()
            .toList();
    return List.of(
        row(name + ", warm seed: ours", "s", mean(currentCosts, warmSeeds)),
        row(name + ", warm seed: " + Release.V0_5.title(), "s", mean(releaseCosts, warmSeeds)),
        row(name + ", first seed: ours", "s", mean(currentCosts, List.of(1))),
        row(
            name + ", first seed: " + Release.V0_5.title(),
            "s",
            mean(releaseColdCosts, List.of(1))),
        row(name + ", memory: ours", "MiB", Samples.of(currentCosts.residentMib())),
        row(
            name + ", memory: " + Release.V0_5.title(),
            "MiB",
            Samples.of(releaseCosts.residentMib())));
  }

  private static Samples mean(Costs costs, List<Integer> seeds) {
    var mean =
        costs.cpuSeconds().entrySet().stream()
            .filter(each -> seeds.contains(each.getKey()))
            .mapToDouble(Map.Entry::getValue)
            .average();
    return mean.isPresent()
        ? Samples.of(mean.getAsDouble())
        : Samples.NONE.withErrors("no timing is available, because seeds failed");
  }

  private static Row row(String figure, String unit, Samples samples) {
    return Row.of(Figure.atMost(figure, unit, Figure.NONE), samples);
  }
}
