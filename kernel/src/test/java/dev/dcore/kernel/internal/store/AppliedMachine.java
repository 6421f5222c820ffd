package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.Companion;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.transport.MessageTable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Runs a named state machine alongside the key-value machine on a fresh state, and applies
/// commands at times that the test chooses.
///
/// @param <C> the command type
/// @param <Q> the query type
/// @param <A> the answer type
public final class AppliedMachine<C, Q, A> {
  private static final long SECOND = 1_000_000_000;

  private final String name;
  private final MessageTable.Typed<C> commands;
  private final MessageTable.Typed<Q> questions;
  private final MessageTable.Typed<A> answers;
  private final NamedMachines machines;
  private final ReplicatedState state;

  public AppliedMachine(
      String name,
      StateMachine machine,
      MessageTable.Typed<C> commands,
      MessageTable.Typed<Q> questions,
      MessageTable.Typed<A> answers) {
    this(name, machine, commands, questions, answers, new MemoryBytes());
  }

  public AppliedMachine(
      String name,
      StateMachine machine,
      MessageTable.Typed<C> commands,
      MessageTable.Typed<Q> questions,
      MessageTable.Typed<A> answers,
      OrderedBytes storage) {
    this.name = name;
    this.commands = commands;
    this.questions = questions;
    this.answers = answers;
    this.machines =
        new NamedMachines(new KvMachine(StoreLimits.DEFAULT), new TreeMap<>(Map.of(name, machine)));
    this.state =
        new ReplicatedState(new StateStore(storage), machines, ReplicatedState.Config.DEFAULT);
  }

  public void allow(int storeVersion) {
    byte[] entry = new ReplicatedEntry(0, new Operation.AllowVersion(storeVersion)).encode();
    try {
      var _ = state.apply(state.position() + 1, entry);
    } catch (UnknownCommand e) {
      throw new AssertionError(e);
    }
  }

  /// Returns the companion of a new leader, whose clock shows the time of the log.
  public Companion leader() {
    Companion companion = machines.companion();
    companion.lead(state.nowNanos(), state.reader());
    return companion;
  }

  private Operation operation(C command) {
    return Operation.Execute.once(NamedMachines.request(name, commands.encode(command)));
  }

  public A apply(double seconds, C command) {
    byte[] entry = new ReplicatedEntry((long) (seconds * SECOND), operation(command)).encode();
    try {
      Applied applied = state.apply(state.position() + 1, entry);
      return answers.decode(((Applied.Executed) applied).result());
    } catch (Exception e) {
      throw new AssertionError(command.toString(), e);
    }
  }

  public <T extends A> T ask(Q question, Class<T> type) {
    try {
      byte[] answer = state.query(NamedMachines.request(name, questions.encode(question)));
      return type.cast(answers.decode(answer));
    } catch (Exception e) {
      throw new AssertionError(question.toString(), e);
    }
  }

  public String refusal(C command, long heldBytesMax) {
    return state
        .codedRefusal(operation(command), 0, new Abilities(2, heldBytesMax, List.of(name + "/1")))
        .sentence();
  }

  public ReplicatedState state() {
    return state;
  }
}
