package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Measures each store under a [Flood]. Its servers are throttled, because the client could not
/// otherwise send twice their capacity from the same cores.
final class KvOverload {
  private static final int IN_FLIGHT = 512;
  private static final Duration WARM_UP = Duration.ofSeconds(25);
  private static final Duration CAPACITY = Duration.ofSeconds(6);
  private static final Duration PHASE = Duration.ofSeconds(16);

  /// Lets the given processes run for a tenth of the time, until they have ended.
  private static final String THROTTLE =
      "while kill -STOP $@; do sleep 0.09; kill -CONT $@; sleep 0.01; done";

  private KvOverload() {}

  static List<Row> rows(List<KvContender> stores, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    List<Row> rows = new ArrayList<>();
    for (KvContender store : stores) {
      progress.accept("overload: " + store.title());
      store.take("overload", loader -> measure(store, loader, extent, rows));
      if (store.error() != null) {
        rows.add(row(store, "successes", "%", Samples.NONE.withErrors(store.error())));
      }
      store.close();
    }
    return rows;
  }

  private static KvMeasured measure(
      KvContender store, KvLoader loader, Extent extent, List<Row> rows)
      throws TestbedFailed, InterruptedException {
    loader.useDeadlines();
    var _ = loader.write(IN_FLIGHT, extent.time(WARM_UP));
    List<String> command = new ArrayList<>(List.of("sh", "-c", THROTTLE, "throttle"));
    store.system().pids().forEach(pid -> command.add(pid.toString()));
    try (Child _ =
        Child.start(
            "the throttle", command, store.system().place().home().resolve("throttle.log"))) {
      KvMeasured capacity = loader.write(IN_FLIGHT, extent.time(CAPACITY));
      int seconds = (int) Math.max(1, extent.time(PHASE).toSeconds());
      Flood.Result flood = loader.flood((int) capacity.perSecond(), seconds);
      rows.add(row(store, "capacity", "operations/s", Samples.of(capacity.perSecond())));
      rows.add(
          row(
              store,
              "successes",
              "%",
              Samples.of(100 * flood.perSecond() / Math.max(1, capacity.perSecond()))));
      Samples recovery =
          Double.isFinite(flood.recoverySeconds())
              ? Samples.of(flood.recoverySeconds())
              : Samples.NONE.withErrors("it did not recover within " + seconds + " s");
      rows.add(row(store, "recovery", "s", recovery));
      return capacity;
    }
  }

  private static Row row(KvContender store, String what, String unit, Samples samples) {
    return Row.of(
        Figure.atLeast("jetcd, overload, " + what + ": " + store.title(), unit, Figure.NONE),
        samples);
  }
}
