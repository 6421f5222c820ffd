package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.runtime.TransportKind;
import dev.dcore.node.KeyValues;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Records;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.HotKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(InSimulator.class)
class TextTransactionTest {
  private static final int SEATS = 20;

  /// @return the number of the seat
  private static int sell(TextKeyValues store) throws Exception {
    return store.transact(
        keys -> {
          int sold = Integer.parseInt(keys.get("sold").orElse("0"));
          keys.put("sold", "" + (sold + 1));
          keys.put("seat/" + (sold + 1), "taken");
          if (sold == SEATS) {
            throw new IllegalStateException("all seats are taken");
          }
          return sold + 1;
        });
  }

  @Test
  void noSeatIsSoldTwiceByNodesThatSellAtOnce() throws Exception {
    try (LocalCluster cluster =
            LocalCluster.start(3, node -> node.transport(TransportKind.IN_PROCESS));
        ExecutorService sellers = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Integer>> seats = new ArrayList<>();
      for (int i = 0; i < SEATS; i++) {
        TextKeyValues store = cluster.node(1 + i % 3).keyValues();
        seats.add(sellers.submit(() -> sell(store)));
      }
      int sum = 0;
      for (Future<Integer> seat : seats) {
        sum += seat.get();
      }
      assertEquals(SEATS * (SEATS + 1) / 2, sum);
      for (Node node : cluster.nodes()) {
        assertThrows(IllegalStateException.class, () -> sell(node.keyValues()));
      }
      assertEquals(Optional.of("" + SEATS), cluster.node(1).keyValues().get("sold"));
      assertEquals(SEATS + 1, cluster.node(1).keyValues().list("s").size());
    }
  }

  @Test
  void contendedTransactionsAllCommitWithFewCommands() throws Exception {
    int crowd = 200;
    try (LocalCluster cluster =
            LocalCluster.start(1, node -> node.transport(TransportKind.IN_PROCESS));
        ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
      TextKeyValues store = cluster.node(1).keyValues();
      KeyValues bytes = cluster.node(1).keyValues().bytes();
      long before = bytes.put(new byte[] {0}, new byte[0]).get().revision();
      CountDownLatch allHaveRead = new CountDownLatch(crowd);
      List<Callable<Integer>> calls = new ArrayList<>();
      for (int i = 0; i < crowd; i++) {
        String own = "part/" + i % 3;
        calls.add(
            () ->
                store.transact(
                    keys -> {
                      int _ = increment(keys, own);
                      int total = increment(keys, "total");
                      allHaveRead.countDown();
                      allHaveRead.await();
                      return total;
                    }));
      }

      Set<Integer> totals = new TreeSet<>();
      for (Future<Integer> total : callers.invokeAll(calls)) {
        totals.add(total.get());
      }

      assertEquals(crowd, totals.size());
      assertEquals(crowd, store.list("part/").values().stream().mapToInt(Integer::parseInt).sum());
      long commands = bytes.put(new byte[] {0}, new byte[0]).get().revision() - before;
      // Per caller: one command conflicts, one finds the second hot key, and one succeeds.
      assertTrue(commands <= 3L * crowd, commands + " commands");
    }
  }

  @Test
  void getAllReadsAHundredKeysInAboutOneRoundTrip() throws Exception {
    Node node = LocalCluster.start(1, NodeBuilder::admin).node(1);
    TextKeyValues store = DcoreClient.connect(node.dataDirectory()).keyValues();
    Records<Integer> numbers = store.records("n/", Integer.class);
    Map<String, Integer> stored = new TreeMap<>();
    for (int i = 0; i < 100; i++) {
      numbers.put("" + i, i);
      stored.put("" + i, i);
    }
    Map<String, String> listed = store.list("n/");

    long inTurn =
        nanos(
            store,
            tx -> {
              for (String key : listed.keySet()) {
                assertTrue(tx.get(key).isPresent());
              }
            });
    long texts = nanos(store, tx -> assertEquals(listed, tx.getAll(listed.keySet())));
    long records = nanos(store, tx -> assertEquals(stored, numbers.getAllIn(tx, stored.keySet())));

    assertTrue(Math.max(texts, records) < inTurn / 10, texts + ", " + records + ", " + inTurn);
  }

  private interface Reads {
    void run(TextTransaction tx) throws Exception;
  }

  /// Returns the simulated time of the reads, without that of the commit.
  private static long nanos(TextKeyValues store, Reads reads) throws Exception {
    return store.transact(
        tx -> {
          long startNanos = Simulated.nanos();
          reads.run(tx);
          return Simulated.nanos() - startNanos;
        });
  }

