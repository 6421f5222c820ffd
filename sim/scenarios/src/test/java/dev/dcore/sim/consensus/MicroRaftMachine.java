package dev.dcore.sim.consensus;

import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import io.microraft.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Adapts our state machine to MicroRaft. An empty operation marks a new term. A snapshot is the
/// list of all operations so far, which is equivalent to the state but larger.
final class MicroRaftMachine implements StateMachine {
  private static final int CHUNK = 32;

  private final List<byte[]> history = new ArrayList<>();
  private final LongConsumer applied;
  private final LongConsumer installed;
  private final Consumer<String> wrong;
  private ReplicatedState state = fresh();
  private boolean restoring;

  /// @param applied receives the index of each applied operation
  /// @param installed receives the index of each snapshot installed from another node
  /// @param wrong receives violations, because MicroRaft only logs exceptions thrown here
  MicroRaftMachine(LongConsumer applied, LongConsumer installed, Consumer<String> wrong) {
    this.wrong = wrong;
    this.applied = applied;
    this.installed = installed;
  }

  /// Sets whether the node is restoring its state from its own disk.
  void restoring(boolean now) {
    restoring = now;
  }

  ReplicatedState state() {
    return state;
  }

  /// Returns whether exactly these operations have been applied.
  boolean holds(List<byte[]> operations) {
    boolean same = operations.size() == history.size();
    for (int i = 0; same && i < operations.size(); i++) {
      same = Arrays.equals(operations.get(i), history.get(i));
    }
    return same;
  }

  private static ReplicatedState fresh() {
    return new ReplicatedState(
        new StateStore(new MemoryBytes()),
        new KvMachine(StoreLimits.DEFAULT),
        ReplicatedState.Config.DEFAULT);
  }

  @Override
  public Object runOperation(long index, Object operation) {
    try {
      if (operation instanceof MicroRaftNode.Question question) {
        return new GroupAnswer.Replied(
            new ClientReply.Answered(state.position(), state.query(question.query())));
      }
      byte[] command = (byte[]) operation;
      applied.accept(index);
      return carryOut(index, command);
    } catch (UnknownCommand | UnknownQuery | RuntimeException e) {
      wrong.accept("entry " + index + " cannot be carried out: " + e);
      return "failed";
    }
  }

  private Object carryOut(long index, byte[] command) throws UnknownCommand {
    history.add(command);
    if (command.length == 0) {
      state.pass(index);
      return "a new term";
    }
    return new GroupAnswer.Replied(new ClientReply.Written(state.apply(index, command)));
  }

  @Override
  public void takeSnapshot(long index, Consumer<Object> chunks) {
    for (int from = 0; from < history.size(); from += CHUNK) {
      chunks.accept(List.copyOf(history.subList(from, Math.min(from + CHUNK, history.size()))));
    }
  }

  @Override
  public void installSnapshot(long index, List<Object> chunks) {
    history.clear();
    state = fresh();
    try {
      for (Object chunk : chunks) {
        for (byte[] command : MicroRaftRecords.operations(chunk)) {
          Object _ = carryOut(history.size() + 1L, command);
        }
      }
    } catch (UnknownCommand | RuntimeException e) {
      wrong.accept("a snapshot of " + index + " cannot be read: " + e);
    }
    if (history.size() != index) {
      wrong.accept("a snapshot of " + index + " has " + history.size() + " operations");
    }
    if (!restoring) {
      installed.accept(index);
    }
  }

  @Override
  public Object getNewTermOperation() {
    return new byte[0];
  }
}
