package dev.dcore.node.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.dcore.io.runtime.TransportKind;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/// Uses the JUnit extension the way a user's test would.
@Tag("real-time")
@DcoreCluster(settings = DcoreClusterTest.Quiet.class)
class DcoreClusterTest {
  private static final List<LocalCluster> SEEN = new ArrayList<>();

  private static boolean within;

  static final class Quiet implements Consumer<NodeBuilder> {
    @Override
    public void accept(NodeBuilder node) {
      node.transport(TransportKind.IN_PROCESS).tags(Map.of("zone", "a"));
    }
  }

  @Test
  void storeOutlivesANodeWhichReturnsWithItsData(LocalCluster cluster) throws Exception {
    int leader = cluster.leader();
    cluster.node(leader).keyValues().put("color", "red");
    cluster.kill(leader);

    assertNotEquals(leader, cluster.leader());
    Node other = cluster.running().getFirst();
    assertEquals(Optional.of("red"), other.keyValues().get("color"));

    Node again = cluster.restart(leader);

    assertEquals(3, cluster.awaitHealthy().running().size());
    assertEquals(Optional.of("red"), again.keyValues().get("color"));
    assertEquals(Map.of("zone", "a"), again.tags());
  }

  @Test
  void leaderThatIsCutOffIsReplacedAndFollowsLater(LocalCluster cluster) throws Exception {
    int cutOff = cluster.leader();
    cluster.cutOff(cutOff);
    int leader = cluster.leader();
    cluster.node(leader).keyValues().put("color", "green");

    assertNotEquals(cutOff, leader);

    cluster.heal();

    assertEquals(3, cluster.awaitHealthy().running().size());
    assertEquals(Optional.of("green"), cluster.node(cutOff).keyValues().get("color"));
  }

  @Test
  @DcoreCluster(nodes = 1)
  void methodHasAClusterOfItsOwn(LocalCluster cluster) {
    assertEquals(1, cluster.nodes().size());
  }

  /// Runs only when the test below launches it, even if another engine discovers it.
  @EnabledIf("dev.dcore.node.junit.DcoreClusterTest#within")
  @DcoreCluster(settings = Quiet.class)
  @TestMethodOrder(MethodOrderer.OrderAnnotation.class)
  static final class Users {
    @Test
    @Order(1)
    void fails(LocalCluster cluster) {
      SEEN.add(cluster);
      cluster.kill(2);
      fail("as a user's test may");
    }

    @Test
    @Order(2)
    void findsAllNodesAgain(LocalCluster cluster) {
      SEEN.add(cluster);
      assertEquals(3, cluster.running().size());
    }

    @Test
    @DcoreCluster(nodes = 1, settings = Quiet.class)
    @Order(3)
    void isAlone(LocalCluster cluster) {
      SEEN.add(cluster);
    }
  }

  static boolean within() {
    return within;
  }

  @Test
  @ResourceLock(Resources.SYSTEM_ERR)
  void failurePrintsEventsAndTheNextTestFindsTheClusterWhole() {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream before = System.err;
    within = true;
    try {
      System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .enableImplicitConfigurationParameters(false)
                  .selectors(selectClass(Users.class))
                  .build(),
              listener);
    } finally {
      System.setErr(before);
      within = false;
    }

    assertEquals(2, listener.getSummary().getTestsSucceededCount());
    String events = printed.toString(StandardCharsets.UTF_8);
    assertTrue(events.contains("before fails(LocalCluster) failed"), events);
    assertTrue(events.contains(" n2 killed\n"), events);
    // The first election may have no winner.
    assertTrue(events.matches("(?s).*role=leader term=\\d+ leader=n.*"), events);
    assertEquals(SEEN.get(0), SEEN.get(1));
    assertNotSame(SEEN.get(1), SEEN.get(2));
    SEEN.forEach(cluster -> assertEquals(List.of(), cluster.running()));
  }
}
