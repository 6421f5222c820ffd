package dev.dcore.sim.program;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.rpc.Messenger;
import dev.dcore.node.Backlog;
import dev.dcore.node.Codec;
import dev.dcore.node.CrdtMap;
import dev.dcore.node.Dcore;
import dev.dcore.node.GuardedRequests;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.MessageHandler;
import dev.dcore.node.MessageWatch;
import dev.dcore.node.Messages;
import dev.dcore.node.Node;
import dev.dcore.node.Published;
import dev.dcore.node.RequestPolicy;
import dev.dcore.node.Subscription;
import dev.dcore.node.Topic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

/// Messages between three nodes.
@Tag("slow")
@ExtendWith(InSimulator.class)
class MessagesTest {
  private LocalCluster cluster;
  private Messages one;
  private Messages two;

  record Greet(String who) {}

  record Count(int number) {}

  record Block() {}

  record Fail() {}

  record Wrong(List<String> who) {}

  @BeforeEach
  void start() throws Exception {
    cluster = LocalCluster.start(3);
    one = cluster.nodes().get(0).messages();
    two = cluster.nodes().get(1).messages();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private String name(int node) {
    return cluster.nodes().get(node).name();
  }

  @Test
  void aRequestBringsTheHandlersAnswer() throws Exception {
    try (Subscription _ =
        two.on(Greet.class, (greet, from) -> "hello " + greet.who() + " of " + from.name())) {
      CompletableFuture<String> answer =
          one.request(name(1), new Greet("you"), String.class, PATIENCE);
      assertEquals("hello you of " + name(0), answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
      String own = two.request(name(1), new Greet("me"), String.class, PATIENCE).get();
      assertEquals("hello me of " + name(1), own);
    }
    MessageFailed none = failure(one.request(name(1), new Greet("you"), String.class, PATIENCE));
    assertEquals(ErrorCode.UNSUPPORTED, none.code(), none::toString);
  }

  @Test
  void messagesOfOneSenderAreHandledInTheirOrder() throws Exception {
    List<Integer> numbers = new ArrayList<>();
    CountDownLatch all = new CountDownLatch(2_000);
    try (Subscription _ =
        two.on(
            Count.class,
            (count, _) -> {
              numbers.add(count.number());
              all.countDown();
              return null;
            })) {
      for (int i = 0; i < 2_000; i++) {
        var _ = one.send(name(1), new Count(i));
      }
      assertTrue(all.await(PATIENCE_SECONDS, TimeUnit.SECONDS), numbers.size() + " arrived");
    }
    assertEquals(numbers.stream().sorted().toList(), numbers);
  }

  @Test
  void aSlowReceiverSlowsItsSenderAndLosesNothing() throws Exception {
    int count = 30_000;
    AtomicInteger handled = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    AtomicInteger sent = new AtomicInteger();
    Semaphore unsent = new Semaphore(1_000);
    try (Subscription _ =
        two.on(
            "slow",
            byte[].class,
            (_, _) -> {
              int before = handled.getAndIncrement();
              most.accumulateAndGet(sent.get() - before, Math::max);
              if (before % 50 == 0) {
                Thread.sleep(1);
              }
              return null;
            })) {
      for (int i = 0; i < count; i++) {
        unsent.acquire();
        var _ =
            one.send(name(1), "slow", new byte[1])
                .whenComplete(
                    (_, _) -> {
                      sent.incrementAndGet();
                      unsent.release();
                    });
      }
      long until = System.nanoTime() + Duration.ofSeconds(60).toNanos();
      while (handled.get() < count && System.nanoTime() < until) {
        Thread.sleep(10);
      }
    }
    assertEquals(count, handled.get());
    assertTrue(most.get() < 25_000, "up to " + most + " waited there");
  }

  @Test
  void largeMessagesSentAtOnceAllArrive() throws Exception {
    CountDownLatch all = new CountDownLatch(1_000);
    try (Subscription _ =
        two.on(
            "large",
            byte[].class,
            (_, _) -> {
              all.countDown();
              return null;
            })) {
      byte[] body = new byte[50_000];
      for (int i = 0; i < 1_000; i++) {
        var _ = one.send(name(1), "large", body);
      }
      assertTrue(all.await(PATIENCE_SECONDS, TimeUnit.SECONDS), all.getCount() + " are missing");
    }
  }

  /// Mixes the message with small ones, and also sends it from a node to itself.
  @Test
  void aFragmentedMessageArrivesInOrder() throws Exception {
    byte[] body = new byte[20_000_000];
    body[body.length - 1] = 7;
    List<Integer> sizes = Collections.synchronizedList(new ArrayList<>());
    try (Subscription _ =
        two.on(
            "blob",
            byte[].class,
            (blob, _) -> {
              sizes.add(blob.length);
              return blob.length + " ending with " + blob[blob.length - 1];
            })) {
      var _ = one.send(name(1), "blob", body);
      String small = one.request(name(1), "blob", new byte[] {1}, String.class, PATIENCE).get();
      assertEquals("1 ending with 1", small);
      assertEquals(List.of(body.length, 1), sizes);
      String large = one.request(name(1), "blob", body, String.class, PATIENCE).get();
      assertEquals("20000000 ending with 7", large);
      assertEquals(large, two.request(name(1), "blob", body, String.class, PATIENCE).get());
    }
    // The send completes when the receiver has the message, even if it has no handler.
    for (int i = 0; i < 30; i++) {
      one.send(name(1), "blob", body).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
    MessageFailed failed = failure(one.send(name(1), "blob", new byte[65 << 20]));
    assertEquals(ErrorCode.INVALID_ARGUMENT, failed.code(), failed::toString);
  }

  record Broken(String who) {
    static final int NUMBER = Integer.parseInt("x");
  }

  @Test
  void aClassThatCannotBeLoadedEndsOnlyItsOwnMessages() throws Exception {
    try (Subscription _ = two.on(Broken.class, (_, _) -> "never")) {
      Map<String, String> sent = Map.of("who", "x");
      MessageFailed failed =
          failure(one.request(name(1), "Broken", sent, String.class, Duration.ofDays(200_000)));
      assertTrue(failed.getMessage().contains("is not a valid Broken"), failed.getMessage());
    }
    try (Subscription _ = two.on(Greet.class, (greet, _) -> greet.who())) {
      assertEquals("you", one.request(name(1), new Greet("you"), String.class, PATIENCE).get());
    }
  }

  record Values(double number, Set<Integer> set, int[] array, List<List<String>> lists) {}

  @Test
  void allKindsOfValuesCanBeSent() throws Exception {
    Values values = new Values(Double.NaN, Set.of(3), new int[] {1, 2}, List.of(List.of("a")));
    try (Subscription _ = two.on(Values.class, (got, _) -> got)) {
      Values back = one.request(name(1), values, Values.class, PATIENCE).get();
      assertTrue(Double.isNaN(back.number()));
      assertEquals(values.set(), back.set());
      assertArrayEquals(values.array(), back.array());
      assertEquals(values.lists(), back.lists());
    }
  }

  @Test
  void guardedRequestsAreRepeatedAndSpareAMemberThatDoesNotAnswer() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    RequestPolicy policy =
        RequestPolicy.DEFAULT.whenRepeatable().withBreaker(3, Duration.ofSeconds(60));
    try (GuardedRequests requests = one.guarded(policy);
        Subscription _ =
            two.on(
                Count.class,
                (count, _) -> {
                  if (calls.incrementAndGet() < count.number()) {
                    throw new IOException("not yet");
                  }
                  return calls.get();
                })) {
      assertEquals(3, requests.request(name(1), new Count(3), Integer.class, PATIENCE).get());
      failure(requests.request(name(1), new Count(1_000), Integer.class, PATIENCE));
      assertEquals(6, calls.get());
      MessageFailed spared =
          failure(requests.request(name(1), new Count(1), Integer.class, PATIENCE));
      assertEquals(6, calls.get());
      assertEquals(ErrorCode.UNAVAILABLE, spared.code(), spared::toString);
    }
  }

  record Numbers(int from) {}

  /// The stream is infinite, so it can only be read incrementally.
  @Test
  void aStreamOfAnswersIsReadAsFastAsItsReaderTakesThem() throws Exception {
    AtomicInteger made = new AtomicInteger();
    CountDownLatch closed = new CountDownLatch(1);
    try (Subscription _ =
        two.on(
            Numbers.class,
            (numbers, _) ->
                Stream.iterate(numbers.from(), number -> number + 1)
                    .peek(_ -> made.incrementAndGet())
                    .onClose(closed::countDown))) {
      try (Stream<Integer> answers = one.stream(name(1), new Numbers(5), Integer.class, PATIENCE)) {
        List<Integer> first = answers.limit(50_000).toList();
        assertEquals(IntStream.range(5, 50_005).boxed().toList(), first);
      }
      assertTrue(
          closed.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "the handler's stream stays open");
      assertTrue(made.get() < 150_000, made + " answers were made");
      MessageFailed plain = failure(one.request(name(1), new Numbers(1), Integer.class, PATIENCE));
      assertTrue(plain.getMessage().contains("Messages.stream"), plain.getMessage());
    }
  }

  /// Otherwise the node would soon have too many open streams.
  @Test
  void aStreamThatWaitsForItsNextAnswerEndsWhenItIsClosed() throws Exception {
    AtomicInteger closed = new AtomicInteger();
    BlockingQueue<Integer> feed = new LinkedBlockingQueue<>();
    try (Subscription _ =
        two.on(
            "feed",
            byte[].class,
            (_, _) -> Stream.generate(() -> take(feed)).onClose(closed::incrementAndGet))) {
      for (int i = 0; i < 1_100; i++) {
        one.stream(name(1), "feed", new byte[0], Integer.class, PATIENCE).close();
      }
    }
    long until = System.nanoTime() + PATIENCE.toNanos();
    while (closed.get() < 1_100 && System.nanoTime() < until) {
      Thread.sleep(1);
    }
    assertEquals(1_100, closed.get());
  }

  private static Integer take(BlockingQueue<Integer> feed) {
    try {
      return feed.take();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void messagesAndRequestsOfOneSenderKeepTheirOrder() throws Exception {
    List<Integer> numbers = Collections.synchronizedList(new ArrayList<>());
    try (Subscription _ = two.on("either", Integer.class, (number, _) -> numbers.add(number))) {
      CompletableFuture<Boolean> last = CompletableFuture.completedFuture(true);
      for (int i = 0; i < 20_000; i++) {
        if (i % 7 == 6) {
          last = one.request(name(1), "either", i, Boolean.class, PATIENCE);
        } else {
          var _ = one.send(name(1), "either", i);
        }
      }
      last.get();
    }
    List<Integer> got = List.copyOf(numbers);
    assertEquals(got.stream().sorted().toList(), got);
  }

  /// The order must hold even when backpressure delays the messages but there is room for the
  /// request.
  @Test
  void aRequestComesAfterTheMessagesBeforeIt() throws Exception {
    CountDownLatch asked = new CountDownLatch(1);
    int count = 30_000;
    AtomicInteger handled = new AtomicInteger();
    try (Subscription _ =
            two.on(
                "before",
                byte[].class,
                (_, _) -> {
                  asked.await();
                  handled.incrementAndGet();
                  return null;
                });
        Subscription _ = two.on("after", byte[].class, (_, _) -> handled.get())) {
      for (int i = 0; i < count; i++) {
        var _ = one.send(name(1), "before", new byte[1]);
      }
      var after = one.request(name(1), "after", new byte[1], Integer.class, PATIENCE);
      asked.countDown();
      assertEquals(count, after.get());
    }
  }

  @Test
  void handlersThatAwaitTheirSendsToEachOtherDoNotDeadlock() throws Exception {
    int count = 12;
    CountDownLatch arrived = new CountDownLatch(3 * count);
    CountDownLatch full = new CountDownLatch(1);
    List<Subscription> ring = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      Messages own = cluster.nodes().get(i).messages();
      String next = name((i + 1) % 3);
      ring.add(
          own.on(
              "forward",
              byte[].class,
              (_, _) -> {
                full.await();
                return own.send(next, "forwarded", new byte[1]).get();
              }));
      ring.add(
          own.on(
              "forwarded",
              byte[].class,
              (_, _) -> {
                arrived.countDown();
                return null;
              }));
    }
    for (int i = 0; i < 3 * count; i++) {
      var _ =
          cluster
              .nodes()
              .get(i % 3)
              .messages()
              .send(name((i + 1) % 3), "forward", new byte[1 << 20]);
    }
    for (int i = 0; i < 3; i++) {
      // The loop answers this only after it has processed the sends above.
      var _ = cluster.nodes().get(i).ask(new Messenger.Post(List::of)).get();
    }
    full.countDown();
    assertTrue(arrived.await(PATIENCE_SECONDS, TimeUnit.SECONDS));
    ring.forEach(Subscription::close);
  }

  @Test
  void aRequestThatWaitsIsNotHandledAfterItsHandlerIsClosed() throws Exception {
    Semaphore called = new Semaphore(0);
    CountDownLatch closed = new CountDownLatch(1);
    List<CompletableFuture<Boolean>> answers = new ArrayList<>();
    two.onUnordered("passes", (_, _) -> true);
    one.onUnordered("passes", (_, _) -> true);
    MessageHandler<Block> handler =
        (_, _) -> {
          called.release();
          return closed.await(PATIENCE_SECONDS, TimeUnit.SECONDS);
        };
    try (Subscription _ = two.on(Block.class, handler)) {
      answers.add(one.request(name(1), new Block(), Boolean.class, PATIENCE));
      answers.add(one.request(name(1), new Block(), Boolean.class, PATIENCE));
      assertTrue(one.request(name(1), "passes", new byte[0], Boolean.class, PATIENCE).get());
      called.acquire();
    }
    closed.countDown();
    assertTrue(answers.getFirst().get());
    CompletionException failed = assertThrows(CompletionException.class, answers.getLast()::join);
    assertFalse(assertInstanceOf(MessageFailed.class, failed.getCause()).indeterminate());
  }

  @Test
  void aStreamThatFailsSaysWhyAfterItsAnswers() throws Exception {
    try (Subscription _ =
            two.on(Numbers.class, (_, _) -> Stream.of(1, 2, 0).map(number -> 10 / number));
        Stream<Integer> answers = one.stream(name(1), new Numbers(0), Integer.class, PATIENCE)) {
      List<Integer> got = new ArrayList<>();
      CompletionException failed =
          assertThrows(CompletionException.class, () -> answers.forEach(got::add));
      assertEquals(List.of(10, 5), got);
      assertTrue(failed.getCause().getMessage().contains("by zero"), failed.getMessage());
    }
    assertThrows(
        CompletionException.class,
        () -> one.stream("n99", new Numbers(0), Integer.class, PATIENCE).close());
  }

  /// Other members still get answers, even from the node whose handler is blocked.
  @Test
  void aHandlerThatBlocksDelaysNoOtherMember() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    try (Subscription _ =
            two.on(
                Block.class,
                (_, _) -> {
                  release.await();
                  return "free";
                });
        Subscription _ = two.on("quick", String.class, (text, _) -> text)) {
      CompletableFuture<String> blocked = one.request(name(1), new Block(), String.class, PATIENCE);
      Messages three = cluster.nodes().get(2).messages();
      assertEquals("now", three.request(name(1), "quick", "now", String.class, PATIENCE).get());
      assertFalse(blocked.isDone());
      release.countDown();
      assertEquals("free", blocked.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
    }
  }

  @Test
  void failuresSayWhatHappened() throws Exception {
    try (Subscription _ =
            two.on(
                Fail.class,
                (_, _) -> {
                  throw new IllegalStateException("boom");
                });
        Subscription _ = two.on("Wrong", Count.class, (count, _) -> count)) {
      MessageFailed failed = failure(one.request(name(1), new Fail(), String.class, PATIENCE));
      assertTrue(failed.getMessage().contains("boom") && failed.indeterminate());
      MessageFailed wrong =
          failure(one.request(name(1), "Wrong", "no number", Count.class, PATIENCE));
      assertTrue(wrong.getMessage().contains("is not a valid Count"), wrong.getMessage());
      MessageFailed nobody = failure(one.request("n99", new Fail(), String.class, PATIENCE));
      assertEquals(ErrorCode.NOT_FOUND, nobody.code(), nobody::toString);
      assertThrows(IllegalArgumentException.class, () -> two.on(Fail.class, (_, _) -> null));
    }
    CountDownLatch release = new CountDownLatch(1);
    try (Subscription _ =
        two.on(
            Block.class,
            (_, _) -> {
              release.await();
              return null;
            })) {
      MessageFailed late =
          failure(one.request(name(1), new Block(), String.class, Duration.ofMillis(50)));
      assertEquals(ErrorCode.INDETERMINATE, late.code(), late::toString);
    } finally {
      release.countDown();
    }
  }

  interface Open {}

  sealed interface Sealed {}

  record Event(int number) implements Open, Sealed {}

  record Wrapped(Open event) implements Open {}

  @Test
  void eachHandleRefusesWhatItsTypeCannotReadBack() throws Exception {
    Node node = cluster.node(1);
    Event event = new Event(1);
    Wrapped wrapped = new Wrapped(event);
    List<Executable> writes =
        List.of(
            () -> Dcore.await(node.queue("open", Open.class).put(wrapped)),
            () -> Dcore.await(node.durableTopic("open", Wrapped.class).publish(wrapped)),
            () -> Dcore.await(one.topic("open", Wrapped.class).publish(wrapped)),
            () -> node.crdts().map("open", Wrapped.class).put("k", wrapped));
    for (Executable write : writes) {
      DcoreException refused = assertThrows(DcoreException.class, write);
      assertEquals(ErrorCode.INVALID_ARGUMENT, refused.code(), refused::toString);
    }

    CrdtMap<Sealed> events = node.crdts().map("sealed", Sealed.class);
    events.put("k", event);
    assertEquals(event, events.get("k").orElseThrow());
    Dcore.await(node.queue("any", Object.class).put(event));
    var jobs = Dcore.await(node.queue("any", Sealed.class).take(1, PATIENCE, PATIENCE));
    assertEquals(event, jobs.getFirst().body());
    Dcore.await(node.queue("open", Open.class).put(event));
    var open = Dcore.await(node.queue("open", Event.class).take(1, PATIENCE, PATIENCE));
    assertEquals(event, open.getFirst().body());
    CrdtMap<Object> anything = node.crdts().map("any", Object.class);
    anything.put("k", event);
    assertEquals(Map.of("number", 1), anything.get("k").orElseThrow());
  }

  /// Otherwise a value of the wrong type would be decoded as 0.
  @Test
  void valuesOfAnotherTypeAreRefused() throws Exception {
    assertEquals(7, Codec.JSON_RECORDS.decode("7".getBytes(StandardCharsets.UTF_8), Integer.class));
    assertEquals(
        Map.of("a", 1),
        Codec.JSON_RECORDS.decode("{\"a\":1}".getBytes(StandardCharsets.UTF_8), Map.class));
    assertEquals(
        new Count(0),
        Codec.JSON_RECORDS.decode("{\"x\":1}".getBytes(StandardCharsets.UTF_8), Count.class));
    for (String wrong : List.of("\"seven\"", "2.9", "{}", "true", "3000000000")) {
      assertThrows(
          IOException.class,
          () -> Codec.JSON_RECORDS.decode(wrong.getBytes(StandardCharsets.UTF_8), Integer.class),
          wrong);
    }
    IOException field =
        assertThrows(
            IOException.class,
            () ->
                Codec.JSON_RECORDS.decode(
                    "{\"number\":\"two\"}".getBytes(StandardCharsets.UTF_8), Count.class));
    assertEquals("number is a string, which is not a valid int", field.getMessage());
    MessageFailed large = failure(one.topic("large", String.class).publish("x".repeat(3_000_000)));
    assertEquals(ErrorCode.INVALID_ARGUMENT, large.code(), large::toString);
  }

  @Test
  void largeMessagesTravelCompressedAndSmallOnesAsTheyAre() throws IOException {
    Codec codec = Codec.compressing(Codec.JSON_RECORDS, 1_000);
    Greet small = new Greet("x".repeat(900));
    Greet large = new Greet("x".repeat(1_000_000));
    assertArrayEquals(Codec.JSON_RECORDS.encode(small), codec.encode(small));
    byte[] packed = codec.encode(large);
    assertTrue(packed.length < 5_000, packed.length + " bytes");
    assertEquals(large, codec.decode(packed, Greet.class));
    assertEquals(small, codec.decode(codec.encode(small), Greet.class));
    byte[] cut = Arrays.copyOf(packed, packed.length / 2);
    assertThrows(IOException.class, () -> codec.decode(cut, Greet.class));
    byte[] bomb = codec.encode("x".repeat(70_000_000));
    assertThrows(IOException.class, () -> codec.decode(bomb, String.class));
  }

  @Test
  void aTopicReachesAllSubscribers() throws Exception {
    List<MessageWatch<Greet>> watches = new ArrayList<>();
    for (Node node : cluster.nodes()) {
      watches.add(node.messages().topic("greetings", Greet.class).watch());
    }
    assertEquals(3, one.topic("greetings", Greet.class).publish(new Greet("all")).get());
    for (MessageWatch<Greet> watch : watches) {
      Published<Greet> next = watch.poll(PATIENCE);
      assertEquals(new Greet("all"), next.message());
      assertEquals(name(0), next.from().name());
      watch.close();
    }
  }

  record Quote(String item, int cents) {}

  @Test
  void aSlowSubscriberChoosesWhatItMisses() throws Exception {
    Topic<Quote> topic = one.topic("quotes", Quote.class);
    try (MessageWatch<Quote> oldest = topic.watch(Backlog.dropOldest(10));
        MessageWatch<Quote> newest = topic.watch(Backlog.dropNewest(10));
        MessageWatch<Quote> latest = topic.watch(Backlog.latest(Quote::item));
        MessageWatch<Quote> all = topic.watch()) {
      for (int i = 0; i < 1_000; i++) {
        topic.publish(new Quote("item " + i % 3, i)).get();
      }
      for (int i = 0; i < 1_000; i++) {
        assertEquals(i, all.poll(PATIENCE).message().cents());
      }
      Published<Quote> first = oldest.poll(PATIENCE);
      assertEquals(990, first.message().cents());
      assertEquals(990, first.lost());
      for (int i = 0; i < 10; i++) {
        assertEquals(i, newest.poll(PATIENCE).message().cents());
      }
      topic.publish(new Quote("last", 1_000)).get();
      Published<Quote> last = newest.poll(PATIENCE);
      assertEquals(1_000, last.message().cents());
      assertEquals(990, last.lost());
      Map<String, Integer> seen = new TreeMap<>();
      while (!seen.containsKey("last")) {
        Quote next = latest.poll(PATIENCE).message();
        seen.put(next.item(), next.cents());
      }
      assertEquals(Map.of("item 0", 999, "item 1", 997, "item 2", 998, "last", 1_000), seen);
    }
  }

  /// This includes `Error`s, such as a failure to load a class.
  @Test
  void aSubscriberThatFailsReceivesTheNextMessage() throws Exception {
    Semaphore heard = new Semaphore(0);
    Topic<Greet> topic = two.topic("errors", Greet.class);
    try (Subscription _ =
        topic.subscribe(
            _ -> {
              heard.release();
              throw new NoClassDefFoundError("of a subscriber");
            })) {
      topic.publish(new Greet("first")).get();
      topic.publish(new Greet("second")).get();
      assertTrue(heard.tryAcquire(2, PATIENCE_SECONDS, TimeUnit.SECONDS));
    }
  }

  private static MessageFailed failure(CompletableFuture<?> failing) {
    CompletionException thrown = assertThrows(CompletionException.class, failing::join);
    return assertInstanceOf(MessageFailed.class, thrown.getCause());
  }
}
