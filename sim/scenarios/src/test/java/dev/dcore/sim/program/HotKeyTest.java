package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Dcore;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.RateLimiter;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions on one key whose commits are in flight together. Times are simulated.
@Tag("slow")
@ExtendWith(InSimulator.class)
final class HotKeyTest {
  private static final int CALLERS = 16;

  private interface Call {
    void run(int caller) throws Exception;
  }

  private static int increment(TextTransaction tx, String key) throws Exception {
    int sum = Integer.parseInt(tx.get(key).orElse("0")) + 1;
    tx.put(key, "" + sum);
    return sum;
  }

  /// Starts callers that repeat a call. The result counts the calls.
  private static FutureTask<Integer> repeat(Duration time, Call call) {
    return repeat(CALLERS, time, call);
  }

  private static FutureTask<Integer> repeat(int count, Duration time, Call call) {
    long untilNanos = Simulated.nanos() + time.toNanos();
    AtomicInteger calls = new AtomicInteger();
    List<FutureTask<?>> callers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int caller = i;
      callers.add(
          new FutureTask<>(
              () -> {
                for (; Simulated.nanos() < untilNanos; calls.incrementAndGet()) {
                  call.run(caller);
                }
                return null;
              }));
    }
    callers.forEach(Thread::startVirtualThread);
    FutureTask<Integer> all =
        new FutureTask<>(
            () -> {
              for (FutureTask<?> each : callers) {
                each.get();
              }
              return calls.get();
            });
    Thread.startVirtualThread(all);
    return all;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commitsOnOneKeyShareTheirSyncs(boolean client) throws Exception {
    Node node = LocalCluster.start(3, member -> member.admin()).node(1);
    Dcore dcore = client ? DcoreClient.connect(node.dataDirectory()) : node;
    TextKeyValues store = dcore.keyValues();
    Duration time = Duration.ofMillis(500);
    store.put("ready", "");

    int apart = repeat(time, caller -> store.transact(tx -> increment(tx, "" + caller))).get();
    int together = repeat(time, _ -> store.transact(tx -> increment(tx, "hot"))).get();

    assertEquals("" + together, store.get("hot").orElseThrow());
    assertTrue(together > apart / 2, together + " on one key, and " + apart + " on a key each");
  }

  /// The entry that belongs to a head in flight is not visible yet.
  @Test
  void aTransactionThatReadsItsPredecessorsOtherKeysNeedsFewAttempts() throws Exception {
    TextKeyValues store = LocalCluster.start(3).node(1).keyValues();
    store.put("head", "0");
    store.put("entry/0", "");
    Call call =
        caller -> {
          AtomicInteger attempts = new AtomicInteger();
          store.transact(
              tx -> {
                attempts.incrementAndGet();
                int head = increment(tx, "head");
                tx.put("entry/" + head, caller > 0 ? "" : tx.get("entry/" + (head - 1)).get());
                return null;
              });
          assertTrue(attempts.get() <= 6, () -> attempts + " attempts");
        };
    assertTrue(repeat(Duration.ofSeconds(1), call).get() > CALLERS);
  }

