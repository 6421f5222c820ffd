package dev.dcore.bench.redis;

import dev.dcore.bench.figures.Benchmark;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Rounds;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Table;
import dev.dcore.bench.kv.KvKind;
import dev.dcore.bench.kv.KvLoader;
import dev.dcore.bench.kv.KvMeasured;
import dev.dcore.bench.kv.KvPlace;
import dev.dcore.bench.kv.KvSystem;
import dev.dcore.bench.process.Dcore;
import dev.dcore.cli.applications.ApplicationFiles;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// `dcore bench redis`: measures the Redis example on three agents. SET is compared with direct
/// writes to the same agents' replicated store. GET is compared with a real `redis-server`.
public final class Redis {
  private static final String HEAD =
      """
      # The Redis example, measured

      Written by `./dcore bench redis --report DIRECTORY`; do not edit.

      - Three agents run the example as three processes on one host. A write is on the disks of a majority before it is answered, and a read is linearizable.
      - `redis-server` is one process that writes nothing to the disk.
      - The load is `redis-benchmark` with 256 clients, values of 256 bytes and 10,000 keys; for *replicated writes* it is `./dcore bench kv`, on the same agents. All share the CPUs.
      - `bench kv` keeps 256 writes in flight on one connection. `redis-benchmark` keeps one request in flight per connection, unless it pipelines.
      - The benchmark runs in rounds. Each round runs every load once, in a varying order. A reported rate is the median over all rounds. A ratio is computed within each round, and the median of those ratios is reported.
      """;

  private static final Table TABLE = Table.of("figure|value|unit|runs|target|met");

  private static final int ROUNDS = 15;
  private static final int QUICK_ROUNDS = 3;
  private static final Duration TURN = Duration.ofSeconds(3);
  private static final Duration QUICK_TURN = Duration.ofSeconds(1);

  private static final int PUBLISHED_ROUNDS = 3;
  private static final Duration PUBLISHED_TURN = Duration.ofSeconds(2);

  private static final int PIPELINE = 16;
  private static final double SET_RATIO_TARGET = 0.8;
  private static final double GET_RATIO_TARGET = 0.4;

  /// The loads. Each runs once per round.
  private enum Load {
    KV("replicated writes, 256 under way"),
    SET("SET, 256 clients"),
    PIPELINED("SET, 16 clients that pipeline 16"),
    GET("GET, 256 clients"),
    REDIS_GET("GET of redis-server, 256 clients"),
    REDIS_SET("SET of redis-server, 256 clients");

    private final String title;

    Load(String title) {
      this.title = title;
    }

    boolean targetsRedisServer() {
      return this == REDIS_GET || this == REDIS_SET;
    }
  }

  private Redis() {}

  /// Creates the benchmark.
  ///
  /// @param progress receives a short description of each step
  public static Benchmark benchmark(Dcore dcore, Consumer<String> progress) {
    return new Benchmark(
        "redis",
        "redis-bench",
        HEAD,
        TABLE,
        List.of(new Benchmark.Part("load", () -> rows(dcore, progress, ROUNDS, TURN))),
        () -> rows(dcore, progress, QUICK_ROUNDS, QUICK_TURN),
        List.of());
  }

  /// Measures the figures that the documentation publishes. It runs the same loads as the full
  /// benchmark, in fewer rounds.
  public static List<Row> published(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    return rows(dcore, progress, extent.rounds(PUBLISHED_ROUNDS), extent.time(PUBLISHED_TURN));
  }

  private static List<Row> rows(Dcore dcore, Consumer<String> progress, int rounds, Duration turn)
      throws InterruptedException {
    progress.accept("starting three agents with the example, and a redis-server");
    Map<Load, List<Double>> ratesByLoad = new EnumMap<>(Load.class);
    try (KvSystem agents = new KvSystem(place(dcore));
        RedisServer redisServer = RedisServer.start(dcore.scratch())) {
      agents.start();
      try (KvLoader kv = agents.loader()) {
        RedisLoad ours = RedisLoad.ofAgent(agents.home(agents.leader()));
        // Populate the keys, so that GET finds values.
        double _ = redisServer.load().run("set", turn);
        // Rounds with a negative number are the warm-up. They make up about a third of all rounds.
        for (int round = -Math.ceilDiv(rounds, 2); round < rounds; round++) {
          progress.accept(round < 0 ? "warming up" : "round " + (round + 1));
          for (Load load : Rounds.order(List.of(Load.values()), Math.abs(round))) {
            double rate =
                switch (load) {
                  case KV -> {
                    KvMeasured writes = kv.write(RedisLoad.CLIENTS, turn);
                    writes.requireAll();
                    yield writes.perSecond();
                  }
                  case SET -> ours.run("set", turn);
                  case PIPELINED -> ours.run("set", PIPELINE, turn);
                  case GET -> ours.run("get", turn);
                  case REDIS_GET -> redisServer.load().run("get", turn);
                  case REDIS_SET -> redisServer.load().run("set", turn);
                };
            if (round >= 0) {
              ratesByLoad.computeIfAbsent(load, _ -> new ArrayList<>()).add(rate);
            }
          }
        }
      }
      return rows(ratesByLoad, RedisServer.version());
    } catch (TestbedFailed e) {
      return List.of(Row.of(Figure.atLeast(Load.SET.title, "/s", Figure.NONE), Samples.failed(e)));
    }
  }

  /// Returns the setup for a cluster of agents that run the Redis example.
  private static KvPlace place(Dcore dcore) throws TestbedFailed {
    try {
      // Compile the example once here, instead of in each agent.
      Path example =
          ApplicationFiles.keep(
              dcore.root().resolve("examples/redis"),
              dcore.scratch().resolve(ApplicationFiles.FOLDER));
      return new KvPlace(dcore, KvKind.DCORE, List.of(example));
    } catch (CommandFailed e) {
      throw new TestbedFailed(String.valueOf(e.getMessage()), e);
    }
  }

  private static List<Row> rows(Map<Load, List<Double>> ratesByLoad, String redisVersion) {
    List<Row> rows = new ArrayList<>();
    ratesByLoad.forEach(
        (load, rates) ->
            rows.add(
                Row.of(Figure.atLeast(load.title, "/s", Figure.NONE), new Samples(rates))
                    .with("version", load.targetsRedisServer() ? redisVersion : null)));
    rows.add(
        Row.of(
            Figure.atLeast("SET ÷ replicated writes", "×", SET_RATIO_TARGET),
            ratios(ratesByLoad, Load.SET, Load.KV)));
    rows.add(
        Row.of(
            Figure.atLeast("pipelined SET ÷ replicated writes", "×", Figure.NONE),
            ratios(ratesByLoad, Load.PIPELINED, Load.KV)));
    rows.add(
        Row.of(
            Figure.atLeast("GET ÷ GET of redis-server", "×", GET_RATIO_TARGET),
            ratios(ratesByLoad, Load.GET, Load.REDIS_GET)));
    return rows;
  }

  private static Samples ratios(
      Map<Load, List<Double>> ratesByLoad, Load numerator, Load denominator) {
    return Samples.ratios(
        ratesByLoad.getOrDefault(numerator, List.of()),
        ratesByLoad.getOrDefault(denominator, List.of()));
  }
}
