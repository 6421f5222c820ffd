package dev.dcore.cli.chaos;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.sim.history.KeyValueModel.Input;
import dev.dcore.sim.history.KeyValueModel.Output;
import dev.dcore.sim.history.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The workload of `dcore chaos random`. Several clients read and write keys during the faults, and
/// record the history of their operations. Each client sends one request at a time.
///
/// The clients share a few keys. A write with an unknown outcome may take effect at any later time,
/// which makes a long history of its key expensive to check. The clients therefore switch to fresh
/// keys every few seconds. Each client also writes unique keys, which must still exist at the end.
final class ChaosWorkload {
  private static final int CLIENTS = 6;
  private static final int SHARED_KEYS = 3;
  private static final Duration KEY_ROTATION = Duration.ofSeconds(5);

  /// The longest pause between a client's requests. It leaves the agents CPU time to recover.
  private static final long PAUSE_MILLIS_MAX = 40;

  /// The request timeout, after which a client tries another agent. Longer than an election.
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  /// How long the agents may take to recover after the last fault. The limit allows for a busy
  /// machine.
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(60);

  /// The combined results of all clients.
  ///
  /// @param errors the number of requests that got no answer or had an unknown outcome
  /// @param lost the number of acknowledged writes that were gone at the end
  /// @param nanos the duration of each request, in ascending order
  record Results(
      List<Operation<Input, Output>> history,
      int reads,
      int writes,
      int errors,
      int lost,
      List<Long> nanos) {
    long percentileNanos(double fraction) {
      return nanos.isEmpty() ? 0 : nanos.get((int) ((nanos.size() - 1) * fraction));
    }
  }

  private final Path dataDirectory;
  private final String prefix;
  private final Choices choices;
  private final List<Thread> threads = new ArrayList<>();
  private final long beganNanos = System.nanoTime();
  private volatile boolean running = true;

  // The operations on the shared keys. This field and the following ones are guarded by `this`.
  private final List<Operation<Input, Output>> history = new ArrayList<>();
  private final List<Long> nanos = new ArrayList<>();
  private final Set<String> acknowledgedKeys = new TreeSet<>();
  private int reads;
  private int writes;
  private int errors;

  /// Creates the workload without starting its clients.
  ///
  /// @param dataDirectory the data directory of `dcore up`
  /// @param prefix the prefix of all keys
  ChaosWorkload(Path dataDirectory, String prefix, long seed) {
    this.dataDirectory = dataDirectory;
    this.prefix = prefix;
    this.choices = Choices.seeded(seed, "clients");
  }

  void begin() {
    for (int client = 0; client < CLIENTS; client++) {
      int number = client;
      threads.add(
          Thread.ofPlatform()
              .daemon()
              .name("dcore-probe-" + client)
              .start(() -> runClient(number, choices.of("client-" + number).choice("asks"))));
    }
  }

