package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static dev.dcore.node.Dcore.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchOptions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// The contract of [Dcore], for both members and clients. Tests that wait for a timeout are in the
/// simulator's `RedeliveryTest`.
abstract class DcoreContract {
  record Mail(String to) {}

  record Other(int to) {}

  record Price(String item, int cents) {}

  /// Returns the member or the client for the agent with this number, from 1 to 3.
  abstract Dcore at(int agent);

  /// Returns a new instance, which the test must close.
  abstract Dcore another() throws Exception;

  /// Returns a member, for setup that a client cannot do.
  abstract Node member();

  /// Registers the request handlers that these tests call.
  static void answerAt(Node node) {
    node.messages().on(Price.class, (price, _) -> price.cents() / Math.min(1, price.cents()) * 2);
    node.resources()
        .type(
            "room",
            new ResourceHandler() {
              @Override
              public void start(OwnedResource resource, byte[] state) {}

              @Override
              public Object handle(OwnedResource resource, ResourceRequest request)
                  throws IOException {
                return request.name() + " " + request.as(Mail.class).to();
              }
            });
  }

  /// Prefixes the name, because the member tests and the client tests share one cluster.
  private String own(String name) {
    return getClass().getSimpleName() + "-" + name;
  }

  private static <T> T next(BlockingQueue<T> seen) throws InterruptedException {
    T next = seen.poll(30, TimeUnit.SECONDS);
    assertTrue(next != null, "nothing came");
    return next;
  }

  private static void assertFails(
      Class<? extends DcoreException> type, ErrorCode code, Executable call) {
    DcoreException failed = assertThrows(type, call);
    assertEquals(code, failed.code(), failed::getMessage);
  }

  // ---------------------------------------------------------------------------------- shared state

  @Test
  void theQueriedMemberIsListedFirst() throws Exception {
    List<String> names = at(2).members().stream().map(Member::name).toList();

    assertEquals(at(2) instanceof Node member ? member.name() : "n2", names.getFirst());
    assertTrue(names.containsAll(List.of("n1", "n3")), names::toString);
    assertNotEquals(at(1).name(), at(2).name());
  }

  @Test
  void keysAreWrittenComparedAndWatched() throws Exception {
    TextKeyValues keys = at(1).keyValues();
    String key = own("keys/tea & <cake>");
    keys.put(key, "1 % ü");
    try (Watch<KeyChange> watch = at(2).keyValues().watch(own("keys/"))) {
      assertEquals(
          new KeyChange.Snapshot(new TreeMap<>(Map.of(key, "1 % ü"))), watch.poll(PATIENCE));

      assertEquals(
          new TextKeyValues.Compared(false, Optional.of("1 % ü")), keys.putIfAbsent(key, "2"));
      assertTrue(keys.compareAndSet(key, "1 % ü", "2").set());
      assertEquals("2", assertInstanceOf(KeyChange.Put.class, watch.poll(PATIENCE)).value());
      assertEquals(Map.of(key, "2"), at(3).keyValues().list(own("keys/")));
      assertArrayEquals(
          "2".getBytes(UTF_8), await(keys.bytes().get(key.getBytes(UTF_8))).orElseThrow().value());

      assertTrue(keys.delete(key));
      assertEquals(key, assertInstanceOf(KeyChange.Deleted.class, watch.poll(PATIENCE)).key());
    }
    assertFalse(keys.delete(key));
    assertEquals(Optional.empty(), keys.get(key));
  }

  @Test
  void aWatchReportsPreviousValuesAndProgressOnRequest() throws Exception {
    KeyValues keys = at(1).keyValues().bytes();
    byte[] key = own("watched").getBytes(UTF_8);
    long from = await(keys.put(key, new byte[] {1})).revision();
    WatchOptions options =
        WatchOptions.NONE.withPreviousValues().withProgressEvery(Duration.ofMillis(100));
    try (UpdateWatch watch = await(keys.watch(new KvWatch(KvOp.only(key), from), options))) {
      var _ = await(keys.put(key, new byte[] {2}));
      var _ = await(keys.delete(key));
      long last = await(keys.put(own("unwatched").getBytes(UTF_8), key)).revision();

      List<Integer> previous = new ArrayList<>();
      KvUpdate next;
      do {
        next = watch.next(PATIENCE).orElseThrow();
        if (next instanceof KvUpdate.Changes(long _, List<KvChange> changes)) {
          previous.add(changes.getFirst().previous().map(was -> (int) was.value()[0]).orElse(0));
        }
      } while (next.revision() < last);

      assertInstanceOf(KvUpdate.Progress.class, next);
      assertEquals(List.of(0, 1, 2), previous);
    }
  }

