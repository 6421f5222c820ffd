package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.GroupFailed;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptLease;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.TextKeyValues;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests transactions that conflict, and leases that are revoked without their holder's knowledge.
@ExtendWith(InSimulator.class)
final class TextKeyValuesTest {
  private static final Duration TTL = Duration.ofSeconds(30);

  @Test
  void aTransactionThatHasReadMoreThanAnAnswerHoldsRunsAgain() throws Exception {
    Node node = LocalCluster.start(1).node(1);
    TextKeyValues store = node.keyValues();
    JobQueue<String> queue = node.queue("jobs", String.class);
    for (int i = 0; i < 3; i++) {
      store.put("page/" + i, "x".repeat(400 << 10));
    }

    store.transact(
        keys -> {
          for (int i = 0; i < 3; i++) {
            var _ = keys.get("page/" + i);
          }
          String text = keys.get("text").orElse("");
          if (text.isEmpty()) {
            store.put("text", "other");
          }
          keys.put("text", text + " own");
          queue.putIn(keys, "job");
          return true;
        });

    assertEquals(Optional.of("other own"), store.get("text"));
    assertEquals(1, queue.list(false, new byte[0], 10).get().jobs().size());
  }

  @Test
  void aRevokedLeaseIsNotHeldAfterItsNextRenewal() throws Exception {
    TextKeyValues store = LocalCluster.start(1).node(1).keyValues();
    KeptLease lease = store.lease(TTL);
    assertTrue(lease.held());

    var _ = store.bytes().revokeLease(lease.id()).get();
    Thread.sleep(TTL.dividedBy(3).plusSeconds(1));

    assertFalse(lease.held());
  }

  @Test
  void aRevokedLeaseIsNotHeldAfterARefusedWrite() throws Exception {
    TextKeyValues store = LocalCluster.start(1).node(1).keyValues();
    KeptLease lease = store.lease(TTL);
    var _ = store.bytes().revokeLease(lease.id()).get();

    assertThrows(GroupFailed.class, () -> store.putIfAbsent("key", "", lease));

    assertFalse(lease.held());
  }
}
