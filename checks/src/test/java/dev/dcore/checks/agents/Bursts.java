package dev.dcore.checks.agents;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.node.CrdtSet;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Times a burst of each kind of call that has a fallback for older releases. It runs in a
/// simulated process, on the jars of any tested release.
final class Bursts {
  private static final int CALLS = 100;

  /// A burst is one or two syncs, whose random latencies only a sum evens out. The members' bursts
  /// add up over the members.
  private static final int CLIENT_ROUNDS = 5;

  private static final Duration LONG = Duration.ofSeconds(60);

  private interface Call {
    void run(int number) throws Exception;
  }

  private final String name;

  @SuppressWarnings("unchecked") // The test shares a map of this type.
  private final Map<String, Long> nanos = Simulated.shared("nanos", Map.class);

  /// @param name the prefix of all names that the calls use
  Bursts(String name) {
    this.name = name;
  }

  void ofMember(Node node) throws Exception {
    keys(node.keyValues().bytes());
    jobs("jobs", node);
    try (DcoreClient client = DcoreClient.connect(node.dataDirectory())) {
      jobs("jobs of a client", client);
    }
    var topic = node.durableTopic(name, String.class);
    pipelined("topic", _ -> topic.publish("text"));
    IntFunction<CompletableFuture<?>> request =
        i -> node.messages().request("n" + (1 + i % 4), "echo", "", String.class, LONG);
    // The upgrade has closed connections, so open them again first.
    IntStream.range(0, 4).mapToObj(request).forEach(CompletableFuture::join);
    pipelined("requests", request);
    parallel("locks", i -> node.locks().lock(name + i % 20).acquire(LONG).close());
    leases(node);
  }

  void ofClient(DcoreClient client) throws Exception {
    KeyValues keys = client.keyValues().bytes();
    keys.put(key(0), key(0)).join(); // Opens the connection and the session.
    for (int round = 0; round < CLIENT_ROUNDS; round++) {
      keys(keys);
      jobs("jobs", client);
    }
    leases(client);
    long lease = keys.grantLease(LONG).join().lease();
    for (int round = 0; round < CLIENT_ROUNDS; round++) {
      int first = round * CALLS;
      pipelined("leased puts", i -> keys.put(key(first + i), key(i), lease));
    }
    // Each renewal in flight needs a connection, and an agent paces its handshakes.
    IntStream.range(0, CALLS)
        .mapToObj(_ -> keys.keepAlive(lease))
        .toList()
        .forEach(CompletableFuture::join);
    pipelined("renewals", _ -> keys.keepAlive(lease));
  }

  void underGossip(Node node) throws Exception {
    parallel("puts", i -> node.keyValues().put(name + i, "text"));
    parallel("reads", i -> node.keyValues().get("n1" + i));
    leases(node);
    var services = node.services();
    parallel("registrations", i -> services.register(name, 1 + i, () -> true));
  }

  void additions(CrdtSet set) throws Exception {
    set.add("first", Consistency.ALL);
    pipelined("additions to a set", i -> set.addAsync("" + i, Consistency.ALL));
  }

  /// Each job fails, so the worker tries to record the reason.
  void failingJobs(Dcore dcore) throws Exception {
    var queue = dcore.queue(name + "-failing", String.class);
    IntStream.range(0, CALLS)
        .mapToObj(_ -> queue.put("job"))
        .toList()
        .forEach(CompletableFuture::join);
    Semaphore failed = new Semaphore(0);
    long begun = Simulated.nanos();
    try (var _ =
        queue.work(
            (_, _) -> {
              failed.release();
              throw new IOException("planned");
            })) {
      failed.acquire(CALLS);
      record("failing jobs", begun);
    }
  }

  private void leases(Dcore dcore) {
    parallel(
        "leases",
        i -> {
          try (var lease = dcore.keyValues().lease(LONG)) {
            dcore.keyValues().put(name + i, "leased", lease);
          }
        });
  }

  private void keys(KeyValues keys) throws Exception {
    byte[] open = utf8("open");
    byte[] paid = utf8("paid");
    pipelined("puts", i -> keys.put(key(i), open));
    pipelined("reads", i -> keys.get(key(i)));
    pipelined("swaps", i -> keys.compareAndSet(key(i), open, paid));
    pipelined("contended swaps", i -> keys.compareAndSet(key(i / 2), paid, open));
  }

  private byte[] key(int number) {
    return utf8(name + number);
  }

  private void jobs(String load, Dcore dcore) throws Exception {
    var queue = dcore.queue(name, String.class);
    pipelined("new " + load, _ -> queue.put("job"));
    Semaphore done = new Semaphore(0);
    long begun = Simulated.nanos();
    try (var _ = queue.work((_, _) -> done.release())) {
      done.acquire(CALLS);
      record(load, begun);
    }
  }

  private void pipelined(String load, IntFunction<CompletableFuture<?>> call) {
    long begun = Simulated.nanos();
    IntStream.range(0, CALLS).mapToObj(call).toList().forEach(CompletableFuture::join);
    record(load, begun);
  }

  private void parallel(String load, Call call) {
    pipelined(
        load,
        number ->
            CompletableFuture.runAsync(
                () -> {
                  try {
                    call.run(number);
                  } catch (Exception e) {
                    throw new AssertionError(load + " failed", e);
                  }
                },
                Thread::startVirtualThread));
  }

  private void record(String load, long begunNanos) {
    nanos.put(load, nanos.getOrDefault(load, 0L) + Simulated.nanos() - begunNanos);
  }

  /// `Bytes.utf8` is internal, and has another package in the release.
  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