  @Test
  void aTransactionIsRetriedAfterAConflictingWrite() throws Exception {
    String key = own("seats");
    at(1).keyValues().put(key, "20");
    List<String> seen = new ArrayList<>();

    at(1)
        .keyValues()
        .transact(
            keys -> {
              seen.add(keys.get(key).orElseThrow());
              if (seen.size() == 1) {
                at(2).keyValues().put(key, "7");
              }
              keys.put(key, seen.getLast() + " taken");
              return seen;
            });

    assertEquals(List.of("20", "7"), seen);
    assertEquals(Optional.of("7 taken"), at(3).keyValues().get(key));
  }

  @Test
  void jobsAndMessagesCommitOnceWithTheirTransactionOrNotAtAll() throws Exception {
    String key = own("order");
    TextKeyValues keys = at(1).keyValues();
    JobQueue<Mail> mails = at(1).queue(key, Mail.class);
    KeptTopic<Mail> events = at(1).durableTopic(key, Mail.class);
    List<Mail> attempts = new ArrayList<>();

    assertThrows(
        IOException.class,
        () ->
            keys.transact(
                tx -> {
                  mails.putIn(tx, new Mail("refused"));
                  events.publishIn(tx, new Mail("refused"));
                  throw new IOException("no");
                }));
    keys.transact(
        tx -> {
          attempts.add(new Mail(tx.get(key).orElse("overtaken")));
          if (attempts.size() == 1) {
            at(2).keyValues().put(key, "ann");
          }
          mails.putIn(tx, attempts.getLast());
          mails.putIn(tx, new Mail("bob"));
          events.publishIn(tx, attempts.getLast());
          return null;
        });

    List<Job<Mail>> jobs = await(mails.take(10, PATIENCE, PATIENCE));
    assertEquals(2, jobs.size());
    assertEquals(
        List.of("ann", "bob"), List.of(jobs.getFirst().body().to(), jobs.getLast().body().to()));
    assertEquals(2, await(events.publish(new Mail("the second message"))));
  }

  @Test
  void aTransactionWritesOnlyWhileItsWorkerHoldsTheJob() throws Exception {
    String key = own("billed");
    TextKeyValues keys = at(1).keyValues();
    JobQueue<Mail> mails = at(1).queue(key, Mail.class);
    await(mails.put(new Mail("ann")));
    Job<Mail> lost = await(mails.take(1, Duration.ofMillis(1), PATIENCE)).getFirst();
    Job<Mail> held = await(mails.take(1, PATIENCE, PATIENCE)).getFirst();

    assertFails(GroupFailed.class, ErrorCode.CONFLICT, () -> bill(keys, key, lost));
    assertEquals(Optional.empty(), keys.get(key));
    bill(keys, key, held);
    assertFails(GroupFailed.class, ErrorCode.CONFLICT, () -> bill(keys, key, held));

    assertEquals(Optional.of("attempt 2;"), keys.get(key));
    assertFalse(await(held.ack()));
  }

  @Test
  void anAssertionEndsATransactionOnlyIfItsReadsWereCurrent() throws Exception {
    String key = own("asserted");
    TextKeyValues keys = at(1).keyValues();
    TextKeyValues.Work<Boolean, RuntimeException> work =
        tx -> {
          String seen = tx.get(key).orElse("stale");
          if (seen.equals("stale")) {
            keys.put(key, "current");
          }
          throw new AssertionError(seen);
        };

    AssertionError thrown = assertThrows(AssertionError.class, () -> keys.transact(work));

    assertEquals("current", thrown.getMessage());
  }

  private static void bill(TextKeyValues keys, String key, Job<?> job) throws Exception {
    keys.transact(
        tx -> {
          tx.put(key, tx.get(key).orElse("") + "attempt " + job.attempt() + ";");
          job.ackIn(tx);
          return null;
        });
  }

