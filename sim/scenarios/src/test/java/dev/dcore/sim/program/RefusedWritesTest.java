package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvSwap;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.Dcore;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.Job;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeyValues;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A compare-and-set and a job's release keep their order when a part of them is refused.
@Tag("slow")
@ExtendWith(InSimulator.class)
final class RefusedWritesTest {
  private static final byte[] KEY = utf8("team/key");
  private static final byte[] A = utf8("a");
  private static final byte[] B = utf8("b");
  private static final int STORE_BYTES = 200_000;
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void aSwapInAFullStore() throws Exception {
    for (Dcore member : startSmallStore().nodes().subList(0, 2)) {
      assertSwapsKeepTheirOrder(member, "the store is full");
    }
  }

  @Test
  void aSwapAboveAQuota() throws Exception {
    SecuredAgents agents = new SecuredAgents();
    try (DcoreClient client = CallOrder.startWithClient(agents)) {
      setQuota(agents, 10_000);
      assertSwapsKeepTheirOrder(client, "the quota of 10000 bytes");
    }
  }

  private static void assertSwapsKeepTheirOrder(Dcore caller, String reason) throws Exception {
    KeyValues keys = caller.keyValues().bytes();
    var _ = keys.put(KEY, A);
    var mismatch = keys.compareAndSet(KEY, B, new byte[STORE_BYTES]);
    var match = keys.compareAndSet(KEY, A, new byte[STORE_BYTES]);
    var raw = keys.store().execute(KvSwap.of(KEY, A, new byte[STORE_BYTES], 0));
    var later = keys.put(KEY, B);

    assertMismatch(mismatch.get(), later.get());
    assertRefused(ErrorCode.STORE_FULL, reason, match);
    assertFails(ErrorCode.STORE_FULL, raw);
  }

  @Test
  void aSwapDoesNotUseTheRoomThatALaterDeletionFrees() throws Exception {
    KeyValues keys = startSmallStore().node(1).keyValues().bytes();
    var _ = keys.put(KEY, A).get();
    var _ = keys.put(B, new byte[STORE_BYTES / 2]).get();
    var swap = keys.compareAndSet(KEY, A, new byte[STORE_BYTES / 2]);
    var _ = keys.delete(B);

    assertRefused(ErrorCode.STORE_FULL, "full", swap);
    assertArrayEquals(A, keys.get(KEY).get().orElseThrow().value());
  }

  @Test
  void aSwapThatNamesAForeignLease() throws Exception {
    try (DcoreClient client = CallOrder.startWithClient(new SecuredAgents())) {
      KeyValues keys = client.keyValues().bytes();
      long lease = keys.put(KEY, B, HOUR).get().revision();
      var keeping = keys.compareAndSet(KEY, B, A, lease);
      var mismatch = keys.compareAndSet(KEY, B, A, lease);
      var attaching = keys.compareAndSet(KEY, A, A, lease + 1);
      var later = keys.put(KEY, B);

      assertTrue(keeping.get().succeeded());
      assertMismatch(mismatch.get(), later.get());
      assertRefused(ErrorCode.PERMISSION_DENIED, "lease", attaching);
    }
  }

  @Test
  void aSwapOfAKeyThatTheCallerMayNotWrite() throws Exception {
    SecuredAgents agents = new SecuredAgents();
    agents.start();
    var _ = agents.node("n1").keyValues().bytes().put(KEY, A).get();
    var grant = agents.owner("n1").post("/v1/access", "name", "b", "read", "team/", "write", "b");
    try (DcoreClient client = agents.client("n1", grant.exact("token"))) {
      KeyValues keys = client.keyValues().bytes();
      var earlier = keys.put(B, A);
      var mismatch = keys.compareAndSet(KEY, B, B);
      var match = keys.compareAndSet(KEY, A, B);
      var unreadable = keys.compareAndSet(utf8("secret"), A, B);
      var later = keys.put(B, B);

      assertMismatch(mismatch.get(), later.get());
      assertTrue(earlier.get().revision() < mismatch.get().revision());
      assertRefused(ErrorCode.PERMISSION_DENIED, "team/key", match);
      assertRefused(ErrorCode.PERMISSION_DENIED, "secret", unreadable);
      assertArrayEquals(A, keys.get(KEY).get().orElseThrow().value());
    }
  }

