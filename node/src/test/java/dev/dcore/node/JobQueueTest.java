package dev.dcore.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.queue.QueueAnswer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Queues when their node is cut off, halted or alone. [DcoreContract] has the rest.
class JobQueueTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static LocalCluster cluster;

  record Mail(String to) {}

  @BeforeAll
  static void start() throws Exception {
    cluster = LocalCluster.start(3);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void aWorkerThatIsCutOffStopsItsAttemptWhichDoesNotCount() throws Exception {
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

  @Test
  void aHaltInterruptsRunningHandlers(@TempDir Path directory) throws Exception {
    BlockingQueue<String> said = new LinkedBlockingQueue<>();
    try (Node node = Node.builder().name("halted").dataDirectory(directory).start()) {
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

  @Test
  void nodeAloneKeepsQueuesInItsOwnStore(@TempDir Path directory) throws Exception {
    try (Node node = Node.builder().name("alone").dataDirectory(directory).start()) {
      JobQueue<String> queue = node.queue("jobs", String.class);
      JobOptions once = JobOptions.DEFAULT.withId("once");
      long number = queue.put("a", once).get();
      assertEquals(new QueueAnswer.Added(number, false), queue.add("a", once).get());
    }
    try (Node node = Node.builder().name("alone").dataDirectory(directory).start()) {
      JobQueue<String> queue = node.queue("jobs", String.class);
      assertEquals("a", queue.take(1, LONG, LONG).get().getFirst().body());
      assertEquals(1, node.queues("").get().queues().getFirst().taken());
    }
  }
}
