package dev.dcore.adapters.zookeeper;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.adapters.coordinators.Recovery;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.testing.Needs;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests leases, which are stored as znodes: races, cleanup, and coexistence with writes of a key
/// alone.
@Tag("real-time")
@Needs("zookeeper")
@ExtendWith(SharedServers.Resolver.class)
class ZooKeeperLeasesIT {
  private static final Duration LONG = Duration.ofHours(1);
  private static final byte[] KEY = utf8("key");

  private final String name = UUID.randomUUID().toString();
  private final Space space = Space.of(name);
  private SharedServers servers;
  private KvStore store;
  private ZooKeeper raw;

  @BeforeEach
  void connect(SharedServers shared) throws Exception {
    servers = shared;
    store = servers.connect(name);
    raw = new ZooKeeper(String.join(",", servers.endpoints()), 20_000, _ -> {});
  }

  @AfterEach
  void close() throws Exception {
    store.close();
    raw.close();
  }

  @Test
  void aLeaseExpiresAfterItsProgramHasGone() throws Exception {
    try (KvStore owner = servers.connect(name)) {
      var _ = get(owner.execute(new KvMutation.PutForTime(KEY, KEY, 300_000_000)));
    }

    var _ = Recovery.await("the key expires", this::items, List::isEmpty);
    var _ = Recovery.await("its lease ends", () -> children(space.leases()), n -> n == 0);
    assertNothingIsLeft();
  }

  @Test
  void aKeyWithTheLongestTimeOutlastsAShortOne() throws Exception {
    execute(new KvMutation.PutForTime(KEY, KEY, Long.MAX_VALUE));
    execute(new KvMutation.PutForTime(utf8("short"), KEY, 200_000_000));

    var left =
        Recovery.await(
            "the short one expires",
            this::items,
            items -> items.stream().allMatch(item -> Arrays.equals(KEY, item.key())));
    assertEquals(1, left.size());
    assertInstanceOf(KvAnswer.Granted.class, get(store.keepAlive(left.getFirst().lease())));
  }

  @Test
  void aNewClientContinuesFromTheStoredAge() throws Exception {
    long lease = grant(LONG);
    execute(new KvOp.Put(KEY, KEY, lease));
    store.close();
    storeAge(lease, LONG.minusMillis(100));

    store = servers.connect(name);

    var _ = Recovery.await("the key expires", this::items, List::isEmpty);
  }

  @Test
  void theAgeIsStoredUntilARenewal() throws Exception {
    long lease = grant(LONG);
    Duration half = LONG.dividedBy(2);
    storeAge(lease, half.minusMillis(100));
    var _ = Recovery.await("the age is stored", () -> ageNanos(lease), it -> it >= half.toNanos());

    assertInstanceOf(KvAnswer.Granted.class, get(store.keepAlive(lease)));

    assertEquals(0, ageNanos(lease));
  }

  private void storeAge(long lease, Duration age) throws Exception {
    ByteBuffer data = ByteBuffer.allocate(21).putLong(LONG.toNanos()).put((byte) 0);
    raw.setData(space.leaseNode(lease), data.putInt(1).putLong(age.toNanos()).array(), 0);
  }

  private long ageNanos(long lease) throws Exception {
    raw.setData(space.clock(), new byte[0], -1); // A write brings this session up to date.
    Stat stat = new Stat();
    return Leases.ageNanos(new Znode(raw.getData(space.leaseNode(lease), false, stat), stat, 0));
  }

  /// The test shortens the lease and then renews it manually, so that no other timer expires it.
  @Test
  void aLeaseThatIsKeptAliveWhileItsExpiryIsInFlightStays() throws Exception {
    long lease = grant(LONG);
    execute(new KvOp.Put(KEY, KEY, lease));
    store.close();
    try (Wire wire = servers.wire()) {
      Wire.Hold atOnce = wire.hold();
      store = wire.connect(name);
      raw.setData(space.leaseNode(lease), ByteBuffer.allocate(9).putLong(1).array(), -1);
      atOnce.awaitRequest();
      byte[] renewed = ByteBuffer.allocate(9).putLong(LONG.toNanos()).array();
      raw.setData(space.leaseNode(lease), renewed, -1);
      Wire.Hold byTombstone = wire.hold();
      atOnce.release();
      byTombstone.awaitRequest();
      byTombstone.release();

      assertInstanceOf(KvAnswer.Granted.class, get(store.keepAlive(lease)));
      assertEquals(lease, items().getFirst().lease());
    }
  }

  @Test
  void aKeyThatIsCreatedAgainWhileItsLeaseEndsStays() throws Exception {
    long lease = grant(LONG);
    execute(new KvOp.Put(KEY, KEY, lease));
    try (Wire wire = servers.wire();
        KvStore far = wire.connect(name)) {
      Wire.Hold hold = wire.hold();
      var revoked = far.execute(new KvMutation.RevokeLease(lease));
      hold.awaitRequest();
      execute(KvOp.Delete.of(KEY));
      execute(new KvOp.Put(KEY, utf8("new")));
      hold.release();

      assertEquals(0, assertInstanceOf(KvAnswer.Revoked.class, get(revoked)).keys());
    }
    assertEquals(1, items().size());
    assertNothingIsLeft();
  }

