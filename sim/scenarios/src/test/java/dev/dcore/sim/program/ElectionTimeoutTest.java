package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks that a long election timeout keeps the leader through faults that trigger an election
/// with the default timeout.
@Tag("slow")
@ExtendWith(InSimulator.class)
final class ElectionTimeoutTest {
  private static final Duration LONG = Duration.ofSeconds(5);
  private static final Duration STALL = Duration.ofSeconds(2);

  /// A round trip spans two default timeouts, so the leader misses a quorum whenever it checks.
  private static final String DISTANT = "net *->* --delay 550ms";

  @Test
  void stallsOfTwoSecondsCauseNoElection() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, node -> node.electionTimeout(LONG))) {
      int leader = cluster.awaitHealthy().leader();
      List<Long> before = terms(cluster);

      stall(cluster, leader);
      assertTrue(stall(cluster, others(leader)).compareTo(STALL) >= 0, "the stall delays a write");
      assertTrue(stall(cluster, 1, 2, 3).compareTo(STALL) >= 0, "the stall delays a write");

      assertEquals(before, terms(cluster));
      assertEquals(leader, cluster.leader());
    }
  }

  @Test
  void byDefaultTheSameStallReplacesTheLeader() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3)) {
      int leader = cluster.awaitHealthy().leader();

      stall(cluster, leader);

      assertNotEquals(leader, cluster.leader());
    }
  }

  @Test
  void distantVotersKeepTheirLeader() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, node -> node.electionTimeout(LONG))) {
      List<Long> before = terms(cluster.awaitHealthy());

      cluster.begin(DISTANT);
      write(cluster, Duration.ofSeconds(30));

      assertEquals(before, terms(cluster));
    }
  }

  @Test
  void byDefaultDistantVotersLoseTheirLeader() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3)) {
      List<Long> before = terms(cluster.awaitHealthy());

      cluster.begin(DISTANT);
      Thread.sleep(Duration.ofSeconds(10));

      assertNotEquals(before, terms(cluster));
    }
  }

  /// Mixes nodes with the minimum and the maximum timeout, and lets each kind lead in turn.
  @Test
  void aRollingChangeKeepsEveryLeader() throws Exception {
    AtomicReference<Duration> timeout = new AtomicReference<>(Duration.ofMillis(250));
    try (LocalCluster cluster =
        LocalCluster.start(3, node -> node.electionTimeout(timeout.get()))) {
      timeout.set(Duration.ofSeconds(10));
      for (int changed = 1; changed <= 2; changed++) {
        cluster.restart(changed);
        for (int leader : List.of(changed, 3)) {
          lead(cluster, leader);
          List<Long> before = terms(cluster);
          Thread.sleep(LONG);
          write(cluster, Duration.ofSeconds(1));
          assertEquals(before, terms(cluster));
        }
      }
    }
  }

  @Test
  void aWriteWaitsLongerThanTheUsualTenSeconds() throws Exception {
    Duration longest = Duration.ofSeconds(10);
    try (LocalCluster cluster = LocalCluster.start(3, node -> node.electionTimeout(longest))) {
      int leader = cluster.awaitHealthy().leader();
      int[] followers = others(leader);
      cluster.kill(followers[0]);
      // The first write also opens a session, so it waits for this disk twice.
      cluster.begin("disk n%d --slow 6s".formatted(followers[1]));

      long began = System.nanoTime();
      cluster.node(leader).keyValues().put("key", "value");

      assertTrue(System.nanoTime() - began > longest.toNanos());
      cluster.heal();
    }
  }

  @Test
  void aLearnerFindsANewLeaderWithoutWaitingForTheTimeout() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3, node -> node.electionTimeout(LONG))) {
      lead(cluster, 1);
      Node learner = cluster.node(3);
      cluster.node(1).group().orElseThrow().changeVoters(List.of(), List.of(id(learner))).get();
      Thread.sleep(Duration.ofSeconds(1));
      cluster.node(1).group().orElseThrow().transferLeadership(id(cluster.node(2))).get();
      cluster.node(2).keyValues().put("key", "value");

      Thread.sleep(LONG.dividedBy(2));

      byte[] key = "key".getBytes(StandardCharsets.UTF_8);
      assertTrue(learner.keyValues().bytes().get(key, ReadLevel.LOCAL).get().isPresent());
    }
  }

  /// Stalls the disks of `nodes` for [#STALL] three times, while a different node writes each time.
  ///
  /// @return the latency of the slowest write
  private static Duration stall(LocalCluster cluster, int... nodes) throws Exception {
    long slowest = 0;
    for (int round = 1; round <= 3; round++) {
      for (int node : nodes) {
        cluster.begin("disk n%d --slow %ds".formatted(node, STALL.toSeconds()));
      }
      long began = System.nanoTime();
      cluster.node(round).keyValues().put("stalled", "round " + round);
      slowest = Math.max(slowest, System.nanoTime() - began);
      cluster.heal();
      write(cluster, STALL.plusSeconds(1));
    }
    return Duration.ofNanos(slowest);
  }

  private static void write(LocalCluster cluster, Duration time) throws Exception {
    for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() < end; ) {
      for (Node node : cluster.nodes()) {
        node.keyValues().put("key", node.name());
      }
      Thread.sleep(Duration.ofMillis(300));
    }
  }

  private static void lead(LocalCluster cluster, int node) throws Exception {
    int leader = cluster.awaitHealthy().leader();
    if (leader != node) {
      cluster.node(leader).group().orElseThrow().transferLeadership(id(cluster.node(node))).get();
      Thread.sleep(Duration.ofSeconds(1));
    }
    assertEquals(node, cluster.awaitHealthy().leader());
  }

  private static int[] others(int node) {
    return IntStream.rangeClosed(1, 3).filter(each -> each != node).toArray();
  }

  private static NodeId id(Node node) throws IOException {
    return Node.findIdentity(node.dataDirectory()).orElseThrow();
  }

  private static List<Long> terms(LocalCluster cluster) {
    return cluster.nodes().stream()
        .map(node -> node.group().orElseThrow().status().join().raft().term())
        .toList();
  }
}
