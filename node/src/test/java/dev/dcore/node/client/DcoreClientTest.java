package dev.dcore.node.client;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Awaited;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.KeptPage;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.KeyChange;
import dev.dcore.node.Node;
import dev.dcore.node.Subscription;
import dev.dcore.node.Watch;
import dev.dcore.node.agent.Agent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("deprecation") // The released calls keep working; DcoreContract has the others.
class DcoreClientTest {
  /// Shorter than a subscriber's wait for messages, whose end would make room for a request.
  private static final Duration BEFORE_A_POLL_ENDS = Duration.ofSeconds(5);

  private static final InetSocketAddress ANY =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  record Price(String item, int cents) {}

  @TempDir private Path directory;

  private Agent start(String name, String... seeds) throws Exception {
    return Agent.start(
        Node.builder().name(name).bind("127.0.0.1:0").seeds(seeds), directory.resolve(name), ANY);
  }

  @Test
  void aClientUsesTheClusterAndGoesToAnotherAgentWhenItsOwnIsGone() throws Exception {
    assertEquals(
        ErrorCode.UNAVAILABLE,
        assertThrows(ClientFailed.class, () -> DcoreClient.connect(directory)).code());
    assertEquals(
        ErrorCode.UNAVAILABLE,
        assertThrows(ClientFailed.class, () -> DcoreClient.of(List::of)).code());
    Agent one = start("n1");
    try (Agent two = start("n2", one.node().address().toString())) {
      DcoreClient client = DcoreClient.connect(directory);
      try (one) {
        assertTrue(one.node().cluster().awaitMembers(2, PATIENCE));
        assertTrue(two.node().cluster().awaitMembers(2, PATIENCE));
        useAll(client, two);
        // Each agent has a store of its own, in which a lock would exclude nobody.
        assertThrows(IllegalStateException.class, client::locks);
        // Settings need no consensus.
        var _ = client.configuration().set("limit", new byte[] {'7'});
        assertEquals('7', client.configuration().get("limit").orElseThrow().value()[0]);
      }
      awaitRefusal(Address.parse(one.facts().admin()));
      assertEquals("hi", client.request("n2", "echo", "hi", String.class, PATIENCE));
    }
  }

  /// Each of these agents has a store of its own, so the snapshot shows which one is watched.
  @Test
  void aWatchResumesAtAnotherAgent() throws Exception {
    Agent one = start("n1");
    try (one;
        Agent two = start("n2", one.node().address().toString());
        DcoreClient client = DcoreClient.connect(directory);
        Watch<KeyChange> watch = client.keyValues().watch("")) {
      try (DcoreClient other = DcoreClient.connect(directory.resolve("n2"))) {
        other.put("where", two.node().name());
      }
      assertEquals(new KeyChange.Snapshot(new TreeMap<>()), watch.poll(PATIENCE));
      one.close();

      assertEquals(
          new KeyChange.Snapshot(new TreeMap<>(Map.of("where", "n2"))), watch.poll(PATIENCE));
    }
  }

  /// Each of these agents has a store of its own.
  @Test
  void closingASubscriptionDoesNotMoveTheClientToAnotherAgent() throws Exception {
    try (Agent one = start("n1");
        Agent _ = start("n2", one.node().address().toString())) {
      DcoreClient client = DcoreClient.connect(directory);
      client.put("where", "n1");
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

      assertEquals(Optional.of("n1"), client.get("where"));
    }
  }

