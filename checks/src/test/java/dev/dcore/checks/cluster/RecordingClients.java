package dev.dcore.checks.cluster;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.sim.history.KeyValueModel.Input;
import dev.dcore.sim.history.KeyValueModel.Output;
import dev.dcore.sim.history.Operation;
import dev.dcore.testbed.cluster.Place;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Clients of a replicated store that record a history. Each has one operation in flight at a time.
///
/// They share a few keys, and switch to fresh keys every few seconds. An operation with an unknown
/// outcome may take effect at any later time, so each one makes its key's history harder to check.
final class RecordingClients implements AutoCloseable {
  /// The number of client nodes: cluster members without a replica, each with its own session.
  private static final int NODES = 3;

  private static final int CLIENTS_EACH = 2;
  private static final int KEYS = 3;
  private static final long KEY_NANOS = Duration.ofSeconds(5).toNanos();

  /// The longest pause between a client's operations. Pauses leave the agents CPU time to recover.
  private static final long PAUSE_MILLIS_MAX = 40;

  /// The API promises a response within [dev.dcore.node.Group#TIMEOUT].
  private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

  private static final Duration POLL = Duration.ofMillis(20);

  private final List<Node> nodes = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Choices choices;
  private final long beganNanos = System.nanoTime();

  // Guarded by this.
  private final List<Operation<Input, Output>> history = new ArrayList<>();
  private final Map<Integer, Long> acknowledged = new LinkedHashMap<>();
  private final Map<String, Integer> unknown = new TreeMap<>();
  private @Nullable String broken;

  private volatile boolean asking = true;

  /// @param directory the directory for the client nodes' data
  RecordingClients(StoreAgents agents, Place place, Path directory, long seed)
      throws TestbedFailed, InterruptedException {
    this.choices = Choices.seeded(seed, "clients");
    try {
      for (int number = 1; number <= NODES; number++) {
        String name = "client-" + number;
        nodes.add(
            place.inside(
                () ->
                    Node.builder()
                        .name(name)
                        .insecure(true)
                        .seeds(agents.addresses().toArray(String[]::new))
                        .dataDirectory(directory.resolve(name))
                        .clientOf(agents.voters().toArray(String[]::new))
                        .start()));
      }
    } catch (TestbedFailed e) {
      close();
      throw e;
    }
  }

  void begin() {
    for (int client = 0; client < NODES * CLIENTS_EACH; client++) {
      int number = client;
      KeyValues store = storeOf(client);
      threads.add(
          Thread.ofPlatform()
              .daemon()
              .name("recording-" + client)
              .start(() -> ask(number, store, choices.of("client-" + number).choice("asks"))));
    }
  }

  /// Waits until every client has completed a write that it started after this call.
  void awaitProgress(Duration limit) throws TestbedFailed, InterruptedException {
    long since = System.nanoTime();
    while (!allAcknowledgedSince(since)) {
      if (System.nanoTime() - since > limit.toNanos()) {
        throw new TestbedFailed(
            "not every client had a write acknowledged within " + limit.toSeconds() + " s");
      }
      Thread.sleep(POLL);
    }
  }

  /// Stops all clients, and does a final read of every key that was used.
  ///
  /// @return the recorded history
  List<Operation<Input, Output>> end() throws TestbedFailed, InterruptedException {
    asking = false;
    for (Thread thread : threads) {
      if (!thread.join(ANSWER_MAX)) {
        throw new TestbedFailed(thread.getName() + " does not end");
      }
    }
    Set<String> keys = new TreeSet<>();
    synchronized (this) {
      history.forEach(each -> keys.add(each.input().key()));
    }
    int client = 0;
    for (String key : keys) {
      if (call(client, storeOf(client), new Input.Get(key)) == null) {
        fail(key + " cannot be read when all is over");
      }
      client = (client + 1) % (NODES * CLIENTS_EACH);
    }
    synchronized (this) {
      if (broken != null) {
        throw new TestbedFailed(broken);
      }
      return List.copyOf(history);
    }
  }

  /// The number of operations with an unknown outcome, by reason.
  synchronized Map<String, Integer> unknown() {
    return new TreeMap<>(unknown);
  }

  @Override
  public void close() {
    asking = false;
    // Close in parallel: each node announces that it is leaving and waits for replies.
    nodes.parallelStream().forEach(Node::close);
  }

  private KeyValues storeOf(int client) {
    return nodes.get(client % NODES).keyValues().bytes();
  }

  private synchronized boolean allAcknowledgedSince(long nanos) {
    return acknowledged.size() == NODES * CLIENTS_EACH
        && acknowledged.values().stream().allMatch(each -> each - nanos >= 0);
  }

  private void ask(int client, KeyValues store, Choice choice) {
    Map<String, @Nullable String> seen = new LinkedHashMap<>();
    try {
      for (int count = 1; asking; count++) {
        long age = (System.nanoTime() - beganNanos) / KEY_NANOS;
        String key = "key-" + age + "-" + choice.below(KEYS);
        String value = client + "." + count;
        Input input =
            switch (choice.below(10)) {
              case 0, 1, 2 -> new Input.Get(key);
              case 3, 4, 5, 6 -> new Input.Put(key, value);
              case 7 -> new Input.Delete(key);
              default -> new Input.CompareAndSet(key, seen.get(key), value);
            };
        if (call(client, store, input) instanceof Output.Found(String found)) {
          seen.put(key, found);
        }
        Thread.sleep(choice.between(1, PAUSE_MILLIS_MAX));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// @return null if the operation failed or its outcome is unknown
  private @Nullable Output call(int client, KeyValues store, Input input)
      throws InterruptedException {
    long invoked = System.nanoTime();
    try {
      Output output = send(store, input).get(ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS);
      synchronized (this) {
        history.add(new Operation<>(client, input, output, invoked, System.nanoTime()));
        if (!(input instanceof Input.Get)) {
          acknowledged.put(client, invoked);
        }
      }
      return output;
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof GroupFailed failed)) {
        fail("a client was answered by " + e.getCause());
      } else if (failed.indeterminate() && !(input instanceof Input.Get)) {
        synchronized (this) {
          history.add(Operation.unknown(client, input, invoked));
          unknown.merge(String.valueOf(failed.getMessage()), 1, Integer::sum);
        }
      }
    } catch (TimeoutException _) {
      fail("a client was not answered at all: " + input);
    }
    return null;
  }

  private synchronized void fail(String what) {
    broken = broken == null ? what : broken;
  }

  private static CompletableFuture<Output> send(KeyValues store, Input input) {
    byte[] key = bytes(input.key());
    return switch (input) {
      case Input.Get _ ->
          store
              .get(key)
              .thenApply(
                  item ->
                      new Output.Found(
                          item.map(each -> new String(each.value(), StandardCharsets.US_ASCII))
                              .orElse(null)));
      case Input.Put put -> store.put(key, bytes(put.value())).thenApply(_ -> new Output.Done());
      case Input.Delete _ -> store.delete(key).thenApply(_ -> new Output.Done());
      case Input.CompareAndSet(String _, String expected, String value) ->
          store
              .compareAndSet(key, expected == null ? null : bytes(expected), bytes(value))
              .thenApply(decided -> new Output.Compared(decided.succeeded()));
    };
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