  @Test
  void refusalsOfKeysHaveTheirCodes() throws Exception {
    TextKeyValues keys = at(1).keyValues();
    KeptLease ended = keys.lease(PATIENCE);
    keys.put(own("leased"), "1", ended);
    ended.close();

    assertEquals(Optional.empty(), Awaited.value(() -> keys.get(own("leased")), Optional::isEmpty));
    assertFails(GroupFailed.class, ErrorCode.NOT_FOUND, () -> keys.put(own("leased"), "2", ended));
    assertFails(
        GroupFailed.class, ErrorCode.LIMIT_EXCEEDED, () -> keys.put("k", "v".repeat(600 << 10)));
  }

  /// A lone surrogate would be stored as a question mark, which would produce a different name.
  @Test
  void textThatUtf8CannotEncodeIsRefused() throws Exception {
    String whole = own("\uD83D\uDE00");
    String cut = whole.substring(0, whole.length() - 1);
    TextKeyValues keys = at(1).keyValues();
    keys.put(whole, whole);

    assertEquals(Optional.of(whole), keys.get(whole));
    for (Executable call :
        List.<Executable>of(
            () -> keys.put(cut, ""),
            () -> keys.put(whole, cut),
            () -> keys.get(cut),
            () -> keys.transact(each -> each.get(cut)),
            () -> at(1).locks().lock(cut),
            () -> at(1).queue(cut, Mail.class),
            () -> at(1).durableTopic(cut, Mail.class),
            () -> JobOptions.DEFAULT.withId(cut))) {
      assertThrows(IllegalArgumentException.class, call);
    }
  }

  @Test
  void aLockHasOneHolderAndAnElectionOneLeader() throws Exception {
    String name = own("lock");
    assertSame(at(1).locks(), at(1).locks());
    long first;
    try (Grant grant = at(1).locks().lock(name).acquire(PATIENCE)) {
      first = grant.fencingToken();
      assertFails(
          KvStoreFailed.class,
          ErrorCode.TIMEOUT,
          () -> at(2).locks().lock(name).acquire(Duration.ofMillis(50)));
    }
    try (Grant grant = at(2).locks().lock(name).acquire(PATIENCE)) {
      assertTrue(grant.fencingToken() > first);
    }
    try (Grant _ = at(3).locks().election(name).lead(PATIENCE)) {
      assertEquals(at(3).name(), at(1).locks().election(name).leader().orElseThrow().name());
    }
  }

  @Test
  void aSettingReachesOtherPrograms() throws Exception {
    assertSame(at(1).configuration(), at(1).configuration());
    Setting<Integer> read = at(2).configuration().setting(own("limit"), Integer.class, 1);
    assertEquals(1, read.get());

    at(1).configuration().setting(own("limit"), Integer.class, 1).set(5);

    assertEquals(5, Awaited.value(read::get, value -> value == 5));
    assertEquals(1, at(3).configuration().history(own("limit")).size());
  }

  @Test
  void aServiceIsFoundWhileItIsRegistered() throws Exception {
    String web = own("web").toLowerCase(Locale.ROOT);
    Catalogue other = at(2).services();

    var _ = at(1).services().register(web, 8080, () -> true);
    var found = Awaited.value(() -> other.healthy(web), all -> !all.isEmpty());
    assertEquals("127.0.0.1:8080", found.getFirst().registration().address().toString());

    assertTrue(at(1).services().remove(web));
    assertEquals(List.of(), Awaited.value(() -> other.instances(web), List::isEmpty));
  }

  // ------------------------------------------------------------------ requests and state machines

  @Test
  void aMemberAnswersARequest() throws Exception {
    Requests requests = at(1).requests();
    Price tea = new Price("tea", 350);

    assertEquals(700, await(requests.toMember("n2", tea, Integer.class, PATIENCE)));
    assertEquals(700, await(requests.toMember("n3", "Price", tea, Integer.class, PATIENCE)));
    assertFails(
        MessageFailed.class,
        ErrorCode.NOT_FOUND,
        () -> await(requests.toMember("n7", tea, Integer.class, PATIENCE)));
    assertFails(
        MessageFailed.class,
        ErrorCode.UNSUPPORTED,
        () -> await(requests.toMember("n2", new Other(1), Integer.class, PATIENCE)));
    assertFails(
        MessageFailed.class,
        ErrorCode.INDETERMINATE,
        () ->
            await(
                requests.toMember(
                    "n2", new Price("its handler fails", 0), Integer.class, PATIENCE)));
    assertFails(
        MessageFailed.class,
        ErrorCode.INDETERMINATE,
        () -> await(requests.toMember("n2", tea, Mail.class, PATIENCE)));
  }

