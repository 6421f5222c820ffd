package dev.dcore.checks.cluster;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.cluster.Board;
import dev.dcore.testbed.cluster.DcoreCluster;
import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.cluster.RealCluster;
import dev.dcore.testbed.cluster.Seen;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// Runs real agents in two linked namespaces. The test kills a fifth of the agents at once,
/// restarts them, partitions the cluster, and drops a fifth of its packets. Without namespaces, it
/// runs on loopback and skips the network faults.
///
/// `ClusterIT` and `MembershipPropertyTest` are the short forms.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RealMembershipIT {
  private static final int AGENTS = Soak.size("dcore.agents", 5, 50);
  private static final List<String> NAMES = RealCluster.names(1, AGENTS);

  /// The minimum duration of the partition. It also lasts until each half sees the other as dead.
  private static final Duration SPLIT = Duration.ofSeconds(Soak.size("dcore.split", 0, 60));

  private static final Duration LOSS = Duration.ofSeconds(Soak.size("dcore.loss", 8, 120));

  private static final String CUT = "iifname " + Link.DEVICE + " counter drop";

  /// Each packet faces the 20% loss only once, even if both of its ports belong to members.
  private static final String LOSSY =
      """
      meta l4proto { tcp, udp } th dport 7000-7999 numgen random mod 100 < 20 counter drop
      meta l4proto { tcp, udp } th dport 7000-7999 accept
      meta l4proto { tcp, udp } th sport 7000-7999 numgen random mod 100 < 20 counter drop\
      """;

  @TempDir private static Path directory;
  private final Path root = Path.of("").toAbsolutePath().getParent();
  private final Optional<String> missing = Namespaces.missing();
  private final List<Namespace> ends = new ArrayList<>();
  private DcoreCluster cluster;

  @BeforeAll
  void start() throws Exception {
    List<Agent> agents = new ArrayList<>();
    if (missing.isEmpty()) {
      ends.add(Namespace.make());
      ends.add(Namespace.make());
      Link.between(ends.getFirst(), ends.getLast());
      agents.addAll(Agent.at(root, directory, ends.getFirst(), Link.LEFT_ADDRESS, 1, AGENTS / 2));
      agents.addAll(
          Agent.at(root, directory, ends.getLast(), Link.RIGHT_ADDRESS, AGENTS / 2 + 1, AGENTS));
    } else {
      agents.addAll(Agent.at(root, directory, new ThisHost(), "127.0.0.1", 1, AGENTS));
    }
    cluster = new DcoreCluster(agents);
    cluster.start();
  }

  @AfterAll
  void end() {
    if (cluster != null) {
      cluster.close();
    }
    ends.forEach(Namespace::close);
  }

  @Test
  @Order(1)
  void allSeeEachOther() throws Exception {
    cluster.awaitAllSeeAll(NAMES, PATIENCE);
  }

  @Test
  @Order(2)
  void survivorsDetectExactlyTheKilledFifthOfTheMembers() throws Exception {
    List<String> killed =
        NAMES.stream().filter(name -> name.endsWith("3") || name.endsWith("8")).toList();
    List<String> others = RealCluster.without(NAMES, killed);
    Board board = cluster.board();
    long began = System.nanoTime();

    for (String each : killed) {
      cluster.signal(each, "KILL");
    }

    board.await(
        "the others see the killed ones dead",
        PATIENCE,
        () -> board.allSee(others, killed, Seen.DEAD) && board.allSee(others, others, Seen.ALIVE));
    assertEquals(
        List.of(),
        Mistakes.since(began, cluster).stream()
            .filter(each -> !killed.contains(each.member()))
            .toList());

    cluster.restart(killed);
    cluster.awaitAllSeeAll(NAMES, PATIENCE);
  }

  @Test
  @Order(3)
  void aSplitHeals() throws Exception {
    assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());
    List<String> left = NAMES.subList(0, AGENTS / 2);
    List<String> right = NAMES.subList(AGENTS / 2, AGENTS);
    Board board = cluster.board();

    drop(CUT);
    long healing = System.nanoTime() + SPLIT.toNanos();
    board.await(
        "each half sees the other dead and itself alive",
        PATIENCE,
        () ->
            board.allSee(left, right, Seen.DEAD)
                && board.allSee(right, left, Seen.DEAD)
                && board.allSee(left, left, Seen.ALIVE)
                && board.allSee(right, right, Seen.ALIVE));
    TimeUnit.NANOSECONDS.sleep(Math.max(0, healing - System.nanoTime()));
    heal();

    cluster.awaitAllSeeAll(NAMES, PATIENCE);
  }

  @Test
  @Order(4)
  void viewsAgreeUnderTwentyPercentLoss() throws Exception {
    assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());

    long began = System.nanoTime();

    drop(LOSSY);
    Thread.sleep(LOSS);
    List<Board.Sighting> mistakes = Mistakes.since(began, cluster);
    heal();

    assertEquals(List.of(), mistakes);
    // Wait until any remaining suspicions are refuted.
    cluster.awaitAllSeeAll(NAMES, PATIENCE);
  }

  private void drop(String rules) throws TestbedFailed {
    for (Namespace end : ends) {
      Drops.begin(end, rules);
    }
  }

  private void heal() throws TestbedFailed, InterruptedException {
    for (Namespace end : ends) {
      Drops.end(end, List.of());
    }
  }
}
