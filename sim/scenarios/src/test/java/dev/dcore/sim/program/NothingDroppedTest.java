package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.QuotaMachine;
import dev.dcore.node.CrdtSet;
import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests, through the API, what topics, queues and expiring entries keep.
@ExtendWith(InSimulator.class)
final class NothingDroppedTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  record Old(String customer, List<OldLine> lines) {}

  record OldLine(int count) {}

  record New(String customer, List<NewLine> lines, String region) {}

  record NewLine(int count, String unit) {}

  @Test
  void aFullQuotaNamesTheSubscriberAndFreesItselfOnceThatHasCaughtUp() throws Exception {
    Node node = LocalCluster.start(1).node(1);
    setQuota(node, "shop", 1 << 30);
    setQuota(node, "shop/", 10_000);
    setQuota(node, "shop/invoices", 1);
    KeptTopic<byte[]> orders = node.durableTopic("shop/orders", byte[].class);
    Dcore.await(orders.seek("billing", 1));
    for (int i = 0; i < 3; i++) {
      long _ = Dcore.await(orders.publish(new byte[3_000]));
    }

    var full =
        assertThrows(DcoreException.class, () -> Dcore.await(orders.publish(new byte[3_000])));
    assertEquals(ErrorCode.STORE_FULL, full.code());
    assertTrue(full.sentence().contains("subscriber \"billing\""), full.sentence());

    BlockingQueue<Long> handled = new LinkedBlockingQueue<>();
    var _ = orders.subscribe("billing", (_, message) -> handled.add(message.number()));
    for (long number = 1; number < 10; number++) {
      assertEquals(number, handled.take());
      Thread.sleep(SECOND);
      assertEquals(number + 3, Dcore.await(orders.publish(new byte[3_000])));
    }
  }

  private static void setQuota(Node node, String prefix, long bytes) {
    byte[] quota = QuotaMachine.COMMANDS.encode(new QuotaMachine.SetLimit(prefix, bytes));
    var _ =
        node.group().orElseThrow().submit(NamedMachines.request(QuotaMachine.NAME, quota)).join();
  }

  @Test
  void aSuccessorKeepsUnknownFieldsOrIsRefused() throws Exception {
    Node node = LocalCluster.start(1).node(1);
    JobQueue<New> current = node.queue("drains", New.class);
    List<NewLine> lines = List.of(new NewLine(1, "kg"));
    long _ = Dcore.await(current.put(new New("acme", lines, "eu")));
    Job<Old> job = Dcore.await(node.queue("drains", Old.class).take(1, SECOND, SECOND)).getFirst();

    Old changedLine = new Old("acme", List.of(new OldLine(2)));
    var lost = assertThrows(DcoreException.class, () -> continueWith(node, job, changedLine));
    assertEquals(ErrorCode.FAILED_PRECONDITION, lost.code());

    continueWith(node, job, new Old("apex", job.body().lines()));
    assertEquals(
        new New("apex", lines, "eu"),
        Dcore.await(current.take(1, SECOND, SECOND)).getFirst().body());
  }

  @Test
  void aLoneMemberHidesWhatExpiredWhileItWasDownFromQuorumReadsToo() throws Exception {
    LocalCluster cluster = LocalCluster.start(1);
    CrdtSet online = cluster.node(1).crdts().set("online");
    online.add("bob");
    online.expiringAfter(Duration.ofSeconds(30)).add("ann");
    cluster.kill(1);
    Thread.sleep(Duration.ofSeconds(31));

    CrdtSet restarted = cluster.restart(1).crdts().set("online");
    assertTrue(restarted.contains("bob", Consistency.MAJORITY));
    assertFalse(restarted.contains("ann", Consistency.MAJORITY));
  }

  private static void continueWith(Node node, Job<Old> job, Old successor) throws Exception {
    node.keyValues()
        .transact(
            keys -> {
              job.continueIn(keys, successor, Duration.ZERO);
              return true;
            });
  }
}
