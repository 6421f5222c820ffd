package dev.dcore.kernel.internal.store.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.store.QueueAnswer;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobCountsTest {
  private static final long NOW = 1_000;

  private final ReplicatedState state =
      new ReplicatedState(
          new StateStore(new MemoryBytes()), new QueueMachine(), ReplicatedState.Config.DEFAULT);

  @Test
  void aBacklogHidesNeitherOtherQueuesNorItsOwnDeadJobs() throws Exception {
    for (String queue : List.of("backlog", "small")) {
      put(queue, 1, 0);
      apply(new QueueCommand.Take(queue, 1, 1));
      put(queue, 1, 0);
      apply(new QueueCommand.Take(queue, 1, 2 * NOW));
      put(queue, 1, 2 * NOW);
    }
    put("backlog", 200, 0);
    put("small", 30, 0);

    assertEquals(
        List.of(
            new QueueAnswer.Counts("backlog", 64, 1, 1, 1, true, 0, 0),
            new QueueAnswer.Counts("small", 30, 1, 1, 1, false, 0, 0)),
        JobCounts.of(List.of("backlog", "small"), state.reader(), NOW, 100));
  }

  private void put(String queue, int jobs, long delayNanos) throws Exception {
    for (int i = 0; i < jobs; i++) {
      apply(new QueueCommand.Put(queue, "", new byte[0], delayNanos, 1));
    }
  }

  private void apply(QueueCommand command) throws Exception {
    Operation operation = Operation.Execute.once(QueueMessages.COMMANDS.encode(command));
    var _ = state.apply(state.position() + 1, new ReplicatedEntry(1, operation).encode());
  }
}
