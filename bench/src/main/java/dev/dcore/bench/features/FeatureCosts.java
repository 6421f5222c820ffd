package dev.dcore.bench.features;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Usage;
import dev.dcore.bench.kv.KvKind;
import dev.dcore.bench.kv.KvPlace;
import dev.dcore.bench.kv.KvSystem;
import dev.dcore.bench.kv.MemberClient;
import dev.dcore.node.Dcore;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Measures [Features] on three agents. A *cell* is one feature with one size of value, through one
/// interface, with one number of callers. Its result is the time of an operation, divided by that
/// of the plain puts and gets that it needs. Those are timed in the same way, before and after
/// every few cells.
///
/// Besides its value, a result names the `row` and the `column` of its place in the table.
public final class FeatureCosts {
  private static final int ROUNDS = 3;
  private static final int CELLS_PER_BASELINE = 7;

  /// The length of one pass of an interface's warm-up, in turns.
  private static final int WARM_UP_TURNS = 60;

  private static final int WARM_UP_PASSES_MAX = 10;

  /// A warm-up ends after a pass in which the JIT compilers took less than this share of the CPU.
  private static final double QUIET_SHARE = 0.05;

  private record Cell(Feature feature, int bytes) {
    String title() {
      return feature.name()
          + (bytes == Selection.SMALL_BYTES
              ? ""
              : String.format(Locale.ROOT, ", %,d bytes", bytes));
    }
  }

  /// The seconds of a plain get and of a plain put.
  record Baseline(double get, double put) {
    /// Returns the seconds that the feature needs, as the mean of this baseline and a later one.
    double needed(Feature feature, Baseline later) {
      return (feature.gets() * (get + later.get) + feature.puts() * (put + later.put)) / 2;
    }
  }

  private final Selection selection;
  private final Extent extent;
  private final Leader leader;
  private final Via via;
  private final Dcore api;
  private final List<Cell> cells = new ArrayList<>();

  private FeatureCosts(Selection selection, Extent extent, Leader leader, Via via, Dcore api) {
    this.selection = selection;
    this.extent = extent;
    this.leader = leader;
    this.via = via;
    this.api = api;
    for (Feature feature : selection.features()) {
      if (feature.loads().containsKey(via)) {
        selection.sizes(feature).forEach(bytes -> cells.add(new Cell(feature, bytes)));
      }
    }
  }

  public static List<Row> rows(
      dev.dcore.bench.process.Dcore build,
      Selection selection,
      Extent extent,
      Consumer<String> progress)
      throws TestbedFailed, InterruptedException {
    List<Row> rows = new ArrayList<>();
    try (KvSystem agents = new KvSystem(new KvPlace(build, KvKind.DCORE))) {
      agents.start();
      // The member comes last, because its replica would slow the other interfaces.
      for (Via via : selection.interfaces().reversed()) {
        Path home = agents.home(agents.leader());
        try (Leader leader = new Leader(build, home);
            Dcore api =
                via == Via.MEMBER
                    ? MemberClient.node(agents.connectionDetails(), NodeBuilder::voters)
                    : DcoreClient.connect(home)) {
          FeatureCosts costs = new FeatureCosts(selection, extent, leader, via, api);
          rows.addAll(0, costs.measure(agents.pids(), progress));
        } catch (IOException | NodeFailed | TestbedFailed e) {
          Figure figure = new Figure("features: " + via.word(), "-");
          rows.add(Row.of(figure, Samples.NONE.withErrors(via.word() + ": " + e.getMessage())));
        }
      }
    }
    return rows;
  }

  private List<Row> measure(List<Long> agents, Consumer<String> progress)
      throws TestbedFailed, InterruptedException {
    List<Row> rows = new ArrayList<>();
    if (cells.isEmpty()) {
      return rows;
    }
    progress.accept(via.word() + ": warming up");
    List<Long> pids = new ArrayList<>(agents);
    pids.add(ProcessHandle.current().pid());
    // A command has nothing to warm up.
    for (int pass = 0; via != Via.COMMAND && pass < extent.rounds(WARM_UP_PASSES_MAX); pass++) {
      Usage.Reading usage = Usage.start(pids);
      runEachLoad();
      if (usage.sinceStart().compilerShare() < QUIET_SHARE) {
        break;
      }
    }
    for (int callers : selection.callers()) {
      String column = via.word() + ", " + callers;
      progress.accept(column);
      Usage.Reading usage = Usage.start(pids);
      rows.addAll(column(column, callers));
      if (via != Via.COMMAND) {
        Samples compiling = Samples.of(100 * usage.sinceStart().compilerShare());
        rows.add(row("JIT compilers, % of CPU time", column, "%", compiling));
      }
    }
    return rows;
  }

