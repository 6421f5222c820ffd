package dev.dcore.sim.program;

import static dev.dcore.kernel.crdt.Consistency.ALL;
import static dev.dcore.kernel.crdt.Consistency.MAJORITY;
import static dev.dcore.kernel.crdt.Consistency.ONE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.node.CrdtCounter;
import dev.dcore.node.CrdtMap;
import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.JobQueue;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.runtime.SimProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks that a client preserves the order of its calls, and fails over when its agent cannot
/// serve them.
@ExtendWith(InSimulator.class)
final class ClientFailoverTest {
  private static final byte[] KEY = Bytes.utf8("key");

  /// Returns a client that knows all agents and tries the first one first.
  private static DcoreClient clientOf(LocalCluster cluster) throws IOException {
    return DcoreClient.connect(Objects.requireNonNull(cluster.node(1).dataDirectory().getParent()));
  }

  @Test
  void writesKeepTheirOrderWhileTheLeaderAndTheAgentChange() throws Exception {
    LocalCluster cluster = LocalCluster.start(5, NodeBuilder::admin);
    cluster.kill(1);
    int leader = cluster.leader();
    var _ = cluster.restart(1);
    DcoreClient client = clientOf(cluster.awaitHealthy());
    List<CompletableFuture<KvAnswer.Stored>> puts = new ArrayList<>();
    for (int i = 0; i < 120; i++) {
      puts.add(client.keyValues().bytes().put(KEY, KEY));
      if (i == 10) {
        cluster.cutOff(leader);
      } else if (i == 90) {
        Thread _ = Thread.startVirtualThread(cluster.node(1)::close);
      }
      Thread.sleep(20);
    }

    List<Long> revisions = puts.stream().map(each -> each.join().revision()).toList();
    assertEquals(revisions.stream().sorted().toList(), revisions);
  }

  @Test
  void updatesOfAKeyKeepTheirOrderAndEndBeforeTheClientCloses() throws Exception {
    LocalCluster cluster = LocalCluster.start(3, NodeBuilder::admin);
    List<CompletableFuture<Long>> counts = new ArrayList<>();
    try (DcoreClient client = clientOf(cluster)) {
      CrdtMap<Integer> map = client.crdts().map("map", Integer.class);
      for (int i = 0; i < 20; i++) {
        var _ = map.putAsync("key", i, i % 2 == 0 ? ALL : ONE);
        counts.add(client.crdts().counter("count").addAsync(1, i % 7 == 0 ? ALL : ONE));
      }
    }

    assertEquals(Optional.of(19), cluster.node(1).crdts().map("map", Integer.class).get("key"));
    for (int i = 0; i < counts.size(); i++) {
      assertEquals(i + 1, Dcore.await(counts.get(i)));
    }
  }

  @Test
  void aRetryOfAnUpdateLeavesAnAgentThatIsCutOff() throws Exception {
    LocalCluster cluster = LocalCluster.start(3, NodeBuilder::admin);
    CrdtCounter counter = clientOf(cluster).crdts().counter("count");
    long _ = counter.add(1, ALL);
    cluster.cutOff(1);
    Thread.sleep(Duration.ofSeconds(20));

    DcoreException refused = assertThrows(DcoreException.class, () -> counter.add(1, MAJORITY));
    assertEquals(ErrorCode.UNAVAILABLE, refused.code());
    assertEquals(2, counter.add(1, MAJORITY));
  }

  @Test
  void aFrozenAgentHoldsUpANewStreamOnlyBriefly() throws Exception {
    LocalCluster cluster = LocalCluster.start(3, NodeBuilder::admin);
    DcoreClient client = clientOf(cluster);
    process("n1").pause();
    long begun = Simulated.nanos();
    client.keyValues().put("key", "value");

    long seconds = Duration.ofNanos(Simulated.nanos() - begun).toSeconds();
    assertTrue(seconds >= 2 && seconds < 5, seconds + " s");
  }

  @Test
  void aTakeThatIsAbandonedAtAFrozenAgentCostsTheJobNoAttempt() throws Exception {
    LocalCluster cluster = LocalCluster.start(3, NodeBuilder::admin);
    JobQueue<String> queue = clientOf(cluster).queue("mails", String.class);
    Thread.sleep(Duration.ofSeconds(30)); // The run ends all pauses once, before this time.
    var _ = queue.put("mail").get();
    process("n1").pause();
    var abandoned = queue.take(1, Duration.ofHours(1), Duration.ZERO);
    assertThrows(DcoreException.class, () -> Dcore.await(abandoned));
    Thread.sleep(Duration.ofSeconds(1));

    process("n1").resume();
    Thread.sleep(Duration.ofSeconds(10));

    List<Job<String>> jobs = queue.take(1, Duration.ofHours(1), Duration.ZERO).get();
    assertEquals(List.of(1), jobs.stream().map(Job::attempt).toList());
  }

  @Test
  void theOnlyAgentMayTakeLongerToOpenAStream() throws Exception {
    DcoreClient client = clientOf(LocalCluster.start(1, NodeBuilder::admin));
    process("n1").pause();
    CompletableFuture<KvAnswer.Stored> put = client.keyValues().bytes().put(KEY, KEY);
    Thread.sleep(Duration.ofSeconds(8));
    process("n1").resume();

    assertTrue(Dcore.await(put).revision() > 0);
  }

  private static SimProcess process(String name) {
    List<SimProcess> all = World.current().simulation().processes();
    return all.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }
}