  @Test
  void aResourceAnswersARequest() throws Exception {
    var _ = member().resources().create(own("room"), ResourceSpec.of("room"));
    Requests requests = at(2).requests();
    Mail ann = new Mail("ann");

    assertEquals("Mail ann", await(requests.toResource(own("room"), ann, String.class, PATIENCE)));
    assertEquals(
        "hi ann", await(requests.toResource(own("room"), "hi", ann, String.class, PATIENCE)));
    assertFails(
        MessageFailed.class,
        ErrorCode.NOT_FOUND,
        () -> await(requests.toResource("none", ann, String.class, PATIENCE)));
  }

  @Test
  void aKeyLeadsToTheResourceWhoseRangeHasIt() throws Exception {
    String from = own("a");
    ResourceSpec range =
        new ResourceSpec("room", 1, "", Metadata.EMPTY, Metadata.EMPTY, "", from, own("n"));
    var _ = member().resources().create(own("range"), range);
    Requests requests = at(3).requests();
    Mail ann = new Mail("ann");

    assertEquals("Mail ann", await(requests.toKey("room", from, ann, String.class, PATIENCE)));
    assertFails(
        MessageFailed.class,
        ErrorCode.NOT_FOUND,
        () -> await(requests.toKey("room", own("n"), ann, String.class, Duration.ofMillis(50))));
  }

  @Test
  void aStateMachineExecutesEachCommandOnce() throws Exception {
    ReplicatedMachine words = at(1).stateMachine("words");
    ReplicatedMachine other = at(2).stateMachine("words");
    byte[] word = own("word").getBytes(UTF_8);

    String all = new String(await(words.submit(word)), UTF_8);

    assertTrue(all.contains(own("word")), all);
    assertTrue(new String(await(other.query(new byte[0])), UTF_8).contains(own("word")));
    assertTrue(new String(await(other.query(word, ReadLevel.LOCAL)), UTF_8).contains(own("word")));
    assertTrue(new String(await(other.askLeader(new byte[3])), UTF_8).startsWith("3 "));
    assertFails(GroupFailed.class, ErrorCode.FAILED_PRECONDITION, () -> await(other.submit(word)));
    assertThrows(IllegalArgumentException.class, () -> at(1).stateMachine(""));
    ReplicatedMachine none = at(1).stateMachine("none");
    for (var call : List.of(none.submit(word), none.query(word), none.askLeader(word))) {
      assertFails(GroupFailed.class, ErrorCode.UNSUPPORTED, () -> await(call));
    }
  }

  // ---------------------------------------------------------------------------------------- queues

