package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.FencedReadWriteLock;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.io.coordinators.LockLost;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Configuration;
import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.KeptLease;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.ResourceRequest;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.client.DcoreClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a holder's write takes effect only while the store has its grant. Most tests delete
/// the grant's key, which the holder notices two seconds later, so only the store can refuse.
@Tag("slow")
@ExtendWith(InSimulator.class)
final class HolderWritesTest {
  private static final Duration SOON = Duration.ofSeconds(10);
  private static final Duration LONG = Duration.ofMinutes(1);

  @TempDir private Path directory;

  private Node start(String name, Application... applications) throws Exception {
    var builder = Node.builder().name(name).dataDirectory(directory.resolve(name)).voters(name);
    List.of(applications).forEach(builder::application);
    return builder
        .stateMachine("own", new KvMachine(StoreLimits.DEFAULT))
        .admin()
        .start()
        .awaitUp(SOON);
  }

  private interface Use {
    void with(Dcore dcore) throws Exception;
  }

  private void onAMemberAndAClient(Use use) throws Exception {
    try (Node node = start("n1");
        DcoreClient client = DcoreClient.connect(directory.resolve("n1"))) {
      use.with(node);
      use.with(client);
    }
  }

  private static Map<String, Executable> writes(Dcore dcore) {
    TextKeyValues keys = dcore.keyValues();
    var jobs = dcore.queue("jobs", String.class);
    var topic = dcore.durableTopic("news", String.class);
    KvOp.Put put = new KvOp.Put(utf8("k/raw"), utf8("1"));
    Map<String, Executable> writes = new LinkedHashMap<>();
    writes.put("put", () -> keys.put("k/put", "1"));
    writes.put("put for a time", () -> keys.bytes().put(utf8("k/time"), utf8("1"), LONG).get());
    writes.put("create", () -> keys.putIfAbsent("k/new", "1"));
    writes.put("swap", () -> keys.compareAndSet("k/put", "1", "2"));
    writes.put("delete", () -> keys.delete("k/new"));
    writes.put("delete all", () -> keys.bytes().deleteAll(utf8("k/t"), 9).get());
    writes.put("command", () -> dcore.locks().store().execute(put).get());
    writes.put("count", () -> dcore.locks().counter("c").add(1));
    writes.put("job", () -> jobs.put("job").get());
    writes.put("empty the queue", () -> jobs.deleteAll().get());
    writes.put("message", () -> topic.publish("message").get());
    writes.put("delete the topic", () -> topic.delete().get());
    writes.put(
        "machine", () -> dcore.stateMachine("own").submit(KvMessages.MUTATIONS.encode(put)).get());
    writes.put(
        "transaction",
        () ->
            keys.transact(
                transaction -> {
                  transaction.put("k/transaction", "1");
                  jobs.putIn(transaction, "job");
                  return null;
                }));
    return writes;
  }

  @Test
  void theStoreRefusesEveryKindOfWrite() throws Exception {
    onAMemberAndAClient(
        dcore -> {
          try (Grant _ = dcore.locks().lock("l").acquire(SOON)) {
            revoke(dcore, "dcore/lock/");
            writes(dcore).forEach(HolderWritesTest::assertStoreRefuses);
            assertEquals(Map.of(), dcore.keyValues().list("k/"));
            assertEquals(0, dcore.locks().counter("c").get());
          }
        });
  }

  @Test
  void aHolderMakesEveryKindOfWrite() throws Exception {
    onAMemberAndAClient(
        dcore -> {
          dcore.keyValues().bytes().deleteAll(utf8("k/"), 9).get();
          try (Grant _ = dcore.locks().lock("l").acquire(SOON)) {
            writes(dcore).forEach((name, write) -> assertDoesNotThrow(write, name));
          }
          assertEquals(
              Map.of("k/put", "2", "k/raw", "1", "k/transaction", "1"),
              dcore.keyValues().list("k/"));
        });
  }

  @Test
  void theStagesOfAHoldersCallsAreTheHoldersToo() throws Exception {
    onAMemberAndAClient(
        dcore -> {
          var keys = dcore.keyValues().bytes();
          byte[] key = utf8("k");
          byte[] query = KvMessages.QUERIES.encode(new KvQuery.Get(key, 0));
          try (Grant _ = dcore.locks().lock("l").acquire(SOON)) {
            keys.get(key).thenCompose(_ -> keys.put(key, utf8("held"))).get();
            revoke(dcore, "dcore/lock/");
            List<Supplier<CompletableFuture<?>>> calls =
                List.of(
                    () -> keys.get(key).thenCompose(_ -> keys.get(key)),
                    () -> keys.put(key, key).handle((_, _) -> true),
                    () -> dcore.stateMachine("own").query(query, ReadLevel.LINEARIZABLE));
            for (var call : calls) {
              assertStoreRefuses("stage", call.get().thenCompose(_ -> keys.put(key, key))::get);
            }
            elsewhere(() -> keys.get(key).thenCompose(_ -> keys.put(utf8("other"), key)).get());
          }
          assertEquals(Optional.of("held"), dcore.keyValues().get("k"));
        });
  }

