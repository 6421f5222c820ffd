package dev.dcore.bench.wal;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Latencies;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Statistic;
import dev.dcore.io.persistence.WriteAheadLog;
import dev.dcore.kernel.internal.storage.log.LogCounts;
import dev.dcore.kernel.persistence.log.LogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Measures appends to the write-ahead log from two producers. The baselines are raw disk writes
/// and synced writes to RocksDB.
///
/// Each round gives every system a run of under a second (a "turn"), so that a temporary slowdown
/// of the disk affects all systems alike. Each reported ratio is the median of the per-round
/// ratios. The raw disk is always measured after the log, so that it can write as many bytes per
/// sync as the log did. The other baselines run early in one round and late in the next.
///
/// A failed append stops the log and the measurement, so no figure includes failed appends.
final class WalAppends {
  private static final List<Integer> OUTSTANDING = List.of(1, 16, 256, 1_000);

  /// The numbers of appends in flight at which RocksDB is also measured.
  private static final List<Integer> ROCKS_LOADS = List.of(16, 256);

  private static final int ROUNDS = 15;
  private static final int QUICK_ROUNDS = 7;
  private static final long TURN_NANOS = Duration.ofMillis(400).toNanos();
  private static final long QUICK_TURN_NANOS = Duration.ofMillis(200).toNanos();

  /// The number of unmeasured rounds that warm up the JIT and the operating system's caches.
  private static final int WARM_UP_ROUNDS = 3;

  private static final double RAW_TARGET = 0.9;
  private static final double HAND_OFF_TARGET = 1.2;
  private static final double ROCKS_TARGET = 1.5;
  private static final double WRITTEN_TARGET = 1.1;

  private final Path directory;
  private final String suffix;

  /// A summary of one turn. Latencies are in microseconds.
  private record Turn(double perSecond, double p50, double p99) {
    static Turn of(Latencies latencies) {
      return new Turn(
          latencies.perSecond(), latencies.quantile(0.5) / 1e3, latencies.quantile(0.99) / 1e3);
    }
  }

  /// The results of one round under one load.
  ///
  /// @param handedOff the result for raw disk writes that are handed to another thread; null unless
  ///   exactly one append is in flight
  /// @param rocks RocksDB's result, or null if RocksDB is not measured under this load
  private record Round(
      Turn ours, LogCounts counts, Turn raw, @Nullable Turn handedOff, @Nullable Turn rocks) {
    double recordsPerSync() {
      return (double) counts.records() / counts.syncs();
    }

    double bytesPerSync() {
      return (double) counts.writtenBytes() / counts.syncs();
    }

    /// The log's syncs per second, divided by the raw disk's.
    double syncRateRatio() {
      return ours.perSecond / recordsPerSync() / raw.perSecond;
    }
  }

  /// Creates the benchmark.
  ///
  /// @param suffix the text to append to the name of each result row
  WalAppends(Path directory, String suffix) {
    this.directory = directory;
    this.suffix = suffix;
  }

  List<Row> measure(boolean quick) throws InterruptedException {
    int rounds = quick ? QUICK_ROUNDS : ROUNDS;
    long nanos = quick ? QUICK_TURN_NANOS : TURN_NANOS;
    List<Row> rows = new ArrayList<>();
    try (RawDisk raw = new RawDisk(directory.resolve("raw"));
        RocksLog rocks = RocksLog.open(directory.resolve("rocks"));
        WriteAheadLog log = WriteAheadLog.open(directory.resolve("log"), LogConfig.DEFAULT)) {
      for (int outstanding : OUTSTANDING) {
        Wal.progress(outstanding + " appends in flight" + suffix);
        List<Round> measured = new ArrayList<>();
        for (int i = 0; i < WARM_UP_ROUNDS + rounds; i++) {
          Round round = round(new WalLoad(outstanding), log, raw, rocks, nanos, i % 2 == 0);
          if (i >= WARM_UP_ROUNDS) {
            measured.add(round);
          }
        }
        addRows(rows, outstanding, measured);
      }
    } catch (IOException e) {
      Figure figure = Figure.atLeast("appends" + suffix, "records/s", Figure.NONE);
      rows.add(Row.of(figure, Samples.failed(e)));
    }
    return rows;
  }

