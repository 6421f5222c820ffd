package dev.dcore.sim.service;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A user's state machine on one node, held to its contract: it throws nothing that it does not
/// declare, and does the same with each command as a new instance does, and as other replicas did.
final class WatchedMachine implements StateMachine {
  private final Supplier<? extends StateMachine> made;
  private final Map<Long, List<Object>> effects;
  private final BiConsumer<String, @Nullable Throwable> wrong;
  private StateMachine machine;

  /// @param effects what each command did where it was applied first, by its position; of all nodes
  /// @param wrong takes what is wrong in one sentence, and its cause
  WatchedMachine(
      Supplier<? extends StateMachine> made,
      Map<Long, List<Object>> effects,
      BiConsumer<String, @Nullable Throwable> wrong) {
    this.made = made;
    this.effects = effects;
    this.wrong = wrong;
    this.machine = made.get();
  }

  /// Each start of a replica begins with it, and a new process has a new instance.
  @Override
  public Companion companion() {
    machine = made.get();
    return machine.companion();
  }

  @Override
  public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
    List<Object> expected = effects.get(state.position());
    if (expected == null) {
      expected = effect(apply(made.get(), command, state), state);
      effects.put(state.position(), expected);
      state.discard();
    }
    byte[] result = apply(machine, command, state);
    if (!effect(result, state).equals(expected)) {
      state.discard();
      report("apply", effect(apply(made.get(), command, state), state).equals(expected));
    }
    return result;
  }

  private byte[] apply(StateMachine instance, byte[] command, StateWriter state)
      throws UnknownCommand {
    try {
      return run("apply", () -> instance.apply(command, state));
    } catch (UnknownCommand e) {
      wrong.accept(called() + ".refusal allows what apply does not know: " + e.getMessage(), e);
      throw e;
    }
  }

  private static List<Object> effect(byte[] result, StateWriter state) {
    List<Object> effect = new ArrayList<>(List.of(ByteBuffer.wrap(result)));
    for (Entry entry : state.written()) {
      effect.add(ByteBuffer.wrap(entry.key()));
      effect.add(entry.tombstone() ? "gone" : ByteBuffer.wrap(entry.value()));
    }
    return effect;
  }

  @Override
  public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
    byte[] answer = run("query", () -> machine.query(query, state));
    byte[] expected = made.get().query(query, state);
    if (!Arrays.equals(answer, expected)) {
      report("query", Arrays.equals(made.get().query(query, state), expected));
    }
    return answer;
  }

  private String called() {
    List<String> beside = machine.features();
    return beside.isEmpty() ? name() : String.join(" or ", beside);
  }

  /// @param repeated whether two new instances do the same
  private void report(String method, boolean repeated) {
    String why =
        repeated
            ? "it keeps something in a field, which belongs into the state"
            : "it uses a clock, a random number, a static field or the order of a hash";
    String what = " does not always do the same in the same state: ";
    wrong.accept(called() + "." + method + what + why, null);
  }

  @Override
  public String refusal(byte[] command, StateReader state) {
    return codedRefusal(command, state).sentence();
  }

  @Override
  public Refusal codedRefusal(byte[] command, StateReader state) {
    return run("refusal", () -> machine.codedRefusal(command, state));
  }

  @Override
  public String name() {
    return machine.name();
  }

  @Override
  public long heldBytesMax() {
    return machine.heldBytesMax();
  }

  @Override
  public int version() {
    return machine.version();
  }

  @Override
  public int versionOf(byte[] command) {
    return machine.versionOf(command);
  }

  @Override
  public List<String> features() {
    return machine.features();
  }

  @FunctionalInterface
  private interface Code<T, E extends Exception> {
    T call() throws E;
  }

  private <T, E extends Exception> T run(String method, Code<T, E> code) throws E {
    try {
      return Objects.requireNonNull(code.call(), "it returned null");
    } catch (RuntimeException | Error e) {
      wrong.accept(called() + "." + method + " fails: " + e, e);
      throw e;
    }
  }
}
