package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.dcore.node.Dcore;
import dev.dcore.node.JobQueue;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.WorkerGroup;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Workers and subscribers that start and stop while their node or client runs.
@ExtendWith(InSimulator.class)
final class WorkerGroupTest {
  private static final Duration JOB = Duration.ofSeconds(5);

  private final WorkerGroup group = new WorkerGroup();
  private final BlockingQueue<String> said = new LinkedBlockingQueue<>();

  private static Node start() throws Exception {
    return LocalCluster.start(1, node -> node.admin()).node(1);
  }

  private String next() throws InterruptedException {
    return said.poll(1, TimeUnit.MINUTES);
  }

  private void slowly(String text) {
    said.add(text);
    try {
      Thread.sleep(JOB);
      said.add("ended");
    } catch (InterruptedException _) {
      said.add("interrupted");
    }
  }

  /// @param send sends a text to the group's handler
  private void assertDrainsAndResumes(Sender send) throws Exception {
    for (String text : List.of("1", "2")) {
      group.start();
      Thread.sleep(Duration.ofSeconds(1)); // A client subscribes in the background.
      send.send(text);
      assertEquals(text, next());
      group.stop().get();
      assertEquals("ended", said.poll());
    }
    send.send("3");
    assertNull(next());
  }

  private interface Sender {
    void send(String text) throws Exception;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWorkerRunsOnlyWhileItsGroupIsStarted(boolean client) throws Exception {
    Dcore dcore = client ? DcoreClient.connect(start().dataDirectory()) : start();
    JobQueue<String> queue = dcore.queue("jobs", String.class);
    var _ = group.collect(() -> queue.work((text, _) -> slowly(text)));
    long early = queue.put("early").get();
    assertNull(next());
    var _ = queue.delete(early).get();

    assertDrainsAndResumes(text -> queue.put(text).get());
  }

  @Test
  void anAnonymousSubscriberResumesWhereItStopped() throws Exception {
    var topic = start().durableTopic("news", String.class);
    var _ = group.collect(() -> topic.subscribe(Instant.EPOCH, (text, _) -> slowly(text)));

    assertDrainsAndResumes(text -> topic.publish(text).get());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPlainTopicsSubscriberIsDrained(boolean atClient) throws Exception {
    Node node = start();
    var topic = node.messages().topic("news", String.class);
    DcoreClient client = DcoreClient.connect(node.dataDirectory());
    var _ =
        group.collect(
            () ->
                atClient
                    ? client.subscribe("news", String.class, this::slowly)
                    : topic.subscribe(this::slowly));

    assertDrainsAndResumes(text -> topic.publish(text).get());
  }

  @Test
  void aReliableChannelsHandlerIsDrainedAndMissesNothing() throws Exception {
    Node node = start();
    var channel = node.messages().reliable("orders");
    var _ = group.collect(() -> channel.on(String.class, (text, _) -> slowly(text)));

    assertDrainsAndResumes(text -> channel.send(node.name(), text).get());

    group.start();
    assertEquals("3", next());
  }

  @Test
  void aJobThatOutlastsTheStopTimeoutIsInterruptedAndKeepsItsAttempt() throws Exception {
    JobQueue<String> queue = start().queue("jobs", String.class);
    var _ =
        group.collect(
            () ->
                queue.work(
                    (_, job) -> {
                      said.add("attempt " + job.attempt());
                      new Semaphore(0).acquire();
                    }));
    group.start();
    var _ = queue.put("endless").get();
    assertEquals("attempt 1", next());

    group.stop().get();

    assertEquals(1, queue.take(1, JOB, Duration.ZERO).get().getFirst().attempt());
  }

  @Test
  void aRestartWaitsForAHandlerThatIgnoresItsInterrupt() throws Exception {
    JobQueue<String> queue = start().queue("jobs", String.class);
    Semaphore mayEnd = new Semaphore(0);
    var _ =
        group.collect(
            () ->
                queue.work(
                    (text, _) -> {
                      said.add(text);
                      mayEnd.acquireUninterruptibly();
                    }));
    group.start();
    var _ = queue.put("1").get();
    var _ = queue.put("2").get();
    assertEquals("1", next());

    group.stop().get();
    group.start();

    assertNull(next());
    mayEnd.release(2);
    assertEquals("2", next());
  }

  @Test
  void handlersThatCloseTheirGroupDoNotWaitForEachOther() throws Exception {
    JobQueue<String> queue = start().queue("jobs", String.class);
    CountDownLatch running = new CountDownLatch(2);
    for (int i = 0; i < 2; i++) {
      var _ =
          group.collect(
              () ->
                  queue.work(
                      (_, _) -> {
                        running.countDown();
                        running.await();
                        group.close();
                      }));
      var _ = queue.put("close").get();
    }

    group.start();

    group.whenClosed().get(JOB.toSeconds(), TimeUnit.SECONDS);
    assertEquals(List.of(), queue.list(false, new byte[0], 1).get().jobs());
  }

  @Test
  void membersEndWithTheirNodeButNotWithAStop() throws Exception {
    Node node = start();
    var _ = group.collect(() -> node.queue("jobs", String.class).work((_, _) -> {}));
    var closed = group.whenClosed();
    group.start();
    group.stop().get();
    group.start();
    assertFalse(closed.isDone());

    node.close();

    closed.get(1, TimeUnit.MINUTES);
  }
}
