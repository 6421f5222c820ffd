package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.JobQueue;
import dev.dcore.node.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/// One run in which a handler acknowledges its job while its node is cut off, and keeps working. It
/// must be interrupted before the job can go to another worker.
public final class UnansweredAck implements LongFunction<List<String>> {
  private static final Duration VISIBILITY = Duration.ofSeconds(3);

  @Override
  public List<String> apply(long seed) {
    String why = Simulated.attempt(Runs.calm(seed), () -> run(false)).why();
    return why.isEmpty() ? List.of() : List.of(why);
  }

  /// @param release whether the handler releases the job instead
  static void run(boolean release) throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int follower = cluster.leader() % 3 + 1;
    JobQueue<String> queue = cluster.node(follower).queue("jobs", String.class);
    CountDownLatch sent = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    var _ = queue.put("long").get();

    var _ =
        queue.work(
            (_, job) -> {
              cluster.cutOff(follower);
              var _ = release ? job.release(Duration.ZERO) : job.ack();
              sent.countDown();
              try {
                Thread.sleep(Duration.ofHours(1));
              } finally {
                interrupted.countDown();
              }
            },
            VISIBILITY);

    sent.await();
    assertTrue(
        interrupted.await(VISIBILITY.toSeconds(), TimeUnit.SECONDS),
        "the handler outlasts its visibility timeout");
  }
}
