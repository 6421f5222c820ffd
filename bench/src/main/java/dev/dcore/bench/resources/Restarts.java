package dev.dcore.bench.resources;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.kv.DcoreClient;
import dev.dcore.bench.kv.KvKind;
import dev.dcore.bench.kv.KvPlace;
import dev.dcore.bench.kv.KvSystem;
import dev.dcore.bench.process.Dcore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// Measures failed requests and handover times while five member processes are replaced one by one.
/// Each resource is owned by one member at a time, and is handed over to another when its owner
/// stops. Every resource gets a steady stream of requests throughout.
final class Restarts {
  private static final int MEMBERS = 5;
  private static final int RESOURCES = 20;
  private static final int WARM_MOVES = 200;
  private static final String WARM_UP_RESOURCE = "wanderer";
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration REQUEST_INTERVAL = Duration.ofMillis(25);
  private static final Duration SETTLE_TIME = Duration.ofSeconds(3);
  private static final double P50_MILLIS_MAX = 100;
  private static final double P99_MILLIS_MAX = 1_000;
  private static final double NANOS_PER_MILLI = 1e6;

  private final AtomicBoolean finished = new AtomicBoolean();
  private final AtomicInteger failures = new AtomicInteger();
  private final List<Double> handovers = new ArrayList<>();

  /// For each handover, the milliseconds between the old owner's last reply and the new owner's
  /// first reply.
  private final List<Double> gaps = new ArrayList<>();

  private final AtomicInteger movesMax = new AtomicInteger();

  private Restarts() {}

  static List<Row> rows(Dcore dcore) throws InterruptedException {
    Restarts restarts = new Restarts();
    Samples error = Samples.of(0);
    try {
      restarts.run(dcore);
    } catch (TestbedFailed e) {
      error = Samples.failed(e);
    }
    boolean failed = error.error() != null;
    Samples handovers = failed ? error : toSamples(restarts.handovers);
    return List.of(
        Row.of(
            Figure.atMost("requests that failed while five nodes were replaced", "requests", 0),
            failed ? error : Samples.of(restarts.failures.get())),
        Row.of(
            Figure.atMost("the most moves of one resource", "moves", 1),
            failed ? error : Samples.of(restarts.movesMax.get())),
        Row.of(Figure.atMost("handover, p50", "ms", P50_MILLIS_MAX), handovers),
        Row.of(
            Figure.atMost("handover, p99", "ms", P99_MILLIS_MAX),
            handovers.isEmpty() ? handovers : Samples.of(p99(handovers.sorted()))),
        Row.of(
            Figure.atMost("between two answers to a client, p50", "ms", Figure.NONE),
            failed ? error : toSamples(restarts.gaps)));
  }

  private static Samples toSamples(List<Double> times) {
    return new Samples(times, times.isEmpty() ? "no handover was observed" : null);
  }

  private static double p99(List<Double> sorted) {
    return sorted.get((int) Math.ceil(sorted.size() * 0.99) - 1);
  }

  private void run(Dcore dcore) throws TestbedFailed, InterruptedException {
    KvPlace place = new KvPlace(dcore, KvKind.DCORE);
    Deque<Child> members = new ArrayDeque<>();
    try (KvSystem servers = new KvSystem(place)) {
      servers.start();
      List<String> connectionDetails = servers.connectionDetails();
      try (Node node = DcoreClient.node(connectionDetails, NodeBuilder::voters);
          ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
        String cache = buildStartupCache(dcore, connectionDetails, node);
        for (int i = 0; i < MEMBERS; i++) {
          members.add(startMember(dcore, connectionDetails, i, cache));
        }
        warmUp(node, members);
        for (int i = 0; i < RESOURCES; i++) {
          var _ = node.resources().create("unit-" + i, ResourceSpec.of(Member.TYPE));
        }
        for (int i = 0; i < RESOURCES; i++) {
          String name = "unit-" + i;
          clients.execute(() -> sendRequests(node, name));
        }
        Thread.sleep(SETTLE_TIME);
        for (int i = 0; i < MEMBERS; i++) {
          members.add(startMember(dcore, connectionDetails, MEMBERS + i, cache));
          Thread.sleep(SETTLE_TIME); // Lets the new member become known and warm up.
          try (Child old = members.remove()) {
            String _ = old.ask("close", LIMIT);
          }
        }
        Thread.sleep(SETTLE_TIME);
        finished.set(true);
      } catch (NodeFailed | KvStoreFailed e) {
        throw new TestbedFailed(String.valueOf(e.getMessage()), e);
      } finally {
        finished.set(true);
      }
    } finally {
      members.forEach(Child::close);
    }
  }