  private static Round round(
      WalLoad load,
      WriteAheadLog log,
      RawDisk raw,
      RocksLog rocks,
      long nanos,
      boolean baselinesFirst)
      throws IOException, InterruptedException {
    boolean measureRocks = ROCKS_LOADS.contains(load.outstanding());
    Turn rocksTurn =
        measureRocks && baselinesFirst ? Turn.of(rocks.run(load.outstanding(), nanos)) : null;
    WalLoad.Run run = load.run(log, nanos);
    Turn ours = Turn.of(run.latencies());
    int bytes = run.bytesPerSync();
    boolean single = load.outstanding() == 1;
    Turn handedOff = single && baselinesFirst ? Turn.of(raw.runHandedOff(bytes, nanos)) : null;
    Turn rawTurn = Turn.of(raw.run(bytes, nanos));
    if (single && !baselinesFirst) {
      handedOff = Turn.of(raw.runHandedOff(bytes, nanos));
    }
    if (measureRocks && !baselinesFirst) {
      rocksTurn = Turn.of(rocks.run(load.outstanding(), nanos));
    }
    return new Round(ours, run.counts(), rawTurn, handedOff, rocksTurn);
  }

  /// Adds the result rows for one load. In the row names, "raw, as many bytes a sync" is the raw
  /// disk writing as many bytes per sync as the log, and "raw behind a hand-off" is the raw disk
  /// written by a second thread while the caller waits.
  private void addRows(List<Row> rows, int outstanding, List<Round> rounds) {
    String label = ", " + outstanding + " under way" + suffix;
    // The targets for throughput and bytes written apply only with 1,000 appends in flight.
    double rawTarget = outstanding == 1_000 ? RAW_TARGET : Figure.NONE;
    double writtenTarget = outstanding == 1_000 ? WRITTEN_TARGET : Figure.NONE;
    ToDoubleFunction<Round> rawRate = r -> r.raw.perSecond * r.recordsPerSync();
    rows.add(
        Row.of(
                Figure.atLeast("appends" + label, "records/s", Figure.NONE),
                samples(rounds, r -> r.ours.perSecond),
                Statistic.MEDIAN,
                "raw, as many bytes a sync",
                samples(rounds, rawRate).median())
            .with("bytes a sync", Math.round(samples(rounds, Round::bytesPerSync).median())));
    rows.add(
        row(
            Figure.atLeast("appends ÷ raw, as many bytes a sync" + label, "ratio", rawTarget),
            rounds,
            Round::syncRateRatio));
    rows.add(row(rate(label, "raw file"), rounds, rawRate));
    rows.add(latency("p50" + label, rounds, turn -> turn.p50));
    rows.add(latency("p99" + label, rounds, turn -> turn.p99));
    rows.add(
        row(
            Figure.atMost("syncs a record" + label, "syncs", Figure.NONE),
            rounds,
            r -> 1 / r.recordsPerSync()));
    rows.add(
        row(
            Figure.atMost("bytes written ÷ payload" + label, "ratio", writtenTarget),
            rounds,
            r -> (double) r.counts.writtenBytes() / r.counts.payloadBytes()));
    if (rounds.getFirst().handedOff != null) {
      double p50 = samples(rounds, r -> requireMeasured(r.handedOff).p50).median();
      rows.add(
          row(
                  Figure.atMost(
                      "append, p50 ÷ raw behind a hand-off" + label, "ratio", HAND_OFF_TARGET),
                  rounds,
                  r -> r.ours.p50 / requireMeasured(r.handedOff).p50)
              .with("raw behind a hand-off, µs", p50));
    }
    if (rounds.getFirst().rocks != null) {
      rows.add(
          row(
              Figure.atLeast("appends ÷ RocksDB, synced" + label, "ratio", ROCKS_TARGET),
              rounds,
              r -> r.ours.perSecond / requireMeasured(r.rocks).perSecond));
      rows.add(
          row(rate(label, "RocksDB"), rounds, r -> requireMeasured(r.rocks).perSecond)
              .with("version", RocksLog.version()));
    }
  }

  private static Figure rate(String label, String peer) {
    return Figure.atLeast("appends" + label + ": " + peer, "records/s", Figure.NONE);
  }

  private static Row latency(String name, List<Round> rounds, ToDoubleFunction<Turn> metric) {
    double raw = samples(rounds, round -> metric.applyAsDouble(round.raw)).median();
    return Row.of(
        Figure.atMost("append, " + name, "µs", Figure.NONE),
        samples(rounds, round -> metric.applyAsDouble(round.ours)),
        Statistic.MEDIAN,
        "raw",
        raw);
  }

  private static Turn requireMeasured(@Nullable Turn measured) {
    if (measured == null) {
      throw new IllegalStateException("a baseline of the first round is missing in a later round");
    }
    return measured;
  }

  private static Samples samples(List<Round> rounds, ToDoubleFunction<Round> metric) {
    return new Samples(rounds.stream().mapToDouble(metric).boxed().toList());
  }

  private static Row row(Figure figure, List<Round> rounds, ToDoubleFunction<Round> metric) {
    return Row.of(figure, samples(rounds, metric));
  }
}
