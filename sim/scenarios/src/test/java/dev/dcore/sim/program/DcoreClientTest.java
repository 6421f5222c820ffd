package dev.dcore.sim.program;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.KeptPage;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.KeyChange;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.Subscription;
import dev.dcore.node.Watch;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.messaging.topics.TopicFollower;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests a client's requests, watches and subscriptions.
@ExtendWith(InSimulator.class)
final class DcoreClientTest {

  /// Shorter than a subscriber's long poll, which would free a request slot when it ends.
  private static final Duration BEFORE_A_POLL_ENDS = Duration.ofSeconds(5);

  private static final InetSocketAddress ANY =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  record Price(String item, int cents) {}

  @TempDir private Path directory;

  private Agent start(String name, String... seeds) throws Exception {
    return Agent.start(
        Node.builder().name(name).bind("127.0.0.1:0").seeds(seeds).sharedKeys(false),
        directory.resolve(name),
        ANY);
  }

  /// Each agent has its own store, so the snapshot shows which agent is being watched.
  @Test
  void aWatchResumesAtAnotherAgent() throws Exception {
    Agent one = start("n1");
    try (one;
        Agent two = start("n2", one.node().address().toString());
        DcoreClient client = DcoreClient.connect(directory);
        Watch<KeyChange> watch = client.keyValues().watch("")) {
      try (DcoreClient other = DcoreClient.connect(directory.resolve("n2"))) {
        other.keyValues().put("where", two.node().name());
      }
      assertEquals(new KeyChange.Snapshot(new TreeMap<>()), watch.poll(PATIENCE));
      one.close();

      assertEquals(
          new KeyChange.Snapshot(new TreeMap<>(Map.of("where", "n2"))), watch.poll(PATIENCE));
    }
  }

  /// Each agent has its own store, so a read shows which agent the client uses.
  @Test
  void closingASubscriptionDoesNotMoveTheClientToAnotherAgent() throws Exception {
    try (Agent one = start("n1");
        Agent _ = start("n2", one.node().address().toString())) {
      DcoreClient client = DcoreClient.connect(directory);
      client.keyValues().put("where", "n1");
      BlockingQueue<Thread> readers = new LinkedBlockingQueue<>();
      Thread reader = null;
      try (Subscription _ =
          client.subscribe("news", String.class, _ -> readers.add(Thread.currentThread()))) {
        while (reader == null) {
          client.publish("news", "hello");
          reader = readers.poll(100, TimeUnit.MILLISECONDS);
        }
        Predicate<Thread.State> waits = state -> state != Thread.State.RUNNABLE;
        assertTrue(waits.test(Awaited.value(reader::getState, waits)));
      }
      reader.join();

      assertEquals(Optional.of("n1"), client.keyValues().get("where"));
    }
  }

  /// A retry on the next agent would run the handler twice.
  @Test
  void aRequestWhoseAnswerIsOfAnotherTypeIsNotRepeated() throws Exception {
    try (Agent one = start("n1");
        Agent two = start("n2", one.node().address().toString())) {
      one.node().cluster().awaitMembers(2, PATIENCE);
      two.node().cluster().awaitMembers(2, PATIENCE);
      AtomicInteger handled = new AtomicInteger();
      two.node().messages().on(Price.class, (_, _) -> "text" + handled.incrementAndGet());
      DcoreClient client = DcoreClient.connect(directory);

      Throwable failed =
          assertThrows(
                  CompletionException.class,
                  () ->
                      client
                          .requests()
                          .toMember("n2", new Price("tea", 1), Integer.class, PATIENCE)
                          .join())
              .getCause();

      assertEquals(
          "the answer is not a valid Integer: it is a string, which is not a valid Integer",
          failed.getMessage());
      assertTrue(ErrorCode.of(failed).indeterminate());
      assertEquals(1, handled.get());
    }
  }

  @Test
  void aSubscriberReadsARecreatedTopicFromItsBeginning() throws Exception {
    try (Agent one = start("n1")) {
      DcoreClient client = DcoreClient.connect(directory);
      KeptTopic<String> topic = one.node().durableTopic("kept", String.class);
      BlockingQueue<String> seen = new LinkedBlockingQueue<>();
      Consumer<String> listener =
          text -> {
            if (text.equals("b")) {
              topic.delete().join();
            }
            seen.add(text);
          };
      long _ = client.durableTopic("kept", String.class).publish("a").join();
      long _ = client.durableTopic("kept", String.class).publish("b").join();
      try (Subscription _ =
          client
              .durableTopic("kept", String.class)
              .subscribe("r", (body, _) -> listener.accept(body))) {
        assertEquals("a", seen.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        assertEquals("b", seen.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        while (MemberNode.of(one.node()).topics("").get().topics().stream()
            .allMatch(each -> each.subscribers().isEmpty())) {
          Thread.sleep(1); // Until the subscriber has begun anew.
        }
        long _ = client.durableTopic("kept", String.class).publish("c").join();
        assertEquals("c", seen.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
      }
    }
  }

  @Test
  void programsThatWaitForMessagesLeaveRoomForOtherRequests() throws Exception {
    try (Agent one = start("n1")) {
      DcoreClient client = DcoreClient.connect(directory);
      List<Subscription> idle = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        idle.add(client.durableTopic("idle", String.class).subscribe("r" + i, (_, _) -> {}));
      }
      while (MemberNode.of(one.node()).topics("").get().topics().stream()
              .mapToInt(each -> each.subscribers().size())
              .sum()
          < 20) {
        Thread.sleep(1);
      }
      for (int i = 0; i < 200; i++) {
        assertTimeout(BEFORE_A_POLL_ENDS, () -> client.keyValues().get("none"));
      }
      idle.forEach(Subscription::close);
    }
  }

  @Test
  void aPageHasAThousandMessagesAtMost() throws Exception {
    try (Agent one = start("n1")) {
      KeptTopic<String> topic = one.node().durableTopic("small", String.class);
      CompletableFuture.allOf(
              IntStream.range(0, 1_500)
                  .mapToObj(_ -> topic.publish("x"))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
      try (DcoreClient client = DcoreClient.connect(directory)) {
        KeptPage page =
            client.durableTopic("small", String.class).read("r", 0, 0, PATIENCE, PATIENCE).get();
        assertEquals(1_000, page.messages().size());
      }
    }
  }

  @Test
  void aSubscriberKeepsItsPlaceWhileItHandlesAMessageForLong() throws Exception {
    LocalCluster cluster = LocalCluster.start(1, NodeBuilder::admin);
    DcoreClient client = DcoreClient.connect(cluster.node(1).dataDirectory());
    assertEquals(1, client.durableTopic("kept", String.class).publish("a").join());
    KeptTopic<String> topic = cluster.node(1).durableTopic("kept", String.class);
    BlockingQueue<Long> others = new LinkedBlockingQueue<>();
    Duration time = TopicFollower.LEASE;
    Consumer<String> slow =
        _ ->
            others.add(
                topic.read("r", 0, 0, time, time.multipliedBy(3).dividedBy(2)).join().reader());
    try (Subscription _ =
        client.durableTopic("kept", String.class).subscribe("r", (body, _) -> slow.accept(body))) {
      assertEquals(0, others.poll(time.plus(time).toSeconds(), TimeUnit.SECONDS));
    }
  }
}
