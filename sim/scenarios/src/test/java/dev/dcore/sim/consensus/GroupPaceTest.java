package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.store.HistoryLimits;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.watch.WatchLimits;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a store that receives writes faster than it can write checkpoints.
@Tag("slow")
final class GroupPaceTest {
  private static final int CHECKPOINT_BYTES = 300_000;

  /// The log ends up twice as large if it is truncated only after the waiting writes are appended.
  private static final long LOG_BYTES_MAX = 24 << 20;

  /// The history is too small to postpone checkpoints.
  private static final HistoryLimits HISTORY = new HistoryLimits(Long.MAX_VALUE, 2 << 20);

  private static final byte[] VALUE = new byte[100];

  private final SimulatedGroup group =
      new SimulatedGroup(
          3,
          1,
          1,
          _ -> new KvMachine(StoreLimits.DEFAULT, WatchLimits.DEFAULT, HISTORY),
          voters -> GroupConfig.of(voters).withCheckpointBytes(CHECKPOINT_BYTES));

  private long writes;

  @Test
  void theLogIsStillTruncated() {
    SimProcess node = started();

    write(node, 60, 15_000);

    assertEquals("", group.status(node).stopped());
    long log =
        node.disk().image().entrySet().stream()
            .filter(file -> file.getKey().startsWith("wal/"))
            .mapToLong(file -> file.getValue().length)
            .sum();
    assertTrue(log <= LOG_BYTES_MAX, "its log has " + log + " bytes");
  }

  /// These writes are too small in total to trigger a checkpoint by size.
  @Test
  void aCongestedBackendIsFlushedAndWritesContinue() {
    SimProcess node = group.node(1);
    node.keepState();
    group.startAll();
    group.runFor(1);

    for (int i = 0; i < 500; i++) {
      group.put(node, "key", "value" + i);
    }

    assertTrue(group.status(node).checkpoint() > 0);
  }

  @Test
  void oneCheckpointThatFailsDoesNotStopIt() {
    SimProcess node = started();
    write(node, 20, 1_000);
    long failing = newestCheckpoint(node) + 2;
    breakCheckpoint(node, failing);

    write(node, 60, 1_000);

    assertEquals("", group.status(node).stopped());
    assertTrue(newestCheckpoint(node) > failing);
  }

  @Test
  void itStopsWhenNoCheckpointSucceedsAndItsLogIsFull() {
    SimProcess node = started();
    write(node, 20, 1_000);
    long newest = newestCheckpoint(node);
    for (long ordinal = newest + 2; ordinal < newest + 100; ordinal++) {
      breakCheckpoint(node, ordinal);
    }

    String stopped = "";
    for (int i = 0; i < 60 && stopped.isEmpty(); i++) {
      write(node, 1, 1_000);
      stopped = group.status(node).stopped();
    }

    assertTrue(stopped.contains("its log has reached its maximum size"), stopped);
  }

  private SimProcess started() {
    group.startAll();
    group.runFor(5);
    return group.node(1);
  }

  private void write(SimProcess node, int times, int many) {
    for (int i = 0; i < times; i++) {
      for (int k = 0; k < many; k++) {
        writes++;
        byte[] key = ("k" + writes % 10_000).getBytes(StandardCharsets.UTF_8);
        byte[] command = KvMessages.MUTATIONS.encode(new KvOp.Put(key, VALUE));
        node.command(new Command.UseGroup(-writes, SimulatedGroup.write(command)));
      }
      group.simulation.runFor(Duration.ofMillis(20).toNanos());
    }
  }

  private static long newestCheckpoint(SimProcess node) {
    return node.disk().image().keySet().stream()
        .filter(name -> name.endsWith(".manifest"))
        .mapToLong(name -> Long.parseLong(name.replaceAll("\\D", "")))
        .max()
        .orElse(0);
  }

  private static void breakCheckpoint(SimProcess node, long ordinal) {
    node.disk().breakFile(String.format("checkpoint/%010d.data", ordinal));
  }
}