  /// Runs all loads with the most callers and the first size.
  private void runEachLoad() throws InterruptedException {
    List<Feature> features =
        Stream.concat(Stream.of(Features.PUT, Features.GET), cells.stream().map(Cell::feature))
            .distinct()
            .toList();
    Duration time = turn().multipliedBy(WARM_UP_TURNS).dividedBy(features.size());
    for (Feature feature : features) {
      try {
        int bytes = selection.sizes(feature).getFirst();
        double _ = seconds(feature, Collections.max(selection.callers()), bytes, time);
      } catch (TestbedFailed _) {
        // A cold cluster can lose its leader. A lasting failure is reported by its cell.
      }
    }
  }

  private List<Row> column(String column, int callers) throws TestbedFailed, InterruptedException {
    // A turn of many commands takes seconds, nearly all for starting JVMs. It is a large sample by
    // itself, and the size of its values hardly matters.
    boolean slow = via == Via.COMMAND && callers > 1;
    List<Cell> chosen =
        cells.stream()
            .filter(it -> !slow || it.bytes == selection.sizes(it.feature).getFirst())
            .toList();
    int rounds = slow ? 1 : extent.rounds(ROUNDS);
    int groupSize = slow ? chosen.size() : CELLS_PER_BASELINE;
    Map<Cell, Samples> results = new LinkedHashMap<>();
    chosen.forEach(cell -> results.put(cell, Samples.NONE));
    List<Baseline> baselines = new ArrayList<>(List.of(baseline(callers)));
    for (int round = 0; round < rounds; round++) {
      for (List<Cell> group : chosen.stream().gather(Gatherers.windowFixed(groupSize)).toList()) {
        Map<Cell, Double> times = new LinkedHashMap<>();
        for (Cell cell : group) {
          Samples earlier = Objects.requireNonNull(results.get(cell));
          try {
            if (earlier.error() == null) {
              times.put(cell, seconds(cell.feature, callers, cell.bytes, turn()));
            }
          } catch (TestbedFailed e) {
            results.put(
                cell, earlier.withErrors(cell.title() + ", " + column + ": " + e.sentence()));
          }
        }
        Baseline before = baselines.getLast();
        Baseline after = baseline(callers);
        baselines.add(after);
        times.forEach(
            (cell, time) ->
                results.computeIfPresent(
                    cell, (_, ratios) -> ratios.plus(time / before.needed(cell.feature, after))));
      }
    }
    List<Row> rows = new ArrayList<>();
    results.forEach(
        (cell, ratios) ->
            rows.add(row(cell.title(), column, "×", ratios).with("needs", cell.feature.needs())));
    Samples puts = new Samples(baselines.stream().map(it -> 1 / it.put).toList());
    Samples gets = new Samples(baselines.stream().map(it -> 1 / it.get).toList());
    rows.add(row("plain puts a second", column, "1/s", puts));
    rows.add(row("plain gets a second", column, "1/s", gets));
    return rows;
  }

  private Baseline baseline(int callers) throws TestbedFailed, InterruptedException {
    return new Baseline(
        seconds(Features.GET, callers, Selection.SMALL_BYTES, turn()),
        seconds(Features.PUT, callers, Selection.SMALL_BYTES, turn()));
  }

  private double seconds(Feature feature, int callers, int bytes, Duration time)
      throws TestbedFailed, InterruptedException {
    Feature.Load load = Objects.requireNonNull(feature.loads().get(via));
    return new Turn(api, leader, callers, bytes).measure(load, time);
  }

  private Duration turn() {
    return extent.time(selection.turn());
  }

  private static Row row(String row, String column, String unit, Samples samples) {
    return Row.of(new Figure(row + ": " + column, unit), samples)
        .with("row", row)
        .with("column", column);
  }
}