  /// While another test starts a process, the child holds copies of this JVM's sockets until it
  /// executes its program. A closed port accepts connections for that long, and then resets them; a
  /// request that was sent there is not repeated.
  private static void awaitRefusal(Address closed) throws IOException, InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try (Socket _ = new Socket(closed.host(), closed.port())) {
        assertTrue(System.nanoTime() - end < 0, "the port is still open");
      } catch (SocketException _) {
        return;
      }
      Thread.sleep(10);
    }
  }

  /// Else the next agent would be asked, and the handler would do its work twice.
  @Test
  void aRequestWhoseAnswerIsOfAnotherTypeIsNotRepeated() throws Exception {
    try (Agent one = start("n1");
        Agent two = start("n2", one.node().address().toString())) {
      one.node().cluster().awaitMembers(2, PATIENCE);
      two.node().cluster().awaitMembers(2, PATIENCE);
      AtomicInteger handled = new AtomicInteger();
      two.node().messages().on(Price.class, (_, _) -> "text" + handled.incrementAndGet());
      DcoreClient client = DcoreClient.connect(directory);

      ClientFailed failed =
          assertThrows(
              ClientFailed.class,
              () -> client.request("n2", new Price("tea", 1), Integer.class, PATIENCE));

      assertEquals(
          "the answer is not a valid Integer: it is the text \"text1\", which is not a valid Integer",
          failed.getMessage());
      assertTrue(failed.indeterminate());
      assertEquals(1, handled.get());
    }
  }

  private static void useAll(DcoreClient client, Agent two) throws Exception {
    client.put("a/tea & <cake>", "1 % ü");
    client.put("b", "2");
    assertEquals(Optional.of("1 % ü"), client.get("a/tea & <cake>"));
    assertEquals(Optional.empty(), client.get("none"));
    assertEquals(Map.of("a/tea & <cake>", "1 % ü"), client.list("a/"));
    assertTrue(client.delete("b"));
    assertFalse(client.delete("b"));

    two.node().messages().on(Price.class, (price, _) -> price.cents() * 2);
    assertEquals(700, client.request("n2", new Price("tea", 350), Integer.class, PATIENCE));
    ClientFailed none =
        assertThrows(ClientFailed.class, () -> client.request("n7", "", String.class, PATIENCE));
    assertFalse(none.indeterminate());

    BlockingQueue<Price> prices = new LinkedBlockingQueue<>();
    Consumer<Price> failing =
        price -> {
          prices.add(price);
          throw new AssertionError("of a listener");
        };
    try (Subscription _ = client.subscribe("prices", Price.class, failing)) {
      Price first = null;
      for (int i = 0; i < 100 && first == null; i++) {
        client.publish("prices", new Price("tea", 1));
        first = prices.poll(100, TimeUnit.MILLISECONDS);
      }
      assertEquals(new Price("tea", 1), first);
      client.publish("prices", "no price");
      client.publish("prices", new Price("tea", 2));
      Price next = first;
      while (next != null && next.cents() == 1) {
        next = prices.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      }
      assertEquals(new Price("tea", 2), next);
    }
    useKept(client);
  }

  private static void useKept(DcoreClient client) throws Exception {
    BlockingQueue<Price> prices = new LinkedBlockingQueue<>();
    assertThrows(
        IllegalArgumentException.class,
        () -> client.subscribeKept("kept", "", Price.class, prices::add));
    for (int i = 1; i <= 2; i++) {
      assertEquals(i, client.publishKept("kept", new Price("tea", i)));
      try (Subscription _ = client.subscribeKept("kept", "r", Price.class, prices::add)) {
        assertEquals(new Price("tea", i), prices.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
      }
    }
  }

  @Test
  void aSubscriberReadsATopicThatWasMadeAgainFromItsBeginning() throws Exception {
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
      long _ = client.publishKept("kept", "a");
      long _ = client.publishKept("kept", "b");
      try (Subscription _ = client.subscribeKept("kept", "r", String.class, listener)) {
        assertEquals("a", seen.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        assertEquals("b", seen.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        while (one.node().topics("").get().topics().stream()
            .allMatch(each -> each.subscribers().isEmpty())) {
          Thread.sleep(1); // Until the subscriber has begun anew.
        }
        long _ = client.publishKept("kept", "c");
        assertEquals("c", seen.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
      }
    }
  }

  @Test
  void closingASubscriptionLetsItsListenerEndAndSavesItsProgress() throws Exception {
    try (Agent one = start("n1")) {
      DcoreClient client = DcoreClient.connect(directory);
      long _ = client.publishKept("kept", "a");
      long _ = client.publishKept("kept", "b");
      Thread closer = Thread.currentThread();
      Semaphore called = new Semaphore(0);
      AtomicBoolean closes = new AtomicBoolean();
      List<Boolean> interrupted = new CopyOnWriteArrayList<>();
      Consumer<String> listener =
          _ -> {
            called.release();
            while (!closes.get() || closer.getState() != Thread.State.TIMED_WAITING) {
              LockSupport.parkNanos(1_000_000);
            }
            interrupted.add(Thread.currentThread().isInterrupted());
          };
      try (Subscription _ = client.subscribeKept("kept", "r", String.class, listener)) {
        called.acquire();
        closes.set(true);
      }
      assertEquals(List.of(false), interrupted);
      KeptPage rest =
          one.node()
              .durableTopic("kept", String.class)
              .read("r", 0, 0, PATIENCE, Duration.ZERO)
              .join();
      assertEquals(List.of(2L), rest.messages().stream().map(KeptMessage::number).toList());
    }
  }

  @Test
  void programsThatWaitForMessagesLeaveRoomForOtherRequests() throws Exception {
    try (Agent one = start("n1")) {
      DcoreClient client = DcoreClient.connect(directory);
      List<Subscription> idle = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        idle.add(client.subscribeKept("idle", "r" + i, String.class, _ -> {}));
      }
      while (one.node().topics("").get().topics().stream()
              .mapToInt(each -> each.subscribers().size())
              .sum()
          < 20) {
        Thread.sleep(1);
      }
      for (int i = 0; i < 200; i++) {
        assertTimeout(BEFORE_A_POLL_ENDS, () -> client.get("none"));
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
}