  @Test
  void aPutThatArrivesAfterItsLeaseHasEndedIsRefused() throws Exception {
    long lease = grant(LONG);
    putKeys(lease, 0, 2);
    try (Wire wire = servers.wire();
        KvStore far = wire.connect(name)) {
      Wire.Hold hold = wire.hold();
      var put = far.execute(new KvOp.Put(KEY, KEY, lease));
      hold.awaitRequest();
      execute(new KvMutation.EndLeasePart(lease, 0, 1));
      hold.release();

      assertEquals(
          KvFailure.NO_SUCH_LEASE, assertInstanceOf(KvAnswer.Failed.class, get(put)).failure());
    }
  }

  @Test
  void aLargeLeaseEndsWithAllItsKeys() throws Exception {
    long lease = grant(LONG);
    putKeys(lease, 0, 100);

    assertEquals(100, ((KvAnswer.Revoked) execute(new KvMutation.RevokeLease(lease))).keys());
    assertEquals(List.of(), items());
    assertNothingIsLeft();
  }

  @Test
  void deletedKeysDoNotPileUpInALease() throws Exception {
    long lease = grant(LONG);
    putKeys(lease, 0, LeasedKeys.BATCH_SIZE - 1);
    execute(new KvOp.Delete(KeyRange.ALL));
    execute(new KvOp.Put(KEY, KEY, lease));

    var _ = Recovery.await("it is pruned", () -> children(space.members(lease)), n -> n == 1);
    assertEquals(lease, items().getFirst().lease());
  }

  @Test
  void aPlainClientReadsALeasedKeyAndTakesItOffItsLease() throws Exception {
    long lease = grant(LONG);
    execute(new KvOp.Put(KEY, utf8("value"), lease));
    raw.sync(space.keys());
    byte[] read = raw.getData(space.node(KEY), false, null);
    assertEquals("value", new String(read, StandardCharsets.UTF_8));

    raw.setData(space.node(KEY), utf8("plain"), -1);
    execute(new KvMutation.RevokeLease(lease));
    assertEquals(0, items().getFirst().lease());
  }

  /// The quick version of this test is [#aLeaseExpiresAfterItsProgramHasGone].
  @Test
  @Tag("soak")
  @Tag("soak-only")
  void programsThatEachRunForAMomentFreeAnAbandonedLock() throws Exception {
    execute(new KvMutation.PutForTime(KEY, KEY, 3_000_000_000L));
    store.close();

    var _ =
        Recovery.await(
            "the key expires",
            () -> {
              try (KvStore brief = servers.connect(name)) {
                KvQuery ahead = new KvQuery.Predecessor(KeyRange.ALL, Long.MAX_VALUE);
                var _ = get(brief.ask(ahead, ReadLevel.LINEARIZABLE));
              }
              return raw.exists(space.node(KEY), false) == null;
            },
            gone -> gone);
  }

  /// The quick version of this test is [#aLargeLeaseEndsWithAllItsKeys].
  @Test
  @Tag("soak")
  @Tag("soak-only")
  void aFullLeaseRefusesKeysAndAnotherProgramCompletesItsEnd() throws Exception {
    long lease = grant(LONG);
    for (int first = 0; first < LeasedKeys.KEYS_MAX; first += 100) {
      putKeys(lease, first, 100);
    }
    KvOp.Put more = new KvOp.Put(KEY, KEY, lease);
    try (Wire wire = servers.wire();
        KvStore far = wire.connect(name)) {
      assertEquals(KvFailure.LEASE_FULL, ((KvAnswer.Failed) get(far.execute(more))).failure());
      int batches = LeasedKeys.KEYS_MAX / LeasedKeys.BATCH_SIZE;
      assertTrue(wire.requests.get() < 3 * batches, "it reads each member, and its key, once");
    }
    execute(KvOp.Delete.of(utf8("key0")));
    execute(more);

    try (KvStore dying = servers.connect(name)) {
      var _ = get(dying.execute(new KvMutation.EndLeasePart(lease, 0, 1)));
    }
    var _ = Recovery.await("the end is completed", () -> children(space.leases()), n -> n == 0);
    assertNull(raw.exists(space.node(KEY), false));
    assertNothingIsLeft();
  }

  private void assertNothingIsLeft() throws Exception {
    for (String directory : List.of("/leases", "/members", "/bindings")) {
      assertEquals(0, children(space.root() + directory), directory);
    }
  }

  private int children(String directory) throws Exception {
    raw.sync(directory);
    return raw.getChildren(directory, false).size();
  }

  private long grant(Duration ttl) throws Exception {
    return ((KvAnswer.Granted) execute(new KvMutation.GrantLease(0, ttl.toNanos()))).lease();
  }

  private void putKeys(long lease, int first, int count) throws Exception {
    List<KvOp> steps =
        IntStream.range(first, first + count)
            .<KvOp>mapToObj(i -> new KvOp.Put(utf8("key" + i), KEY, lease))
            .toList();
    execute(new KvMutation.Txn(List.of(), steps, List.of()));
  }

  private KvAnswer execute(KvMutation command) throws Exception {
    KvAnswer answer = get(store.execute(command));
    assertFalse(answer instanceof KvAnswer.Failed, answer.toString());
    return answer;
  }

  private List<KvItem> items() throws Exception {
    KvQuery all = new KvQuery.Scan(KeyRange.ALL, 10, false, 0);
    return ((KvAnswer.Found) get(store.ask(all, ReadLevel.LINEARIZABLE))).items();
  }

  private static <T> T get(CompletableFuture<T> answer) throws Exception {
    return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
