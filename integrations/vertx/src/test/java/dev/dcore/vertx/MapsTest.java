package dev.dcore.vertx;

import static dev.dcore.vertx.Instances.awaitEquals;
import static dev.dcore.vertx.Instances.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.node.KeyValues;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.junit.DcoreCluster;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Lock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Checks map behaviour that Vert.x's own tests do not cover.
@Tag("real-time")
@DcoreCluster(nodes = 1)
class MapsTest {
  private static final long HOUR = 3_600_000;

  @RegisterExtension final Instances instances = new Instances();
  private KeyValues store;
  private DcoreClusterManager manager;
  private Vertx vertx;
  private String name;
  private AsyncMap<Object, Object> map;

  @BeforeEach
  void start(LocalCluster nodes, TestInfo test) {
    store = nodes.node(1).keyValues().bytes();
    manager = new DcoreClusterManager(nodes.node(1));
    vertx = instances.start(manager);
    name = test.getDisplayName();
    map = vertx.sharedData().getAsyncMap(name).await();
  }

  private List<KvItem> stored() throws Exception {
    List<KvItem> items = new ArrayList<>();
    long _ = Pages.read(store, new Keys("default").asyncMap(name), items::add);
    return items;
  }

  @Test
  @Tag("soak")
  void aLargeMapIsReadInPagesAndItsEntriesShareLeases() throws Exception {
    int count = Soak.size("dcore.vertx.entries", 2_500, 100_000);

    Future.all(IntStream.range(0, count).mapToObj(i -> map.put(i, "v" + i, HOUR)).toList()).await();

    assertEquals(count, map.size().await());
    assertEquals(count, map.keys().await().size());
    assertEquals(count, map.values().await().size());
    Map<Object, Object> entries = map.entries().await();
    IntStream.range(0, count).forEach(i -> assertEquals("v" + i, entries.get(i)));
    long leases = stored().stream().map(KvItem::lease).distinct().count();
    assertTrue(leases <= count / 500, leases + " leases");
    map.clear().await();
    assertEquals(List.of(), stored());
  }

  @Test
  void aCallerThatHasLostItsLockWritesNothingUntilItReleasesIt() throws Exception {
    Lock lock = vertx.sharedData().getLock("l").await();
    Future<Void> inFlight = map.put("k", "held");
    lock.release();
    inFlight.await();

    lock = vertx.sharedData().getLock("l").await();
    assertEquals(1, store.deleteAll(Bytes.utf8("dcore/lock/"), 9).get().keys());
    assertEquals(ErrorCode.LOCK_LOST, ErrorCode.of(failure(map.put("k", "lost"))));
    Future<Long> sum = vertx.sharedData().getCounter("c").await().addAndGet(1);
    assertEquals(ErrorCode.LOCK_LOST, ErrorCode.of(failure(sum)));
    CompletableFuture.runAsync(() -> map.put("other", 1).await(), Thread::startVirtualThread).get();
    inFlight = map.put("k", "lost");
    lock.release();
    assertEquals(ErrorCode.LOCK_LOST, ErrorCode.of(failure(inFlight)));
    assertEquals("held", map.get("k").await());
    map.put("k", "free").await();

    Supplier<Future<Void>> late =
        () ->
            Future.fromCompletionStage(
                    store.deleteAll(Bytes.utf8("dcore/lock/"), 9), vertx.getOrCreateContext())
                .compose(_ -> map.put("k", "lost"));
    assertEquals(
        ErrorCode.LOCK_LOST, ErrorCode.of(failure(vertx.sharedData().withLock("m", late))));
    Promise<Void> onContext = Promise.promise();
    vertx.runOnContext(_ -> vertx.sharedData().withLock("m", late).onComplete(onContext));
    assertEquals(ErrorCode.LOCK_LOST, ErrorCode.of(failure(onContext.future())));
  }

  @BeforeAll
  static void filter() {
    SerialFilter.install();
  }

  private record Route(Object from, Object to) implements Serializable {}

  private static final class Changed implements Serializable {
    private static final long serialVersionUID = 1;

    private void readObject(ObjectInputStream in) throws IOException {
      throw new InvalidClassException("another version");
    }
  }

  @Test
  void anUnreadableEntryNamesItsKeyAndCanBeRemoved() {
    map.put("cart of Ann", new Changed()).await();
    assertTrue(failure(map.entries()).getMessage().endsWith("cart of Ann"));

    assertNull(map.remove("cart of Ann").await());

    assertEquals(0, map.size().await());
  }

  @Test
  void equalKeysAreOneKeyWhetherOrNotTheirFieldsAreOneObject() throws Exception {
    for (Object part : List.of("Oslo", "long".repeat(200), 1_000L, LocalDate.of(2020, 1, 2))) {
      Route shared = new Route(part, part);
      Route apart = new Route(part, Values.decode(Values.encode(part), Values.callersLoader()));
      for (List<Route> keys : List.of(List.of(shared, apart), List.of(apart, shared))) {
        map.put(keys.getFirst(), 1).await();
        assertEquals(1, map.putIfAbsent(keys.getLast(), 2).await());
        map.put(keys.getLast(), 3).await();
        assertEquals(3, map.get(keys.getFirst()).await());
        assertEquals(List.of(3), map.values().await());
        assertEquals(3, map.remove(keys.getLast()).await());
        assertEquals(List.of(), stored());
      }
    }
  }

