package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Usage;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Measures a store under a [Flood]. Its servers are throttled, because the client could not
/// otherwise send twice their capacity from the same cores.
final class KvOverload {
  private static final int WARM_IN_FLIGHT = 512;

  /// A throttled write can take several periods of the throttle. With too few in flight, that
  /// latency would be measured instead of the capacity.
  private static final int CAPACITY_IN_FLIGHT = 2_048;

  private static final Duration WARM_UP = Duration.ofSeconds(12);
  private static final Duration REHEARSAL = Duration.ofSeconds(8);
  private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration CAPACITY = Duration.ofSeconds(12);
  private static final Duration PHASE = Duration.ofSeconds(16);

  /// A load generator that falls further behind has not offered the load that was asked for.
  private static final double LAG_SECONDS_MAX = 0.5;

  /// Runs the servers for a tenth of the time, and the load generator (`$0`) for the rest. If they
  /// ran together, the generator would take more from the servers' share during the flood than
  /// while their capacity is measured.
  private static final String THROTTLE =
      "while kill -STOP $@; do kill -CONT $0; sleep 0.09;"
          + " kill -STOP $0; kill -CONT $@; sleep 0.01; done; kill -CONT $0";

  private final KvContender store;
  private final Extent extent;
  private final List<Row> rows = new ArrayList<>();

  private KvOverload(KvContender store, Extent extent) {
    this.store = store;
    this.extent = extent;
  }

  static List<Row> rows(KvContender store, Extent extent) throws InterruptedException {
    KvOverload overload = new KvOverload(store, extent);
    store.run(overload::measure);
    if (store.error() != null) {
      overload.add("successes", "%", Samples.NONE.withErrors(store.error()));
    }
    return overload.rows;
  }

  /// Includes a flood. The first refusals and timeouts make a JVM discard compiled code: a
  /// throttled server would still be recompiling it when the flood ends, and the client would fall
  /// behind.
  private void warmUp(KvLoader loader) throws TestbedFailed, InterruptedException {
    loader.setTimeout(Flood.TIMEOUT);
    var _ = loader.write(WARM_IN_FLIGHT, extent.time(WARM_UP));
    try (Child _ = throttle(loader)) {
      KvMeasured capacity =
          loader.write(extent.size(CAPACITY_IN_FLIGHT), extent.time(REHEARSAL.dividedBy(2)));
      // While the servers still compile, they have about half of their capacity.
      var _ = loader.flood(2 * (int) capacity.perSecond(), seconds(REHEARSAL));
    }
    var _ = Child.run(RESUME_TIMEOUT, shell("kill -CONT $0 $@", loader));
    var _ = loader.write(WARM_IN_FLIGHT, extent.time(WARM_UP));
  }

  /// Closing the throttle leaves either the servers or the load generator stopped.
  private Child throttle(KvLoader loader) throws TestbedFailed {
    Path log = store.system().place().home().resolve("throttle.log");
    return Child.start("the throttle", shell(THROTTLE, loader), log);
  }

  private List<String> shell(String script, KvLoader loader) throws TestbedFailed {
    List<String> command =
        new ArrayList<>(List.of("sh", "-c", script, Long.toString(loader.pid())));
    store.system().pids().forEach(pid -> command.add(pid.toString()));
    return command;
  }

  private KvMeasured measure(KvLoader loader) throws TestbedFailed, InterruptedException {
    warmUp(loader);
    try (Child _ = throttle(loader)) {
      Usage.Reading usage = Usage.start(store.system().pids());
      KvMeasured capacity = loader.write(extent.size(CAPACITY_IN_FLIGHT), extent.time(CAPACITY));
      add("capacity", "operations/s", Samples.of(capacity.perSecond()));
      add("compiling", "%", Samples.of(100 * usage.sinceStart().compilerShare()));
      flood(loader, capacity.perSecond());
      return capacity;
    }
  }

  private void flood(KvLoader loader, double capacity) throws TestbedFailed, InterruptedException {
    int seconds = seconds(PHASE);
    Flood.Result flood = loader.flood((int) capacity, seconds);
    add("successes", "%", Samples.of(100 * flood.perSecond() / Math.max(1, capacity)));
    add(
        "recovery",
        "s",
        Double.isFinite(flood.recoverySeconds())
            ? Samples.of(flood.recoverySeconds())
            : Samples.NONE.withErrors("it did not recover within " + seconds + " s"));
    add("lag", "s", Samples.of(flood.lagSeconds()));
    // The start still counts, so that the worst one cannot drop out of the results.
    if (extent == Extent.FULL && flood.lagSeconds() > LAG_SECONDS_MAX) {
      add("schedule", "-", Samples.NONE.withErrors("the load generator fell behind its schedule"));
    }
  }

  private int seconds(Duration phase) {
    return (int) Math.max(1, extent.time(phase).toSeconds());
  }

  private void add(String what, String unit, Samples samples) {
    String name = "jetcd, overload, " + what + ": " + store.title();
    rows.add(Row.of(new Figure(name, unit), samples));
  }
}
