package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.node.Dcore;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.client.DcoreClient;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Subscribers that acknowledge in a transaction.
@ExtendWith(InSimulator.class)
final class TopicTransactionsTest {
  private static KeptTopic<String> topic(Dcore dcore) {
    return dcore.durableTopic("payments", String.class);
  }

  /// Appends to the ledger and acknowledges the message in one transaction. Returns the outcome.
  private static String book(Dcore dcore, String text, KeptMessage message)
      throws InterruptedException {
    try {
      return dcore
          .keyValues()
          .transact(
              keys -> {
                keys.put("ledger", keys.get("ledger").orElse("") + text);
                topic(dcore).ackIn(keys, message);
                return "booked " + text;
              });
    } catch (GroupFailed e) {
      return e.code() + " " + text;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHandlerThatThrowsAfterItsCommitGetsTheNextMessageWithoutABackoff(boolean client)
      throws Exception {
    Node node = LocalCluster.start(1, member -> member.admin()).node(1);
    Dcore dcore = client ? DcoreClient.connect(node.dataDirectory()) : node;
    BlockingQueue<String> said = new LinkedBlockingQueue<>();
    var _ = topic(dcore).publish("a").get();
    var _ = topic(dcore).publish("b").get();

    var _ =
        topic(dcore)
            .subscribe(
                "ledger",
                (text, message) -> {
                  said.add(book(dcore, text, message));
                  throw new IllegalStateException("the handler fails on purpose");
                });

    assertEquals("booked a", said.take());
    assertEquals("booked b", said.poll(400, TimeUnit.MILLISECONDS));
  }

  @Test
  void aReplacedReaderWritesNothing() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    int follower = cluster.leader() % 3 + 1;
    Node successor = cluster.node(cluster.leader());
    BlockingQueue<String> said = new LinkedBlockingQueue<>();
    var _ = topic(successor).publish("a").get();
    Semaphore first = subscribe(cluster.node(follower), "first", said);
    assertEquals("first begins", said.take());
    cluster.cutOff(follower);
    Semaphore second = subscribe(successor, "second", said);
    assertEquals("second begins", said.take());
    cluster.heal();
    cluster.awaitHealthy();

    first.release();
    assertEquals("CONFLICT first", said.take());
    second.release();
    assertEquals("booked second", said.take());

    assertEquals(Optional.of("second"), successor.keyValues().get("ledger"));
  }

  /// Subscribes a handler that ignores interrupts, and books the message once the returned
  /// semaphore is released.
  private static Semaphore subscribe(Node node, String name, BlockingQueue<String> said) {
    Semaphore mayBook = new Semaphore(0);
    var _ =
        topic(node)
            .subscribe(
                "ledger",
                (_, message) -> {
                  said.add(name + " begins");
                  mayBook.acquireUninterruptibly();
                  boolean _ = Thread.interrupted();
                  said.add(book(node, name, message));
                });
    return mayBook;
  }

  @Test
  void onlyARunningHandlerOfANamedSubscriberCanAcknowledge() throws Exception {
    Node node = LocalCluster.start(1).node(1);
    BlockingQueue<KeptMessage> handled = new LinkedBlockingQueue<>();
    var _ = topic(node).publish("a").get();
    var _ = topic(node).publish("b").get();
    var _ = topic(node).subscribe("ledger", (_, message) -> handled.add(message));
    KeptMessage ended = List.of(handled.take(), handled.take()).getFirst();
    assertThrows(IllegalStateException.class, () -> book(node, "late", ended));

    var _ =
        topic(node)
            .subscribe(
                Instant.EPOCH,
                (_, message) -> {
                  handled.add(message);
                  new Semaphore(0).acquire();
                });
    KeptMessage anonymous = handled.take();
    assertThrows(IllegalStateException.class, () -> book(node, "anonymous", anonymous));
  }
}