  @Test
  void anEntryIsWhereEarlierReleasesKeepIt() throws Exception {
    Route apart = new Route("Oslo", String.valueOf("Oslo".toCharArray()));
    ByteArrayOutputStream released = new ByteArrayOutputStream();
    released.write(new Keys("default").asyncMap(name));
    released.write('j');
    try (ObjectOutputStream stream = new ObjectOutputStream(released)) {
      stream.writeObject(apart);
    }
    map.put(apart, 1).await();
    byte[] entry = store.get(released.toByteArray()).join().orElseThrow().value();
    map.clear().await();

    store.put(released.toByteArray(), entry, 0).join();

    assertEquals(1, map.get(apart).await());
  }

  @Test
  void anExpiredEntryIsHiddenWhileItsLeaseLasts() throws Exception {
    long before = System.currentTimeMillis();
    map.put("k", "v", HOUR).await();
    KvItem item = stored().getFirst();
    ByteBuffer value = ByteBuffer.wrap(item.value().clone());
    long written = value.getLong(0) - HOUR;
    assertTrue(before <= written && written <= System.currentTimeMillis());

    store.put(item.key(), value.putLong(0, before).array(), item.lease()).join();

    assertNull(map.get("k").await());
    assertEquals(0, map.size().await());
    assertNull(map.replace("k", "w").await());
    assertNull(map.putIfAbsent("k", "x").await());
    assertEquals("x", map.get("k").await());
  }

  @Test
  void onlyExpiredEntriesAreDeleted() throws Exception {
    map.put("short", "v", 1).await();
    map.put("kept", "v", 1).await();
    map.put("kept", "for good").await();
    map.put("ages", "v", Long.MAX_VALUE - 1).await();

    awaitEquals(null, () -> map.get("short").await());

    assertEquals(Map.of("kept", "for good", "ages", "v"), map.entries().await());
    awaitEquals(2, () -> stored().size());
  }

  @Test
  void anEntryGetsAnotherLeaseIfTheSharedOneIsGone() throws Exception {
    map.put("first", "v", 24 * HOUR).await();
    store.revokeLease(stored().getFirst().lease()).join();

    map.put("second", "v", 24 * HOUR).await();

    assertEquals(Map.of("second", "v"), map.entries().await());
  }

  @Test
  void callsOnOneKeyTakeEffectInTheirOrder() {
    List<Future<Object>> reads = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      var _ = map.put("k", i);
      reads.add(map.get("k"));
    }

    for (int i = 0; i < 50; i++) {
      assertEquals(i, reads.get(i).await());
    }
  }

  @Test
  void clearTakesEffectBetweenTheCallsAroundIt() {
    for (int i = 0; i < 1_000; i++) {
      var _ = map.put(i % 500, i);
    }
    var _ = map.clear();
    Future<Object> gone = map.get(499);
    Future<Void> cleared = map.clear();
    map.put("kept", 1).await();

    cleared.await();
    assertNull(gone.await());
    assertEquals(Map.of("kept", 1), map.entries().await());
  }

  @Test
  void ofTwoInstancesOneWinsEachKey(LocalCluster nodes) {
    Vertx other = instances.start(new DcoreClusterManager(nodes.node(1)));
    AsyncMap<Object, Object> rival = other.sharedData().getAsyncMap(name).await();

    List<Future<Object>> found = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      found.addAll(List.of(map.putIfAbsent(i, "one"), rival.putIfAbsent(i, "two")));
    }

    assertEquals(100, found.stream().map(each -> each.await()).filter(Objects::isNull).count());
  }

  @Test
  void jsonObjectsAreEqualInAnyOrderOfFields() {
    JsonObject one = JsonObject.of("a", 1, "b", JsonObject.of("c", null, "d", "x".repeat(2_000)));
    JsonObject two = JsonObject.of("b", JsonObject.of("d", "x".repeat(2_000), "c", null), "a", 1);

    map.put(one, one).await();

    assertEquals(Map.of(two, two), map.entries().await());
    assertTrue(map.removeIfPresent(two, two).await());
  }

  @Test
  void refusalsFailTheFutureAndChangeNothing() {
    assertInstanceOf(IllegalArgumentException.class, failure(map.put("k", "v", 0)));
    assertInstanceOf(IllegalArgumentException.class, failure(map.put("k", List.of(new Object()))));
    assertEquals(ErrorCode.LIMIT_EXCEEDED, ErrorCode.of(failure(map.put("k", new byte[600_000]))));
    assertNull(map.get("k").await());
  }

  @Test
  void aFutureCompletesOnTheCallersContext() {
    Context caller = vertx.getOrCreateContext();
    CompletableFuture<Context> completed = new CompletableFuture<>();

    caller.runOnContext(
        _ -> map.get("k").onComplete(_ -> completed.complete(Vertx.currentContext())));

    assertSame(caller, completed.join());
  }

  @Test
  void theSyncMapIsAMap() {
    Map<String, String> sync = manager.getSyncMap(name);

    assertNull(sync.put("a", "1"));
    assertEquals("1", sync.put("a", "2"));
    assertEquals("2", sync.putIfAbsent("a", "3"));
    assertNull(sync.putIfAbsent("b", "4"));
    assertEquals(Map.of("a", "2", "b", "4"), sync);
    assertEquals("2", sync.remove("a"));
    assertEquals(0, map.size().await());
    sync.clear();
    assertEquals(Map.of(), sync);
  }
}