  @Test
  void theStoreChecksEachOfManyLocks() throws Exception {
    onAMemberAndAClient(
        dcore -> {
          List<Grant> grants = new ArrayList<>();
          for (int i = 0; i < 130; i++) {
            grants.add(dcore.locks().lock("l" + i).acquire(SOON));
          }
          dcore.keyValues().put("k", "held");
          revoke(dcore, "dcore/lock/l64/");
          assertLost(() -> dcore.keyValues().put("k", "lost"));
          grants.forEach(Grant::close);
        });
  }

  @Test
  void aFormerHolderChangesNoSetting() throws Exception {
    onAMemberAndAClient(
        dcore -> {
          try (Grant _ = dcore.locks().lock("l").acquire(SOON)) {
            dcore.configuration().set("mode", utf8("held"));
            revoke(dcore, "dcore/lock/");
            assertStoreRefuses("set", () -> dcore.configuration().set("mode", utf8("lost")));
          }
        });
  }

  @Test
  void aSettingStaysIfTheLockIsLostDuringTheVote() throws Exception {
    onAMemberAndAClient(
        dcore -> {
          Configuration settings = dcore.configuration();
          CompletableFuture<Boolean> voting = new CompletableFuture<>();
          var mode = settings.setting("mode", String.class, "unset", slowlyAccepting(voting));
          try (Grant _ = dcore.locks().lock("l").acquire(SOON)) {
            mode.set("held");
            var _ =
                begin(
                    () -> {
                      voting.get();
                      revoke(dcore, "dcore/lock/");
                      return true;
                    });
            assertStoreRefuses("set", () -> mode.set("slow"));
          }
          Thread.sleep(LONG);
          assertEquals("held", mode.get());
          mode.set("next");
          mode.release();
        });
  }

  @Test
  void nobodyElseCommitsTheSettingOfAHolderThatDied() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    CompletableFuture<Boolean> voting = new CompletableFuture<>();
    var mode =
        cluster
            .node(1)
            .configuration()
            .setting("mode", String.class, "unset", slowlyAccepting(voting));
    Node holder = cluster.node(2);
    var _ =
        begin(
            () -> {
              try (Grant _ = holder.locks().lock("l").acquire(SOON)) {
                return holder.configuration().set("mode", utf8("slow"));
              }
            });
    voting.get();
    cluster.kill(2);
    Thread.sleep(Duration.ofSeconds(25));

