package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.store.HistoryLimits;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.SessionLimits;
import dev.dcore.kernel.internal.store.watch.WatchLimits;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.HistoryUsage;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests replicas with different history limits: node 1 allows 100 KB, node 2 allows 200 KB, and so
/// on.
final class GroupHistoryTest {
  private static final long BYTES = 100_000;
  private static final Duration TIME = Duration.ofMinutes(1);
  private static final int RETAINED_BYTES = 8 << 10;

  private final SimulatedGroup group =
      new SimulatedGroup(
          3,
          3,
          3,
          number ->
              new KvMachine(
                  StoreLimits.DEFAULT,
                  WatchLimits.DEFAULT,
                  new HistoryLimits(TIME.toNanos(), number * BYTES)),
          voters -> small(GroupConfig.of(voters)));

  @BeforeEach
  void start() {
    group.startAll();
    group.runFor(5);
  }

  @Test
  void theLeadersLimitAppliesToAllReplicas() {
    for (int number : new int[] {3, 1}) {
      group.request(group.leader(), new GroupRequest.TransferLeadership(SimulatedGroup.id(number)));
      group.runFor(15);
      churn();

      long bytes = agreedUsage().bytes();
      assertTrue(bytes <= number * BYTES && bytes > number * BYTES * 0.9, bytes + " bytes");
    }
  }

  @Test
  void theHistorySurvivesARestartAndReachesANewReplica() {
    churn();
    HistoryUsage before = agreedUsage();
    for (SimProcess voter : group.voters()) {
      assertInstanceOf(
          GroupAnswer.Checkpointed.class, group.request(voter, new GroupRequest.Checkpoint(2)));
    }
    SimProcess follower = group.node(group.leader() == group.node(1) ? 2 : 1);
    follower.kill();
    follower.start();
    SimProcess learner = group.learner();
    group.runFor(10);

    assertEquals(before, agreedUsage());
    assertEquals(before, usage(learner));
  }

  @Test
  void anIdleGroupFreesItsHistory() {
    churn();
    assertTrue(agreedUsage().bytes() > BYTES / 2);

    group.runFor(TIME.toSeconds() + 10);

    assertTrue(agreedUsage().bytes() <= 2 * RETAINED_BYTES, agreedUsage().toString());
  }

  private void churn() {
    for (int i = 0; i < 100; i++) {
      KvOp.Put put = new KvOp.Put(Bytes.utf8("k" + i % 3), new byte[4_000]);
      assertInstanceOf(KvAnswer.Stored.class, group.submit(group.leader(), put));
    }
    group.runFor(3);
  }

  private HistoryUsage agreedUsage() {
    HistoryUsage usage = usage(group.leader());
    group.voters().forEach(each -> assertEquals(usage, usage(each)));
    return usage;
  }

  private HistoryUsage usage(SimProcess at) {
    GroupAnswer answer = group.request(at, new GroupRequest.TakeSnapshot());
    try (StateView view = assertInstanceOf(GroupAnswer.Snapshot.class, answer).view()) {
      return HistoryUsage.of(view);
    }
  }

  private static GroupConfig small(GroupConfig usual) {
    return new GroupConfig(
        usual.voters(),
        true,
        usual.machine(),
        GroupCatchUpTest.raft(),
        usual.log(),
        usual.checkpoints(),
        new ReplicatedState.Config(SessionLimits.DEFAULT, 10, RETAINED_BYTES, 1 << 20),
        usual.checkpointBytes());
  }
}