  @Test
  void getAllSeesOwnWritesAndConflictsLikeGet() throws Exception {
    TextKeyValues store = LocalCluster.start(1).node(1).keyValues();
    store.put("changed", "old");
    store.put("deleted", "old");
    List<Map<String, String>> attempts = new ArrayList<>();

    store.transact(
        tx -> {
          tx.put("own", "new");
          tx.delete("deleted");
          attempts.add(tx.getAll(List.of("own", "deleted", "changed", "added", "changed")));
          if (attempts.size() < 3) {
            store.put(attempts.size() == 1 ? "changed" : "added", "new");
          }
          return null;
        });

    assertEquals(
        List.of(
            Map.of("own", "new", "changed", "old"),
            Map.of("own", "new", "changed", "new"),
            Map.of("own", "new", "changed", "new", "added", "new")),
        attempts);
  }

  private static int increment(TextTransaction keys, String key) throws Exception {
    int sum = Integer.parseInt(keys.get(key).orElse("0")) + 1;
    keys.put(key, "" + sum);
    return sum;
  }

  @Test
  void aTransactionDoesNotWaitForATurnThatIsStuck() throws Exception {
    HotKeys hot = new HotKeys(Scheduler.SYSTEM, Duration.ofMillis(1));
    SortedSet<String> keys = new TreeSet<>(List.of("k"));
    try (HotKeys.Turns stuck = hot.new Turns();
        HotKeys.Turns next = hot.new Turns();
        ExecutorService other = Executors.newVirtualThreadPerTaskExecutor()) {
      assertTrue(stuck.await(keys, new TreeMap<>()));
      assertFalse(other.submit(() -> next.await(keys, new TreeMap<>())).get());
    }
    assertEquals(List.of(), hot.among(keys));
  }

  @Test
  void aNestedTransactionWaitsForNoTurnWhileTheOuterOneHasSome() throws Exception {
    HotKeys hot = new HotKeys(Scheduler.SYSTEM, Duration.ofDays(1));
    SortedSet<String> keys = new TreeSet<>(List.of("k"));
    try (HotKeys.Turns outer = hot.new Turns()) {
      assertTrue(outer.await(keys, new TreeMap<>()));
      for (String key : List.of("a", "k")) {
        try (HotKeys.Turns nested = hot.new Turns()) {
          assertFalse(nested.await(new TreeSet<>(List.of(key)), new TreeMap<>()));
        }
      }
    }
    try (HotKeys.Turns later = hot.new Turns()) {
      assertTrue(later.await(keys, new TreeMap<>()));
    }
  }

  @Test
  void nestingIsRefusedOnlyIfTheOuterTransactionCouldNeverCommit() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(1, node -> node.transport(TransportKind.IN_PROCESS))) {
      Node node = cluster.node(1);
      TextKeyValues store = node.keyValues();
      TextKeyValues.Work<Integer, Exception> endless =
          outer -> increment(outer, "a") + node.keyValues().transact(in -> increment(in, "a"));
      var refusal = assertThrows(IllegalStateException.class, () -> store.transact(endless));
      assertTrue(refusal.getMessage().contains("nested transact keeps writing the key \"a\""));

      int _ =
          store.transact(
              outer -> {
                if (outer.get("initialized").isEmpty()) {
                  int _ = store.transact(inner -> increment(inner, "initialized"));
                }
                int _ = store.transact(inner -> increment(inner, "read later"));
                return increment(outer, "read later");
              });
      assertEquals("{a=1, initialized=1, read later=3}", store.list("").toString());
    }
  }

  @Test
  void aTransactionReadsItsOwnWritesAndIsUnusableAfterwards() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(1, node -> node.transport(TransportKind.IN_PROCESS))) {
      TextKeyValues store = cluster.node(1).keyValues();
      store.put("old", "1");
      Optional<String> gone =
          store.transact(
              keys -> {
                keys.put("new", keys.get("old").orElseThrow());
                keys.delete("old");
                assertEquals(Optional.of("1"), keys.get("new"));
                return keys.get("old");
              });
      assertEquals(Optional.empty(), gone);
      assertEquals("{new=1}", store.list("").toString());

      TextTransaction ended = store.transact(keys -> keys);
      assertThrows(IllegalStateException.class, () -> ended.put("new", "2"));
      assertThrows(IllegalStateException.class, () -> ended.delete("new"));
      assertThrows(IllegalStateException.class, () -> ended.get("new"));
    }
  }
}
