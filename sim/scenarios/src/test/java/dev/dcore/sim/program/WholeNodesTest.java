package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Coordinators;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.sim.Garbage;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.service.Trial;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs complete nodes on simulated machines, started through the public API.
@Tag("soak")
final class WholeNodesTest {
  private static Application application(Function<ApplicationContext, ApplicationRun> start) {
    return new Application() {
      @Override
      public ApplicationSpec spec() {
        return ApplicationSpec.of("test");
      }

      @Override
      public ApplicationRun start(ApplicationContext context) {
        return start.apply(context);
      }
    };
  }

  private static void writeAndRead(LocalCluster cluster) throws Exception {
    List<String> acknowledged = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      try {
        cluster.node(1 + i % 3).keyValues().put("order/" + i, "paid");
        acknowledged.add("order/" + i);
      } catch (Exception _) {
        Thread.sleep(200);
      }
    }
    cluster.awaitHealthy();
    assertEquals(3, cluster.running().size());
    for (String key : acknowledged) {
      assertEquals(Optional.of("paid"), cluster.node(2).keyValues().get(key), key);
    }
  }

  @Seeds(20)
  void acknowledgedWritesSurviveAllFaults(long seed) {
    Simulated.run(seed, 3, _ -> {}, WholeNodesTest::writeAndRead);
  }

  /// With this seed all nodes lose power before they have saved their lists of members, and two of
  /// them restart at the same moment.
  @Test
  void nodesThatRememberNobodyFindEachOther() {
    Simulated.run(264109287, 3, _ -> {}, WholeNodesTest::writeAndRead);
  }

  @Seeds(5)
  void seedRepeatsItsRun(long seed) {
    assertEquals(
        "",
        Simulated.verify(() -> Runs.drawn(seed), () -> () -> writeAndRead(LocalCluster.start(3))));
  }

  @Test
  void crashRunsNoFinallyBlockAndNoStop() {
    List<String> seen = new ArrayList<>();
    Application sleeper =
        application(
            context -> {
              String name = context.node().name();
              context.thread(
                  () -> {
                    try {
                      seen.add(name + " works");
                      Thread.sleep(Duration.ofDays(1));
                    } finally {
                      seen.add(name + " cleans up");
                    }
                  });
              return () -> seen.add(name + " stops");
            });

    String why =
        Runs.why(
            () -> {
              LocalCluster cluster = LocalCluster.start(1, node -> node.application(sleeper));
              Thread.sleep(1_000);
              Node crashed = cluster.node(1);
              cluster.kill(1);
              Thread.sleep(60_000);
              assertEquals(List.of("n1 works"), seen);
              assertTrue(crashed.whenDown().isDone());
              assertThrows(Exception.class, () -> crashed.keyValues().get("color"));

              Node again = cluster.restart(1);
              Thread.sleep(1_000);
              again.close();
              assertEquals(
                  List.of("n1 cleans up", "n1 stops", "n1 works", "n1 works"),
                  seen.stream().sorted().toList());
            });

    assertEquals("", why);
  }

  @Test
  void pauseStopsTheThreadsOfANode() {
    long[] longestGap = {0};
    Application ticker =
        application(
            context -> {
              context.thread(
                  () -> {
                    while (true) {
                      long before = Simulated.nanos();
                      Thread.sleep(10);
                      longestGap[0] = Math.max(longestGap[0], Simulated.nanos() - before);
                    }
                  });
              return () -> {};
            });

    Simulated.Outcome outcome =
        Simulated.attempt(Runs.heavy(1, FaultKind.PAUSE), () -> sitOutFaults(ticker));

    assertEquals("", outcome.why());
    assertTrue(longestGap[0] >= Duration.ofSeconds(1).toNanos(), longestGap[0] + " ns");
  }

  /// A randomly timed fault would hit only one in a thousand of these windows.
  @Test
  void someSeedsPauseANodeBetweenTwoOfItsCalls() {
    long[] longestGap = {0};
    Application hasty =
        application(
            context -> {
              context.thread(
                  () -> {
                    while (!context.node().cluster().await(_ -> false, Duration.ofSeconds(1))) {
                      long before = Simulated.nanos();
                      Thread.sleep(1);
                      longestGap[0] = Math.max(longestGap[0], Simulated.nanos() - before);
                    }
                  });
              return () -> {};
            });
    FaultChoice pauses = new FaultChoice(List.of(FaultKind.PAUSE), FaultChoice.Strength.MIXED);
    long lease = LinearizableStore.LEASE.toNanos();

    for (int seed = 1; seed <= 10 && longestGap[0] < lease; seed++) {
      Trial trial = new Trial(seed, 3, pauses, _ -> {});
      assertEquals("", Simulated.attempt(trial, () -> sitOutFaults(hasty)).why());
    }

    assertTrue(longestGap[0] >= lease, longestGap[0] + " ns");
  }

  @Test
  void eachNodeHasItsOwnClock() {
    Map<String, Long> drifts = new TreeMap<>();
    Application stopwatch =
        application(
            context -> {
              context.thread(
                  () -> {
                    long offset = System.nanoTime() - Simulated.nanos();
                    while (true) {
                      Thread.sleep(100);
                      long drift = System.nanoTime() - Simulated.nanos() - offset;
                      drifts.put(context.node().name(), drift);
                    }
                  });
              return () -> {};
            });

    Simulated.Outcome outcome =
        Simulated.attempt(Runs.heavy(1, FaultKind.CLOCK_DRIFT), () -> sitOutFaults(stopwatch));

    assertEquals("", outcome.why());
    assertTrue(drifts.values().stream().distinct().count() > 1, drifts.toString());
  }

  private static void sitOutFaults(Application application) throws Exception {
    LocalCluster cluster = LocalCluster.start(3, node -> node.application(application));
    Thread.sleep(1);
    cluster.awaitHealthy();
  }

  @Test
  void nodeThatTheProgramStopsStaysDown() {
    Simulated.Outcome outcome =
        Simulated.attempt(
            Runs.heavy(1, FaultKind.POWER_LOSS_OF_ALL),
            () -> {
              LocalCluster cluster = LocalCluster.start(3);
              cluster.kill(3);
              Thread.sleep(1);
              cluster.awaitHealthy();
              assertEquals(2, cluster.running().size());
            });

    assertEquals("", outcome.why());
    assertTrue(outcome.faults().getOrDefault(FaultKind.POWER_LOSS_OF_ALL, 0) > 0);
  }

  @Test
  void runsShareNoStoreInMemory() {
    for (int seed = 1; seed <= 2; seed++) {
      Simulated.run(
          seed,
          () -> {
            Node node = Node.builder().name("one").coordinator(Coordinators.memory()).start();
            assertEquals(Optional.empty(), node.keyValues().get("color"));
            node.keyValues().put("color", "red");
          });
    }
  }

  @Test
  void runLeavesNothingInMemory() throws Exception {
    List<WeakReference<Node>> nodes = new ArrayList<>();
    Runs.calmly(
        () -> {
          LocalCluster cluster = LocalCluster.start(1, NodeBuilder::admin);
          nodes.add(new WeakReference<>(cluster.node(1)));
          DcoreClient.connect(cluster.node(1).dataDirectory().getParent())
              .keyValues()
              .put("color", "red");
        });

    Garbage.assertCollected(nodes);
  }

  @Test
  void dataDirectoryIsSimulatedAndLocked() {
    Path named = Path.of("target", "never-made");

    Simulated.run(
        1,
        () -> {
          try (Node _ = Node.builder().name("one").dataDirectory(named).start()) {
            NodeFailed refused =
                assertThrows(
                    NodeFailed.class, Node.builder().name("other").dataDirectory(named)::start);
            assertTrue(refused.getMessage().contains("is in use"), refused.getMessage());
          }
          Node.builder().name("one").dataDirectory(named).start().close();
        });

    assertFalse(Files.exists(named));
  }
}