  /// Builds a JVM startup cache for the members, as a production deployment might. The JVM records
  /// the cache during a training run, in which a member acquires resources and hands them over.
  ///
  /// @return the JVM flag that uses the cache
  private static String buildStartupCache(Dcore dcore, List<String> connectionDetails, Node node)
      throws TestbedFailed, KvStoreFailed, InterruptedException {
    Path cache = dcore.scratch().resolve("member.aot");
    try (Child first =
            startMember(dcore, connectionDetails, 2 * MEMBERS, "-XX:AOTCacheOutput=" + cache);
        Child _ = startMember(dcore, connectionDetails, 2 * MEMBERS + 1, "-Xshare:auto")) {
      for (int i = 0; i < MEMBERS; i++) {
        var _ = node.resources().create("rehearsal-" + i, ResourceSpec.of(Member.TYPE));
      }
      long began = System.nanoTime();
      while (System.nanoTime() - began < SETTLE_TIME.toNanos()) {
        for (int i = 0; i < MEMBERS; i++) {
          var _ =
              node.resources().request("rehearsal-" + i, "who", Member.Owner.class, TIMEOUT).join();
        }
      }
      CountDownLatch ended = new CountDownLatch(1);
      first.whenEnded(ended::countDown);
      // This request makes the member exit, at which point its JVM writes the cache.
      String _ = first.ask("exit", LIMIT);
      ended.await();
      for (int i = 0; i < MEMBERS; i++) {
        node.resources().delete("rehearsal-" + i);
      }
    }
    return "-XX:AOTCache=" + cache;
  }

  /// Warms up the JVMs by moving one resource among the members many times. A production cluster
  /// would also be warm by the time its nodes are replaced.
  private static void warmUp(Node node, Deque<Child> members)
      throws TestbedFailed, KvStoreFailed, InterruptedException {
    List<String> names = new ArrayList<>();
    for (Child member : members) {
      names.add(member.ask("name", LIMIT));
    }
    var _ = node.resources().create(WARM_UP_RESOURCE, ResourceSpec.of(Member.TYPE));
    for (int i = 0; i < WARM_MOVES; i++) {
      var _ = node.resources().move(WARM_UP_RESOURCE, names.get(i % names.size()));
    }
    node.resources().delete(WARM_UP_RESOURCE);
  }

  private static Child startMember(
      Dcore dcore, List<String> connectionDetails, int number, String cache)
      throws TestbedFailed, InterruptedException {
    Child member = Member.start(dcore, connectionDetails, number, cache);
    String _ = member.ask("name", LIMIT);
    return member;
  }

  /// Sends requests to one resource until the run ends, and records each change of owner.
  private void sendRequests(Node node, String name) {
    long previousToken = 0;
    long previousReplyNanos = 0;
    int moves = 0;
    try {
      while (!finished.get()) {
        try {
          Member.Owner answer =
              node.resources().request(name, "who", Member.Owner.class, TIMEOUT).join();
          long now = System.nanoTime();
          long token = answer.token();
          // A different fencing token means a new owner. The token is 0 before the first reply.
          if (previousToken != 0 && token != previousToken) {
            moves++;
            synchronized (handovers) {
              handovers.add(answer.handoverNanos() / NANOS_PER_MILLI);
              gaps.add((now - previousReplyNanos) / NANOS_PER_MILLI);
            }
          }
          previousToken = token;
          previousReplyNanos = now;
        } catch (CompletionException e) {
          if (failures.incrementAndGet() == 1) {
            System.err.println("a request failed: " + e.getCause());
          }
        }
        Thread.sleep(REQUEST_INTERVAL);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    var _ = movesMax.accumulateAndGet(moves, Math::max);
  }
}
