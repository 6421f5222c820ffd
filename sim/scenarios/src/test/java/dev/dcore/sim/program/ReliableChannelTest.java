package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.service.DeadLetter;
import dev.dcore.node.DeadLetters;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.Received;
import dev.dcore.node.ReliableChannel;
import dev.dcore.node.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Checks that messages are delivered even if both the sender and the receiver restart.
@ExtendWith(InSimulator.class)
final class ReliableChannelTest {
  private static final Duration SHORT = Duration.ofMillis(300);

  record Sale(String item, int count) {}

  private Node start(String name, String... seeds) throws Exception {
    return Node.builder().name(name).bind("127.0.0.1:0").seeds(seeds).start();
  }

  private static void count(Node node) {
    node.messages()
        .reliable("sales")
        .on(
            Sale.class,
            (sale, received) -> {
              Integer before = received.get(sale.item(), Integer.class);
              received.put(sale.item(), (before == null ? 0 : before) + sale.count());
            });
  }

  private static ReliableChannel sales(Node node) {
    return node.messages().reliable("sales");
  }

  @Test
  void aMessageWaitsForAReceiverThatComesLaterAndHasItsEffectOnce() throws Exception {
    long number;
    try (Node one = start("n1")) {
      number = sales(one).send("n2", new Sale("tea", 3)).get(10, TimeUnit.SECONDS);
    }
    try (Node one = start("n1")) {
      String address = one.address().toString();
      for (int i = 0; i < 100; i++) {
        sales(one).send("n2", new Sale("tea", 1)).get(10, TimeUnit.SECONDS);
      }
      try (Node two = start("n2", address)) {
        count(two);
        sales(one).handled(number).get(20, TimeUnit.SECONDS);
      }
      try (Node two = start("n2", address)) {
        count(two);
        long last = sales(one).send("n2", new Sale("tea", 1)).get(10, TimeUnit.SECONDS);
        sales(one).handled(last).get(20, TimeUnit.SECONDS);
        assertEquals(
            Optional.of(104), sales(two).get("tea", Integer.class).get(10, TimeUnit.SECONDS));
        assertEquals(
            Optional.empty(), sales(two).get("te", Integer.class).get(10, TimeUnit.SECONDS));
      }
    }
  }

  @Test
  void messagesKeepTheirOrderWhetherTheyNameTheReceiverOrGiveItsId() throws Exception {
    LocalCluster cluster = LocalCluster.start(2);
    List<String> addresses = List.of("n2", cluster.node(2).members().getFirst().id().toString());
    ReliableChannel sender = sales(cluster.node(1));
    List<Integer> handled = new ArrayList<>();
    sales(cluster.node(2))
        .on(
            Sale.class,
            (sale, received) -> {
              if (sale.count() == 0 && received.failures() == 0) {
                throw new IllegalStateException("later messages must wait for the retry");
              }
              handled.add(sale.count());
            });

    List<CompletableFuture<Long>> numbers =
        IntStream.range(0, 30)
            .mapToObj(i -> sender.send(addresses.get(i % 3 % 2), new Sale("tea", i)))
            .toList();
    numbers.forEach(number -> sender.handled(number.join()).join());

    assertEquals(IntStream.range(0, 30).boxed().toList(), handled);
  }

  @Test
  void aDeadLetterUnderTheReceiversNameDoesNotHoldBackMessagesToItsId() throws Exception {
    try (Node one = start("n1")) {
      count(one);
      sales(one).within(SHORT).send("n1", "unknown", 1).join();

      String id = one.members().getFirst().id().toString();
      long later = sales(one).send(id, new Sale("tea", 1)).join();
      sales(one).handled(later).get(30, TimeUnit.SECONDS);

      assertEquals(Optional.of(1), sales(one).get("tea", Integer.class).get());
    }
  }

  @Test
  void handlersOfDifferentSendersTakeTurnsAtTheValues() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    ReliableChannel receiver = sales(cluster.node(1));
    receiver.on(
        Sale.class,
        (sale, received) -> {
          Integer before = received.get(sale.item(), Integer.class);
          Thread.sleep(SHORT);
          received.put(sale.item(), (before == null ? 0 : before) + sale.count());
        });

    cluster.nodes().stream()
        .map(ReliableChannelTest::sales)
        .map(sender -> sender.send("n1", new Sale("tea", 1)).thenCompose(sender::handled))
        .toList()
        .forEach(CompletableFuture::join);

