package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.transport.NetworkTap;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
    group.voters().forEach(each -> each.disk().slowDown(200 * MILLISECOND));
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
        .forEach(
            each -> each.disk().slowDown(random.nextInt(10 << random.nextInt(10)) * MILLISECOND));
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

  /// The other voters time out together, and the distant one decides between them, but late.
  @Seeds(6)
  void aDistantVoterDoesNotPreventAnElectionOnSlowDisks(long seed) {
    SimulatedGroup group = started(seed, seed % 2 == 0 ? 5 : 3, false);
    SimProcess distant = group.leader();
    long term = raft(group, distant).term();
    group.voters().forEach(each -> each.disk().slowDown(1_000 * MILLISECOND));
    group.simulation.network().slowDown(distant.index(), 600 * MILLISECOND);

    group.runFor(200);

    RaftStatus last = raft(group, group.leader());
    assertEquals(Role.LEADER, last.role());
    assertEquals(last.lastIndex(), last.commit());
    assertTrue(last.term() - term <= 10, () -> "it took " + (last.term() - term) + " terms");
  }

  /// The client is slowed down, and none of its writes fails.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSlowLeaderBoundsItsBacklogAndHandsOver(boolean storageEngine) {
    SimulatedGroup group = started(1, 5, storageEngine);
    SimProcess slow = group.leader();
    SimProcess writer = follower(group);
    slow.disk().slowDown(300 * MILLISECOND);

    long peak = 0;
    for (int i = 0; i < 60; i++) {
      var _ = group.submit(writer, LARGE);
      RaftStatus raft = raft(group, slow);
      long lacking = raft.lastIndex() - raft.durable();
      peak = Math.max(peak, raft.backlogBytes());
      assertTrue(lacking < 16, () -> "the disk lacks " + lacking + " entries");
    }

    assertTrue(peak > BACKLOG_BYTES_MAX / 4 && peak <= BACKLOG_BYTES_MAX, "peak " + peak);
    assertNotEquals(slow, group.leader());
  }

  /// The batches differ between the disks, so the leader's is often the last to have an entry.
  @Seeds(3)
  void equallySlowDisksAreNoReasonToHandOver(long seed) {
    SimulatedGroup group = started(seed, 3, false);
    SimProcess leader = group.leader();
    long term = raft(group, leader).term();
    group.put(leader, "session", "open");
    group.voters().forEach(each -> each.disk().slowDown(1_000 * MILLISECOND));

    SplittableRandom pause = new SplittableRandom(seed);
    long last = 0;
    for (int i = 0; i < 40; i++) {
      last = group.begin(leader, new KvOp.Put(LARGE.key(), new byte[1]));
      group.simulation.runFor(pause.nextLong(1_500 * MILLISECOND));
    }
    group.runFor(8);

    assertTrue(group.succeeded(last));
    assertEquals(term, raft(group, leader).term());
  }

  /// The snapshot has 8 MB, and the follower may hold half of that for its disk.
  @Test
  void aSlowFollowerRequestsASnapshotAtThePaceOfItsDisk() {
    SimulatedGroup group = new SimulatedGroup(1, 3, 3);
    SimProcess slow = leaveBehind(group);
    long[] received = {0};
    NetworkTap counter =
        new NetworkTap() {
          @Override
          public void streamFrame(int from, int to, byte[] frame) {
            received[0] += to == slow.index() ? frame.length : 0;
          }
        };
    group.simulation.network().tap(counter);
    slow.start();
    var _ = group.simulation.queue().runUntil(() -> received[0] > 100_000, 30_000 * MILLISECOND);

    slow.disk().hang();
    group.runFor(4);
    assertTrue(received[0] > 4 << 20 && received[0] < 5 << 20, "received " + received[0]);
    slow.disk().answer();
    group.runFor(5);

    assertEquals("value", group.get(slow, "last", ReadLevel.LOCAL));
  }

  /// Each of the 32 chunks is staged and read back, and then both checkpoints are written.
  @Test
  void aSnapshotIsCheckpointedInFewDiskOperations() {
    SimulatedGroup group = new SimulatedGroup(1, 3, 3);
    SimProcess slow = leaveBehind(group);
    long last = raft(group, group.leader()).commit();
    long before = slow.disk().completed();

    slow.start();
    group.runFor(5);

    assertTrue(raft(group, slow).durable() >= last);
    long operations = slow.disk().completed() - before;
    assertTrue(operations < 160, () -> operations + " operations");
  }

  /// Starts the group, and returns a stopped follower that needs a snapshot of 8 MB.
  private static SimProcess leaveBehind(SimulatedGroup group) {
    group.startAll();
    group.runFor(3);
    SimProcess leader = group.leader();
    SimProcess behind = follower(group);
    behind.kill();
    group.runFor(6);
    for (int i = 0; i < 32; i++) {
      var _ = group.submit(leader, new KvOp.Put(Bytes.utf8("k" + i), new byte[260_000]));
    }
    group.put(leader, "last", "value");
    var _ = group.request(leader, new GroupRequest.Checkpoint(2));
    return behind;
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
    return group.node(group.leader() == group.node(3) ? 2 : 3);
  }

  private static RaftStatus raft(SimulatedGroup group, SimProcess process) {
    return group.status(process).raft();
  }
}
