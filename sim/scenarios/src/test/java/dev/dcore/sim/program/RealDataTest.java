package dev.dcore.sim.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Codec;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyChange;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Records;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.Watch;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests times to live and listings in transactions, records, and listings that stream.
@ExtendWith(InSimulator.class)
final class RealDataTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  record OldCart(int items) {}

  record Cart(int items, @Nullable String coupon) {}

  record OldBasket(List<OldCart> carts) {}

  record Basket(List<Cart> carts) {}

  record Task(Runnable action) {}

  private static TextKeyValues store(boolean asClient) throws Exception {
    Node node = LocalCluster.start(1, NodeBuilder::admin).node(1);
    return asClient ? DcoreClient.connect(node.dataDirectory()).keyValues() : node.keyValues();
  }

  private static void putFor(TextKeyValues store, String key, Duration ttl) throws Exception {
    store.transact(
        tx -> {
          tx.put(key, "v", ttl);
          return true;
        });
  }

  private static void fill(TextKeyValues store, String prefix, int hundreds) throws Exception {
    for (int i = 0; i < hundreds; i++) {
      int first = i * 100;
      store.transact(
          tx -> {
            for (int key = first; key < first + 100; key++) {
              tx.put(prefix + (10_000 + key), "old");
            }
            return true;
          });
    }
  }

  private static String failure(ErrorCode code, Executable call) {
    GroupFailed failed = assertThrows(GroupFailed.class, call);
    assertEquals(code, failed.code(), failed::getMessage);
    return String.valueOf(failed.getMessage());
  }

  // ---------------------------------------------------------------------------------- time to live

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aKeyExpiresOnTimeAndItsWatchersAreNotified(boolean asClient) throws Exception {
    TextKeyValues store = store(asClient);
    long start = Simulated.nanos();
    putFor(store, "seen/a", MINUTE);

    try (Watch<KeyChange> watch = store.watch("seen/")) {
      assertTrue(watch.poll(MINUTE) instanceof KeyChange.Snapshot(var keys) && keys.size() == 1);
      assertTrue(watch.poll(MINUTE.multipliedBy(2)) instanceof KeyChange.Deleted);
    }

    assertEquals(60, Duration.ofNanos(Simulated.nanos() - start).toSeconds());
  }

  @Test
  void aPutReplacesTheTimeToLiveAndACompareAndSetKeepsIt() throws Exception {
    TextKeyValues store = store(false);
    for (String key : List.of("plain", "longer", "swapped")) {
      putFor(store, key, Duration.ofSeconds(5));
    }

    store.put("plain", "v");
    putFor(store, "longer", MINUTE);
    assertTrue(store.compareAndSet("swapped", "v", "w").set());
    Thread.sleep(Duration.ofSeconds(6));

    assertEquals(Map.of("plain", "v", "longer", "v"), store.list(""));
  }

  @Test
  void anAbortedAttemptLeavesNoTimeToLive() throws Exception {
    TextKeyValues store = store(false);
    store.put("kept", "v");

    store.transact(
        tx -> {
          if (tx.get("flag").isEmpty()) {
            store.put("flag", "set");
            tx.put("kept", "lost", Duration.ofSeconds(1));
          }
          return true;
        });
    Thread.sleep(Duration.ofSeconds(2));

    assertEquals(Optional.of("v"), store.get("kept"));
  }

  @Test
  void aNewLeaderContinuesTheCountdown() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int leader = cluster.leader();
    TextKeyValues store = cluster.node(leader % 3 + 1).keyValues();
    putFor(store, "key", MINUTE);

    Thread.sleep(Duration.ofSeconds(40));
    cluster.kill(leader);
    Thread.sleep(Duration.ofSeconds(19));
    assertEquals(Optional.of("v"), store.get("key"));
    Thread.sleep(Duration.ofSeconds(10));

    assertEquals(Optional.empty(), store.get("key"));
  }

  @Test
  void aTimeToLiveMustBePositiveAndFinite() throws Exception {
    TextKeyValues store = store(false);

    for (Duration ttl : List.of(Duration.ZERO, MINUTE.negated(), Duration.ofDays(1_000_000))) {
      assertThrows(IllegalArgumentException.class, () -> putFor(store, "key", ttl));
    }
  }

  // -------------------------------------------------------------------------------------- listings

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aListingSeesItsTransactionsWritesAndSkipsReservedKeys(boolean asClient) throws Exception {
    TextKeyValues store = store(asClient);
    for (String key : List.of("da", "dcore/own", "dd", "dz", "e")) {
      store.put(key, "old");
    }

    var listed =
        store.transact(
            tx -> {
              tx.delete("dd");
              tx.put("db", "new", MINUTE);
              tx.put("dz", "new");
              tx.put("f", "new");
              return tx.list("d");
            });

    assertEquals(Map.of("da", "old", "db", "new", "dz", "new"), listed);
  }

  @ParameterizedTest
  @ValueSource(strings = {"insert", "delete", "update", "replace", "elsewhere"})
  void aListingConflictsWithEveryChangeUnderItsPrefix(String change) throws Exception {
    TextKeyValues store = store(true);
    store.put("seat/a", "1");
    store.put("seat/b", "1");
    AtomicInteger attempts = new AtomicInteger();

    var listed =
        store.transact(
            tx -> {
              var seats = tx.list("seat/");
              if (attempts.incrementAndGet() == 1) {
                switch (change) {
                  case "insert" -> store.put("seat/c", "1");
                  case "delete" -> store.delete("seat/a");
                  case "update" -> store.put("seat/a", "2");
                  case "replace" -> store.put("seat/0", "" + store.delete("seat/a"));
                  default -> store.put("seat0", "1");
                }
              }
              return seats;
            });

    assertEquals(change.equals("elsewhere") ? 1 : 2, attempts.get());
    assertEquals(store.list("seat/"), listed);
  }

  @Test
  void transactionsThatFillOnePrefixTakeTurns() throws Exception {
    TextKeyValues store = store(false);
    AtomicInteger attempts = new AtomicInteger();
    Callable<Boolean> book =
        () ->
            store.transact(
                tx -> {
                  attempts.incrementAndGet();
                  tx.put("seat/" + tx.list("seat/").size(), "booked");
                  return true;
                });

    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Boolean> each : threads.invokeAll(Collections.nCopies(40, book))) {
        assertTrue(each.get());
      }
    }

    assertEquals(40, store.list("seat/").size());
    assertTrue(attempts.get() <= 3 * 40, attempts::toString);
  }

  @Test
  void aNestedTransactionThatKeepsWritingUnderAListedPrefixIsRefused() throws Exception {
    TextKeyValues store = store(false);

    assertThrows(
        IllegalStateException.class,
        () ->
            store.transact(
                tx -> {
                  putFor(store, "seat/" + tx.list("seat/").size(), MINUTE);
                  return true;
                }));
  }

  @Test
  void aTransactionListsAThousandKeysAndNoMore() throws Exception {
    TextKeyValues store = store(false);
    fill(store, "many/", 10);
    store.put("one", "v");
    for (int i = 0; i < 3; i++) {
      store.put("large/" + i, "x".repeat(400 << 10));
    }

    assertEquals(1_000, store.transact(tx -> tx.list("many/")).size());
    String message =
        failure(
            ErrorCode.LIMIT_EXCEEDED,
            () -> store.transact(tx -> tx.list("many/").size() + tx.list("one").size()));
    failure(ErrorCode.LIMIT_EXCEEDED, () -> store.transact(tx -> tx.list("large/")));

    assertTrue(message.contains("at most 1000 keys and 1 MiB"), message);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void forEachReadsOneSnapshotWhileTheKeysChange(boolean asClient) throws Exception {
    TextKeyValues store = store(asClient);
    fill(store, "k/", 21);
    List<String> values = new ArrayList<>();

    store.forEach(
        "k/",
        (_, value) -> {
          if (values.isEmpty()) {
            var _ = store.bytes().deleteAll("k/".getBytes(UTF_8), 10_000).join();
          }
          values.add(value);
        });

    assertEquals(2_100, values.size());
    assertEquals(Map.of(), store.list("k/"));
  }

  @Test
  void forEachFailsOnceItsSnapshotIsCompacted() throws Exception {
    TextKeyValues store = store(false);
    fill(store, "k/", 11);
    AtomicInteger visited = new AtomicInteger();

    failure(
        ErrorCode.COMPACTED,
        () ->
            store.forEach(
                "k/",
                (key, _) -> {
                  if (visited.incrementAndGet() == 1) {
                    long revision = store.bytes().delete(key.getBytes(UTF_8)).join().revision();
                    var _ = store.bytes().compact(revision).join();
                  }
                }));

    assertEquals(1_000, visited.get());
  }

  // --------------------------------------------------------------------------------------- records

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOlderClassKeepsTheFieldsThatItLacks(boolean asClient) throws Exception {
    TextKeyValues store = store(asClient);
    Records<Cart> carts = store.records("carts/", Cart.class);
    Records<OldCart> old = store.records("carts/", OldCart.class);
    carts.put("ann", new Cart(1, "WINTER"));

    old.put("ann", new OldCart(old.get("ann").orElseThrow().items + 1));
    store.transact(
        tx -> {
          old.putIn(tx, "ann", new OldCart(old.listIn(tx, "").get("ann").items + 1));
          old.putIn(tx, "ann", new OldCart(old.getIn(tx, "ann").orElseThrow().items + 1), MINUTE);
          return true;
        });

    assertEquals(Optional.of(new Cart(4, "WINTER")), carts.get("ann"));
    store.transact(
        tx -> {
          old.deleteIn(tx, "ann");
          old.putIn(tx, "ann", new OldCart(5));
          return true;
        });
    assertEquals(Optional.of(new Cart(5, null)), carts.get("ann"));
    assertTrue(carts.delete("ann"));
    assertEquals(Optional.empty(), carts.get("ann"));
  }

  @Test
  void aWriteThatWouldLoseAFieldOrNotReadBackIsRefused() throws Exception {
    TextKeyValues store = store(false);
    Basket basket = new Basket(List.of(new Cart(1, "SECRET")));
    store.records("b/", Basket.class).put("ann", basket);

    String lost =
        failure(
            ErrorCode.FAILED_PRECONDITION,
            () ->
                store
                    .records("b/", OldBasket.class)
                    .put("ann", new OldBasket(List.of(new OldCart(2)))));
    failure(
        ErrorCode.INVALID_ARGUMENT,
        () -> store.records("b/", Task.class).put("ann", new Task(() -> {})));

    assertTrue(lost.contains("b/ann") && lost.contains("coupon") && !lost.contains("SECRET"), lost);
    assertEquals(Optional.of(basket), store.records("b/", Basket.class).get("ann"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SECRET", "{\"items\":\"SECRET\"}", "null"})
  void anUnreadableRecordNamesItsKeyAndBlocksNoOther(String stored) throws Exception {
    TextKeyValues store = store(false);
    Records<Cart> carts = store.records("carts/", Cart.class);
    store.put("carts/ann", stored);
    carts.put("bob", new Cart(1, null));
    List<String> visited = new ArrayList<>();

    String message =
        failure(
            ErrorCode.FAILED_PRECONDITION, () -> carts.forEach("", (key, _) -> visited.add(key)));

    assertEquals(List.of("bob"), visited);
    assertTrue(message.contains("carts/ann"), message);
    assertFalse(message.contains("SECRET"), message);
  }

  @Test
  void anActionMayWriteAndItsFailureEndsTheListing() throws Exception {
    TextKeyValues store = store(false);
    Records<Cart> carts = store.records("carts/", Cart.class);
    carts.put("ann", new Cart(1, null));
    carts.put("bob", new Cart(2, null));
    TextKeyValues.Action<Cart> fails =
        (key, _) -> {
          carts.delete(key);
          throw new GroupFailed(ErrorCode.CONFLICT, "on purpose");
        };

    failure(ErrorCode.CONFLICT, () -> carts.forEach("", fails));
    assertEquals(List.of("carts/bob"), List.copyOf(store.list("carts/").keySet()));

    store.forEach("carts/", (key, _) -> store.delete(key));
    assertTrue(store.list("carts/").isEmpty());
  }

  @Test
  void recordsUseTheCodecOfTheirClientEvenIfItIsBinary() throws Exception {
    Node node = LocalCluster.start(1, NodeBuilder::admin).node(1);
    Codec gzip = Codec.compressing(Codec.JSON_RECORDS, 10);
    TextKeyValues store = DcoreClient.connect(node.dataDirectory()).withCodec(gzip).keyValues();
    Records<Cart> carts = store.records("carts/", Cart.class);
    Cart cart = new Cart(1, "x".repeat(1_000));

    carts.put("ann", cart);

    assertEquals(Map.of("ann", cart), store.transact(tx -> carts.listIn(tx, "a")));
    assertTrue(store.get("carts/ann").orElseThrow().length() < 100);
  }
}
