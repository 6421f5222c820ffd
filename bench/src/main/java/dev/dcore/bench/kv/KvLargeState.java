package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Statistic;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.List;
import java.util.function.Consumer;

/// Benchmarks agents (server processes) that keep far more data in RocksDB than fits in their heap.
/// It measures their memory use, the slowest write, and the time it takes to restart all of them.
record KvLargeState(Dcore dcore, Consumer<String> progress) {
  private static final int GIB = 10;
  private static final int VALUE_BYTES = 60 << 10;
  private static final int KEYS_PER_GIB = (1 << 30) / VALUE_BYTES;

  /// The agents' options. The heap gets less than half of `--memory`.
  private static final List<String> OPTIONS = List.of("--state", "rocksdb", "--memory", "320m");

  private static final double GROWTH_MAX = 1.2;
  private static final double PAUSE_MAX_SECONDS = 1;
  private static final double RESTART_MAX_SECONDS = 30;

  /// An agent's memory use with the full data set, divided by its memory use with 1 GiB.
  private static final Figure MEMORY =
      Figure.atMost("memory of an agent with " + GIB + " GiB of state ÷ with 1", "×", GROWTH_MAX);

  /// The highest write latency while the full data set is being loaded.
  private static final Figure PAUSE =
      Figure.atMost("the longest write meanwhile", "s", PAUSE_MAX_SECONDS);

  /// The time from restarting all agents until a write succeeds.
  private static final Figure RESTART =
      Figure.atMost(
          "writes go on after a restart with " + GIB + " GiB of state", "s", RESTART_MAX_SECONDS);

  List<Row> rows() throws InterruptedException {
    try (KvSystem system = new KvSystem(new KvPlace(dcore, KvKind.DCORE), OPTIONS)) {
      system.start();
      KvMeasured fullLoad;
      double smallStateMib;
      try (KvLoader loader = system.loader()) {
        progress.accept("writing 1 GiB of state");
        loader.fill(KEYS_PER_GIB, KEYS_PER_GIB, VALUE_BYTES).requireAll();
        smallStateMib = system.residentMib();
        progress.accept("writing " + GIB + " GiB of state");
        fullLoad = loader.fill(GIB * KEYS_PER_GIB, GIB * KEYS_PER_GIB, VALUE_BYTES);
        fullLoad.requireAll();
      }
      double largeStateMib = system.residentMib();
      progress.accept("restarting all agents");
      // This is a cold restart: the agents' files are first evicted from the page cache.
      double restart = KvFailures.restart(system, true);
      return List.of(
          Row.of(MEMORY, Samples.of(largeStateMib / smallStateMib), Statistic.MEDIAN)
              .with("mib", largeStateMib),
          Row.of(PAUSE, Samples.of(fullLoad.longestNanos() / 1e9))
              .with("writes/s", fullLoad.perSecond()),
          Row.of(RESTART, Samples.of(restart)));
    } catch (TestbedFailed e) {
      return List.of(Row.of(RESTART, Samples.failed(e)));
    }
  }
}
