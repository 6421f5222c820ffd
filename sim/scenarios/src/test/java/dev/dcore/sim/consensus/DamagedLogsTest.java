package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.SyncPolicy;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.persistence.DiskFaults;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Tests logs that are damaged on more than one node, and logs that only appear to be damaged.
final class DamagedLogsTest {
  private static final int KEYS = 100;
  private static final LogConfig LOG =
      new LogConfig("wal", 32 << 10, 4 << 10, 8 << 10, SyncPolicy.EVERY_APPEND);

  /// Every acknowledged write is intact on at least one disk, but no log in use has them all. The
  /// store waits for an operator, who can supply the third replica's data or discard the damaged
  /// files.
  @Test
  void entriesHeldOnlyByDamagedLogsAreNotForgotten() {
    SplittableRandom random = new SplittableRandom(1);
    SimulatedGroup group = withoutCheckpoints();
    group.startAll();
    group.runFor(5);
    group.node(3).kill();
    group.runFor(3);
    write(group, KEYS);
    for (SimProcess damaged : List.of(group.node(1), group.node(2))) {
      damaged.losePower();
      damaged.disk().damage().flip("wal/0000000000000001.log", 2_000 + random.nextInt(5_000), 1);
    }

    group.startAll();
    for (int start = 0; start < 2; start++) {
      group.runFor(30);
      for (SimProcess damaged : List.of(group.node(1), group.node(2))) {
        GroupAnswer.Status status = group.status(damaged);
        assertNull(status.raft().leader());
        assertTrue(status.notes().contains("wal/*.damaged"), status.notes());
        damaged.losePower();
        damaged.start();
      }
    }

    for (SimProcess damaged : List.of(group.node(1), group.node(2))) {
      damaged.losePower();
      Map<String, byte[]> rest = damaged.disk().image();
      rest.keySet().removeIf(file -> file.endsWith(".damaged"));
      damaged.disk().load(rest);
      damaged.start();
    }
    group.runFor(10);
    group.put(group.node(1), "key", "value");
  }

  /// The third replica is down. The damaged log still shows where it ended, and the candidate's log
  /// reaches just as far.
  @Test
  void replicaWithADamagedLogVotesForACandidateWithACompleteLog() {
    SplittableRandom random = new SplittableRandom(1);
    SimulatedGroup group = withoutCheckpoints();
    group.startAll();
    group.runFor(5);
    write(group, KEYS);
    group.runFor(1);
    group.voters().forEach(SimProcess::losePower);
    SimProcess damaged = group.node(1);
    damaged.disk().damage().flip("wal/0000000000000001.log", 2_000 + random.nextInt(5_000), 1);

    damaged.start();
    group.node(2).start();
    group.runFor(5);

    group.put(damaged, "key", "value");
    assertEquals("-".repeat(200), group.get(damaged, "key" + (KEYS - 1), ReadLevel.LOCAL));
    assertFalse(group.status(damaged).notes().contains("does not vote"));
  }

  /// The second replica's log is truncated at a batch boundary, and the third replica never
  /// received the write.
  @Test
  void replicaWhoseLogWasCutShortElectsNoLeaderThatLacksAWrite() {
    SimulatedGroup group = withoutCheckpoints();
    group.startAll();
    group.runFor(5);
    group.put(group.node(1), "key", "old");
    group.runFor(1);
    group.node(3).kill();
    group.runFor(3);
    // Repeat the text, because the log masks the last bytes of a batch.
    String value = "acknowledged".repeat(2);
    group.put(group.node(1), "key", value);
    group.node(1).losePower();
    group.node(2).losePower();
    cutBeforeBatchWith(group.node(2), "acknowledged");

    group.node(2).start();
    group.node(3).start();
    group.runFor(30);

    assertNull(group.status(group.node(3)).raft().leader());
    group.node(1).start();
    group.runFor(10);
    assertEquals(value, group.get(group.node(3), "key", ReadLevel.LINEARIZABLE));
  }

  /// A read error may be transient, for example when the process has too many open files.
  @Test
  void logThatCannotBeReadNowIsNotDamaged() {
    SimulatedGroup group = withoutCheckpoints();
    group.startAll();
    group.runFor(5);
    write(group, 5 * KEYS);
    SimProcess process = group.node(2);
    for (int start = 0; start < 30; start++) {
      if (process.running()) {
        process.losePower();
      }
      process.disk().failWith(new DiskFaults(0.05, 0, 0, 0, 0, 0));
      group.refusalOf(process);
      if (process.running()) {
        assertEquals("", group.status(process).notes());
      }
    }
  }

  private static void cutBeforeBatchWith(SimProcess process, String value) {
    for (Map.Entry<String, byte[]> file : process.disk().image().entrySet()) {
      String bytes = new String(file.getValue(), StandardCharsets.ISO_8859_1);
      if (bytes.contains(value)) {
        process.disk().damage().cut(file.getKey(), bytes.lastIndexOf("DCWL", bytes.indexOf(value)));
        return;
      }
    }
    throw new AssertionError("no file has " + value + ": " + process.disk().image().keySet());
  }

  private static SimulatedGroup withoutCheckpoints() {
    return new SimulatedGroup(
        1,
        3,
        3,
        _ -> new KvMachine(StoreLimits.DEFAULT),
        voters -> GroupConfig.of(voters).withLog(LOG));
  }

  private static void write(SimulatedGroup group, int keys) {
    for (int i = 0; i < keys; i++) {
      group.put(group.node(1), "key" + i, "-".repeat(200));
    }
  }
}
