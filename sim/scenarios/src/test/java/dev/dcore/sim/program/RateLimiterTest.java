package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Dcore;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.RateLimiter;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.coordination.limiter.LimiterFeature;
import dev.dcore.node.internal.coordination.limiter.Limiters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(InSimulator.class)
final class RateLimiterTest {
  /// A rate at which no permit returns during a test.
  private static final double RARELY = 0.001;

  private static Dcore program(boolean client) throws Exception {
    Node node = LocalCluster.start(1, member -> member.admin()).node(1);
    return client ? DcoreClient.connect(node.dataDirectory()) : node;
  }

  private static <T> FutureTask<T> start(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.startVirtualThread(task);
    return task;
  }

  /// Calls until the time is up, and counts the successes.
  private static int count(int seconds, Duration pause, Callable<Boolean> call) throws Exception {
    long untilNanos = Simulated.nanos() + Duration.ofSeconds(seconds).toNanos();
    int successes = 0;
    while (Simulated.nanos() < untilNanos) {
      successes += call.call() ? 1 : 0;
      Thread.sleep(pause);
    }
    return successes;
  }

  /// Returns the position of a new entry in the log.
  private static long position(Dcore dcore) throws Exception {
    dcore.keyValues().put("mark", "");
    return dcore
        .keyValues()
        .bytes()
        .get(new byte[] {'m', 'a', 'r', 'k'})
        .get()
        .orElseThrow()
        .revision();
  }

  private static void assertBetween(long min, long max, long actual) {
    assertTrue(min <= actual && actual <= max, actual + " is not from " + min + " to " + max);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void concurrentCallersGetExactlyTheBurstWithFewWrites(boolean client) throws Exception {
    Dcore dcore = program(client);
    long before = position(dcore);
    List<FutureTask<Boolean>> calls = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      calls.add(start(() -> dcore.rateLimiter("a", RARELY, 60).tryAcquire()));
    }
    int granted = 0;
    for (FutureTask<Boolean> call : calls) {
      granted += call.get() ? 1 : 0;
    }
    assertEquals(60, granted);
    assertBetween(2, 10, position(dcore) - before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void competingProgramsShareALowRateWithoutWaste(boolean waits) throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    long before = position(cluster.node(1));
    List<FutureTask<Integer>> counts = new ArrayList<>();
    for (Node node : cluster.nodes()) {
      RateLimiter limiter = node.rateLimiter("a", 5, 1);
      Duration wait = Duration.ofSeconds(waits ? 1 : 0);
      counts.add(start(() -> count(30, Duration.ofMillis(2), () -> limiter.acquire(wait))));
    }
    int total = 0;
    for (FutureTask<Integer> count : counts) {
      assertBetween(20, 100, count.get());
      total += count.get();
    }
    assertBetween(140, 156, total);
    assertBetween(total, 4L * total, position(cluster.node(1)) - before);
  }

  @Test
  void aCallerThatKeepsToTheRateIsNeverRefused() throws Exception {
    RateLimiter limiter = program(false).rateLimiter("a", 5, 1);
    assertEquals(0, count(10, Duration.ofMillis(200), () -> !limiter.tryAcquire()));
  }

  @Test
  void oneBusyThreadNeedsFewWrites() throws Exception {
    Dcore dcore = program(false);
    RateLimiter limiter = dcore.rateLimiter("a", 1e6, 1_000_000);
    long before = position(dcore);
    for (int i = 0; i < 50_000; i++) {
      assertTrue(limiter.tryAcquire());
    }
    assertBetween(2, 500, position(dcore) - before);
  }

  @Test
  void refusalsWriteNothingAndNoticeARaisedRate() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    Node node = cluster.node(1);
    RateLimiter limiter = node.rateLimiter("a", RARELY, 1);
    assertTrue(limiter.tryAcquire());
    long before = position(node);
    assertEquals(0, count(10, Duration.ofMillis(5), limiter::tryAcquire));
    assertEquals(
        0, count(5, Duration.ofMillis(5), () -> node.keyValues().transact(limiter::tryAcquireIn)));
    assertBetween(1, 2, position(node) - before);

    FutureTask<Boolean> waiter = start(() -> limiter.acquire(Duration.ofSeconds(2)));
    cluster.node(2).rateLimiter("a", RARELY, 1).setRate(100, 1);
    assertTrue(waiter.get());
  }