  /// Stops the clients, and reads back everything that they wrote.
  ///
  /// @throws CommandFailed if the store does not recover
  Results end() throws CommandFailed, InterruptedException {
    running = false;
    for (Thread thread : threads) {
      thread.join();
    }
    long deadline = System.nanoTime() + RECOVERY_MAX.toNanos();
    Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1));
    while (true) {
      long invoked = System.nanoTime();
      try (DcoreClient client = client(0)) {
        return results(client.keyValues().list(prefix), invoked);
      } catch (IOException | GroupFailed e) {
        if (System.nanoTime() > deadline) {
          throw new CommandFailed(
              "the store is still unavailable "
                  + RECOVERY_MAX.toSeconds()
                  + " s after the last fault: "
                  + e.getMessage(),
              e);
        }
        Thread.sleep(backoff.next());
      }
    }
  }

  /// Counts the lost writes, adds the final read of each shared key to the history, and returns the
  /// results.
  ///
  /// @param stored the keys and values that the final read returned
  /// @param invoked the `System.nanoTime` at which that read began
  private synchronized Results results(SortedMap<String, String> stored, long invoked) {
    int lost = 0;
    for (String key : acknowledgedKeys) {
      lost += stored.containsKey(key) ? 0 : 1;
    }
    Set<String> shared = new TreeSet<>();
    history.forEach(each -> shared.add(each.input().key()));
    long now = System.nanoTime();
    for (String key : shared) {
      Output found = new Output.Found(stored.get(key));
      history.add(new Operation<>(CLIENTS, new Input.Get(key), found, invoked, now));
    }
    return new Results(
        List.copyOf(history), reads, writes, errors, lost, nanos.stream().sorted().toList());
  }

  private DcoreClient client(int number) throws IOException {
    return DcoreClient.of(() -> agents(number)).within(REQUEST_TIMEOUT);
  }

  /// Returns the running agents, rotated so that the clients prefer different ones.
  private List<AdminClient> agents(int number) throws IOException {
    List<AdminClient> found = new ArrayList<>();
    try {
      List<ClusterFile.RecordedNode> nodes =
          ClusterFile.read(dataDirectory).map(ClusterFile::nodes).orElse(List.of());
      for (int i = 0; i < nodes.size(); i++) {
        ClusterFile.RecordedNode node = nodes.get((i + number) % nodes.size());
        if (node.serving(dataDirectory).isPresent()) {
          found.add(node.client(dataDirectory));
        }
      }
    } catch (CommandFailed e) {
      throw new IOException(e.getMessage(), e);
    }
    if (found.isEmpty()) {
      throw new IOException("no agent is running");
    }
    return found;
  }

  private void runClient(int number, Choice choice) {
    long keyGeneration = -1;
    DcoreClient client = null;
    try {
      for (int count = 1; running; count++) {
        long currentGeneration = (System.nanoTime() - beganNanos) / KEY_ROTATION.toNanos();
        if (currentGeneration != keyGeneration || client == null) {
          // Reconnect, so that the client returns to its preferred agent after a failover.
          keyGeneration = currentGeneration;
          close(client);
          client = clientOrNull(number);
        }
        String value = number + "." + count;
        String key = prefix + "shared-" + keyGeneration + "-" + choice.below(SHARED_KEYS);
        int roll = choice.below(10);
        if (client != null) {
          switch (roll) {
            case 0, 1, 2, 3 -> request(number, client, new Input.Get(key));
            case 4, 5, 6 -> request(number, client, new Input.Put(key, value));
            case 7 -> request(number, client, new Input.Delete(key));
            default -> putUniqueKey(client, prefix + "kept-" + value);
          }
        }
        Thread.sleep(choice.between(1, PAUSE_MILLIS_MAX));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      close(client);
    }
  }

  private static void close(@Nullable DcoreClient client) {
    if (client != null) {
      client.close();
    }
  }

  private @Nullable DcoreClient clientOrNull(int number) {
    try {
      return client(number);
    } catch (IOException _) {
      synchronized (this) {
        errors++;
      }
      return null;
    }
  }

  private void request(int number, DcoreClient client, Input input) throws InterruptedException {
    long invoked = System.nanoTime();
    try {
      Output output = send(client, input);
      add(new Operation<>(number, input, output, invoked, System.nanoTime()), input, invoked);
    } catch (GroupFailed e) {
      boolean unknown = e.indeterminate() && !(input instanceof Input.Get);
      add(unknown ? Operation.unknown(number, input, invoked) : null, input, invoked);
    }
  }

  private static Output send(DcoreClient client, Input input)
      throws GroupFailed, InterruptedException {
    switch (input) {
      case Input.Get(String key) -> {
        return new Output.Found(client.keyValues().get(key).orElse(null));
      }
      case Input.Put(String key, String value) -> client.keyValues().put(key, value);
      case Input.Delete(String key) -> {
        boolean _ = client.keyValues().delete(key);
      }
      case Input.CompareAndSet _ ->
          throw new IllegalArgumentException("the workload has no compare-and-set");
    }
    return new Output.Done();
  }

  /// Counts a request, and adds it to the history.
  ///
  /// @param operation the operation, or null if the request failed and certainly had no effect
  private synchronized void add(
      @Nullable Operation<Input, Output> operation, Input input, long invoked) {
    count(input instanceof Input.Get, operation != null && operation.returned(), invoked);
    if (operation != null) {
      history.add(operation);
    }
  }

  private synchronized void count(boolean read, boolean answered, long invoked) {
    nanos.add(System.nanoTime() - invoked);
    reads += read ? 1 : 0;
    writes += read ? 0 : 1;
    errors += answered ? 0 : 1;
  }

  private void putUniqueKey(DcoreClient client, String key) throws InterruptedException {
    long invoked = System.nanoTime();
    boolean answered = false;
    try {
      client.keyValues().put(key, "");
      answered = true;
    } catch (GroupFailed _) {
      // The key may or may not exist, so it is not checked.
    }
    synchronized (this) {
      count(false, answered, invoked);
      if (answered) {
        acknowledgedKeys.add(key);
      }
    }
  }
}