  @Test
  void aRefusedSwapFailsAsAPlainTransactionToo() throws Exception {
    try (DcoreClient client = CallOrder.startWithClient(new SecuredAgents())) {
      KeyValues keys = client.keyValues().bytes();
      long foreignLease = keys.put(KEY, A).get().revision();
      byte[] tooLargeValue = new byte[StoreLimits.DEFAULT.valueBytesMax() + 1];
      var tooLarge = KvSwap.of(KEY, A, tooLargeValue, 0);
      var denied = KvSwap.of(KEY, A, B, foreignLease);
      var withoutRead = new KvMutation.Txn(denied.compares(), denied.then(), List.of());

      assertRefused(ErrorCode.LIMIT_EXCEEDED, "the value has", keys.transact(tooLarge));
      assertRefused(ErrorCode.PERMISSION_DENIED, "lease", keys.transact(denied));
      assertRefused(ErrorCode.PERMISSION_DENIED, "lease", keys.transact(withoutRead));
      assertFails(ErrorCode.LIMIT_EXCEEDED, keys.store().execute(tooLarge));
      assertFails(ErrorCode.PERMISSION_DENIED, keys.store().execute(denied));
      assertFalse(keys.compareAndSet(KEY, B, tooLargeValue).get().succeeded());
      assertTrue(keys.transact(KvSwap.of(KEY, A, B, 0)).get().succeeded());
    }
  }

  @Test
  void aReleaseInAFullStore() throws Exception {
    Dcore member = startSmallStore().node(1);
    assertReleaseKeepsItsOrder(
        member, () -> member.keyValues().put("filler", "x".repeat(STORE_BYTES * 7 / 8)));
  }

  @Test
  void aReleaseAboveAQuota() throws Exception {
    SecuredAgents agents = new SecuredAgents();
    try (DcoreClient client = CallOrder.startWithClient(agents)) {
      assertReleaseKeepsItsOrder(client, () -> setQuota(agents, 1));
    }
  }

  private static void assertReleaseKeepsItsOrder(Dcore caller, Simulated.Program fill)
      throws Exception {
    JobQueue<String> queue = caller.queue("team/jobs", String.class);
    long number = queue.put("job").get();
    Job<String> job = queue.take(1, HOUR, HOUR).get().getFirst();
    fill.run();
    var released = job.release(Duration.ZERO, "no route");
    var acknowledged = job.ack();

    assertTrue(released.get());
    assertFalse(acknowledged.get());
    assertEquals(Optional.empty(), queue.lastFailure(number).get());
  }

  /// The smallest voter limits the store. The leader, n1, runs the ordinary state machine.
  private static LocalCluster startSmallStore() throws Exception {
    KvMachine keys = new KvMachine(StoreLimits.DEFAULT.withStateBytes(STORE_BYTES));
    AtomicInteger started = new AtomicInteger();
    LocalCluster cluster =
        LocalCluster.start(
            3,
            node -> {
              if (started.incrementAndGet() == 3) {
                node.stateMachine(GroupConfig.everyStore(keys, new TreeMap<>()));
              }
            });
    if (cluster.leader() != 1) {
      NodeId first = cluster.node(1).members().getFirst().id();
      cluster.node(1).group().orElseThrow().transferLeadership(first).get();
    }
    Thread.sleep(Duration.ofSeconds(2));
    return cluster;
  }

  private static void setQuota(SecuredAgents agents, int bytes) throws Exception {
    agents.owner("n1").send("PUT", "/v1/quota", new byte[0], "prefix", "team/", "bytes", bytes);
  }

  private static void assertMismatch(KvAnswer.Decided swap, KvAnswer later) {
    assertFalse(swap.succeeded());
    assertArrayEquals(A, ((KvAnswer.Found) swap.answers().getFirst()).items().getFirst().value());
    assertTrue(swap.revision() < later.revision(), "a later write has overtaken it");
  }

  private static void assertFails(ErrorCode code, CompletableFuture<?> call) {
    assertEquals(code, ErrorCode.of(assertThrows(ExecutionException.class, call::get)));
  }

  private static void assertRefused(ErrorCode code, String reason, CompletableFuture<?> call) {
    GroupFailed refused = assertThrows(GroupFailed.class, () -> Dcore.await(call));
    assertEquals(code, refused.code());
    assertTrue(refused.sentence().contains(reason), refused.sentence());
  }
}
