package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.KeyChange;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.Watch;
import dev.dcore.node.internal.base.metrics.Health;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// What a program sees when the syncs of its member fail.
@Tag("slow")
@ExtendWith(InSimulator.class)
class DiskOutageTest {
  private static final Duration RECOVERY = Duration.ofSeconds(15);

  @Test
  void everyPartContinuesAfterAPassingError() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    Node node = cluster.node(1);
    Node other = cluster.node(2);
    List<String> received = new CopyOnWriteArrayList<>();
    List<String> elements = new CopyOnWriteArrayList<>();
    ReliableChannel channel = node.messages().reliable("c");
    var _ = other.messages().reliable("c").on(String.class, (it, _) -> received.add(it));
    var _ = node.crdts().set("s").onChange((element, _) -> elements.add(element));
    Watch<KeyChange> watch = node.keyValues().watch("k");
    channel.send("n2", "before").get();
    node.crdts().set("s").add("before");

    cluster.begin("disk n1 --fail-sync");
    assertThrows(ExecutionException.class, () -> channel.send("n2", "doubtful").get());
    assertThrows(ExecutionException.class, () -> channel.send("n2", "refused").get());
    assertThrows(Exception.class, () -> node.crdts().set("s").add("doubtful"));
    assertThrows(Exception.class, () -> node.crdts().set("s").add("refused"));
    other.crdts().set("s").add("missed");
    other.keyValues().put("k", "during");
    awaitValue(watch, "during");
    assertFalse(Health.ready(node).ok());
    cluster.heal();
    Thread.sleep(RECOVERY);

    assertTrue(Health.ready(node).ok());
    channel.handled(channel.send("n2", "after").get()).get();
    assertEquals(List.of("before", "doubtful", "after"), received);
    node.crdts().set("s").add("after");
    assertTrue(Awaited.within(RECOVERY, () -> elements.containsAll(List.of("missed", "after"))));
    assertFalse(elements.contains("refused"));
    other.keyValues().put("k", "after");
    awaitValue(watch, "after");
  }

  @Test
  void aGossipMemberVouchesAgainOnceItsDiskHasRoom() throws Exception {
    GossipCluster cluster = new GossipCluster(2, true);
    cluster.start("n1");
    cluster.start("n2");
    var _ = cluster.node("n1").services().register("web", 80, () -> true);
    cluster.fillDisk("n1");
    Thread.sleep(Duration.ofSeconds(70)); // Longer than a failing disk is tolerated.
    assertEquals(List.of(), cluster.node("n2").services().healthy("web"));

    cluster.freeDisk("n1");

    assertTrue(
        Awaited.within(RECOVERY, () -> !cluster.node("n2").services().healthy("web").isEmpty()));
    cluster.node("n1").keyValues().put("k", "v");
  }

  @Test
  void aLastingErrorFailsWhenDown() throws Exception {
    LocalCluster cluster = LocalCluster.start(1);
    Node node = cluster.node(1);
    cluster.begin("disk n1 --fail-sync");
    assertThrows(Exception.class, () -> node.keyValues().put("k", "v"));

    Throwable end =
        assertThrows(ExecutionException.class, () -> node.whenDown().get(70, TimeUnit.SECONDS));

    assertTrue(end.getMessage().contains("the disk has been failing"), end::getMessage);
    assertFalse(Health.live(node).ok());
  }

  private static void awaitValue(Watch<KeyChange> watch, String value) throws Exception {
    while (true) {
      KeyChange change = watch.poll(RECOVERY);
      assertTrue(change != null, () -> "the watch does not deliver " + value);
      if ((change instanceof KeyChange.Put put && put.value().equals(value))
          || (change instanceof KeyChange.Snapshot all && all.keys().containsValue(value))) {
        return;
      }
    }
  }
}
