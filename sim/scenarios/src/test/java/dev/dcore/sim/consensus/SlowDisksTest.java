package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.consensus.RaftConfig;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.runtime.GroupConfig;
import dev.dcore.kernel.store.KvMachine;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.time.EventQueue;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Disks that stay slow, at the default election timeout.
@Tag("slow")
@Tag("soak")
final class SlowDisksTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long BACKLOG_BYTES_MAX = 256 << 10;
  private static final RaftConfig RAFT =
      new RaftConfig(
          RaftConfig.DEFAULT.electionNanos(),
          RaftConfig.DEFAULT.heartbeatNanos(),
          16 << 10,
          16,
          64 << 10,
          BACKLOG_BYTES_MAX,
          BACKLOG_BYTES_MAX);
  private static final KvOp.Put LARGE = new KvOp.Put(Bytes.utf8("large"), new byte[30_000]);

  @Seeds(6)
  void failoverTakesUnderFiveSecondsAt200MillisecondsPerOperation(long seed) {
    SimulatedGroup group = started(seed, seed % 2 == 0 ? 3 : 5, false);
    SplittableRandom phase = new SplittableRandom(seed);
    for (SimProcess each : group.voters()) {
      group.simulation.runFor(phase.nextLong(200 * MILLISECOND));
      slowDown(group, each, 200);
    }
    SimProcess writer = follower(group);
    group.put(writer, "k", "before");

    group.leader().losePower();
    long began = group.simulation.queue().nowNanos();
    group.put(writer, "k", "after");

    Duration took = Duration.ofNanos(group.simulation.queue().nowNanos() - began);
    assertTrue(took.toSeconds() < 5, () -> "the write took " + took);
  }

  /// Only a bare majority is left, so the election needs its slowest disk.
  @Seeds(6)
  void disksOfAnySpeedElectALeader(long seed) {
    SimulatedGroup group = started(seed, seed % 2 == 0 ? 3 : 5, false);
    SplittableRandom random = new SplittableRandom(seed);
    group
        .voters()
        .forEach(each -> slowDown(group, each, 1 + random.nextInt(10 << random.nextInt(10))));
    SimProcess old = group.leader();
    long term = raft(group, old).term();

    if (group.voters().size() == 5 && random.nextBoolean()) {
      follower(group).losePower();
    }
    old.losePower();
    boolean elected =
        group.simulation.queue().runUntil(() -> group.leader() != old, 300_000 * MILLISECOND);

    assertTrue(elected);
    long terms = raft(group, group.leader()).term() - term;
    assertTrue(terms <= 5, () -> "the election took " + terms + " terms");
  }

  /// The client is slowed down, and none of its writes fails.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSlowLeaderBoundsItsBacklog(boolean storageEngine) {
    SimulatedGroup group = started(1, 5, storageEngine);
    SimProcess slow = group.leader();
    SimProcess writer = follower(group);
    slowDown(group, slow, 300);

    long peak = 0;
    for (int i = 0; i < 60; i++) {
      var _ = group.submit(writer, LARGE);
      RaftStatus raft = raft(group, slow);
      long lacking = raft.lastIndex() - raft.durable();
      peak = Math.max(peak, raft.backlogBytes());
      assertTrue(lacking < 16, () -> "the disk lacks " + lacking + " entries");
    }

    assertTrue(peak > BACKLOG_BYTES_MAX / 4 && peak <= BACKLOG_BYTES_MAX, "peak " + peak);
  }

  private static SimulatedGroup started(long seed, int voters, boolean storageEngine) {
    SimulatedGroup group =
        new SimulatedGroup(
            seed,
            voters,
            voters,
            _ -> new KvMachine(StoreLimits.DEFAULT),
            ids -> GroupConfig.of(ids).withRaft(RAFT));
    if (storageEngine) {
      group.voters().forEach(SimProcess::keepState);
    }
    group.startAll();
    group.runFor(3);
    return group;
  }

  private static SimProcess follower(SimulatedGroup group) {
    return group.node(group.leader() == group.node(1) ? 2 : 1);
  }

  private static RaftStatus raft(SimulatedGroup group, SimProcess process) {
    return group.status(process).raft();
  }

  /// Lets a disk complete its operations only at this interval.
  private static void slowDown(SimulatedGroup group, SimProcess process, long millis) {
    EventQueue queue = group.simulation.queue();
    process.disk().hang();
    queue.at(
        queue.nowNanos() + millis * MILLISECOND,
        () -> {
          process.disk().answer();
          queue.at(queue.nowNanos() + 1, () -> slowDown(group, process, millis));
        });
  }
}
