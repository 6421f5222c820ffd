package dev.dcore.adapters.coordinators;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.store.KvAnswer.Decided;
import dev.dcore.kernel.store.KvMutation.Txn;
import dev.dcore.sim.history.HistoryPicture;
import dev.dcore.sim.history.KeyValueModel;
import dev.dcore.sim.history.KeyValueModel.Input;
import dev.dcore.sim.history.KeyValueModel.Output;
import dev.dcore.sim.history.Linearizability;
import dev.dcore.sim.history.Operation;
import dev.dcore.sim.history.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;

/// A client that runs random operations on a few keys, and records their results and timing.
final class RecordingClient {
  private static final int KEYS = 3;

  /// How often one of the keys is replaced with a new one.
  private static final long KEY_NANOS = Duration.ofSeconds(10).toNanos();

  private static final long BEGIN_NANOS = System.nanoTime();

  private final int number;
  private final Connection store;
  private final Random random;

  /// The last value that the client saw for each key, so that some of its comparisons succeed.
  private final Map<String, String> seen = new HashMap<>();

  private final List<Operation<Input, Output>> history = new ArrayList<>();
  private int inputs;

  RecordingClient(int number, Connection store) {
    this.number = number;
    this.store = store;
    this.random = new Random(number);
  }

  List<Operation<Input, Output>> run(int operations) throws ExecutionException {
    for (int i = 0; i < operations; i++) {
      record(input());
    }
    return history;
  }

  /// Runs one random operation and tolerates a store failure.
  Void attempt() {
    return attempt(input());
  }

  Void attemptRead() {
    return attempt(new Input.Get(input().key()));
  }

  private Void attempt(Input input) {
    long invoked = System.nanoTime();
    try {
      record(input);
    } catch (ExecutionException e) {
      boolean unknown = assertInstanceOf(KvStoreFailed.class, e.getCause()).indeterminate();
      if (unknown && !(input instanceof Input.Get)) {
        history.add(Operation.unknown(number, input, invoked));
      }
    }
    return null;
  }

  List<Operation<Input, Output>> history() {
    return history;
  }

  static void assertLinearizable(List<Operation<Input, Output>> history) {
    KeyValueModel model = new KeyValueModel();
    Verdict verdict = Linearizability.check(model, history);
    assertInstanceOf(
        Verdict.Linearizable.class,
        verdict,
        () ->
            verdict instanceof Verdict.Violation violation
                ? HistoryPicture.text(model, violation)
                : "the search took too long");
  }

  private void record(Input input) throws ExecutionException {
    long invoked = System.nanoTime();
    Output output = execute(input);
    history.add(new Operation<>(number, input, output, invoked, System.nanoTime()));
  }

  private Input input() {
    String value = number + "." + inputs++;
    // Rotate keys: an unknown outcome slows the search for all later operations on its key.
    String key = "k" + ((System.nanoTime() - BEGIN_NANOS) / KEY_NANOS + random.nextInt(KEYS));
    return switch (random.nextInt(6)) {
      case 0 -> new Input.Put(key, value);
      case 1 -> new Input.Delete(key);
      case 2, 3 -> new Input.CompareAndSet(key, seen.get(key), value);
      default -> new Input.Get(key);
    };
  }

  private Output execute(Input input) throws ExecutionException {
    return switch (input) {
      case Input.Get(String key) -> {
        String value = store.value(key).orElse(null);
        seen.put(key, value);
        yield new Output.Found(value);
      }
      case Input.Put(String key, String value) -> {
        store.put(key, value);
        seen.put(key, value);
        yield new Output.Done();
      }
      case Input.Delete(String key) -> {
        store.delete(key);
        yield new Output.Done();
      }
      case Input.CompareAndSet(String name, String expected, String value) -> {
        byte[] key = store.key(name);
        byte[] next = Connection.bytes(value);
        Txn txn =
            expected == null
                ? Txn.create(key, next)
                : Txn.compareAndSet(key, Connection.bytes(expected), next);
        yield new Output.Compared(store.execute(Decided.class, txn).succeeded());
      }
    };
  }
}
