package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static java.time.ZoneOffset.UTC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.security.Credentials;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Dcore;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.ScheduledTask;
import dev.dcore.node.Subscription;
import dev.dcore.node.WorkerGroup;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.client.DcoreClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests the guarantees of [Dcore#schedule] one by one. `Ticks` checks them under random faults.
@Tag("slow")
@ExtendWith(InSimulator.class)
final class SchedulesTest {
  private static final int PERIOD = 20;
  private static final String CRON = "*/" + PERIOD + " * * * * *";

  private record Start(String instance, Instant tick) {}

  @TempDir private Path directory;

  private final BlockingQueue<Start> starts = new LinkedBlockingQueue<>();

  private Subscription schedule(Dcore dcore, ScheduledTask task) {
    return dcore.schedule(
        "report",
        CRON,
        UTC,
        tick -> {
          starts.add(new Start(dcore.name(), tick));
          task.run(tick);
        });
  }

  private Start next() throws InterruptedException {
    Start start = starts.poll(2 * PERIOD, TimeUnit.SECONDS);
    assertTrue(start != null, "no tick has run");
    return start;
  }

  private static String state(Dcore dcore) throws Exception {
    return dcore.keyValues().get("dcore/scheduled-run/report").orElseThrow().split(" ", -1)[0];
  }

  private static void pass(int seconds) throws InterruptedException {
    Thread.sleep(Duration.ofSeconds(seconds));
  }

  @Test
  void membersAndClientsRunEachTickOnceAndOnTime() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, node -> node.admin());
        DcoreClient client = DcoreClient.connect(cluster.node(1).dataDirectory())) {
      Subscription first = schedule(client, _ -> {});
      Start start = next();
      assertEquals(client.name(), start.instance());
      assertTrue(Duration.between(start.tick(), Instant.now()).abs().toMillis() < 500);
      schedule(cluster.node(1), _ -> {});
      assertEquals(new Start(client.name(), start.tick().plusSeconds(PERIOD)), next());
      first.close();
      assertEquals(new Start("n1", start.tick().plusSeconds(2 * PERIOD)), next());
    }
  }

  @Test
  void aFailureIsRecordedAndTheScheduleContinues() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      List<ScheduledTask> runs = new ArrayList<>();
      runs.add(
          _ -> {
            throw new IOException("the database is down");
          });
      runs.add(
          _ -> {
            Thread.currentThread().interrupt();
            throw new StackOverflowError();
          });
      runs.add(_ -> {});
      schedule(cluster.node(1), tick -> runs.removeFirst().run(tick));
      List<Instant> ticks = new ArrayList<>();
      for (String expected : List.of("failed", "failed", "succeeded")) {
        ticks.add(next().tick());
        pass(1);
        assertEquals(expected, state(cluster.node(1)));
      }
      assertEquals(ticks.getFirst().plusSeconds(2 * PERIOD), ticks.getLast());
    }
  }

  @Test
  void aTickWhoseInstanceDiesIsNotRepeated() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3)) {
      schedule(cluster.node(1), _ -> pass(PERIOD));
      Instant tick = next().tick();
      schedule(cluster.node(2), _ -> {});
      cluster.kill(1);
      assertEquals(new Start("n2", tick.plusSeconds(PERIOD)), next());
    }
  }

  @Test
  void afterAnOutageOfAllInstancesOnlyTheLatestTickRuns() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      schedule(cluster.node(1), _ -> {});
      Instant tick = next().tick();
      cluster.kill(1);
      pass(3 * PERIOD + 1);
      schedule(cluster.restart(1), _ -> {});
      assertEquals(tick.plusSeconds(3 * PERIOD), next().tick());
      assertEquals(tick.plusSeconds(4 * PERIOD), next().tick());
    }
  }

  @Test
  void aLongRunIsFollowedByTheLatestTick() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      schedule(cluster.node(1), _ -> pass(PERIOD * 2 + 1));
      Instant tick = next().tick();
      pass(PERIOD * 2);
      assertNull(starts.peek());
      assertEquals(tick.plusSeconds(2 * PERIOD), next().tick());
    }
  }

  @Test
  void aTickThatAFasterClockHasRunIsNotRepeated() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      schedule(cluster.node(1), _ -> {});
      Instant early = next().tick().plusSeconds(PERIOD);
      cluster.node(1).keyValues().put("dcore/scheduled/report", early.toString());
      pass(PERIOD);
      assertEquals(early.plusSeconds(PERIOD), next().tick());
    }
  }

  @Test
  void aGracefulStopFinishesTheRunAndThenHandsOver() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3)) {
      Node leader = cluster.node(1);
      schedule(
          leader,
          _ -> {
            pass(12);
            leader.keyValues().put("report", "complete");
          });
      Instant tick = next().tick();
      schedule(cluster.node(2), _ -> {});
      leader.close();
      assertEquals(Optional.of("complete"), cluster.node(2).keyValues().get("report"));
      assertEquals("succeeded", state(cluster.node(2)));
      assertEquals(new Start("n2", tick.plusSeconds(PERIOD)), next());
      assertTrue(Instant.now().isBefore(tick.plusSeconds(PERIOD + 1)), "it waited for the lease");
    }
  }

  @Test
  void aRunThatOutlastsTheStopTimeoutIsInterruptedAndHasFailed() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1, node -> node.admin())) {
      try (DcoreClient client = DcoreClient.connect(cluster.node(1).dataDirectory())) {
        schedule(client, _ -> pass(3_600));
        next();
      }
      assertEquals("failed", state(cluster.node(1)));
      assertEquals(Optional.empty(), cluster.node(1).locks().election("scheduled/report").leader());
    }
  }

  @Test
  void aTransactionCommitsOnlyWhileItsInstanceHoldsTheSchedule() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3)) {
      Node node = cluster.node(1);
      CompletableFuture<ErrorCode> refusal = new CompletableFuture<>();
      ScheduledTask deposed =
          _ -> {
            cluster.node(2).keyValues().bytes().deleteAll(utf8("dcore/election/"), 9).get();
            node.keyValues()
                .transact(
                    keys -> {
                      keys.put("report", "late");
                      return null;
                    });
          };
      schedule(
          node,
          tick ->
              refusal.complete(assertThrows(DcoreException.class, () -> deposed.run(tick)).code()));
      assertEquals(ErrorCode.LOCK_LOST, refusal.get());
      assertEquals(Optional.empty(), node.keyValues().get("report"));
    }
  }

  @Test
  void anInstanceThatIsCutOffIsInterruptedBeforeAnotherRuns() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3)) {
      CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
      schedule(
          cluster.node(1),
          _ -> {
            assertThrows(InterruptedException.class, () -> pass(3_600));
            interrupted.complete(true);
          });
      next();
      schedule(cluster.node(2), _ -> {});
      cluster.cutOff(1);
      assertEquals("n2", next().instance());
      assertTrue(interrupted.isDone());
    }
  }

  @Test
  void aWorkerGroupStartsAndStopsASchedule() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1);
        WorkerGroup group = new WorkerGroup()) {
      group.collect(() -> schedule(cluster.node(1), _ -> {}));
      for (int round = 0; round < 2; round++) {
        assertNull(starts.poll(2 * PERIOD, TimeUnit.SECONDS));
        group.start();
        next();
        group.stop().join();
      }
    }
  }

  @Test
  void aTeamListsOnlyItsOwnSchedules() throws Exception {
    Path issuer = directory.resolve("issuer");
    Credentials.makeAuthority(issuer, "dcore");
    try (Node node =
        Node.builder()
            .name("n1")
            .dataDirectory(directory.resolve("n1"))
            .expect(1)
            .authorityDirectory(issuer)
            .admin()
            .start()) {
      node.schedule("billing/report", CRON, UTC, _ -> {});
      schedule(node, _ -> {});
      next();
      AgentFacts facts = AgentFacts.read(node.dataDirectory()).orElseThrow();
      AdminClient owner = AdminClient.of(facts, node.dataDirectory());
      String token = owner.post("/v1/access", "name", "team", "read", "billing/").exact("token");
      AdminClient team = new AdminClient("n1", owner.address(), token, owner.trust());

      assertEquals(2, owner.get("/v1/schedules").list("schedules").size());
      var seen = team.get("/v1/schedules").list("schedules");
      assertEquals(1, seen.size());
      assertEquals("billing/report", seen.getFirst().text("name"));
    }
  }

  @Test
  void whatCannotRunIsRefusedAtOnce() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      Node node = cluster.node(1);
      for (String name : List.of("", "n".repeat(191))) {
        assertThrows(IllegalArgumentException.class, () -> node.schedule(name, CRON, UTC, _ -> {}));
      }
      assertThrows(IllegalArgumentException.class, () -> node.schedule("a", "3am", UTC, _ -> {}));
      node.close();
      assertThrows(IllegalStateException.class, () -> schedule(node, _ -> {}));
    }
  }
}
