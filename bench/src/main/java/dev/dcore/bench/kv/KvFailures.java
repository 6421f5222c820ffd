package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Ratio;
import dev.dcore.bench.figures.Rounds;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Statistic;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Measures how soon writes resume in our store and in etcd: after the leader is killed, and after
/// all servers restart with a large log.
record KvFailures(Consumer<String> progress) {
  private static final double TARGET_P50_SECONDS = 1;
  private static final double TARGET_P99_SECONDS = 2;
  private static final double TARGET_RESTART_SPEEDUP = 3;
  private static final int KILLS = 30;

  private static final String PUBLISHED = "jetcd, failover";
  private static final int PUBLISHED_KILLS = 4;

  /// How long writes run to warm up the servers before the first measurement. The election code is
  /// not warmed up, because it would not be warm in production either.
  private static final Duration FIRST_WARM_UP = Duration.ofSeconds(20);

  /// The warm-up time before each kill, for the server that has just been restarted.
  private static final Duration WARM_UP = Duration.ofSeconds(5);

  private static final int WARM_UP_IN_FLIGHT = 16;

  /// The number of restarts for each state of the page cache, cold and warm.
  private static final int RESTARTS = 5;

  /// How long writes run before all servers are killed.
  private static final Duration BEFORE_RESTART = Duration.ofMillis(500);

  /// How long writes run before a leader is killed, so that the restarted server can catch up.
  private static final Duration SETTLING = Duration.ofMillis(1_500);

  private static final int LOG_VALUE_BYTES = 16 << 10;
  private static final int LOG_WRITES = (1 << 30) / LOG_VALUE_BYTES;

  /// The number of keys used to fill the log. They hold only 16 MiB, so log replay dominates the
  /// restart.
  private static final int LOG_KEYS = 1_000;

  private static final Duration EVICT_MAX = Duration.ofSeconds(60);

  /// Measures failover and restart times, and returns the result rows.
  ///
  /// @param contenders our store, followed by etcd
  List<Row> rows(List<KvContender> contenders) throws InterruptedException {
    List<Row> rows = new ArrayList<>();
    progress.accept("failover, " + KILLS + " times");
    List<Samples> seconds = measureAlternately(contenders, KILLS, KvFailures::killLeader);
    rows.add(failover("p50", TARGET_P50_SECONDS, seconds, Statistic.MEDIAN));
    rows.add(failover("p99", TARGET_P99_SECONDS, seconds, Statistic.P99));
    for (KvContender each : contenders) {
      progress.accept("writing 1 GiB of log: " + each.kind().title());
      each.attempt(() -> fill(each.system()));
    }
    progress.accept("restart, " + RESTARTS + " times with a cold page cache");
    rows.add(
        restart(
            "cold",
            measureAlternately(contenders, RESTARTS, each -> restart(each.system(), true))));
    progress.accept("restart, " + RESTARTS + " times with a warm page cache");
    rows.add(
        restart(
            "warm",
            measureAlternately(contenders, RESTARTS, each -> restart(each.system(), false))));
    return rows;
  }

  /// Measures the failover time that a jetcd client sees, for the published benchmarks. Returns a
  /// row for each store and a row for the ratio of their times.
  ///
  /// @param contenders our store, followed by etcd
  List<Row> published(List<KvContender> contenders, Extent extent) throws InterruptedException {
    progress.accept(PUBLISHED + ": warming up");
    for (KvContender each : contenders) {
      each.attempt(() -> warmUp(each, extent.time(FIRST_WARM_UP)));
    }
    progress.accept(PUBLISHED);
    Failure kill =
        each -> {
          warmUp(each, extent.time(WARM_UP));
          return killLeader(each);
        };
    List<Samples> seconds = measureAlternately(contenders, extent.rounds(PUBLISHED_KILLS), kill);
    List<Row> rows = new ArrayList<>();
    for (int i = 0; i < contenders.size(); i++) {
      KvContender each = contenders.get(i);
      Figure figure = Figure.atMost(PUBLISHED + ": " + each.title(), "s", Figure.NONE);
      rows.add(Row.of(figure, seconds.get(i)).with("version", each.version()));
    }
    String name = Ratio.name(contenders.getLast().title(), PUBLISHED);
    Figure ratio = Figure.atMost(name, Ratio.UNIT, Figure.NONE);
    rows.add(Ratio.row(ratio, seconds.getFirst(), seconds.getLast()));
    return rows;
  }

