package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Ratio;
import dev.dcore.bench.figures.Rounds;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Measures how soon writes resume after the leader is killed, in our store and in etcd.
record KvFailures(Consumer<String> progress) {

  private static final String PUBLISHED = "jetcd, failover";
  private static final int PUBLISHED_KILLS = 4;

  /// How long writes run to warm up the servers before the first measurement. The election code is
  /// not warmed up, because it would not be warm in production either.
  private static final Duration FIRST_WARM_UP = Duration.ofSeconds(20);

  /// The warm-up time before each kill, for the server that has just been restarted.
  private static final Duration WARM_UP = Duration.ofSeconds(5);

  private static final int WARM_UP_IN_FLIGHT = 16;

  /// How long writes run before a leader is killed, so that the restarted server can catch up.
  private static final Duration SETTLING = Duration.ofMillis(1_500);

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
      Figure figure = new Figure(PUBLISHED + ": " + each.title(), "s");
      rows.add(Row.of(figure, seconds.get(i)).with("version", each.version()));
    }
    String name = Ratio.name(contenders.getLast().title(), PUBLISHED);
    Figure ratio = new Figure(name, Ratio.UNIT);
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
}