    assertEquals("unset", mode.get());
    mode.set("next");
    assertEquals("next", mode.get());
  }

  /// Returns a validator that takes half a second for the value `slow`.
  private static Function<String, String> slowlyAccepting(CompletableFuture<Boolean> begun) {
    return value -> {
      if (value.equals("slow") && begun.complete(true)) {
        Executor later = CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS);
        CompletableFuture.runAsync(() -> {}, later).join();
      }
      return "";
    };
  }

  @Test
  void aHolderNeedsNoFurtherRightAndGainsNone() throws Exception {
    try (DcoreClient team = CallOrder.startWithClient(new SecuredAgents());
        Grant _ = team.locks().lock("team/lock").acquire(SOON)) {
      team.keyValues().put("team/key", "1");
      team.queue("team/jobs", String.class).put("job").get();
      Exception denied = assertThrows(Exception.class, () -> team.keyValues().put("other", "1"));
      assertEquals(ErrorCode.PERMISSION_DENIED, ErrorCode.of(denied));
    }
  }

  @Test
  void everyKindOfGrantCountsAlsoInsideAnother() throws Exception {
    onAMemberAndAClient(
        dcore -> {
          LinearizableStore locks = dcore.locks();
          Map<String, Lock> kinds = new LinkedHashMap<>();
          kinds.put("dcore/lock/r/", locks.readLock("r"));
          kinds.put("dcore/permits/", locks.semaphore("s", 2));
          kinds.put("dcore/election/", locks.election("e").lock());
          for (var kind : kinds.entrySet()) {
            try (Grant _ = kind.getValue().acquire(SOON);
                Grant _ = locks.lock("inner").acquire(SOON)) {
              dcore.keyValues().put("k", "held");
              revoke(dcore, kind.getKey());
              assertStoreRefuses(kind.getKey(), () -> dcore.keyValues().put("k", "lost"));
            }
          }
        });
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // The order of the unlocks is what is tested.
  void aJavaLockCountsUntilItIsUnlockedAlsoAfterADowngrade() throws Exception {
    onAMemberAndAClient(
        dcore -> {
          FencedReadWriteLock lock = dcore.locks().readWriteLock("l");
          lock.writeLock().lock();
          lock.readLock().lock();
          lock.writeLock().unlock();
          dcore.keyValues().put("k", "held");
          revoke(dcore, "dcore/lock/");
          assertStoreRefuses("at once", () -> dcore.keyValues().put("k", "lost"));
          Thread.sleep(SOON);
          assertFalse(lock.readLock().isHeldByCurrentThread());
          Thread.sleep(LONG.plus(SOON));
          assertLost(() -> dcore.keyValues().put("k", "lost"));
          assertThrows(LockLost.class, lock.readLock()::unlock);
          dcore.keyValues().put("k", "free");
        });
  }

  @Test
  void aPooledThreadDoesNotStayUnderALostGrant() throws Exception {
    try (Node node = start("n1")) {
      Grant closedElsewhere = node.locks().lock("a").acquire(SOON);
      Grant _ = node.locks().lock("acquired again").acquire(SOON);
      revoke(node, "dcore/lock/");
      Thread.sleep(SOON);
      node.locks().lock("acquired again").acquire(SOON).close();
      assertLost(() -> node.keyValues().put("k", "lost"));
      elsewhere(
          () -> {
            closedElsewhere.close();
            return null;
          });
      node.keyValues().put("k", "free");
    }
  }

  @Test
  void aFormerHolderStillCleansUpAndUsesOtherClusters() throws Exception {
    try (Node node = start("n1");
        Node other = start("n2")) {
      var jobs = node.queue("jobs", String.class);
      jobs.put("job").get();
      try (Grant _ = node.locks().lock("l").acquire(SOON)) {
        Job<String> job = jobs.take(1, LONG, SOON).get().getFirst();
        try (KeptLease lease = node.keyValues().lease(LONG)) {
          node.keyValues().put("leased", "1", lease);
          revoke(node, "dcore/lock/");
          assertStoreRefuses("ack", () -> job.ack().get());
          Thread.sleep(SOON);
        }
        assertEquals(Optional.empty(), node.keyValues().get("leased"));
        assertTrue(job.giveBack().get());
        node.locks().lock("another").acquire(SOON).close();
        assertEquals(List.of(), node.locks().lock("another").contenders());
        other.keyValues().put("k", "1");
      }
    }
  }

  @Test
  void aBatchMixesNoWritesOfAHolderWithThoseOfOthers() throws Exception {
    try (Node node = start("n1");
        Grant _ = node.locks().lock("l").acquire(SOON)) {
      var topic = node.durableTopic("news", String.class);
      var counter = node.locks().counter("c");
      revoke(node, "dcore/lock/");
      List<CompletableFuture<Long>> lost = new ArrayList<>();
      List<CompletableFuture<Long>> free = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        free.add(elsewhere(() -> topic.publish("free")));
        lost.add(topic.publish("lost"));
      }
      lost.forEach(each -> assertStoreRefuses("message", each::get));
      assertEquals(List.of(1L, 2L, 3L, 4L, 5L), free.stream().map(it -> it.join()).toList());

      List<FutureTask<Long>> additions = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        long delayNanos = i * 20_000L;
        additions.add(
            begin(
                () -> {
                  Thread.sleep(Duration.ofNanos(delayNanos));
                  return counter.add(1);
                }));
      }
      Thread.sleep(Duration.ofNanos(50_000));
      assertStoreRefuses("count", () -> counter.add(100));
      for (FutureTask<Long> each : additions) {
        each.get();
      }
      assertEquals(5, counter.get());
    }
  }

  @Test
  void aReleaseWaitsForTheWritesInFlight() throws Exception {
    onAMemberAndAClient(
        dcore -> {
          var topic = dcore.durableTopic("news", String.class);
          List<CompletableFuture<Long>> numbers = new ArrayList<>();
          try (Grant _ = dcore.locks().lock("l").acquire(SOON)) {
            numbers.add(topic.publish("sent at once"));
            numbers.add(topic.publish("sent after the first"));
          }
          assertEquals(numbers.getFirst().get() + 1, numbers.getLast().get());
        });
  }

  @Test
  void theRetriesOfAHolderThatIsCutOffOverwriteNothing() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3).awaitHealthy()) {
      int holder = cluster.leader() % 3 + 1;
      Node next = cluster.node(cluster.leader());
      try (Grant grant = cluster.node(holder).locks().lock("l").acquire(SOON)) {
        cluster.cutOff(holder);
        FutureTask<Object> successor =
            begin(
                () -> {
                  try (Grant _ = next.locks().lock("l").acquire(LONG)) {
                    next.keyValues().put("k", "next");
                  }
                  cluster.heal();
                  return null;
                });
        Thread.sleep(grant.remaining().minusMillis(500));
        assertStoreRefuses("put", () -> cluster.node(holder).keyValues().put("k", "late"));
        successor.get();
      }
      assertEquals(Optional.of("next"), next.keyValues().get("k"));
    }
  }

  /// Writes its node's name when it starts, stops and is released, and on each request.
  private record Room(Node node) implements ResourceHandler {
    @Override
    public void start(OwnedResource resource, byte[] state) throws Exception {
      node.keyValues().put("started", node.name());
    }

    @Override
    public byte[] stop(OwnedResource resource) {
      var news = node.durableTopic("stopped", String.class);
      var _ = news.publish("sent at once");
      var _ = news.publish("sent after the first");
      return null;
    }

    @Override
    public void release(OwnedResource resource) {
      var _ = node.keyValues().bytes().put(utf8("released"), utf8(node.name()));
    }

    @Override
    public Object handle(OwnedResource resource, ResourceRequest request) throws Exception {
      node.keyValues().put("k", "owned");
      // The owner learns of its own deletion only after the store has decided on the put.
      var _ = node.keyValues().bytes().delete(utf8("dcore/resource/at/" + resource.name()));
      var late = node.keyValues().bytes().put(utf8("k"), utf8("lost"));
      var _ =
          late.whenCompleteAsync(
              (_, failure) -> {
                var _ =
                    node.keyValues().bytes().put(utf8("code"), utf8("" + ErrorCode.of(failure)));
              },
              Thread::startVirtualThread);
      return "";
    }
  }

  @Test
  void theOwnerOfAResourceWritesUntilItHasHandedItOver() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3).awaitHealthy()) {
      cluster.nodes().forEach(node -> node.resources().type("room", new Room(node)));
      Node node = cluster.node(1);
      String first = node.resources().create("r", ResourceSpec.of("room")).owner();
      String second = first.equals("n2") ? "n3" : "n2";
      node.resources().move("r", second);
      Thread.sleep(SOON);
      assertEquals(Optional.of(second), node.keyValues().get("started"));
      assertEquals(Optional.of(first), node.keyValues().get("released"));
      assertEquals(3, node.durableTopic("stopped", String.class).publish("third").get());

      node.resources().request("r", "write", String.class, SOON).handle((_, _) -> true).get();
      Thread.sleep(SOON);
      assertEquals(Optional.of("LOCK_LOST"), node.keyValues().get("code"));
      assertEquals(Optional.of("owned"), node.keyValues().get("k"));
    }
  }

  @Test
  void theThreadOfASingletonWritesAsItsOwner() throws Exception {
    CompletableFuture<Object> late = new CompletableFuture<>();
    Application singleton =
        new Application() {
          @Override
          public ApplicationSpec spec() {
            return ApplicationSpec.of("single").onOneNode();
          }

          @Override
          public ApplicationRun start(ApplicationContext context) {
            var keys = context.node().keyValues().bytes();
            context.thread(
                () -> {
                  if (!late.isDone()) {
                    keys.put(utf8("k"), utf8("owned")).get();
                    var _ = keys.deleteAll(utf8("dcore/resource/host/single/"), 9);
                    late.complete(keys.put(utf8("k"), utf8("lost")));
                  }
                });
            return () -> {};
          }
        };
    try (Node node = start("n1", singleton)) {
      assertStoreRefuses("put", ((CompletableFuture<?>) late.get())::get);
      assertEquals(Optional.of("owned"), node.keyValues().get("k"));
    }
  }

  /// Deletes the keys of grants, as an operator might.
  private static void revoke(Dcore dcore, String prefix) throws Exception {
    assertTrue(
        elsewhere(() -> dcore.keyValues().bytes().deleteAll(utf8(prefix), 9).get()).keys() > 0);
  }

  private static <T> T elsewhere(Callable<T> work) throws Exception {
    return begin(work).get();
  }

  private static <T> FutureTask<T> begin(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.startVirtualThread(task);
    return task;
  }

  private static void assertStoreRefuses(String name, Executable write) {
    Exception failure = assertThrows(Exception.class, write, name);
    assertEquals(ErrorCode.LOCK_LOST, ErrorCode.of(failure), name + ": " + failure);
    assertTrue(failure.getMessage().contains(Fence.LOST.sentence()), name + ": " + failure);
  }

  private static void assertLost(Executable write) {
    assertEquals(ErrorCode.LOCK_LOST, ErrorCode.of(assertThrows(Exception.class, write)));
  }
}
