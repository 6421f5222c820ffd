package dev.dcore.checks.agents;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.sim.program.Simulated;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// A simulated member that runs on the jars of 0.4 or later. When its turn comes, it times a burst
/// of each kind of call that has a fallback for older members.
final class LoadedMember {
  private static final int CALLS = 100;
  private static final Duration LONG = Duration.ofSeconds(60);

  private interface Call {
    void run(int number) throws Exception;
  }

  private final String name;

  @SuppressWarnings("unchecked") // The test shares a map of this type.
  private final Map<String, Long> nanos = Simulated.shared("nanos", Map.class);

  private LoadedMember(String name) {
    this.name = name;
  }

  public static void main(String[] arguments) throws Exception {
    String name = arguments[0];
    Node node =
        Node.builder()
            .name(name)
            .bind(name + ":7000")
            .insecure(true)
            .admin()
            .dataDirectory(Path.of("/data"))
            .seeds("n1:7000")
            .expect(3)
            .start();
    var _ = node.messages().on("echo", String.class, (text, _) -> text);
    List<?> turns = Simulated.shared("turns", List.class);
    while (!turns.contains(name)) {
      Thread.sleep(100);
    }
    new LoadedMember(name).run(node);
    turns.remove(name);
    Thread.sleep(Duration.ofDays(1));
  }

  private void run(Node node) throws Exception {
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
    parallel(
        "leases",
        i -> {
          try (var lease = node.keyValues().lease(LONG)) {
            node.keyValues().put(name + i, "leased", lease);
          }
        });
    var set = node.crdts().set(name).expiringAfter(LONG);
    set.add("first", Consistency.ALL);
    pipelined("expiring entries", i -> set.addAsync("" + i, Consistency.ALL));
  }

  private void keys(KeyValues keys) throws Exception {
    byte[] open = Bytes.utf8("open");
    byte[] paid = Bytes.utf8("paid");
    pipelined("puts", i -> keys.put(key(i), open));
    pipelined("reads", i -> keys.get(key(i)));
    pipelined("swaps", i -> keys.compareAndSet(key(i), open, paid));
    pipelined("contended swaps", i -> keys.compareAndSet(key(i / 2), paid, open));
  }

  private byte[] key(int number) {
    return Bytes.utf8(name + number);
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
}
