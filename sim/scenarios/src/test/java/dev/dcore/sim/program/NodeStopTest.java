package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Coordinators;
import dev.dcore.node.CrdtCounter;
import dev.dcore.node.Dcore;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptLease;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.members.StoppingMembers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks how a stopping node waits for its handlers and for other members.
@ExtendWith(InSimulator.class)
final class NodeStopTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @Test
  void noMessageIsHandledAfterTheNodeIsClosed() throws Exception {
    LocalCluster cluster = LocalCluster.start(2);
    AtomicInteger handled = new AtomicInteger();
    CountDownLatch handling = new CountDownLatch(1);
    cluster
        .node(2)
        .messages()
        .on(
            "slow",
            byte[].class,
            (_, _) -> {
              handled.incrementAndGet();
              handling.countDown();
              Thread.sleep(Duration.ofSeconds(1));
              return null;
            });
    for (int i = 0; i < 1_000; i++) {
      var _ = cluster.node(1).messages().send("n2", "slow", new byte[1]);
    }
    handling.await();

    cluster.node(2).close();
    int before = handled.get();
    Thread.sleep(Duration.ofMinutes(1));

    assertTrue(before < 1_000, "messages were still waiting");
    assertEquals(before, handled.get());
  }

  @Test
  void votersStayUntilAMemberThatStopsWithThemHasAcknowledgedItsJob() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, node -> node.stopTimeout(MINUTE))) {
      CountDownLatch begun = new CountDownLatch(1);
      CountDownLatch asked = new CountDownLatch(4);
      CompletableFuture<Boolean> acknowledged = new CompletableFuture<>();
      Node busy = cluster.node(1);
      JobQueue<String> queue = busy.queue("jobs", String.class);
      var _ = queue.put("last", JobOptions.DEFAULT.withAttempts(1)).join();
      var _ =
          queue.work(
              (_, job) -> {
                begun.countDown();
                asked.await();
                acknowledged.complete(job.ack().get());
              });
      begun.await();
      // The job resumes once the idle voters have polled this node several times.
      busy.messages()
          .onUnordered(
              StoppingMembers.NAME,
              (_, _) -> {
                asked.countDown();
                return new byte[acknowledged.isDone() ? 0 : 1];
              });

      List<CompletableFuture<Void>> left = cluster.nodes().stream().map(Node::leave).toList();
      left.get(1).get();
      left.get(2).get();

      assertTrue(acknowledged.getNow(false));
      left.getFirst().get();
    }
  }

  @Test
  void aReplicaHandsOverAlthoughAnApplicationHasUsedUpTheStopTimeout() throws Exception {
    CountDownLatch started = new CountDownLatch(3);
    Application slow =
        new Application() {
          @Override
          public ApplicationSpec spec() {
            return ApplicationSpec.of("slow");
          }

          @Override
          public ApplicationRun start(ApplicationContext context) {
            started.countDown();
            return () -> Thread.sleep(MINUTE);
          }
        };
    LocalCluster cluster =
        LocalCluster.start(
            3, node -> node.application(slow).crdtReplicas(2).stopTimeout(Duration.ofSeconds(2)));
    started.await();
    CrdtCounter visits = cluster.node(1).crdts().counter("visits");
    assertEquals(1, cluster.node(3).crdts().counter("visits").add(1, Consistency.ALL));

    cluster.node(3).close();

    assertEquals(2, visits.add(1, Consistency.ALL));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anInterruptedThreadStillClosesGracefully(boolean client) throws Exception {
    LocalCluster cluster = LocalCluster.start(3, NodeBuilder::admin);
    Dcore closing = client ? DcoreClient.connect(cluster.node(2).dataDirectory()) : cluster.node(2);
    JobQueue<String> queue = cluster.node(1).queue("jobs", String.class);
    var _ = queue.put("slow").get();
    CountDownLatch begun = new CountDownLatch(1);
    var _ =
        closing
            .queue("jobs", String.class)
            .work(
                (_, _) -> {
                  begun.countDown();
                  Thread.sleep(Duration.ofSeconds(3));
                });
    begun.await();

    Thread.currentThread().interrupt();
    closing.close();

    assertTrue(Thread.interrupted());
    assertEquals(List.of(), queue.list(false, new byte[0], 1).get().jobs());
  }

  @Test
  void anInterruptedThreadStillWaitsForItsGrantAndLeaseToEnd() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int follower = cluster.leader() % 3 + 1;
    Node node = cluster.node(follower);
    Node other = cluster.node(cluster.leader());
    Grant grant = node.locks().lock("l").acquire(MINUTE);
    KeptLease lease = node.keyValues().lease(MINUTE);
    node.keyValues().put("key", "", lease);

    Thread.currentThread().interrupt();
    grant.close();
    assertTrue(Thread.interrupted());
    assertEquals(List.of(), other.locks().lock("l").contenders());

    Thread.currentThread().interrupt();
    lease.close();
    assertTrue(Thread.interrupted());
    assertEquals(Optional.empty(), other.keyValues().get("key"));
  }

  @Test
  void aNodeWithoutAMajorityStillTellsTheOthersThatItLeaves() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(4)) {
      // Closing either of these two sessions waits for the store.
      Node node = cluster.node(1);
      var _ = node.coordination(Coordinators.raft()).lock("held").acquire(MINUTE);
      var _ = node.configuration().setting("k", Integer.class, 0);
      cluster.node(2).halt();
      cluster.node(3).halt();

      node.close();

      Supplier<MemberState> seen =
          () ->
              cluster.node(4).members().stream()
                  .filter(each -> each.name().equals("n1"))
                  .findFirst()
                  .orElseThrow()
                  .state();
      Set<MemberState> gone = Set.of(MemberState.LEFT, MemberState.DEAD);
      assertEquals(MemberState.LEFT, Awaited.value(seen::get, gone::contains));
    }
  }
}