    assertEquals(Optional.of(3), receiver.get("tea", Integer.class).get());
  }

  @Test
  void aFailedHandlerIsRetriedAndItsWritesAreDiscarded() throws Exception {
    try (Node one = start("n1")) {
      AtomicInteger calls = new AtomicInteger();
      sales(one)
          .on(
              Sale.class,
              (sale, received) -> {
                received.put("calls", received.failures());
                received.put("call " + calls.getAndIncrement(), sale);
                if (received.failures() < 2) {
                  throw new IllegalStateException("not yet");
                }
              });
      long number = sales(one).send("n1", new Sale("tea", 3)).get(10, TimeUnit.SECONDS);
      sales(one).handled(number).get(20, TimeUnit.SECONDS);
      assertEquals(3, calls.get());
      assertEquals(Optional.of(2), sales(one).get("calls", Integer.class).get());
      assertEquals(Optional.empty(), sales(one).get("call 0", Sale.class).get());
      assertEquals(Optional.of(new Sale("tea", 3)), sales(one).get("call 2", Sale.class).get());
    }
  }

  @Test
  void aHandlerThatWritesTooMuchFailsAndTheNodeKeepsRunning() throws Exception {
    try (Node one = start("n1")) {
      sales(one)
          .on(
              Sale.class,
              (sale, received) -> {
                for (int i = 0; i < sale.count(); i++) {
                  received.put(sale.item() + i, new byte[300_000]);
                }
              });
      long large = sales(one).within(SHORT).send("n1", new Sale("tea", 3)).join();
      CompletionException failure =
          assertThrows(CompletionException.class, () -> sales(one).handled(large).join());
      assertTrue(failure.getCause().getMessage().contains("did not handle"), failure.toString());
      long small = sales(one).send("n1", new Sale("cake", 1)).join();
      sales(one).handled(small).get(20, TimeUnit.SECONDS);
    }
  }

  @Test
  void aMessageSaysWhyItWaits() throws Exception {
    try (Node one = start("n1")) {
      long number = sales(one).send("n2", new Sale("tea", 3)).get(10, TimeUnit.SECONDS);

      assertEquals(
          "it is queued here, because no member n2 is alive", sales(one).explain(number).join());
      assertEquals("", sales(one).explain(number + 1).join());
    }
  }

  @Test
  void anExpiredMessageBecomesADeadLetterAndCanBeResent() throws Exception {
    try (Node one = start("n1")) {
      ReliableChannel soon = sales(one).within(SHORT);
      long number = soon.send("n2", new Sale("tea", 3)).get(10, TimeUnit.SECONDS);

      CompletionException failure =
          assertThrows(CompletionException.class, () -> soon.handled(number).join());
      assertTrue(
          failure.getCause().getMessage().contains("n2 did not handle it in time"),
          failure.toString());
      DeadLetters dead = one.messages().deadLetters();
      List<DeadLetter> letters = dead.list(0, 10).get(10, TimeUnit.SECONDS);
      assertEquals(1, letters.size());
      assertEquals(number, letters.getFirst().number());
      assertFalse(letters.getFirst().unsure());
      try (Node two = start("n2", one.address().toString())) {
        count(two);
        long again = dead.retry(number).get(10, TimeUnit.SECONDS);
        assertEquals(0, dead.retry(number).get(10, TimeUnit.SECONDS));
        sales(one).handled(again).get(20, TimeUnit.SECONDS);
        assertEquals("it was handled or deleted", soon.explain(again).join());
        long last = sales(one).send("n2", new Sale("tea", 1)).get(10, TimeUnit.SECONDS);
        sales(one).handled(last).get(20, TimeUnit.SECONDS);
        assertEquals(Optional.of(4), sales(two).get("tea", Integer.class).get());
      }
      assertEquals(List.of(), dead.list(0, 10).get(10, TimeUnit.SECONDS));
    }
  }

  @Test
  void aMessageToAnInvalidMemberNameIsRefused() throws Exception {
    try (Node one = start("n1")) {
      for (String member : List.of("", "x".repeat(1_000_000))) {
        CompletionException failure =
            assertThrows(
                CompletionException.class,
                () -> sales(one).send(member, new Sale("tea", 3)).join());
        assertTrue(failure.getCause().getMessage().contains("must have 1 to 64"), member);
      }
    }
  }

  @Test
  void anotherThreadMayUseTheValuesWhileTheHandlerRuns() throws Exception {
    try (Node one = start("n1")) {
      AtomicReference<Received> last = new AtomicReference<>();
      sales(one)
          .on(
              Sale.class,
              (sale, received) -> {
                last.set(received);
                Thread.startVirtualThread(() -> received.put(sale.item(), sale.count())).join();
              });
      for (int count = 1; count <= 2; count++) {
        long number = sales(one).send("n1", new Sale("tea", count)).join();
        sales(one).handled(number).get(30, TimeUnit.SECONDS);
      }
      assertEquals(Optional.of(2), sales(one).get("tea", Integer.class).get());
      assertThrows(IllegalStateException.class, () -> last.get().put("tea", 3));
    }
  }

  @Test
  void aNodeThatClosesLetsRunningHandlersEndAndBeginsNoOther() throws Exception {
    CompletableFuture<String> answer;
    long last;
    try (Node one = start("n1")) {
      CountDownLatch running = new CountDownLatch(2);
      CountDownLatch stops = new CountDownLatch(1);
      Subscription _ = one.onStop(stops::countDown);
      sales(one)
          .on(
              Sale.class,
              (sale, received) -> {
                running.countDown();
                stops.await();
                received.put(sale.item(), sale.count());
              });
      one.messages()
          .on(
              Sale.class,
              (sale, _) -> {
                running.countDown();
                stops.await();
                var _ = one.durableTopic("sold", Sale.class).publish(sale).get();
                return "sold";
              });
      var _ = sales(one).send("n1", new Sale("tea", 100));
      last = sales(one).send("n1", new Sale("tea", 1)).join();
      answer =
          one.messages().request("n1", new Sale("tea", 1), String.class, Duration.ofMinutes(1));
      running.await();
    }
    assertEquals("sold", answer.get());
    try (Node one = start("n1")) {
      assertEquals(Optional.of(100), sales(one).get("tea", Integer.class).get());
      count(one);
      sales(one).handled(last).get(30, TimeUnit.SECONDS);
      assertEquals(Optional.of(101), sales(one).get("tea", Integer.class).get());
    }
  }
}
