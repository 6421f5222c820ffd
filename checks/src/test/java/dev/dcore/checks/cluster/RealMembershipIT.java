package dev.dcore.checks.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.cluster.Board;
import dev.dcore.testbed.cluster.DcoreCluster;
import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.cluster.Place;
import dev.dcore.testbed.cluster.RealCluster;
import dev.dcore.testbed.cluster.Seen;
import dev.dcore.testbed.cluster.ThisHost;
import java.nio.file.Files;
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

/// Two clusters of real agents. One, on loopback, loses a fifth of its agents at once, gets them
/// back and is split. The other, off loopback in two namespaces with a cable between, meanwhile
/// loses a fifth of its packets; that begins when all agents of both have started, and the last
/// test looks at it. `-Ddcore.agents=50` makes both clusters larger: two cores that run a hundred
/// JVMs sometimes leave one without time for so long that the others are right to call it dead.
@Tag("slow")
@Tag("soak")
@Order(2)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RealMembershipIT {
  private static final int AGENTS = Integer.getInteger("dcore.agents", 10);
  private static final List<String> NAMES = RealCluster.names(1, AGENTS);

  /// How long it takes exactly is for the benchmark: here two cores may be busy with other JVMs.
  private static final Duration SOON = Duration.ofMinutes(1);

  /// It ends when each half sees the other dead, and not before this; `soak` has a minute.
  private static final Duration SPLIT = Duration.ofSeconds(Integer.getInteger("dcore.split", 0));

  private static final String LEFT_HOST = "127.0.1.1";
  private static final String RIGHT_HOST = "127.0.2.1";

  @TempDir private static Path directory;
  private final Path root = Path.of("").toAbsolutePath().getParent();
  private final Optional<String> missing = Namespaces.missing();
  private final List<AutoCloseable> open = new ArrayList<>();
  private LossyMinutes lossy;
  private DcoreCluster cluster;
  private Namespace loopback;

  @BeforeAll
  void start() throws Exception {
    if (missing.isEmpty()) {
      lossy =
          opened(
              LossyMinutes.prepare(
                  root, Files.createDirectory(directory.resolve("lossy")), AGENTS));
      loopback = opened(Namespace.make());
    }
    cluster = clusterOnLoopback();
    cluster.start();
  }

  @AfterAll
  void end() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  @Test
  @Order(1)
  void allOnLoopbackSeeEachOther() throws Exception {
    cluster.awaitAllSeeAll(NAMES, SOON);
    if (lossy != null) {
      lossy.begin();
    }
  }

  @Test
  @Order(2)
  void whenAFifthIsKilledAtOnceAllOthersSeeExactlyTheseDead() throws Exception {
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
        SOON,
        () -> board.allSee(others, killed, Seen.DEAD) && board.allSee(others, others, Seen.ALIVE));
    assertEquals(
        List.of(),
        Mistakes.since(began, cluster).stream()
            .filter(each -> !killed.contains(each.member()))
            .toList());

    cluster.restart(killed);
    cluster.awaitAllSeeAll(NAMES, SOON);
  }

  @Test
  @Order(3)
  void aSplitHeals() throws Exception {
    assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());
    List<String> left = NAMES.subList(0, AGENTS / 2);
    List<String> right = NAMES.subList(AGENTS / 2, AGENTS);
    Board board = cluster.board();

    loopback.filter(
        """
        table inet split {
          chain in {
            type filter hook input priority 0
            ip saddr %1$s ip daddr %2$s drop
            ip saddr %2$s ip daddr %1$s drop
          }
        }
        """
            .formatted(LEFT_HOST, RIGHT_HOST));
    long healing = System.nanoTime() + SPLIT.toNanos();
    board.await(
        "each half sees the other dead and itself alive",
        SOON,
        () ->
            board.allSee(left, right, Seen.DEAD)
                && board.allSee(right, left, Seen.DEAD)
                && board.allSee(left, left, Seen.ALIVE)
                && board.allSee(right, right, Seen.ALIVE));
    TimeUnit.NANOSECONDS.sleep(Math.max(0, healing - System.nanoTime()));
    loopback.filter("delete table inet split");

    cluster.awaitAllSeeAll(NAMES, SOON);
  }

  @Test
  @Order(4)
  void underTwentyPercentLossTheViewStaysOne() throws Exception {
    assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());

    assertEquals(List.of(), lossy.wrong());
  }

  private DcoreCluster clusterOnLoopback() throws Exception {
    Place place = loopback == null ? new ThisHost() : loopback;
    Path home = Files.createDirectory(directory.resolve("loopback"));
    List<Agent> agents = new ArrayList<>(Agent.at(root, home, place, LEFT_HOST, 1, AGENTS / 2));
    agents.addAll(Agent.at(root, home, place, RIGHT_HOST, AGENTS / 2 + 1, AGENTS));
    return opened(new DcoreCluster(agents));
  }

  private <T extends AutoCloseable> T opened(T what) {
    open.add(what);
    return what;
  }
}
