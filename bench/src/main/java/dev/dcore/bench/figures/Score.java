package dev.dcore.bench.figures;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Collects the results of one system (a contender) in a [Contest], and builds its rows for the
/// report. A "turn" is one timed run of the load.
final class Score {
  /// A contender is "cold" if JIT compilation took more than this share of its CPU time during the
  /// turns. Ratios that involve a cold contender are withheld.
  private static final double COLD_SHARE = 0.05;

  /// A turn's result, with the resources that it used.
  record MeteredTurn(Contender.Turn turn, Usage usage) {
    /// Divides a total by the number of operations. Returns zero if no operation completed.
    double perOperation(double total) {
      return turn.operations() == 0 ? 0 : total / turn.operations();
    }
  }

  private record Cost(String name, String unit, ToDoubleFunction<MeteredTurn> value) {}

  private static final List<Cost> COSTS =
      List.of(
          new Cost("p99", "ms", it -> it.turn.p99Nanos() / 1e6),
          new Cost("CPU time", "µs", it -> it.perOperation(it.usage.cpuSeconds() * 1e6)),
          new Cost("wake-ups", "wake-ups", it -> it.perOperation((double) it.usage.wakeUps())));

  private final Contest.Load load;
  private final Contender contender;
  private final List<MeteredTurn> turns = new ArrayList<>();
  private List<MeteredTurn> warmUpWindows = List.of();
  private Duration warmUp = Duration.ZERO;
  private @Nullable String error;

  Score(Contest.Load load, Contender contender) {
    this.load = load;
    this.contender = contender;
  }

  Contender contender() {
    return contender;
  }

  /// Records the result of each time window of the warm-up, and the warm-up's total duration.
  void recordWarmUp(List<MeteredTurn> warmUpWindows, Duration warmUp) {
    this.warmUpWindows = warmUpWindows;
    this.warmUp = warmUp;
  }

  void addTurn(MeteredTurn metered) {
    turns.add(metered);
    if (metered.turn.errors() > 0) {
      fail(metered.turn.errors() + " operations failed, " + metered.turn.firstError());
    }
  }

  void fail(String reason) {
    error = contender.title() + ": " + reason;
  }

  boolean hasFailed() {
    return error != null;
  }

  List<Row> rows() {
    List<Row> rows = new ArrayList<>(List.of(throughputRow()));
    for (Cost cost : COSTS) {
      Figure figure = new Figure(name(", " + cost.name), cost.unit);
      rows.add(Row.ofTurns(figure, samples(cost.value)));
    }
    // For the first load after startup, also report the throughput before the JVM is warm.
    if (load.fresh() && error == null) {
      rows.addAll(coldStartRows());
    }
    return rows.stream().map(row -> row.with("version", contender.version())).toList();
  }

  private Row throughputRow() {
    Row row = Row.ofTurns(new Figure(name(""), load.unit()), rates());
    return turns.isEmpty()
        ? row
        : row.with("p50Micros", samples(it -> it.turn.p50Nanos() / 1e3).median())
            .with("p99Micros", samples(it -> it.turn.p99Nanos() / 1e3).median())
            .with("errors", turns.stream().mapToLong(it -> it.turn.errors()).sum())
            .with("warmUpSeconds", warmUp.toMillis() / 1e3)
            .with("compilerShare", compilerShare());
  }

  /// Returns rows for the throughput in the first 30 s, and for its ratio to the warm throughput.
  private List<Row> coldStartRows() {
    List<Double> rates =
        warmUpWindows.stream().limit(Contest.FIRST_WINDOWS).map(it -> it.turn.perSecond()).toList();
    Samples first = Samples.of(new Samples(rates).mean());
    Figure share = new Figure(name(", first 30 s ÷ warm"), Ratio.UNIT);
    return List.of(
        Row.of(new Figure(name(", first 30 s"), load.unit()), first),
        withholdIfCold(Ratio.row(share, first, Samples.of(rates().median()))));
  }

  List<Row> ratiosTo(Score peer) {
    String name = Ratio.name(peer.contender.title(), load.name());
    List<Row> rows = new ArrayList<>();
    rows.add(Ratio.row(new Figure(name, Ratio.UNIT), rates(), peer.rates()));
    for (Cost cost : COSTS) {
      Figure figure = new Figure(name + ", " + cost.name, Ratio.UNIT);
      rows.add(Ratio.row(figure, samples(cost.value), peer.samples(cost.value)));
    }
    return rows.stream().map(this::withholdIfCold).map(peer::withholdIfCold).toList();
  }

  private Row withholdIfCold(Row ratio) {
    return compilerShare() > COLD_SHARE ? Ratio.cold(ratio) : ratio;
  }

  private double compilerShare() {
    return turns.stream().map(MeteredTurn::usage).reduce(Usage.NONE, Usage::plus).compilerShare();
  }

  private String name(String suffix) {
    return load.name() + suffix + ": " + contender.title();
  }

  private Samples rates() {
    return samples(it -> it.turn.perSecond());
  }

  private Samples samples(ToDoubleFunction<MeteredTurn> value) {
    return new Samples(turns.stream().mapToDouble(value).boxed().toList(), error);
  }
}
