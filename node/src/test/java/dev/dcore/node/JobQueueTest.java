package dev.dcore.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.queue.QueueAnswer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Queues between three real nodes, and in the store of one.
class JobQueueTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static LocalCluster cluster;

  record Mail(String to) {}

  record Other(int to) {}

  @BeforeAll
  static void start() throws Exception {
    cluster = LocalCluster.start(3);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void workersThatWaitGetEachJobOnce() throws Exception {
    List<CompletableFuture<List<Job<Mail>>>> waiting = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      waiting.add(cluster.node(1 + i % 3).queue("mails", Mail.class).take(1, LONG, LONG));
    }
    for (int i = 0; i < 30; i++) {
      var _ = cluster.node(1 + i % 2).queue("mails", Mail.class).put(new Mail("m" + i)).get();
    }
    TreeSet<String> got = new TreeSet<>();
    for (CompletableFuture<List<Job<Mail>>> each : waiting) {
      Job<Mail> job = each.get(30, TimeUnit.SECONDS).getFirst();
      assertTrue(got.add(job.body().to()));
      assertTrue(job.ack().get());
      assertFalse(job.ack().get());
    }
    assertEquals(30, got.size());
  }

  @Test
  void waitEndsWhenADelayOrTheTimeOfAnotherWorkerIsOver() throws Exception {
    JobQueue<byte[]> queue = cluster.node(3).queue("delayed", byte[].class);
    CompletableFuture<List<Job<byte[]>>> first = queue.take(1, Duration.ofMillis(300), LONG);
    JobOptions later = JobOptions.DEFAULT.withDelay(Duration.ofMillis(300));
    long number = queue.put(new byte[] {7}, later).get();

    assertEquals(number, first.get(30, TimeUnit.SECONDS).getFirst().number());
    Job<byte[]> second = queue.take(1, LONG, LONG).get(30, TimeUnit.SECONDS).getFirst();

    assertEquals(number, second.number());
    assertEquals(2, second.attempt());
    assertTrue(second.ack().get());
    for (int millis : new int[] {1, 50}) {
      Duration wait = Duration.ofMillis(millis);
      assertEquals(List.of(), queue.take(1, LONG, wait).get(30, TimeUnit.SECONDS));
    }
  }

  @Test
  void deadJobsAreListedRetriedAndDeleted() throws Exception {
    JobQueue<String> queue = cluster.node(1).queue("failing", String.class);
    for (String each : List.of("a", "b")) {
      var _ = queue.put(each, JobOptions.DEFAULT.withAttempts(1)).get();
    }
    for (Job<String> job : queue.take(2, LONG, LONG).get()) {
      assertTrue(job.release(Duration.ZERO).get());
    }
    assertEquals(2, queue.list(true, new byte[0], 10).get().jobs().size());
    long first = queue.list(true, new byte[0], 1).get().jobs().getFirst().number();

    assertTrue(queue.retry(first).get());
    assertFalse(queue.retry(first).get());
    assertEquals(1, queue.deleteDead().get());
    assertEquals(first, queue.take(1, LONG, LONG).get().getFirst().number());
  }

  @Test
  void jobOfAnotherTypeAndWhatIsTooMuchAreSaidInOneSentence() throws Exception {
    JobQueue<Other> others = cluster.node(1).queue("others", Other.class);
    var _ = cluster.node(1).queue("others", Mail.class).put(new Mail("me")).get();
    Job<Other> job = others.take(1, LONG, LONG).get().getFirst();
    assertThrows(IOException.class, job::body);

    CompletableFuture<Boolean> strange = others.ack("strange");
    CompletionException failed = assertThrows(CompletionException.class, strange::join);
    assertTrue(
        assertInstanceOf(GroupFailed.class, failed.getCause()).getMessage().contains("receipt"));
  }

  @Test
  void workersDoEachJobUntilItSucceeds() throws Exception {
    Map<String, Integer> done = new ConcurrentSkipListMap<>();
    CountDownLatch all = new CountDownLatch(20);
    List<Subscription> workers = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      JobQueue<Mail> queue = cluster.node(1 + i % 3).queue("worked", Mail.class);
      workers.add(
          queue.work(
              (mail, job) -> {
                if (mail.to().endsWith("7") && job.attempt() == 1) {
                  throw new IOException("the first attempt fails");
                }
                done.merge(mail.to(), 1, Integer::sum);
                all.countDown();
              }));
    }
    for (int i = 0; i < 20; i++) {
      var _ = cluster.node(2).queue("worked", Mail.class).put(new Mail("m" + i)).get();
    }
    assertTrue(all.await(30, TimeUnit.SECONDS));
    workers.forEach(Subscription::close);
    assertEquals(20, done.size());
    assertEquals(20, done.values().stream().mapToInt(each -> each).sum());
  }

  @Test
  void anotherWorkerGetsTheJobOfADeadOneAfterItsTime() throws Exception {
    JobQueue<Mail> queue = cluster.node(1).queue("deserted", Mail.class);
    var _ = queue.put(new Mail("a")).get();
    Job<Mail> lost = queue.take(1, Duration.ofSeconds(1), LONG).get().getFirst();
    CompletableFuture<Job<Mail>> next = new CompletableFuture<>();
    JobQueue<Mail> atWorker = cluster.node(2).queue("deserted", Mail.class);
    try (Subscription _ = atWorker.work((_, job) -> next.complete(job), Duration.ofSeconds(1))) {
      assertTrue(next.get(30, TimeUnit.SECONDS).fencingToken() > lost.fencingToken());
    }
    assertThrows(
        IllegalArgumentException.class, () -> atWorker.work((_, _) -> {}, Duration.ofMillis(1)));
  }

  @Test
  void aClosedWorkerAndACancelledTakeLeaveTheNextJobItsAttempt() throws Exception {
    JobQueue<String> queue = cluster.node(1).queue("closed", String.class);
    BlockingQueue<String> handled = new LinkedBlockingQueue<>();
    Subscription worker = queue.work((text, _) -> handled.add(text));
    var _ = queue.put("first").get();
    assertEquals("first", handled.take());
    assertTrue(Awaited.value(() -> isEmpty(queue), empty -> empty));
    CompletableFuture<List<Job<String>>> cancelled = queue.take(1, LONG, LONG);

    worker.close();
    cancelled.cancel(false);
    var _ = queue.put("second", JobOptions.DEFAULT.withAttempts(1)).get();

    assertEquals("second", queue.take(1, LONG, LONG).get().getFirst().body());
    assertEquals(List.of(), List.copyOf(handled));
  }

  @Test
  void aHandlerIsInterruptedWhenItsJobIsLostButNotWhenItHasEndedItItself() throws Exception {
    JobQueue<String> queue = cluster.node(1).queue("lost", String.class);
    BlockingQueue<String> said = new LinkedBlockingQueue<>();
    CountDownLatch over = new CountDownLatch(1);
    JobHandler<String> handler =
        (text, job) -> {
          if (text.equals("acked")) {
            assertTrue(queue.ack(job.receipt()).get());
          }
          said.add(text);
          try {
            over.await();
            said.add(text + " ends");
          } catch (InterruptedException _) {
            said.add(text + " is interrupted");
          }
        };
    Duration time = Duration.ofSeconds(1);
    var _ = queue.put("acked").get();
    try (Subscription _ = queue.work(handler, time)) {
      assertEquals("acked", said.take());
    }
    long number = queue.put("deleted").get();
    try (Subscription _ = queue.work(handler, time)) {
      assertEquals("deleted", said.take());
      assertTrue(queue.delete(number).get());
      assertEquals("deleted is interrupted", said.poll(30, TimeUnit.SECONDS));
    } finally {
      over.countDown();
    }
    assertEquals("acked ends", said.take());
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

  private static boolean isEmpty(JobQueue<?> queue) {
    return queue.list(false, new byte[0], 1).join().jobs().isEmpty();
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
