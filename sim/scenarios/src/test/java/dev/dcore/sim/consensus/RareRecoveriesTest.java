package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;

/// Forces two events that are too rare for a random fault campaign to be required to reach them.
@Tag("soak")
final class RareRecoveriesTest {
  /// The campaign's name for the event of [#majorityThatLostItsLogsRecoversFromTheLastReplica].
  static final String SETTLED_BY_ALL = "tails_settled_by_all";

  /// The buggify point of [#receivedStateThatIsFlushedInPartsSurvivesAPowerLoss].
  static final String FLUSH = "flush-within-received-state";

  private static final int KEYS = 40;

  /// State is sent in parts of 256 KiB, and these values fill five parts.
  private static final int VALUE_BYTES = 30_000;

  /// A run arms a buggify point with a probability of a quarter.
  private static final int ATTEMPTS_MAX = 80;

  /// The two nodes that lost their logs form a majority, so a majority is not enough to determine
  /// what was acknowledged. No leader is elected until all three have answered.
  @Seeds(4)
  void majorityThatLostItsLogsRecoversFromTheLastReplica(long seed) {
    SimulatedGroup group = new SimulatedGroup(seed, 3, 3);
    List<String> settledBy = new ArrayList<>();
    group.simulation.observe(
        Observer.both(
            group,
            new Observer() {
              @Override
              public void traced(SimProcess process, TraceEvent event) {
                if (event instanceof RaftTrace.TailSettled settled) {
                  settledBy.add(settled.by());
                }
              }
            }));
    group.startAll();
    group.runFor(5);
    write(group);
    group.runFor(1);
    group.voters().forEach(SimProcess::losePower);
    List<SimProcess> forgetful = new ArrayList<>(group.voters());
    SimProcess intact = forgetful.remove((int) (seed % 3));
    for (SimProcess each : forgetful) {
      Map<String, byte[]> files = each.disk().image();
      assertTrue(files.keySet().removeIf(file -> file.startsWith("wal/")));
      each.disk().load(files);
      each.start();
    }

    group.runFor(10);
    assertEquals(List.of(), settledBy);
    forgetful.forEach(each -> assertNull(group.status(each).raft().leader()));

    intact.start();
    group.runFor(15);
    assertTrue(settledBy.contains("all"), settledBy::toString);
    group.voters().forEach(each -> assertHasAll(group, each));
  }

  /// A replica with on-disk state receives a snapshot and flushes between its parts. With an odd
  /// seed, it loses power after a few flushes, while its disk holds only part of the snapshot.
  @Seeds(4)
  void receivedStateThatIsFlushedInPartsSurvivesAPowerLoss(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      SimulatedGroup group = withStatesOnDisk(random.nextLong());
      SimProcess behind = group.node(group.leader() == group.node(3) ? 2 : 3);
      behind.kill();
      group.runFor(10);
      write(group);
      behind.start();

      boolean flushed = awaitFlushes(group.simulation, 1 + random.nextInt(3));
      if (flushed && seed % 2 == 1) {
        behind.losePower();
        behind.start();
      }
      group.runFor(10);

      assertHasAll(group, behind);
      if (flushed) {
        return;
      }
    }
    fail("no received state was flushed in parts");
  }

  /// Starts a group that truncates its log early. Only the `FLUSH` buggify point can fire.
  private static SimulatedGroup withStatesOnDisk(long seed) {
    RunChoices choices =
        new RunChoices(label -> label.contains("buggify:") && !label.contains(FLUSH), _ -> false);
    SimulatedGroup group =
        new SimulatedGroup(
            new Simulation(seed, choices, true),
            3,
            3,
            _ -> new KvMachine(StoreLimits.DEFAULT),
            RareRecoveriesTest::small);
    group.voters().forEach(SimProcess::keepState);
    group.startAll();
    group.runFor(5);
    return group;
  }

  private static GroupConfig small(List<NodeId> voters) {
    return GroupConfig.of(voters).withRaft(GroupCatchUpTest.raft()).withCheckpointBytes(128 << 10);
  }

  /// Runs the simulation until `count` flushes have happened.
  ///
  /// @return false if that takes more than five seconds
  private static boolean awaitFlushes(Simulation simulation, int count) {
    long limit = simulation.queue().nowNanos() + Duration.ofSeconds(5).toNanos();
    while (simulation.log().buggified().getOrDefault(FLUSH, 0) < count) {
      if (!simulation.queue().runNext(limit)) {
        return false;
      }
    }
    return true;
  }

  private static void write(SimulatedGroup group) {
    for (int i = 0; i < KEYS; i++) {
      group.put(group.leader(), "key" + i, value(i));
    }
  }

  private static void assertHasAll(SimulatedGroup group, SimProcess replica) {
    GroupAnswer.Status status = group.status(replica);
    assertEquals("", status.stopped());
    assertFalse(status.notes().contains("does not vote"), status.notes());
    group.put(replica, "after", replica.name());
    for (int i = 0; i < KEYS; i++) {
      assertTrue(value(i).equals(group.get(replica, "key" + i, ReadLevel.LOCAL)), "key" + i);
    }
  }

  private static String value(int key) {
    return key + "-".repeat(VALUE_BYTES);
  }
}
