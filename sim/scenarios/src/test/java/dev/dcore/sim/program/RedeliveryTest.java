package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.JobHandler;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptHandler;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Subscription;
import dev.dcore.node.client.DcoreClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the redelivery of jobs and messages after a timeout or a backoff, for members and clients.
@ParameterizedClass
@ValueSource(booleans = {false, true})
@ExtendWith(InSimulator.class)
@Tag("slow")
final class RedeliveryTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private final boolean asClient;
  private final List<Dcore> programs = new ArrayList<>();

  record Mail(String to) {}

  RedeliveryTest(boolean asClient) {
    this.asClient = asClient;
  }

  /// Returns the given agent's node, or a client connected to it. The first call starts all three
  /// agents.
  private Dcore at(int agent) throws Exception {
    if (programs.isEmpty()) {
      for (Node node : LocalCluster.start(3, NodeBuilder::admin).nodes()) {
        programs.add(asClient ? DcoreClient.connect(node.dataDirectory()) : node);
      }
    }
    return programs.get(agent - 1);
  }

  @Test
  void waitEndsWhenADelayOrAVisibilityTimeoutExpires() throws Exception {
    JobQueue<byte[]> queue = at(3).queue("delayed", byte[].class);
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
  void subscriberSkipsOnlyTheMessageThatItFailsOn() throws Exception {
    KeptTopic<String> topic = at(1).durableTopic("poisoned", String.class);
    for (String each : List.of("before", "poison", "after")) {
      var _ = topic.publish(each).get();
    }
    CompletableFuture<Long> poison = new CompletableFuture<>();
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    KeptHandler<String> handler =
        (text, message) -> {
          if (text.equals("poison")) {
            poison.complete(message.number());
            throw new IllegalArgumentException(text);
          }
          seen.add(text);
        };
    try (Subscription _ = topic.subscribe("r", handler)) {
      assertTrue(topic.skip("r", poison.get()).get());
      assertEquals("before", seen.take());
      assertEquals("after", seen.poll(1, TimeUnit.MINUTES));
      assertFalse(topic.skip("r", poison.get()).get());
    }
  }

  @Test
  void workersDoEachJobUntilItSucceeds() throws Exception {
    Map<String, Integer> done = new ConcurrentSkipListMap<>();
    CountDownLatch all = new CountDownLatch(20);
    List<Subscription> workers = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      JobQueue<Mail> queue = at(1 + i % 3).queue("worked", Mail.class);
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
      var _ = at(2).queue("worked", Mail.class).put(new Mail("m" + i)).get();
    }
    assertTrue(all.await(30, TimeUnit.SECONDS));
    workers.forEach(Subscription::close);
    assertEquals(20, done.size());
    assertEquals(20, done.values().stream().mapToInt(each -> each).sum());
  }

  @Test
  void aDeadWorkersJobIsRedeliveredAfterItsVisibilityTimeout() throws Exception {
    JobQueue<Mail> queue = at(1).queue("deserted", Mail.class);
    var _ = queue.put(new Mail("a")).get();
    Job<Mail> lost = queue.take(1, Duration.ofSeconds(1), LONG).get().getFirst();
    CompletableFuture<Job<Mail>> next = new CompletableFuture<>();
    JobQueue<Mail> atWorker = at(2).queue("deserted", Mail.class);
    try (Subscription _ = atWorker.work((_, job) -> next.complete(job), Duration.ofSeconds(1))) {
      assertTrue(next.get(30, TimeUnit.SECONDS).fencingToken() > lost.fencingToken());
    }
    assertThrows(
        IllegalArgumentException.class, () -> atWorker.work((_, _) -> {}, Duration.ofMillis(1)));
  }

  @Test
  void aHandlerIsInterruptedWhenItsJobIsLostButNotWhenItHasEndedItItself() throws Exception {
    JobQueue<String> queue = at(1).queue("lost", String.class);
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
  void oneReaderOfASubscriberGetsEachMessageUntilItSucceeds() throws Exception {
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    AtomicBoolean failed = new AtomicBoolean();
    List<Subscription> readers = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      KeptTopic<String> topic = at(i).durableTopic("shared", String.class);
      readers.add(
          topic.subscribe(
              "s",
              (text, _) -> {
                seen.add(text);
                if (text.equals("2") && !failed.getAndSet(true)) {
                  throw new IOException("the first time fails");
                }
              }));
    }
    KeptTopic<String> topic = at(1).durableTopic("shared", String.class);
    for (String text : List.of("1", "2", "3")) {
      var _ = topic.publish(text).get();
    }
    for (String text : List.of("1", "2", "2", "3")) {
      assertEquals(text, seen.poll(30, TimeUnit.SECONDS));
    }
    readers.forEach(Subscription::close);
  }
}
