package dev.dcore.checks.released;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.node.CrdtMap;
import dev.dcore.node.Job;
import dev.dcore.node.JobQueue;
import dev.dcore.node.Subscription;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.client.DcoreClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/// Clients that write keys, contend for a lock, enqueue and process jobs, and publish and read
/// messages. They never retry a call, and each stops at its first failure. Keys, locks and messages
/// go through the admin API, each with its own [DcoreClient]. Jobs go through a member without a
/// replica.
final class UpgradeLoad implements AutoCloseable {
  /// The number of calls that each client must complete between two upgrade steps.
  private static final int PROGRESS = 5;

  private static final List<String> AGENTS = List.of("n1", "n2", "n3");

  /// Long enough that no job is redelivered just because the test is slow.
  private static final Duration VISIBILITY_TIMEOUT = Duration.ofMinutes(10);

  @FunctionalInterface
  private interface Call {
    void make(int number) throws Exception;
  }

  private final Path data;
  private final JobQueue<Integer> queue;
  private final Map<String, AtomicInteger> acknowledged = new LinkedHashMap<>();
  private final List<Thread> threads = new ArrayList<>();
  private final List<LinearizableStore> sessions = new ArrayList<>();
  private final List<AssertionError> failures = new CopyOnWriteArrayList<>();
  private final List<Integer> jobsDone = new CopyOnWriteArrayList<>();
  private final List<Integer> messagesRead = new CopyOnWriteArrayList<>();
  private final AtomicInteger holders = new AtomicInteger();
  private final AtomicLong fencingToken = new AtomicLong();
  private Subscription subscription = () -> {};
  private volatile Duration pause;
  private volatile boolean stopped;

  /// @param pause how long each client sleeps between calls
  UpgradeLoad(Path data, JobQueue<Integer> queue, Duration pause) {
    this.data = data;
    this.queue = queue;
    this.pause = pause;
  }

  void start() throws IOException {
    for (String agent : AGENTS) {
      TextKeyValues keys = connect(agent).keyValues();
      client(
          "writer-" + agent,
          number -> {
            keys.put(key(agent, number), "value " + number);
            assertEquals(Optional.of("value " + number), keys.get(key(agent, number)));
          });
      LinearizableStore session = connect(agent).coordination("holder-" + agent);
      sessions.add(session);
      client("holder-" + agent, _ -> hold(session));
    }
    client("producer", number -> queue.put(number).join());
    client("worker", _ -> work());
    DcoreClient publisher = connect("n1");
    client(
        "publisher",
        number ->
            assertEquals(
                number + 1, publisher.durableTopic("news", Integer.class).publish(number).join()));
    subscription =
        connect("n2")
            .durableTopic("news", Integer.class)
            .subscribe("reader", (body, _) -> messagesRead.add(body));
    startCrdts();
  }

  /// Adds a client that writes a replicated map through one agent, and reads it through another.
  private void startCrdts() throws IOException {
    CrdtMap<Integer> written = connect("n1").crdts().map("map", Integer.class);
    CrdtMap<Integer> read = connect("n3").crdts().map("map", Integer.class);
    client(
        "crdt-writer",
        number -> {
          written.put("key" + number, number, Consistency.MAJORITY);
          assertEquals(Optional.of(number), read.get("key" + number, Consistency.MAJORITY));
        });
  }

  /// Returns a client that knows all agents and tries `first` first, so that every agent gets
  /// traffic.
  private DcoreClient connect(String first) throws IOException {
    List<String> names = new ArrayList<>(AGENTS);
    Collections.rotate(names, -names.indexOf(first));
    return DcoreClient.of(
        () -> {
          List<AdminClient> running = new ArrayList<>();
          for (String name : names) {
            Optional<AgentFacts> facts = AgentFacts.read(data.resolve(name));
            if (facts.isPresent()) {
              running.add(AdminClient.of(facts.get(), data.resolve(name)));
            }
          }
          return running;
        });
  }

  private static String key(String agent, int number) {
    return "key/" + agent + "/" + number;
  }

