package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Job;
import dev.dcore.node.JobHandler;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Subscription;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests workers whose node is partitioned or halted.
@ExtendWith(InSimulator.class)
final class JobQueueTest {
  private static final int JOBS = 50;

  @Test
  void aWorkerThatIsCutOffStopsItsAttemptWhichDoesNotCount() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int follower = cluster.leader() % 3 + 1;
    JobQueue<String> queue = cluster.node(follower).queue("cut off", String.class);
    BlockingQueue<String> said = new LinkedBlockingQueue<>();
    Semaphore mayEnd = new Semaphore(0);
    var _ = queue.put("long", JobOptions.DEFAULT.withAttempts(1)).get();
    try (Subscription _ = queue.work(waiting(said, mayEnd), Duration.ofSeconds(1))) {
      assertEquals("attempt 1", said.take());
      cluster.cutOff(follower);
      try {
        assertEquals("interrupted", said.poll(30, TimeUnit.SECONDS));
      } finally {
        mayEnd.release();
        cluster.heal();
      }
      assertEquals("attempt 1", said.poll(60, TimeUnit.SECONDS));
    }
    cluster.awaitHealthy();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAcknowledgementThatGetsNoAnswerLeavesTheInterruptArmed(boolean release) throws Exception {
    UnansweredAck.run(release);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyACommittedAcknowledgementDisarmsTheInterrupt(boolean conflict) throws Exception {
    Node node = LocalCluster.start(1).node(1);
    JobQueue<String> queue = node.queue("jobs", String.class);
    BlockingQueue<String> said = new LinkedBlockingQueue<>();
    long number = queue.put("long").get();
    var _ =
        queue.work(
            (text, job) -> {
              node.keyValues()
                  .transact(
                      keys -> {
                        if (keys.get("key").isEmpty()) {
                          job.ackIn(keys);
                          node.keyValues().put(conflict ? "key" : "other", "");
                        }
                        return true;
                      });
              waiting(said, new Semaphore(0)).handle(text, job);
            });
    assertEquals("attempt 1", said.take());

    assertEquals(conflict, queue.delete(number).get());

    assertEquals(conflict ? "interrupted" : null, said.poll(1, TimeUnit.MINUTES));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void anUnreadableJobOutlastsADeploymentAndAMalformedOneDies(int attempts) throws Exception {
    enum Old {
      MAIL
    }
    enum New {
      MAIL,
      SMS
    }
    Node node = LocalCluster.start(1).node(1);
    JobQueue<New> upgraded = node.queue("jobs", New.class);
    BlockingQueue<String> said = new LinkedBlockingQueue<>();
    JobOptions options = JobOptions.DEFAULT.withAttempts(attempts);
    long malformed = node.queue("jobs", String.class).put("neither", options).get();
    var _ = upgraded.put(New.SMS, options).get();
    var _ = upgraded.put(New.MAIL).get();
    try (Subscription _ = node.queue("jobs", Old.class).work((way, _) -> said.add("old " + way))) {
      assertEquals("old MAIL", said.poll(10, TimeUnit.SECONDS));
      assertNull(said.poll(1, TimeUnit.MINUTES));
    }

    var _ = upgraded.work((way, _) -> said.add("new " + way));

    assertEquals("new SMS", said.poll(5, TimeUnit.MINUTES));
    assertNull(said.poll(75, TimeUnit.MINUTES));
    assertTrue(upgraded.lastFailure(malformed).get().orElseThrow().contains("New"));
    assertEquals(1, (long) upgraded.retryDead().get());
  }

  @Test
  void aLateWorkerLeavesTheLastFailureOfAJob() throws Exception {
    JobQueue<String> queue = LocalCluster.start(1).node(1).queue("jobs", String.class);
    long number = queue.put("slow").get();
    Duration minute = Duration.ofMinutes(1);
    Job<String> late = queue.take(1, Duration.ofSeconds(1), minute).get().getFirst();
    Job<String> current = queue.take(1, minute, minute).get().getFirst();

    assertTrue(current.release(minute, "current").get());
    assertFalse(late.release(minute, "late").get());

    assertEquals(Optional.of("current"), queue.lastFailure(number).get());
  }

  @Test
  void aBusyWorkerWaitsForOneCommitPerJob() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    JobQueue<String> queue = cluster.node(cluster.leader()).queue("jobs", String.class);
    Semaphore done = new Semaphore(0);
    var _ = queue.put("opens the session").get();
    long begun = Simulated.nanos();
    for (int i = 0; i < JOBS; i++) {
      var _ = queue.put("short").get();
    }
    long commits = Simulated.nanos() - begun;

    var _ = queue.work((_, _) -> done.release());
    done.acquire(JOBS);

    double commitsPerJob = (double) (Simulated.nanos() - begun - commits) / commits;
    assertTrue(commitsPerJob < 1.5, commitsPerJob + " commits per job");
  }

  /// A job's number is the log position of its put.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBusyWorkerWritesOneLogEntryPerJob(boolean asClient) throws Exception {
    var node = LocalCluster.start(3, NodeBuilder::admin).node(1);
    JobQueue<String> queue =
        asClient
            ? DcoreClient.connect(node.dataDirectory()).queue("jobs", String.class)
            : node.queue("jobs", String.class);
    Thread.sleep(Duration.ofSeconds(5));
    long before = 0;
    for (int i = 0; i < JOBS; i++) {
      before = queue.put("short").get();
    }
    Semaphore done = new Semaphore(0);

    var _ = queue.work((_, _) -> done.release());
    done.acquire(JOBS);

    assertEquals(JOBS, (double) (queue.put("last").get() - before), 5);
  }

  /// The leader keeps the entries that it appended without a majority, and commits them after the
  /// callers have timed out.
  @ParameterizedTest
  @ValueSource(ints = {12, 100})
  void aTakeThatCommitsAfterItsTimeoutStrandsNoJob(int outageSeconds) throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int leader = cluster.leader();
    int follower = leader % 3 + 1;
    JobQueue<String> queue = cluster.node(leader).queue("jobs", String.class);
    BlockingQueue<String> said = new LinkedBlockingQueue<>();
    Semaphore mayEnd = new Semaphore(0);
    var _ = queue.put("first").get();
    var _ = queue.put("next", JobOptions.DEFAULT.withAttempts(1)).get();
    var _ = queue.work(waiting(said, mayEnd), Duration.ofMinutes(5));
    assertEquals("attempt 1", said.take());

    cluster.kill(follower);
    cluster.kill(follower % 3 + 1);
    mayEnd.release(2);
    Thread.sleep(Duration.ofSeconds(outageSeconds));
    var _ = cluster.restart(follower);

    assertEquals("attempt 1", said.poll(30, TimeUnit.SECONDS));
  }

  @Test
  void aHaltInterruptsRunningHandlers() throws Exception {
    BlockingQueue<String> said = new LinkedBlockingQueue<>();
    try (Node node = Node.builder().name("halted").start()) {
      JobQueue<String> queue = node.queue("jobs", String.class);
      var _ = queue.put("long").get();
      var _ = queue.work(waiting(said, new Semaphore(0)), Duration.ofDays(1));
      assertEquals("attempt 1", said.take());

      node.halt();

      assertEquals("interrupted", said.poll(30, TimeUnit.SECONDS));
    }
  }

  private static JobHandler<String> waiting(BlockingQueue<String> said, Semaphore mayEnd) {
    return (_, job) -> {
      said.add("attempt " + job.attempt());
      try {
        mayEnd.acquire();
      } catch (InterruptedException e) {
        said.add("interrupted");
        throw e;
      }
    };
  }
}
