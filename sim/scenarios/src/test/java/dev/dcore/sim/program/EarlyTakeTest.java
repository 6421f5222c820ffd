package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Subscription;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests workers whose handlers acknowledge their jobs in a transaction.
@ExtendWith(InSimulator.class)
final class EarlyTakeTest {
  private static final int JOBS = 50;

  /// The fewest attempts with which a job is taken early.
  private static final JobOptions TWICE = JobOptions.DEFAULT.withAttempts(2);

  @ParameterizedTest
  @CsvSource({"false, ''", "true, ''", "true, one key"})
  void aJobTakesLittleLongerThanAGetAndAPut(boolean asClient, String key) throws Exception {
    LocalCluster cluster = LocalCluster.start(3, NodeBuilder::admin);
    Node node = cluster.node(cluster.leader());
    Dcore dcore = asClient ? DcoreClient.connect(node.dataDirectory()) : node;
    Thread.sleep(Duration.ofSeconds(5));
    JobQueue<Integer> queue = filled(dcore, JOBS, new JobOptions("", Duration.ZERO, 2, key));
    long begun = Simulated.nanos();
    for (int i = 0; i < JOBS; i++) {
      var _ = dcore.keyValues().get("plain");
      dcore.keyValues().put("plain", "1");
    }
    long plain = Simulated.nanos() - begun;
    Semaphore done = new Semaphore(0);

    var _ =
        queue.work(
            (number, job) -> {
              book(dcore, number, job);
              done.release();
            });
    done.acquire(JOBS);

    double cost = (double) (Simulated.nanos() - begun - plain) / plain;
    assertTrue(cost < 1.4, "a job costs " + cost + " times a get and a put");
    assertEquals(numbersUpTo(JOBS), dcore.keyValues().get("booked").orElseThrow());
  }

  @Test
  void aHandlerMayWaitForTheNextJobAfterItsTransaction() throws Exception {
    Node node = LocalCluster.start(1).node(1);
    JobQueue<Integer> queue = filled(node, 4, TWICE);
    CompletableFuture<Void> waits = new CompletableFuture<>();
    var _ =
        queue.work(
            (number, job) -> {
              book(node, number, job);
              if (number == 2) {
                waits.complete(null);
                Thread.sleep(Duration.ofHours(1));
              }
            });
    waits.get();

    Thread.sleep(Duration.ofMillis(200));

    assertEquals(List.of("3 WAITING", "4 WAITING"), listed(queue));
  }

  @Test
  void aSingleWorkerKeepsTheOrderHoweverLongItsHandlersRunOn() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    Node node = cluster.node(cluster.leader() % 3 + 1);
    JobQueue<Integer> queue = filled(node, JOBS, TWICE);
    Semaphore done = new Semaphore(0);

    var _ =
        queue.work(
            (number, job) -> {
              book(node, number, job);
              // Some handlers end while the next job is on its way back.
              Thread.sleep(Duration.ofNanos(number % 2 * (49_000_000 + number * 100_000L)));
              done.release();
            });

    assertTrue(done.tryAcquire(JOBS, 20, TimeUnit.SECONDS));
    assertEquals(numbersUpTo(JOBS), node.keyValues().get("booked").orElseThrow());
  }

  @Test
  void aWorkerThatIsClosedAfterItsTransactionLeavesTheNextJobInItsPlace() throws Exception {
    Node node = LocalCluster.start(1).node(1);
    JobQueue<Integer> queue = filled(node, 4, TWICE);
    CompletableFuture<Subscription> worker = new CompletableFuture<>();
    worker.complete(
        queue.work(
            (number, job) -> {
              book(node, number, job);
              if (number == 2) {
                worker.get().close();
              }
            }));

    Thread.sleep(Duration.ofSeconds(1));

    assertEquals(List.of("3 WAITING", "4 WAITING"), listed(queue));
  }

  @Test
  void aCrashAfterATransactionDoesNotUseUpTheNextJobsLastAttempt() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    Node node = cluster.node(cluster.leader() % 3 + 1);
    JobQueue<Integer> other = cluster.node(cluster.leader()).queue("jobs", Integer.class);
    JobQueue<Integer> queue = filled(node, 4, TWICE.withAttempts(1));

    var _ =
        queue.work(
            (number, job) -> {
              book(node, number, job);
              if (number == 2) {
                node.halt();
              }
            });
    Thread.sleep(Duration.ofMinutes(1));

    assertEquals(List.of("3 WAITING", "4 WAITING"), listed(other));
  }

  @Test
  void aHandlerThatThrowsAfterItsTransactionStrandsNoJob() throws Exception {
    Node node = LocalCluster.start(1).node(1);
    JobQueue<Integer> queue = filled(node, 4, TWICE);

    var _ =
        queue.work(
            (number, job) -> {
              book(node, number, job);
              throw new IllegalStateException("it fails on purpose");
            });
    Thread.sleep(Duration.ofSeconds(1));

    assertEquals(numbersUpTo(4), node.keyValues().get("booked").orElseThrow());
    assertEquals(List.of(), listed(queue));
  }

  /// A job's number is the log position of its put.
  @Test
  void aWorkerWhoseHandlersRunOnTakesNoJobInVain() throws Exception {
    Node node = LocalCluster.start(1).node(1);
    JobQueue<Integer> queue = filled(node, JOBS, TWICE);
    JobQueue<Integer> marks = node.queue("marks", Integer.class);
    BlockingQueue<Long> positions = new LinkedBlockingQueue<>();
    long before = marks.put(0).get();

    var _ =
        queue.work(
            (number, job) -> {
              book(node, number, job);
              Thread.sleep(Duration.ofMillis(100));
              if (number == JOBS) {
                positions.add(marks.put(0).get());
              }
            });

    assertEquals(2 * JOBS, (double) (positions.take() - before), 10);
  }

  private static JobQueue<Integer> filled(Dcore dcore, int jobs, JobOptions options)
      throws Exception {
    JobQueue<Integer> queue = dcore.queue("jobs", Integer.class);
    for (int number = 1; number <= jobs; number++) {
      var _ = queue.put(number, options).get();
    }
    return queue;
  }

  private static void book(Dcore dcore, int number, Job<Integer> job) throws Exception {
    assertEquals(1, job.attempt(), "the job was taken in vain, and not given back");
    dcore
        .keyValues()
        .transact(
            tx -> {
              tx.put("booked", tx.get("booked").orElse("") + number + " ");
              job.ackIn(tx);
              return true;
            });
  }

  private static String numbersUpTo(int last) {
    StringBuilder numbers = new StringBuilder();
    for (int number = 1; number <= last; number++) {
      numbers.append(number).append(' ');
    }
    return numbers.toString();
  }

  private static List<String> listed(JobQueue<Integer> queue) throws Exception {
    var page = queue.list(false, new byte[0], JOBS).get();
    List<String> jobs = new ArrayList<>();
    for (QueuedJob job : page.jobs()) {
      assertEquals(0, job.attempts(), "the job was taken in vain, and not given back");
      jobs.add((char) job.body()[0] + " " + job.state(page.nowNanos()));
    }
    return jobs;
  }
}