  @Test
  void workersThatWaitGetEachJobOnce() throws Exception {
    List<CompletableFuture<List<Job<Mail>>>> waiting = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      waiting.add(at(1 + i % 3).queue(own("mails"), Mail.class).take(1, PATIENCE, PATIENCE));
    }
    for (int i = 0; i < 30; i++) {
      var _ = at(1 + i % 2).queue(own("mails"), Mail.class).put(new Mail("m" + i)).get();
    }
    TreeSet<String> got = new TreeSet<>();
    for (CompletableFuture<List<Job<Mail>>> each : waiting) {
      Job<Mail> job = each.get(30, TimeUnit.SECONDS).getFirst();
      assertTrue(got.add(job.body().to()));
      assertTrue(job.ack().get());
      assertFalse(job.ack().get());
    }
    assertEquals(30, got.size());
  }

  @Test
  void deadJobsAreListedRetriedAndDeleted() throws Exception {
    JobQueue<String> queue = at(1).queue(own("dead"), String.class);
    for (String each : List.of("a", "b")) {
      var _ = queue.put(each, JobOptions.DEFAULT.withAttempts(1)).get();
    }
    for (Job<String> job : queue.take(2, PATIENCE, PATIENCE).get()) {
      assertTrue(job.release(Duration.ZERO).get());
    }
    assertEquals(2, queue.list(true, new byte[0], 10).get().jobs().size());
    long first = queue.list(true, new byte[0], 1).get().jobs().getFirst().number();

    assertTrue(queue.retry(first).get());
    assertFalse(queue.retry(first).get());
    assertEquals(1, queue.deleteDead().get());
    assertEquals(first, queue.take(1, PATIENCE, PATIENCE).get().getFirst().number());
  }

  @Test
  void wrongJobTypesAndInvalidReceiptsAreRejected() throws Exception {
    JobQueue<Other> others = at(1).queue(own("others"), Other.class);
    var _ = at(1).queue(own("others"), Mail.class).put(new Mail("me")).get();
    Job<Other> job = others.take(1, PATIENCE, PATIENCE).get().getFirst();
    assertThrows(IOException.class, job::body);

    CompletableFuture<Boolean> strange = others.ack("strange");
    CompletionException failed = assertThrows(CompletionException.class, strange::join);
    assertEquals(
        ErrorCode.INVALID_ARGUMENT, assertInstanceOf(GroupFailed.class, failed.getCause()).code());
  }

  @Test
  void aClosedWorkerAndACancelledTakeLeaveTheNextJobItsAttempt() throws Exception {
    JobQueue<String> queue = at(1).queue(own("closed"), String.class);
    BlockingQueue<String> handled = new LinkedBlockingQueue<>();
    Subscription worker = queue.work((text, _) -> handled.add(text));
    var _ = queue.put("first").get();
    assertEquals("first", handled.take());
    assertTrue(Awaited.value(() -> isEmpty(queue), empty -> empty));
    CompletableFuture<List<Job<String>>> cancelled = queue.take(1, PATIENCE, PATIENCE);

    worker.close();
    cancelled.cancel(false);
    var _ = queue.put("second", JobOptions.DEFAULT.withAttempts(1)).get();

    assertEquals("second", queue.take(1, PATIENCE, PATIENCE).get().getFirst().body());
    assertEquals(List.of(), List.copyOf(handled));
  }

  private static boolean isEmpty(JobQueue<?> queue) {
    return queue.list(false, new byte[0], 1).join().jobs().isEmpty();
  }

  @Test
  void aJobIsPutOnceAndKeepsTheAttemptThatIsGivenBack() throws Exception {
    JobQueue<Mail> queue = at(1).queue(own("once"), Mail.class);
    JobOptions once = JobOptions.DEFAULT.withId("a").withAttempts(1);
    long number = await(queue.put(new Mail("a"), once));
    assertFalse(await(queue.add(new Mail("b"), once)).added());

    Job<Mail> first = await(queue.take(5, PATIENCE, PATIENCE)).getFirst();
    assertEquals(List.of(number, "a", 1), List.of(first.number(), first.id(), first.attempts()));
    assertTrue(await(first.extend(PATIENCE)));
    assertTrue(await(first.giveBack()));
    assertFalse(await(first.extend(PATIENCE)));

    assertEquals(1, await(queue.take(1, PATIENCE, PATIENCE)).getFirst().attempt());
    assertEquals(1, await(queue.deleteAll()));
  }

  @Test
  void refusalsOfQueuesAndTopicsHaveTheirCodes() {
    JobQueue<byte[]> queue = at(1).queue(own("refused"), byte[].class);
    KeptTopic<byte[]> topic = at(1).durableTopic(own("refused"), byte[].class);
    byte[] large = new byte[2 << 20];
    for (CompletableFuture<?> call :
        List.of(
            queue.ack("strange"),
            queue.put(new byte[1], JobOptions.DEFAULT.withAttempts(0)),
            queue.put(new byte[1], JobOptions.DEFAULT.withDelay(Duration.ofSeconds(-1))),
            queue.take(0, PATIENCE, PATIENCE),
            at(1).queue("", byte[].class).put(new byte[1]),
            at(1).durableTopic("", byte[].class).publish(new byte[1]),
            topic.retention(PATIENCE, 1))) {
      assertFails(GroupFailed.class, ErrorCode.INVALID_ARGUMENT, () -> await(call));
    }
    assertFails(GroupFailed.class, ErrorCode.LIMIT_EXCEEDED, () -> await(queue.put(large)));
    assertFails(GroupFailed.class, ErrorCode.LIMIT_EXCEEDED, () -> await(topic.publish(large)));
    assertThrows(
        IllegalArgumentException.class, () -> at(1).queue("", Mail.class).work((_, _) -> {}));
    assertThrows(IllegalArgumentException.class, () -> topic.subscribe("", (_, _) -> {}));
  }

  @Test
  void successorInheritsTheIdOfItsJobExactlyOnce() throws Exception {
    JobQueue<String> queue = at(1).queue(own("recurring"), String.class);
    JobOptions daily = new JobOptions("daily", Duration.ZERO, 3);
    var _ = queue.put("first", daily).get();
    Job<String> first = queue.take(1, PATIENCE, Duration.ZERO).get().getFirst();
    TextKeyValues.Work<Boolean, RuntimeException> continued =
        tx -> {
          first.continueIn(tx, "second", Duration.ZERO);
          return true;
        };

    assertTrue(at(1).keyValues().transact(continued));
    assertThrows(GroupFailed.class, () -> at(1).keyValues().transact(continued));

    assertFalse(queue.add("duplicate", daily).get().added());
    List<Job<String>> left = queue.take(9, PATIENCE, Duration.ZERO).get();
    assertEquals(List.of("daily"), left.stream().map(Job::id).toList());
    assertEquals("second", left.getFirst().body());
    assertEquals(1, left.getFirst().attempt());
  }

  @Test
  void jobsWithAKeyKeepTheirOrderWhenOneIsPostponedOrContinued() throws Exception {
    JobQueue<String> queue = at(1).queue(own("keyed"), String.class);
    JobOptions ann = JobOptions.DEFAULT.withKey("ann").withAttempts(1);
    var _ = queue.put("first", ann).get();
    at(1)
        .keyValues()
        .transact(
            tx -> {
              queue.putIn(tx, "second", ann);
              queue.putIn(tx, "other", ann.withKey("bob"));
              return true;
            });
    List<Job<String>> taken = queue.take(9, PATIENCE, Duration.ZERO).get();
    assertEquals(List.of("ann", "bob"), taken.stream().map(Job::key).toList());

    assertTrue(taken.getFirst().giveBack(Duration.ofDays(1)).get());
    assertEquals(List.of(), queue.take(9, PATIENCE, Duration.ZERO).get());
    var waiting = queue.take(9, PATIENCE, PATIENCE);
    assertTrue(queue.retry(taken.getFirst().number()).get());
    Job<String> first = waiting.get().getFirst();
    at(1)
        .keyValues()
        .transact(
            tx -> {
              first.continueIn(tx, "continued", Duration.ZERO);
              return true;
            });

    Job<String> continued = queue.take(9, PATIENCE, Duration.ZERO).get().getFirst();
    assertEquals(List.of("ann", "continued"), List.of(continued.key(), continued.body()));
    waiting = queue.take(9, PATIENCE, PATIENCE);
    assertTrue(continued.ack().get());
    assertEquals("second", waiting.get().getFirst().body());
    assertTrue(queue.delete(waiting.get().getFirst().number()).get());
  }

  @Test
  void jobIsNotAcknowledgedIfItsHandlerFailsToPostponeIt() throws Exception {
    assertNotAcknowledged("postponed", job -> job.giveBack(Duration.ofDays(1_000)));
  }

  @Test
  void jobIsNotAcknowledgedIfItsHandlerFailsToReleaseIt() throws Exception {
    assertNotAcknowledged("unreleased", job -> job.release(Duration.ofDays(1_000)));
    assertNotAcknowledged("unreported", job -> job.release(Duration.ofDays(1_000), "why"));
  }

  private void assertNotAcknowledged(
      String name, Function<Job<String>, CompletableFuture<Boolean>> refusedCall) throws Exception {
    JobQueue<String> queue = at(1).queue(own(name), String.class);
    long number = queue.put("postponed", JobOptions.DEFAULT.withAttempts(1)).get();
    var _ = queue.put("last").get();
    BlockingQueue<String> reached = new LinkedBlockingQueue<>();
    JobHandler<String> handler =
        (body, job) -> {
          if (job.number() == number) {
            var _ = refusedCall.apply(job);
          } else {
            reached.add(body);
          }
        };
    try (Subscription _ = queue.work(handler)) {
      assertEquals("last", next(reached));
    }

    assertTrue(queue.lastFailure(number).get().orElseThrow().contains("at most a year"));
  }

  @Test
  void jobKeepsTheFailureOfItsHandlerOrOfItsBody() throws Exception {
    JobQueue<Price> prices = at(1).queue(own("failing"), Price.class);
    JobOptions once = new JobOptions("", Duration.ZERO, 1);
    long thrown = prices.put(new Price("tea", 1), once).get();
    long unreadable = at(1).queue(own("failing"), String.class).put("no price").get();
    long last = prices.put(new Price("last", 1), once).get();
    BlockingQueue<Long> reached = new LinkedBlockingQueue<>();
    JobHandler<Price> handler =
        (price, job) -> {
          if (price.item().equals("tea")) {
            throw new IllegalStateException("€".repeat(900), new ArithmeticException("root"));
          }
          reached.add(job.number());
        };
    try (Subscription _ = prices.work(handler)) {
      assertEquals(last, next(reached));
    }

    String failure = prices.lastFailure(thrown).get().orElseThrow();
    String expected = "java.lang.IllegalStateException: €+…; caused by .*ArithmeticException: root";
    assertTrue(failure.matches(expected), failure);
    assertTrue(prices.lastFailure(unreadable).get().orElseThrow().contains("Price"));
    assertEquals(Optional.empty(), prices.lastFailure(last).get());
  }

  // -------------------------------------------------------------------------------- durable topics

  @Test
  void subscriberResumesInAnotherProgramWhereItStopped() throws Exception {
    List<CompletableFuture<Long>> kept = new ArrayList<>();
    KeptTopic<Price> published = at(1).durableTopic(own("prices"), Price.class);
    for (int i = 1; i <= 3_000; i++) {
      kept.add(published.publish(new Price("tea", i)));
    }
    for (int i = 1; i <= 3_000; i++) {
      assertEquals(i, kept.get(i - 1).get(30, TimeUnit.SECONDS));
    }
    BlockingQueue<Integer> seen = new LinkedBlockingQueue<>();
    KeptHandler<Price> handler = (price, _) -> seen.add(price.cents());
    try (Subscription _ = at(2).durableTopic(own("prices"), Price.class).subscribe("r", handler)) {
      for (int i = 1; i <= 3_000; i++) {
        assertEquals(i, next(seen));
      }
      var _ = published.publish(new Price("tea", 3_001)).get();
      assertEquals(3_001, next(seen));
    }

    try (Subscription _ = at(3).durableTopic(own("prices"), Price.class).subscribe("r", handler)) {
      var _ = published.publish(new Price("tea", 3_002)).get();
      assertEquals(3_002, next(seen));
      published.seek("r", Instant.EPOCH).get();
      for (int i = 1; i <= 3_002; i++) {
        assertEquals(i, next(seen));
      }
    }
  }

  @Test
  void aCallbackOfOneMessageMayWaitForTheNext() throws Exception {
    KeptTopic<String> topic = at(1).durableTopic(own("chained"), String.class);
    var _ = topic.publish("goes alone");
    CompletableFuture<Long> second = topic.publish("goes with the next");
    CompletableFuture<Long> third = topic.publish("c");

    assertEquals(3, second.thenApply(_ -> third.join()).get(30, TimeUnit.SECONDS));
  }

  @Test
  void anonymousReaderStartsAtATimeAndLearnsOfLostMessages() throws Exception {
    KeptTopic<byte[]> topic = at(1).durableTopic(own("large"), byte[].class);
    topic.retention(PATIENCE, 1 << 20).get();
    byte[] large = new byte[400 << 10];
    var _ = topic.publish(large).get();
    Instant later = Instant.now().plusMillis(1);
    while (!Instant.now().isAfter(later)) {
      Thread.onSpinWait();
    }
    var _ = topic.publish(new byte[] {2}).get();
    BlockingQueue<KeptMessage> seen = new LinkedBlockingQueue<>();
    try (Subscription _ = topic.subscribe(later, (_, message) -> seen.add(message))) {
      assertEquals(2, next(seen).number());
    }
    KeptPage first = topic.read("slow", 0, 0, PATIENCE, PATIENCE).get();
    assertEquals(2, first.messages().size());
    for (int i = 0; i < 3; i++) {
      var _ = topic.publish(large).get();
    }
    KeptPage second = topic.read("slow", first.reader(), 1, PATIENCE, PATIENCE).get();

    KeptMessage next = second.messages().getFirst();
    assertEquals(4, next.number());
    assertEquals(2, next.lost());
  }

  @Test
  void anonymousReaderReadsARecreatedTopicFromTheStart() throws Exception {
    KeptTopic<String> topic = at(1).durableTopic(own("again"), String.class);
    var _ = topic.publish("a").get();
    var _ = topic.publish("b").get();
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    KeptHandler<String> handler =
        (text, _) -> {
          if (text.equals("b")) {
            topic.delete().join();
            for (String each : List.of("c", "d", "e")) {
              topic.publish(each).join();
            }
          }
          seen.add(text);
        };
    try (Subscription _ = topic.subscribe(Instant.EPOCH, handler)) {
      for (String text : List.of("a", "b", "c", "d", "e")) {
        assertEquals(text, next(seen));
      }
    }
  }

  @Test
  void topicWithAnIllegalNameIsRefusedAtOnce() {
    KeptTopic<String> topic = at(1).durableTopic("", String.class);
    assertThrows(IllegalArgumentException.class, () -> topic.subscribe("r", (_, _) -> {}));
  }

  @Test
  void aCancelledReadDoesNotClaimTheSubscriber() throws Exception {
    KeptTopic<String> topic = at(1).durableTopic(own("cancelled"), String.class);
    long first = topic.read("s", 0, 0, PATIENCE, PATIENCE).get().reader();
    assertTrue(topic.read("s", 0, 0, PATIENCE, PATIENCE).cancel(true));
    topic.release("s", first, 0).get();
    assertTrue(topic.read("s", 0, 0, PATIENCE, PATIENCE.dividedBy(2)).get().reader() > first);
  }

  // ----------------------------------------------------------------------------------------- close

  @Test
  void closingLetsHandlersEndBeforeItReleasesLocksAndThenRefusesCalls() throws Exception {
    String name = own("closing");
    Dcore dcore = another();
    TextKeyValues keys = dcore.keyValues();
    JobQueue<String> queue = dcore.queue(name, String.class);
    KeptTopic<String> topic = dcore.durableTopic(name, String.class);
    Requests requests = dcore.requests();
    ReplicatedMachine words = dcore.stateMachine("words");
    Watch<KeyChange> watch = keys.watch(name + "/none");
    assertInstanceOf(KeyChange.Snapshot.class, watch.poll(PATIENCE));
    Grant grant = dcore.locks().lock(name).acquire(PATIENCE);
    keys.put(name, "leased", keys.lease(Duration.ofHours(1)));
    for (String text : List.of("first", "second")) {
      var _ = await(queue.put(text));
      var _ = await(topic.publish(text));
    }
    CountDownLatch running = new CountDownLatch(2);
    BlockingQueue<String> ended = new LinkedBlockingQueue<>();
    Executable handler =
        () -> {
          running.countDown();
          running.await();
          dcore.close(); // In a handler this only begins the stop.
          ended.add(grant.held() + " " + keys.get(name).orElse("revoked"));
        };
    var _ = queue.work((_, _) -> assertDoesNotThrow(handler));
    var _ = topic.subscribe("s", (_, _) -> assertDoesNotThrow(handler));

    assertEquals("true leased", next(ended));
    dcore.close();

    assertEquals(List.of("true leased"), List.copyOf(ended));
    assertEquals(Optional.empty(), watch.next(PATIENCE));
    assertTrue(watch.isClosed());
    at(1).locks().lock(name).acquire(Duration.ofSeconds(5)).close();
    assertEquals(Optional.empty(), at(1).keyValues().get(name));
    JobQueue<String> left = at(1).queue(name, String.class);
    assertEquals(1, await(left.list(false, new byte[0], 10)).jobs().size());
    Job<String> job = await(left.take(1, PATIENCE, Duration.ZERO)).getFirst();
    assertEquals(List.of("second", 1), List.of(job.body(), job.attempt()));
    KeptPage rest =
        await(at(1).durableTopic(name, String.class).read("s", 0, 0, PATIENCE, Duration.ZERO));
    assertEquals(List.of(2L), rest.messages().stream().map(KeptMessage::number).toList());

    for (Executable call :
        List.<Executable>of(
            () -> keys.get(name),
            () -> keys.put(name, ""),
            () -> await(queue.put("")),
            () -> await(queue.take(1, PATIENCE, PATIENCE)),
            () -> queue.work((_, _) -> {}),
            () -> await(topic.publish("")),
            () -> await(topic.read(1, PATIENCE)),
            () -> topic.subscribe("s", (_, _) -> {}),
            () -> await(requests.toMember("n1", new Price("tea", 1), Integer.class, PATIENCE)),
            () -> await(requests.toResource("any", new Mail(""), String.class, PATIENCE)),
            () -> await(words.submit(new byte[1])),
            dcore::locks,
            dcore::configuration,
            dcore::services)) {
      assertThrows(IllegalStateException.class, call);
    }
  }
}