  @Test
  void aWaitLastsItsTimeAndAnInterruptedWaiterPassesOnItsTurn() throws Exception {
    RateLimiter limiter = program(false).rateLimiter("a", 0.2, 1);
    assertTrue(limiter.tryAcquire());
    FutureTask<Boolean> first = start(() -> limiter.acquire(Duration.ofDays(1)));
    long startNanos = Simulated.nanos();
    assertFalse(limiter.acquire(Duration.ofMillis(1_500)));
    assertBetween(1_500, 1_600, (Simulated.nanos() - startNanos) / 1_000_000);
    FutureTask<Boolean> second = start(() -> limiter.acquire(Duration.ofSeconds(4)));
    Thread.sleep(100);
    first.cancel(true);
    assertTrue(second.get());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyACommitTakesItsPermits(boolean client) throws Exception {
    Dcore dcore = program(client);
    RateLimiter limiter = dcore.rateLimiter("a", RARELY, 2);
    assertThrows(
        ArithmeticException.class,
        () ->
            dcore
                .keyValues()
                .transact(
                    tx -> {
                      assertTrue(limiter.tryAcquireIn(tx));
                      throw new ArithmeticException("fails on purpose");
                    }));
    assertEquals(
        List.of(true, true, false),
        dcore
            .keyValues()
            .transact(
                tx ->
                    List.of(
                        limiter.tryAcquireIn(tx),
                        limiter.tryAcquireIn(tx),
                        limiter.tryAcquireIn(tx))));
    assertFalse(limiter.tryAcquire());
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 30})
  void transactionsRunAgainOnlyIfPermitsRunOut(int burst) throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    AtomicInteger attempts = new AtomicInteger();
    List<FutureTask<Boolean>> calls = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      Node node = cluster.node(1 + i % 3);
      String key = "order/" + i;
      calls.add(
          start(
              () ->
                  node.keyValues()
                      .transact(
                          tx -> {
                            attempts.incrementAndGet();
                            boolean permitted =
                                node.rateLimiter("a", RARELY, burst).tryAcquireIn(tx);
                            if (permitted) {
                              tx.put(key, "");
                            }
                            return permitted;
                          })));
    }
    int granted = 0;
    for (FutureTask<Boolean> call : calls) {
      granted += call.get() ? 1 : 0;
    }
    assertEquals(burst, granted);
    assertEquals(burst, cluster.node(1).keyValues().list("order/").size());
    assertEquals(burst == 30, attempts.get() == 30);
  }

  /// The bucket refills during each attempt, so every attempt sees a permit.
  @Test
  void slowTransactionsAreRefusedInsteadOfConflictingUntilTheirTimeout() throws Exception {
    Dcore dcore = program(false);
    RateLimiter limiter = dcore.rateLimiter("a", 2, 2);
    List<FutureTask<Boolean>> calls = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      calls.add(
          start(
              () ->
                  dcore
                      .keyValues()
                      .transact(
                          tx -> {
                            Thread.sleep(1_000);
                            boolean permitted = limiter.tryAcquireIn(tx);
                            Thread.sleep(1_000);
                            return permitted;
                          })));
    }
    int granted = 0;
    for (FutureTask<Boolean> call : calls) {
      granted += call.get() ? 1 : 0;
    }
    assertBetween(2, 6, granted);
  }

  @Test
  void aCallerIsNotFailedByTheTimeoutOfAnEarlierRequest() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    RateLimiter limiter = cluster.node(1).rateLimiter("a", RARELY, 9);
    cluster.cutOff(1);
    FutureTask<GroupFailed> first =
        start(() -> assertThrows(GroupFailed.class, limiter::tryAcquire));
    Thread.sleep(1_000);
    FutureTask<Boolean> second = start(limiter::tryAcquire);
    var _ = first.get();
    cluster.heal();
    assertTrue(second.get());
  }

  @Test
  void aProgramThatIsCutOffGetsNoPermit() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    RateLimiter limiter = cluster.node(1).rateLimiter("a", 1e6, 1_000_000);
    for (int i = 0; i < 1_000; i++) {
      assertTrue(limiter.tryAcquire());
    }
    cluster.cutOff(1);
    Thread.sleep(100);
    assertThrows(GroupFailed.class, limiter::tryAcquire);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closingEndsAWait(boolean client) throws Exception {
    Dcore dcore = program(client);
    RateLimiter limiter = dcore.rateLimiter("a", RARELY, 1);
    assertTrue(limiter.tryAcquire());
    var waiter =
        start(
            () ->
                assertThrows(
                    IllegalStateException.class, () -> limiter.acquire(Duration.ofDays(1))));
    Thread.sleep(10);
    dcore.close();
    var _ = waiter.get();
    assertThrows(IllegalStateException.class, limiter::tryAcquire);
  }

  @Test
  void aProgramForgetsIdleLimiters() throws Exception {
    MemberNode node = (MemberNode) program(false);
    Limiters limiters =
        node.features().stream()
            .flatMap(
                each ->
                    each instanceof LimiterFeature it ? Stream.of(it.limiters()) : Stream.empty())
            .findAny()
            .orElseThrow();
    for (int i = 0; i < 50; i++) {
      assertTrue(node.rateLimiter("customer/" + i, 5, 5).tryAcquire());
    }
    assertEquals(50, limiters.size());
    Thread.sleep(5_000);
    assertEquals(0, limiters.size());
  }

  @Test
  void invalidArgumentsAreRejected() throws Exception {
    Dcore dcore = program(false);
    assertThrows(IllegalArgumentException.class, () -> dcore.rateLimiter("", 1, 1));
    assertThrows(IllegalArgumentException.class, () -> dcore.rateLimiter("a", 0, 0));
    RateLimiter limiter = dcore.rateLimiter("a", 1, 1);
    assertThrows(IllegalArgumentException.class, () -> limiter.setRate(1, 0));
    assertThrows(IllegalArgumentException.class, () -> limiter.acquire(Duration.ofSeconds(-1)));
  }
}