  private void client(String name, Call call) {
    AtomicInteger count = new AtomicInteger();
    acknowledged.put(name, count);
    Runnable calls =
        () -> {
          try {
            while (!stopped) {
              call.make(count.get());
              count.incrementAndGet();
              Thread.sleep(pause);
            }
          } catch (Exception | AssertionError e) {
            failures.add(new AssertionError("call " + count + " of " + name + " failed: " + e, e));
          }
        };
    threads.add(Thread.ofPlatform().name(name).daemon().start(calls));
  }

  private void hold(LinearizableStore session) throws Exception {
    try (Grant grant = session.lock("lock").acquire(PATIENCE)) {
      assertEquals(1, holders.incrementAndGet(), "holders of the lock");
      long token = grant.fencingToken();
      assertTrue(fencingToken.getAndSet(token) < token, "the fencing token rises");
      Thread.sleep(pause);
      assertTrue(grant.held(), "the lock is still held");
      holders.decrementAndGet();
    }
  }

  private void work() throws IOException {
    for (Job<Integer> job : queue.take(100, VISIBILITY_TIMEOUT, Duration.ZERO).join()) {
      jobsDone.add(job.body());
      assertTrue(job.ack().join(), "the job is acknowledged");
    }
  }

  void pause(Duration betweenCalls) {
    pause = betweenCalls;
  }

  /// Waits until each client has completed some more calls.
  void awaitProgress() throws Exception {
    Map<String, Integer> before = new TreeMap<>();
    acknowledged.forEach((name, count) -> before.put(name, count.get()));
    for (String name : before.keySet()) {
      Dcore.await(
          "progress of " + name,
          PATIENCE,
          () -> {
            assertNoFailure();
            return count(name) >= before.get(name) + PROGRESS;
          });
    }
  }

  /// Stops the clients and checks that every acknowledged write is present.
  void assertNothingFailedOrLost() throws Exception {
    stopped = true;
    for (Thread thread : threads) {
      assertTrue(thread.join(PATIENCE), thread.getName() + " ends");
    }
    assertNoFailure();

    Map<String, String> keys = new TreeMap<>();
    for (String agent : AGENTS) {
      numbers("writer-" + agent).forEach(number -> keys.put(key(agent, number), "value " + number));
    }
    assertEquals(keys, DcoreClient.connect(data).keyValues().list("key/"));

    Dcore.await(
        "all jobs are done",
        PATIENCE,
        () -> {
          work();
          return jobsDone.size() >= count("producer");
        });
    assertEquals(numbers("producer"), jobsDone.stream().sorted().toList());
    assertEquals(List.of(), queue.list(false, new byte[0], 1).join().jobs());

    // A subscriber whose agent stopped may receive its last messages again.
    int last = count("publisher") - 1;
    Dcore.await("all messages are read", PATIENCE, () -> messagesRead.contains(last));
    assertEquals(numbers("publisher"), messagesRead.stream().distinct().toList());
    List<Integer> kept = new CopyOnWriteArrayList<>();
    try (Subscription _ =
        DcoreClient.connect(data)
            .durableTopic("news", Integer.class)
            .subscribe("auditor", (body, _) -> kept.add(body))) {
      Dcore.await("all messages are kept", PATIENCE, () -> kept.contains(last));
    }
    assertEquals(numbers("publisher"), kept);
    assertEveryAgentGetsTheMap();
    System.out.println("acknowledged calls: " + acknowledged);
  }

  private void assertEveryAgentGetsTheMap() throws Exception {
    List<Integer> written = numbers("crdt-writer");
    for (String agent : AGENTS) {
      CrdtMap<Integer> map = connect(agent).crdts().map("map", Integer.class);
      Dcore.await(
          agent + " has every entry of the map",
          PATIENCE,
          () -> map.entries().values().stream().sorted().toList().equals(written));
    }
  }

  private void assertNoFailure() {
    if (!failures.isEmpty()) {
      throw new AssertionError(failures.toString(), failures.getFirst());
    }
  }

  private int count(String client) {
    return acknowledged.get(client).get();
  }

  private List<Integer> numbers(String client) {
    return IntStream.range(0, count(client)).boxed().toList();
  }

  @Override
  public void close() {
    stopped = true;
    subscription.close();
    sessions.forEach(LinearizableStore::close);
  }
}
