package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.assembly.Parts;
import dev.dcore.node.internal.messaging.topics.TopicPort;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests durable topics across restarts and restores of one node. The other topic tests are in
/// [DcoreContract].
@Tag("real-time")
class KeptTopicTest {
  private static <T> T next(BlockingQueue<T> seen) throws InterruptedException {
    T next = seen.poll(30, TimeUnit.SECONDS);
    assertTrue(next != null, "nothing came");
    return next;
  }

  @Test
  void nodeAloneKeepsTopicsInItsOwnStore(@TempDir Path directory) throws Exception {
    try (Node node = Node.builder().name("alone").dataDirectory(directory).start()) {
      KeptTopic<String> topic = node.durableTopic("prices", String.class);
      assertEquals(1, topic.publish("a").get());
      assertEquals(2, topic.publish("b").get());
      KeptPage page = topic.read("r", 0, 0, PATIENCE, PATIENCE).get();
      assertEquals(2, page.messages().size());
      assertEquals(
          1, topic.read("r", page.reader(), 1, Duration.ZERO, PATIENCE).get().messages().size());
    }
    try (Node node = Node.builder().name("alone").dataDirectory(directory).start()) {
      KeptTopic<String> topic = node.durableTopic("prices", String.class);
      KeptPage page = topic.read("r", 0, 0, PATIENCE, PATIENCE).get();
      assertEquals(List.of(2L), page.messages().stream().map(KeptMessage::number).toList());
      assertTrue(topic.deleteSubscriber("r").get());
      assertFalse(topic.deleteSubscriber("r").get());
      assertTrue(topic.delete().get());
      assertEquals(List.of(), MemberNode.of(node).topics("").get().topics());

      NullPointerException none =
          assertThrows(NullPointerException.class, () -> topic.publish(null));
      assertEquals("the message must not be null", none.getMessage());
      CompletableFuture<Long> large = topic.publish("x".repeat(1 << 20));
      CompletionException failed = assertThrows(CompletionException.class, large::join);
      GroupFailed why = assertInstanceOf(GroupFailed.class, failed.getCause());
      assertEquals(ErrorCode.LIMIT_EXCEEDED, why.code(), why::toString);
    }
  }

  @Test
  void numbersAndReadersResumeAboveThoseLostInARestore(@TempDir Path directory) throws Exception {
    Path home = directory.resolve("alone");
    Path backup = directory.resolve("backup");
    long reader;
    try (Node node = Node.builder().name("alone").dataDirectory(home).start();
        OutputStream out = Files.newOutputStream(backup)) {
      KeptTopic<String> topic = node.durableTopic("t", String.class);
      reader = topic.read("s", 0, 0, PATIENCE, PATIENCE).get().reader();
      long _ = node.replica().orElseThrow().backup(out);
      assertEquals(1, topic.publish("taken back").get());
    }
    Group.restore(backup, List.of(home), List.of());
    try (Node node = Node.builder().name("alone").dataDirectory(home).start()) {
      KeptTopic<String> topic = node.durableTopic("t", String.class);
      long number = topic.publish("new").get();

      KeptMessage byNumber = topic.read(2, Duration.ZERO).get().messages().getFirst();
      assertEquals(List.of(number, 0L), List.of(byNumber.number(), byNumber.lost()));
      assertEquals(
          new KeptPage(0, List.of()), topic.read("s", reader, 1, PATIENCE, PATIENCE).get());
      KeptMessage anew = topic.read("s", 0, 0, PATIENCE, Duration.ZERO).get().messages().getFirst();
      assertEquals(List.of(number, 0L), List.of(anew.number(), anew.lost()));
    }
  }

  /// The second restore skips only one number per clock tick since the first restore.
  @Test
  void aPageNamesTheFirstMessageAfterEachRestore(@TempDir Path directory) throws Exception {
    Path home = directory.resolve("alone");
    Path backup = directory.resolve("backup");
    for (int restores = 0; restores <= 2; restores++) {
      if (restores > 0) {
        Group.restore(backup, List.of(home), List.of());
      }
      try (Node node = Node.builder().name("alone").dataDirectory(home).start();
          OutputStream out = Files.newOutputStream(backup)) {
        KeptTopic<String> topic = node.durableTopic("t", String.class);
        long first = topic.publish("first").get();
        long _ = topic.publish("second").get();
        long _ = node.replica().orElseThrow().backup(out);

        assertEquals(restores == 0 ? 0 : first, scan(node, 1).afterRestore());
        assertEquals(0, scan(node, first + 1).afterRestore());
      }
    }
  }

  private static TopicPort.Page scan(Node node, long next) throws Exception {
    var cursor = new TopicPort.Cursor("t", Instant.EPOCH, next, 0);
    return Parts.topics(node).scan(cursor, Duration.ZERO, page -> page).get();
  }

  @Test
  void nodeThatClosesLetsAHandlerEndAndSavesItsProgress(@TempDir Path directory) throws Exception {
    KeptTopic<String> closed;
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    try (Node node = Node.builder().name("alone").dataDirectory(directory).start()) {
      closed = node.durableTopic("t", String.class);
      var _ = closed.publish("a").get();
      var _ = closed.publish("b").get();
      CountDownLatch stops = new CountDownLatch(1);
      Subscription _ = node.onStop(stops::countDown);
      Subscription _ =
          closed.subscribe(
              "s",
              (text, _) -> {
                seen.add(text);
                stops.await();
                seen.add(
                    "ended with " + node.durableTopic("other", String.class).publish(text).get());
              });
      assertEquals("a", next(seen));
    }
    assertEquals(List.of("ended with 1"), List.copyOf(seen));
    assertThrows(IllegalStateException.class, () -> closed.subscribe("s", (_, _) -> {}));
    try (Node node = Node.builder().name("alone").dataDirectory(directory).start()) {
      KeptPage rest =
          node.durableTopic("t", String.class).read("s", 0, 0, PATIENCE, Duration.ZERO).get();
      assertEquals(List.of(2L), rest.messages().stream().map(KeptMessage::number).toList());
    }
  }
}