  /// No committed value is negative, so no caller may be refused for reading one.
  @Test
  void aRefusalNeverRestsOnAValueThatDidNotCommit() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    TextKeyValues store = cluster.node(1).keyValues();
    AtomicInteger guesses = new AtomicInteger();
    Call call =
        caller -> {
          AtomicInteger attempts = new AtomicInteger();
          store.transact(
              tx -> {
                if (increment(tx, "hot") < 0) {
                  guesses.incrementAndGet();
                  throw new GroupFailed(ErrorCode.INVALID_ARGUMENT, "the sum is negative");
                }
                if (caller == 0 && attempts.incrementAndGet() == 2) {
                  // This attempt is bound to conflict.
                  tx.put("hot", "-9");
                  String read = tx.get("other").orElse("");
                  cluster.node(2).keyValues().put("other", read + "+");
                }
                return null;
              });
        };
    assertTrue(repeat(Duration.ofSeconds(1), call).get() > CALLERS);
    assertTrue(guesses.get() > 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 200})
  void competingProgramsEachGetAShare(int syncMillis) throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    Duration time = Duration.ofSeconds(3 + syncMillis / 2);
    for (Node node : syncMillis == 0 ? List.<Node>of() : cluster.nodes()) {
      cluster.begin("disk " + node.name() + " --slow " + syncMillis + "ms");
    }
    List<FutureTask<Integer>> programs = new ArrayList<>();
    for (Node node : cluster.nodes()) {
      TextKeyValues store = node.keyValues();
      programs.add(repeat(time, _ -> store.transact(tx -> increment(tx, "hot"))));
    }
    List<Integer> shares = new ArrayList<>();
    for (FutureTask<Integer> program : programs) {
      shares.add(program.get());
    }

    int total = shares.stream().mapToInt(Integer::intValue).sum();
    assertEquals("" + total, cluster.node(1).keyValues().get("hot").orElseThrow());
    assertTrue(shares.stream().allMatch(share -> share > total / 6), shares::toString);
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1, 2, 0, false",
    "1, 2, 1, 0, false",
    "1, 1, 2, 200, false",
    "1, 2, 1, 200, false",
    "2, 1, 2, 0, false",
    "1, 1, 2, 0, true"
  })
  void aLoneWriterAndABusyProgramBothMakeProgress(
      int writers, int loneNode, int busyNode, int syncMillis, boolean lists) throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    Duration time = Duration.ofSeconds(3 + syncMillis / 4);
    for (Node node : syncMillis == 0 ? List.<Node>of() : cluster.nodes()) {
      cluster.begin("disk " + node.name() + " --slow " + syncMillis + "ms");
    }
    cluster.node(1).keyValues().put("hot", "0");
    TextKeyValues loneStore = cluster.node(loneNode).keyValues();
    TextKeyValues busyStore = cluster.node(busyNode).keyValues();

    var lone =
        repeat(
            writers,
            time,
            _ ->
                loneStore.transact(
                    tx -> (lists ? tx.list("hot").size() : 0) + increment(tx, "hot")));
    var busy = repeat(time, _ -> busyStore.transact(tx -> increment(tx, "hot")));

    // Each caller's last call would succeed even if the other program starved it.
    assertTrue(lone.get() > 3 && busy.get() > 3 * CALLERS, lone.get() + " and " + busy.get());
  }

  /// A commit that loses the last permit fails although its keys are unchanged.
  @Test
  void nothingBuildsOnACommitThatFails() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    TextKeyValues store = cluster.node(1).keyValues();
    RateLimiter own = cluster.node(1).rateLimiter("a", 200, 1);
    RateLimiter rival = cluster.node(2).rateLimiter("a", 200, 1);
    Duration time = Duration.ofSeconds(1);
    Set<Integer> sums = ConcurrentHashMap.newKeySet();

    var rivals = repeat(time, _ -> rival.acquire(time));
    int calls =
        repeat(
                time,
                caller ->
                    sums.add(
                        store.transact(
                            tx -> {
                              boolean _ = caller == 0 && own.tryAcquireIn(tx);
                              return increment(tx, "hot");
                            })))
            .get();

    assertTrue(rivals.get() > 0);
    assertEquals(IntStream.rangeClosed(1, calls).boxed().toList(), sums.stream().sorted().toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void noSumIsReturnedTwiceWhileANodeIsCutOff(int victim) throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    Set<Integer> sums = ConcurrentHashMap.newKeySet();
    AtomicInteger unknown = new AtomicInteger();
    List<FutureTask<Integer>> programs = new ArrayList<>();
    for (Node node : cluster.nodes()) {
      Call call =
          _ -> {
            try {
              assertTrue(sums.add(node.keyValues().transact(tx -> increment(tx, "hot"))));
            } catch (GroupFailed e) {
              unknown.addAndGet(e.code() == ErrorCode.INDETERMINATE ? 1 : 0);
            }
          };
      programs.add(repeat(Duration.ofSeconds(3), call));
    }
    Thread.sleep(300);
    cluster.cutOff(victim);
    int before = sums.size();
    Thread.sleep(2_000);
    cluster.heal();
    for (FutureTask<Integer> program : programs) {
      program.get();
    }

    assertTrue(sums.size() > before + 3 * CALLERS);
    int total = Integer.parseInt(cluster.node(1).keyValues().get("hot").orElseThrow());
    assertTrue(sums.size() <= total && total <= sums.size() + unknown.get(), "total " + total);
  }
}
