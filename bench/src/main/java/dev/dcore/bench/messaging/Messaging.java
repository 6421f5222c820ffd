package dev.dcore.bench.messaging;

import static dev.dcore.bench.messaging.MessageSystem.ARTERY;
import static dev.dcore.bench.messaging.MessageSystem.ENCRYPTED;
import static dev.dcore.bench.messaging.MessageSystem.GRPC;
import static dev.dcore.bench.messaging.MessageSystem.JGROUPS;
import static dev.dcore.bench.messaging.MessageSystem.NETTY;
import static dev.dcore.bench.messaging.MessageSystem.OURS;
import static dev.dcore.bench.messaging.MessageSystem.RELIABLE;
import static dev.dcore.bench.messaging.MessageSystem.STALLED;
import static dev.dcore.bench.messaging.MessageSystem.TOPIC;

import dev.dcore.bench.figures.Benchmark;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Rounds;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Table;
import dev.dcore.bench.process.Dcore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// `dcore bench messaging`: measures messaging between two local processes, and compares our
/// results with those of other systems.
///
/// A *load* is the number of requests in flight, where 0 stands for one-way messages. A *turn* is
/// one timed measurement of one system. In a *round*, each system gets one turn.
public final class Messaging {
  private static final String HEAD =
      """
      # Messages, measured

      Written by `./dcore bench messaging --report DIRECTORY`; do not edit.

      - Each system has two processes on one host: a sender and a receiver. Messages have 128 bytes. The two processes share the CPUs.
      - A request is sent by a virtual thread that waits for the answer; the row says how many are in flight.
      - Messages without an answer come from one thread, with at most 8,000 sent and not yet handled.
      - *Netty* is plain Netty: one connection, one thread at each end, and requests are answered on virtual threads.
      - *Encrypted* nodes have certificates, and use TLS.
      - *gRPC* uses its defaults, but also answers on virtual threads.
      - *JGroups* uses its stock TCP stack, with the bundler `transfer-queue`, and without `FD_SOCK2` and diagnostics. *Pekko Artery* uses its defaults over TCP, except for a longer outbound queue.
      - The systems take turns, in a varying order. In a round, each has one turn. A result is the median over the rounds, and so is a ratio.
      """;

  private static final Table TABLE =
      Table.of("figure|value|unit|runs|p50Micros=p50, µs|target|met");

  private static final List<String> OMITTED_BY_QUICK =
      List.of("gRPC", "JGroups", "Pekko Artery", "reliable messages", "topics");

  private static final int ROUNDS = 9;
  private static final int QUICK_ROUNDS = 3;
  private static final Duration TURN = Duration.ofSeconds(2);
  private static final Duration QUICK_TURN = Duration.ofSeconds(1);

  /// How long each system runs under each load before it is measured, so that the JIT can compile
  /// it.
  private static final Duration WARM_UP = Duration.ofSeconds(15);

  private static final Duration QUICK_WARM_UP = Duration.ofSeconds(3);

  private static final List<Comparison> REQUESTS =
      List.of(
          Comparison.ofLatencies(OURS, NETTY, 1, 1.3),
          Comparison.ofRates(OURS, NETTY, 64, 0.7),
          Comparison.ofRates(OURS, GRPC, 64, 1.5),
          Comparison.ofRates(ENCRYPTED, OURS, 64, 0.7));

  private static final List<Comparison> MESSAGES =
      List.of(
          Comparison.ofRates(OURS, NETTY, 0, 0.5),
          Comparison.ofRates(OURS, JGROUPS, 0, 1),
          Comparison.ofRates(OURS, ARTERY, 0, 1),
          Comparison.ofRates(RELIABLE, OURS, 0, 0.3),
          Comparison.ofRates(STALLED, TOPIC, 0, 0.95));

  private static final List<Comparison> PUBLISHED =
      List.of(
          Comparison.ofRates(OURS, NETTY, 64, Figure.NONE),
          Comparison.ofRates(OURS, NETTY, 0, Figure.NONE));

  private static final int PUBLISHED_ROUNDS = 3;
  private static final Duration PUBLISHED_TURN = Duration.ofMillis(700);
  private static final Duration PUBLISHED_WARM_UP = Duration.ofSeconds(6);

  private final Dcore dcore;
  private final Consumer<String> progress;

  private Messaging(Dcore dcore, Consumer<String> progress) {
    this.dcore = dcore;
    this.progress = progress;
  }

