package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A replica rejoins under such a heavy write load that entries leave the leader's memory faster
/// than a snapshot can be transferred.
@Tag("slow")
final class GroupCatchUpTest {
  private static final int KEPT_BYTES = 64 << 10;
  private static final int CHECKPOINT_BYTES = 1 << 20;
  private static final int KEYS = 6_000;
  private static final int VALUE_BYTES = 500;

  /// The one-way latency to and from the rejoining replica.
  private static final long FAR_NANOS = Duration.ofMillis(5).toNanos();

  private static final long STEP_NANOS = Duration.ofMillis(10).toNanos();
  private static final int WRITES_A_STEP = 50;

  private final SimulatedGroup group =
      new SimulatedGroup(
          5,
          3,
          3,
          _ -> new KvMachine(StoreLimits.DEFAULT),
          voters -> GroupConfig.of(voters).withRaft(raft()).withCheckpointBytes(CHECKPOINT_BYTES));

  private long writes;
  private int installs;

  /// Returns a configuration that keeps few entries in memory.
  static RaftConfig raft() {
    RaftConfig usual = RaftConfig.DEFAULT;
    return new RaftConfig(
        usual.electionNanos(),
        usual.heartbeatNanos(),
        usual.messageBytesMax(),
        usual.flightMessagesMax(),
        usual.flightBytesMax(),
        usual.waitingBytesMax(),
        KEPT_BYTES);
  }

  @Test
  void aLaggingReplicaGetsEntriesFromDisk() {
    comeBackAfter(0, 40);

    assertEquals(0, installs);
  }

  @Test
  void aLaggingReplicaGetsOneSnapshotAfterCompaction() {
    comeBackAfter(10, 200);

    assertEquals(1, installs);
  }

  /// Stops a follower, writes, restarts it and checks that it catches up. The leader retains the
  /// log for an absent follower for a few seconds.
  ///
  /// @param quietSeconds how long the follower is down before the writes begin
  /// @param steps how many rounds of writes it then misses
  private void comeBackAfter(int quietSeconds, int steps) {
    group.startAll();
    group.runFor(5);
    write(KEYS / WRITES_A_STEP);
    SimProcess away = group.node(group.leader() == group.node(3) ? 2 : 3);
    group
        .simulation
        .network()
        .places((from, to) -> from == away.index() || to == away.index() ? FAR_NANOS : 0);
    group.simulation.observe(
        Observer.both(
            group,
            new Observer() {
              @Override
              public void traced(SimProcess process, TraceEvent event) {
                installs += event instanceof RaftTrace.Installed ? 1 : 0;
              }
            }));
    away.kill();
    group.runFor(quietSeconds);
    write(steps);
    away.start();

    write(150);

    long lag = group.status(group.leader()).state() - group.status(away).state();
    assertTrue(lag < 10 * WRITES_A_STEP, "it lags by " + lag + " entries");
  }

  private void write(int steps) {
    for (int i = 0; i < steps; i++) {
      for (int k = 0; k < WRITES_A_STEP; k++) {
        writes++;
        byte[] key = ("k" + writes % KEYS).getBytes(StandardCharsets.UTF_8);
        byte[] command = KvMessages.MUTATIONS.encode(new KvOp.Put(key, new byte[VALUE_BYTES]));
        group.leader().command(new Command.UseGroup(-writes, SimulatedGroup.write(command)));
      }
      group.simulation.runFor(STEP_NANOS);
    }
  }
}
