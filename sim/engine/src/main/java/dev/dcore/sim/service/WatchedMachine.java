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

/// Wraps a user's state machine on one node, and checks that it throws only declared exceptions and
/// is deterministic. Each command also runs once on a new instance of the machine. Every replica
/// must then produce the same result and the same writes as that instance.
final class WatchedMachine implements StateMachine {
  private final Supplier<? extends StateMachine> factory;
  private final Map<Long, List<Object>> effects;
  private final BiConsumer<String, @Nullable Throwable> onViolation;
  private StateMachine machine;

  /// Wraps a new instance from `factory`.
  ///
  /// @param effects the result and writes of each command's first execution, by log position. All
  ///   nodes share this map
  /// @param onViolation a callback that receives the description and the cause of each violation
  WatchedMachine(
      Supplier<? extends StateMachine> factory,
      Map<Long, List<Object>> effects,
      BiConsumer<String, @Nullable Throwable> onViolation) {
    this.factory = factory;
    this.effects = effects;
    this.onViolation = onViolation;
    this.machine = factory.get();
  }

  /// Returns the machine's companion, after replacing the machine with a new instance. A replica
  /// calls this method each time it starts, so this is the place to discard the machine's fields,
  /// which must not survive a simulated restart.
  @Override
  public Companion companion() {
    machine = factory.get();
    return machine.companion();
  }

  @Override
  public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
    List<Object> expected = effects.get(state.position());
    if (expected == null) {
      expected = effect(apply(factory.get(), command, state), state);
      effects.put(state.position(), expected);
      state.discard();
    }
    byte[] result = apply(machine, command, state);
    if (!effect(result, state).equals(expected)) {
      state.discard();
      report("apply", effect(apply(factory.get(), command, state), state).equals(expected));
    }
    return result;
  }

  private byte[] apply(StateMachine instance, byte[] command, StateWriter state)
      throws UnknownCommand {
    try {
      return run("apply", () -> instance.apply(command, state));
    } catch (UnknownCommand e) {
      onViolation.accept(
          description()
              + ".refusal() accepted a command that apply() rejects as unknown: "
              + e.getMessage(),
          e);
      throw e;
    }
  }

  private static List<Object> effect(byte[] result, StateWriter state) {
    List<Object> effect = new ArrayList<>(List.of(ByteBuffer.wrap(result)));
    for (Entry entry : state.written()) {
      effect.add(ByteBuffer.wrap(entry.key()));
      effect.add(entry.tombstone() ? "deleted" : ByteBuffer.wrap(entry.value()));
    }
    return effect;
  }

  @Override
  public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
    byte[] answer = run("query", () -> machine.query(query, state));
    byte[] expected = factory.get().query(query, state);
    if (!Arrays.equals(answer, expected)) {
      report("query", Arrays.equals(factory.get().query(query, state), expected));
    }
    return answer;
  }

  private String description() {
    List<String> features = machine.features();
    return features.isEmpty() ? name() : String.join(" or ", features);
  }

  /// Reports nondeterminism, with its likely cause.
  ///
  /// @param newInstancesAgree whether two new instances gave the same result. If so, the difference
  ///   comes from a field of the long-lived instance
  private void report(String method, boolean newInstancesAgree) {
    String likelyCause =
        newInstancesAgree
            ? "it keeps data in a field; move that data into the replicated state"
            : "it uses a clock, a random number, a static field or hash iteration order";
    onViolation.accept(
        description() + "." + method + " is not deterministic: " + likelyCause, null);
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
      onViolation.accept(description() + "." + method + " fails: " + e, e);
      throw e;
    }
  }
}