  /// Creates the benchmark.
  ///
  /// @param progress a callback that receives a short description of each step
  public static Benchmark benchmark(Dcore dcore, Consumer<String> progress) {
    Messaging messaging = new Messaging(dcore, progress);
    return new Benchmark(
        "messaging",
        "messaging-bench",
        HEAD,
        TABLE,
        List.of(
            new Benchmark.Part(
                "requests", () -> messaging.compare(REQUESTS, ROUNDS, TURN, WARM_UP)),
            new Benchmark.Part(
                "messages", () -> messaging.compare(MESSAGES, ROUNDS, TURN, WARM_UP))),
        () -> messaging.compare(quickComparisons(), QUICK_ROUNDS, QUICK_TURN, QUICK_WARM_UP),
        OMITTED_BY_QUICK);
  }

  /// Measures the figures that the documentation publishes: the rates of requests and of one-way
  /// messages, compared with Netty. Each load runs in new processes.
  public static List<Row> published(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    List<Row> rows = new ArrayList<>();
    int rounds = extent.rounds(PUBLISHED_ROUNDS);
    for (Comparison each : PUBLISHED) {
      Path directory = dcore.scratch().resolve("load-" + each.inFlight());
      rows.addAll(
          new Messaging(dcore.in(directory), progress)
              .compare(List.of(each), rounds, PUBLISHED_TURN, extent.time(PUBLISHED_WARM_UP)));
    }
    return rows;
  }

  /// Returns the comparisons for a quick run, which are only those with Netty.
  private static List<Comparison> quickComparisons() {
    return Stream.concat(REQUESTS.stream(), MESSAGES.stream())
        .filter(each -> each.baseline() == NETTY)
        .toList();
  }

  /// Starts and warms up the compared systems, measures them in turns, and returns the results.
  private List<Row> compare(
      List<Comparison> comparisons, int rounds, Duration turn, Duration warmUp)
      throws InterruptedException {
    List<Integer> loads = comparisons.stream().map(Comparison::inFlight).distinct().toList();
    Map<MessageSystem, Pair> pairs = new EnumMap<>(MessageSystem.class);
    try {
      for (MessageSystem system :
          comparisons.stream()
              .flatMap(each -> Stream.of(each.subject(), each.baseline()))
              .distinct()
              .toList()) {
        progress.accept("starting the sender and receiver: " + system.title());
        Pair pair = Pair.start(dcore, system);
        pairs.put(system, pair);
        for (int load : loads) {
          pair.takeTurn(load, warmUp, false);
        }
      }
      List<Row> rows = new ArrayList<>();
      for (int load : loads) {
        progress.accept(Comparison.load(load));
        for (int round = 0; round < rounds; round++) {
          for (Pair pair : Rounds.order(List.copyOf(pairs.values()), round)) {
            pair.takeTurn(load, turn, true);
          }
        }
        pairs.values().forEach(pair -> rows.add(systemRow(pair, load)));
      }
      comparisons.forEach(each -> rows.add(ratio(each, pairs)));
      return rows;
    } finally {
      pairs.values().forEach(Pair::close);
    }
  }

  /// Returns the row with one system's absolute results under the given load.
  private static Row systemRow(Pair pair, int load) {
    String name = Comparison.load(load) + ": " + pair.system().title();
    Samples rates = new Samples(pair.values(load, Pair.Turn::perSecond)).withErrors(pair.error());
    Row row =
        Row.ofTurns(Figure.atLeast(name, "messages/s", Figure.NONE), rates)
            .with("version", pair.version());
    return load == 0 || rates.isEmpty()
        ? row
        : row.with("p50Micros", new Samples(pair.values(load, Pair.Turn::p50Micros)).median());
  }

  /// Returns the median of the per-round ratios.
  private static Row ratio(Comparison comparison, Map<MessageSystem, Pair> pairs) {
    Pair subject = Objects.requireNonNull(pairs.get(comparison.subject()));
    Pair baseline = Objects.requireNonNull(pairs.get(comparison.baseline()));
    ToDoubleFunction<Pair.Turn> metric =
        comparison.latency() ? Pair.Turn::p50Micros : Pair.Turn::perSecond;
    Samples ratios =
        Samples.ratios(
            subject.values(comparison.inFlight(), metric),
            baseline.values(comparison.inFlight(), metric));
    return Row.of(comparison.figure(), ratios.withErrors(subject.error(), baseline.error()));
  }
}
