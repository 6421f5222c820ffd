package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Tests a group with a large backlog of entries that are slow to apply.
final class GroupBacklogTest {
  private static final int ENTRIES = 20_000;
  private static final long ENTRY_NANOS = 100_000;

  private final SimulatedGroup group = new SimulatedGroup(9, 3, 3);

  /// Applying all entries in one step would take longer than the election timeout.
  @Test
  void afterARestartItAppliesItsLogWithoutAnotherElection() {
    group.startAll();
    group.runFor(5);
    for (int i = 0; i < ENTRIES; i++) {
      byte[] key = ("key" + i).getBytes(StandardCharsets.UTF_8);
      byte[] command = KvMessages.MUTATIONS.encode(new KvOp.Put(key, new byte[1]));
      group.leader().command(new Command.UseGroup(-1 - i, SimulatedGroup.write(command)));
      if (i % 1_000 == 0) {
        group.simulation.runFor(Duration.ofMillis(100).toNanos());
      }
    }
    group.runFor(2);
    long term = group.status(group.leader()).raft().term();
    for (SimProcess each : group.simulation.processes()) {
      each.kill();
      each.applySlowly(ENTRY_NANOS);
    }

    group.startAll();
    group.runFor(8);

    KvAnswer answer = group.submit(group.node(1), new KvOp.Put(new byte[1], new byte[1]));
    assertInstanceOf(KvAnswer.Stored.class, answer);
    long elections = group.status(group.leader()).raft().term() - term;
    assertTrue(elections <= 1, elections + " elections");
  }
}