  /// Restarts any killed server, and writes for the given time. Errors are ignored, because writes
  /// may fail while the client reconnects.
  private static void warmUp(KvContender contender, Duration time)
      throws TestbedFailed, InterruptedException {
    contender.system().start();
    var _ = contender.failoverLoader().write(WARM_UP_IN_FLIGHT, time);
  }

  @FunctionalInterface
  private interface Failure {
    /// Causes the failure.
    ///
    /// @return the seconds until writes resumed
    double seconds(KvContender contender) throws TestbedFailed, InterruptedException;
  }

  private static List<Samples> measureAlternately(
      List<KvContender> contenders, int times, Failure failure) throws InterruptedException {
    List<List<Double>> seconds = new ArrayList<>();
    contenders.forEach(_ -> seconds.add(new ArrayList<>()));
    for (int round = 0; round < times; round++) {
      for (KvContender contender : Rounds.order(contenders, round)) {
        List<Double> contenderSeconds = seconds.get(contenders.indexOf(contender));
        contender.attempt(() -> contenderSeconds.add(failure.seconds(contender)));
      }
    }
    List<Samples> samples = new ArrayList<>();
    for (int i = 0; i < contenders.size(); i++) {
      samples.add(new Samples(seconds.get(i), contenders.get(i).error()));
    }
    return samples;
  }

  /// Builds the row that compares the failover times.
  ///
  /// @param seconds the samples of our store, followed by those of etcd
  private static Row failover(
      String percentile, double target, List<Samples> seconds, Statistic statistic) {
    Samples etcd = seconds.getLast();
    return Row.of(
        Figure.atMost("writes go on after kill -9 of the leader, " + percentile, "s", target),
        seconds.getFirst(),
        statistic,
        "etcd",
        etcd.isEmpty() ? null : statistic.of(etcd));
  }

  /// Restarts any previously killed server, kills the current leader, and returns the seconds until
  /// writes resume.
  private static double killLeader(KvContender contender)
      throws TestbedFailed, InterruptedException {
    KvSystem system = contender.system();
    system.start();
    KvLoader loader = contender.failoverLoader();
    loader.beginFailover();
    Thread.sleep(SETTLING);
    int leader = system.leader();
    long killedAtNanos = System.nanoTime();
    system.kill(leader);
    return loader.endFailover(killedAtNanos).toNanos() / 1e9;
  }

  private static Row restart(String cache, List<Samples> seconds) {
    Samples ours = seconds.getFirst();
    Samples etcd = seconds.getLast();
    Samples ratios = Samples.ratios(etcd.taken(), ours.taken());
    @Nullable String comparisonError =
        ratios.isEmpty() ? "no restart could be compared with etcd" : null;
    Row row =
        Row.of(
            Figure.atLeast(
                "restart with 1 GiB of log, faster than etcd, " + cache,
                "×",
                TARGET_RESTART_SPEEDUP),
            ratios.withErrors(ours.error(), etcd.error(), comparisonError));
    return ratios.isEmpty()
        ? row
        : row.with("oursSeconds", ours.median()).with("etcdSeconds", etcd.median());
  }

  private static void fill(KvSystem system) throws TestbedFailed, InterruptedException {
    system.start();
    try (KvLoader loader = system.loader()) {
      loader.fill(LOG_WRITES, LOG_KEYS, LOG_VALUE_BYTES).requireAll();
    }
  }

  /// Kills and restarts all servers, and returns the seconds from their launch until a write
  /// succeeds.
  ///
  /// @param cold whether to evict their files from the page cache first
  static double restart(KvSystem system, boolean cold) throws TestbedFailed, InterruptedException {
    try (KvLoader loader = system.failoverLoader()) {
      loader.beginFailover();
      Thread.sleep(BEFORE_RESTART);
      system.close();
      if (cold) {
        evict(system.place().home());
      }
      long startNanos = System.nanoTime();
      system.start();
      return loader.endFailover(startNanos).toNanos() / 1e9;
    }
  }

  /// Evicts the files from the page cache one by one, which needs no privileges.
  private static void evict(Path directory) throws TestbedFailed {
    String script = "sync; for f; do dd if=\"$f\" iflag=nocache count=0; done";
    List<String> command = new ArrayList<>(List.of("sh", "-c", script, "sh"));
    try (Stream<Path> files = Files.walk(directory)) {
      files.filter(Files::isRegularFile).map(Path::toString).forEach(command::add);
    } catch (IOException e) {
      throw new TestbedFailed("the page cache cannot be emptied: " + e.getMessage(), e);
    }
    var _ = Child.run(EVICT_MAX, command);
  }
}
