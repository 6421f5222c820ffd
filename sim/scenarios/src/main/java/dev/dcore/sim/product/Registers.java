package dev.dcore.sim.product;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.TextKeyValues;
import dev.dcore.sim.history.KeyValueModel;
import dev.dcore.sim.history.KeyValueModel.Input;
import dev.dcore.sim.history.KeyValueModel.Output;
import dev.dcore.sim.history.Linearizability;
import dev.dcore.sim.history.Operation;
import dev.dcore.sim.history.Verdict;
import dev.dcore.sim.program.Simulated;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A workload that checks that reads and writes of single keys are linearizable, and that a write
/// that definitely failed has no effect. Restoring a backup rolls values back, which would look
/// like a violation. So each *era*, the time between two restores, uses its own keys.
final class Registers implements FeatureWorkload {
  private static final int KEYS = 2;

  private final RunState runState;
  private final Map<Integer, Operation<Input, Output>> history = new TreeMap<>();
  private int calls;

  Registers(RunState runState) {
    this.runState = runState;
  }

  @Override
  public ApplicationRun start(Load load) {
    Map<String, String> lastRead = new TreeMap<>();
    load.repeat("read and write keys", 600, () -> call(load, lastRead));
    return () -> {};
  }

  private boolean call(Load load, Map<String, String> lastRead)
      throws DcoreException, InterruptedException {
    int number = ++calls;
    int era = runState.era();
    String key = "register/" + era + "/" + load.random.below(KEYS);
    Input input =
        switch (load.random.below(4)) {
          case 0 -> new Input.Put(key, "v" + number);
          case 1 -> new Input.CompareAndSet(key, lastRead.get(key), "v" + number);
          default -> new Input.Get(key);
        };
    long calledNanos = Simulated.nanos();
    // Record a write with an unknown outcome first, in case the caller crashes during the call.
    if (!(input instanceof Input.Get)) {
      history.put(number, Operation.unknown(load.incarnation.number, input, calledNanos));
    }
    try {
      Output output = execute(load.node().keyValues(), input);
      if (output instanceof Output.Found(String value) && value != null) {
        lastRead.put(key, value);
      }
      if (era == runState.era() && !runState.isSplitBrain()) {
        history.put(
            number,
            new Operation<>(
                load.incarnation.number, input, output, calledNanos, Simulated.nanos()));
      }
      return true;
    } catch (DcoreException e) {
      if (!e.indeterminate()) {
        history.remove(number);
      }
      throw e;
    }
  }

  private static Output execute(TextKeyValues store, Input input)
      throws DcoreException, InterruptedException {
    return switch (input) {
      case Input.Get(String key) -> new Output.Found(store.get(key).orElse(null));
      case Input.Put(String key, String value) -> {
        store.put(key, value);
        yield new Output.Done();
      }
      case Input.Delete(String key) -> {
        boolean _ = store.delete(key);
        yield new Output.Done();
      }
      case Input.CompareAndSet(String key, String expected, String value) ->
          new Output.Compared(
              (expected == null
                      ? store.putIfAbsent(key, value)
                      : store.compareAndSet(key, expected, value))
                  .set());
    };
  }

  /// Checks the history once the faults have ended. The result is always empty, because this
  /// workload has nothing to wait for.
  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations) {
    Verdict verdict = Linearizability.check(new KeyValueModel(), List.copyOf(history.values()));
    if (verdict instanceof Verdict.Violation violation) {
      throw new AssertionError(
          "no order of the calls on "
              + violation.part()
              + " explains "
              + violation.operations().get(violation.stuck()));
    }
    FeatureWorkload.check(
        verdict instanceof Verdict.Linearizable,
        "the linearizability check exceeded its search limit");
    return Optional.empty();
  }
}
