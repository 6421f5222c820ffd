package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.NotGranted;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.kernel.internal.base.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Tests each coordinator that needs no external servers, on the nodes of one cluster.
@Tag("real-time")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CoordinatorsTest {
  private LocalCluster cluster;

  @BeforeAll
  void start() throws Exception {
    cluster = LocalCluster.start(2, builder -> builder.coordinator(Coordinators.memory()));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void aRaftLockIsSharedByAllNodes() throws Exception {
    locks(Coordinators.raft());
  }

  @Test
  void anInMemoryLockIsSharedByAllNodes() throws Exception {
    locks(Coordinators.memory());
  }

  private void locks(Coordinator<LinearizableStore> coordinator) throws Exception {
    LinearizableStore one = cluster.node(1).coordination(coordinator);
    LinearizableStore two = cluster.node(2).coordination(coordinator);
    assertSame(one, cluster.node(1).coordination(coordinator));
    try (Grant first = one.lock("l").acquire(PATIENCE)) {
      assertTrue(first.fencingToken() > 0);
      assertThrows(NotGranted.class, () -> two.lock("l").acquire(Duration.ZERO));
    }
    two.lock("l").acquire(PATIENCE).close();
  }

  @Test
  void closingEndsTheLocksOfASoleUserAndNeverThoseOfAnother() throws Exception {
    Coordinator<LinearizableStore> raft = Coordinators.raft();
    var coordinator =
        new Coordinator<>("raft", "unused by other tests", raft.type(), raft.opening());
    LinearizableStore sole = cluster.node(1).coordination(coordinator);
    Grant ended = sole.lock("shared").acquire(PATIENCE);
    sole.close();
    assertFalse(ended.held());

    try (Grant grant = cluster.node(1).coordination(coordinator).lock("shared").acquire(PATIENCE)) {
      sole.close();
      LinearizableStore another = cluster.node(1).coordination(coordinator);
      another.close();
      another.close();

      assertTrue(grant.held());
    }
  }

  /// With compare-and-set, concurrent programs would conflict and have to repeat their writes.
  @Test
  void aCounterAddsInOneCommand() throws Exception {
    LinearizableStore one = cluster.node(1).coordination(Coordinators.raft());
    byte[] key = Bytes.utf8("dcore/counter/c");
    assertEquals(5, one.counter("c").add(5));

    assertEquals(OptionalLong.of(-2), one.store().add(key, -7).get());

    assertEquals(-2, cluster.node(2).coordination(Coordinators.raft()).counter("c").get());
    assertThrows(ArithmeticException.class, () -> one.counter("c").add(Long.MIN_VALUE));
  }

  @Test
  void membersThatShareOnlyKeysRefuseNewJobsAndHandOutOldOnes(@TempDir Path directory)
      throws Exception {
    try (Node first = member("first", directory).start()) {
      JobQueue<String> jobs = first.queue("jobs", String.class);
      var _ = jobs.put("while alone").get();

      try (Node second = member("second", directory).seeds(first.address().toString()).start()) {
        second.awaitUp(PATIENCE);
        var _ = Awaited.value(first::members, members -> members.size() == 2);
        for (Future<?> added :
            List.of(jobs.put("lost"), first.durableTopic("news", String.class).publish("lost"))) {
          Throwable refused = assertThrows(ExecutionException.class, added::get).getCause();
          assertTrue(refused.getMessage().contains("--expect"), refused::getMessage);
        }
        List<Job<String>> held = jobs.take(2, PATIENCE, Duration.ZERO).get();
        assertEquals(1, held.size());
        assertTrue(jobs.ack(held.getFirst().receipt()).get());
      }
    }
  }

  private static NodeBuilder member(String name, Path directory) {
    return Node.builder()
        .name(name)
        .cluster("keys-only")
        .bind("127.0.0.1:0")
        .dataDirectory(directory.resolve(name))
        .coordinator(Coordinators.memory());
  }

  @Test
  void membersWithAGroupShareJobsWhereverTheirKeysAre() throws Exception {
    var _ = cluster.node(1).queue("jobs", String.class).put("shared").get();

    assertEquals(
        1, cluster.node(2).queue("jobs", String.class).take(1, PATIENCE, PATIENCE).get().size());
  }

  @Test
  void aCoordinatorWithoutLocksIsRefusedWhereTheyAreNeeded() {
    assertThrows(
        IllegalArgumentException.class,
        () -> Coordinators.gossip().require(LinearizableStore.class));
  }

  @Test
  void anAdapterThatIsMissingIsNamed() {
    KvStoreFailed failed =
        assertThrows(
            KvStoreFailed.class,
            () -> cluster.node(1).coordination(Coordinators.servers("consul", NO_SERVERS)));
    assertTrue(failed.getMessage().startsWith("there is no coordinator consul"));
  }

  private static final KvServers NO_SERVERS = KvServers.of(List.of(), "x");
}
