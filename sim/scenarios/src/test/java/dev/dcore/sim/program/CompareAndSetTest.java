package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.Dcore;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyValues;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("slow")
@ExtendWith(InSimulator.class)
class CompareAndSetTest {
  private static final byte[] KEY = utf8("key");
  private static final byte[] LARGEST = new byte[StoreLimits.DEFAULT.valueBytesMax()];

  @Test
  void itKeepsItsOrderAndTheLeaseOfAPutInFlight() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(2, NodeBuilder::admin);
        DcoreClient client = DcoreClient.connect(cluster.node(1).dataDirectory().getParent())) {
      for (Dcore each : List.of(cluster.node(1), cluster.node(2), client)) {
        KeyValues keys = each.keyValues().bytes();
        var put = keys.put(KEY, LARGEST, Duration.ofHours(1));
        var large = keys.compareAndSet(KEY, LARGEST, LARGEST);
        var small = keys.compareAndSet(KEY, LARGEST, KEY);
        var stale = keys.compareAndSet(KEY, LARGEST, KEY);
        var later = keys.put(utf8("other"), KEY);

        assertTrue(large.get().succeeded() && small.get().succeeded());
        assertFalse(stale.get().succeeded());
        assertTrue(stale.get().revision() < later.get().revision());
        assertEquals(
            put.get().revision(),
            keys.get(KEY, ReadLevel.LINEARIZABLE).get().orElseThrow().lease());
      }
    }
  }

  @Test
  void aMismatchIsReportedEvenIfTheWriteWouldBeRefused() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      KeyValues keys = cluster.node(1).keyValues().bytes();
      byte[] tooLarge = new byte[LARGEST.length + 1];
      var _ = keys.put(KEY, KEY).get();

      assertFalse(keys.compareAndSet(KEY, utf8("other"), tooLarge).get().succeeded());
      var matching = keys.compareAndSet(KEY, KEY, tooLarge);
      assertEquals(
          ErrorCode.LIMIT_EXCEEDED,
          assertThrows(GroupFailed.class, () -> Dcore.await(matching)).code());
    }
  }
}
