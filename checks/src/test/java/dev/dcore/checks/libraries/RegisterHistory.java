package dev.dcore.checks.libraries;

import dev.dcore.sim.history.HistoryPicture;
import dev.dcore.sim.history.KeyValueModel;
import dev.dcore.sim.history.KeyValueModel.Input;
import dev.dcore.sim.history.KeyValueModel.Output;
import dev.dcore.sim.history.Linearizability;
import dev.dcore.sim.history.Operation;
import dev.dcore.sim.history.Verdict;
import dev.dcore.sim.program.Simulated;
import java.util.ArrayList;
import java.util.List;

/// The history of the simulated clients' operations on one register. It is an object that the test
/// shares with the clients, so faults do not affect it. A null value means that the register does
/// not exist.
public class RegisterHistory {
  private static final String KEY = "register";

  private final List<Operation<Input, Output>> operations = new ArrayList<>();

  /// Records an invocation and returns the operation's number, as do `put` and `swap`.
  public int get(int client) {
    return invoke(client, new Input.Get(KEY));
  }

  public int put(int client, String value) {
    return invoke(client, new Input.Put(KEY, value));
  }

  public int swap(int client, String expected, String value) {
    return invoke(client, new Input.CompareAndSet(KEY, expected, value));
  }

  private int invoke(int client, Input input) {
    operations.add(Operation.unknown(client, input, Simulated.nanos()));
    return operations.size() - 1;
  }

  public void found(int operation, String value) {
    complete(operation, new Output.Found(value));
  }

  public void done(int operation) {
    complete(operation, new Output.Done());
  }

  public void compared(int operation, boolean applied) {
    complete(operation, new Output.Compared(applied));
  }

  private void complete(int number, Output output) {
    Operation<Input, Output> open = operations.get(number);
    long now = Simulated.nanos();
    operations.set(
        number, new Operation<>(open.client(), open.input(), output, open.invokedNanos(), now));
  }

  public long completed() {
    return operations.stream().filter(Operation::returned).count();
  }

  public void requireLinearizable() {
    KeyValueModel model = new KeyValueModel();
    switch (Linearizability.check(model, operations)) {
      case Verdict.Linearizable _ -> {}
      case Verdict.Unknown unknown ->
          throw new AssertionError("the history is undecided: " + unknown);
      case Verdict.Violation violation ->
          throw new AssertionError(
              "the history is not linearizable\n" + HistoryPicture.text(model, violation));
    }
  }
}
