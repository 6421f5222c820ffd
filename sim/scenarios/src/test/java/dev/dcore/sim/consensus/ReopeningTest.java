package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.persistence.DiskFault;
import dev.dcore.sim.persistence.DiskFaults;
import dev.dcore.sim.runtime.SimProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replica that a disk error has stopped comes back without a restart, or ends its node.
final class ReopeningTest {
  private static final DiskFaults FAILED_SYNCS = new DiskFaults(0, 0, 1, 0, 0, 0);

  /// A failed sync drops its data from the disk, but not from the page cache.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatIsReadAfterAFailedSyncSurvivesAPowerLoss(boolean durableBackend) {
    for (int seed = 1; seed <= 5; seed++) {
      SimulatedGroup group = group(seed, 1);
      SimProcess node = group.node(1);
      if (durableBackend) {
        node.keepState();
      }
      start(group);
      group.put(node, "before", "1");
      stop(group, node);
      node.disk().failWith(DiskFaults.NONE);
      group.runFor(5);
      String doubtful = group.get(node, "doubtful", ReadLevel.LINEARIZABLE);
      group.put(node, "after", "2");
      assertEquals(1, node.starts());

      node.losePower();
      start(group);

      assertEquals("1", group.get(node, "before", ReadLevel.LINEARIZABLE));
      assertEquals(doubtful, group.get(node, "doubtful", ReadLevel.LINEARIZABLE));
      assertEquals("2", group.get(node, "after", ReadLevel.LINEARIZABLE));
    }
  }

  /// RocksDB would refuse all writes after a failed flush, and so never reopen.
  @Test
  void aStorageEngineIsNotFlushedWhileTheDiskFails() {
    SimulatedGroup group = group(1, 1);
    SimProcess node = group.node(1);
    node.keepState();
    stop(start(group), node);

    group.runFor(10);

    assertTrue(node.disk().counts().of(DiskFault.SYNC_FAILED) > 3);
    assertEquals(0, node.disk().counts().of(DiskFault.DIRECTORY_SYNC_FAILED));
  }

  @Test
  void aReopenedLeaderCatchesUpAndVotesAgain() {
    SimulatedGroup group = start(group(1, 3));
    SimProcess node = group.leader();
    stop(group, node);
    group.put(node, "missed", "1");
    node.disk().failWith(DiskFaults.NONE);
    group.runFor(10);

    assertEquals("1", group.get(node, "missed", ReadLevel.LOCAL));
    group.voters().stream().filter(each -> each != node).findFirst().orElseThrow().kill();
    group.runFor(5);
    group.put(node, "needs its vote", "2");
  }

  @Test
  void readsThatFailWhileReopeningAreNotTakenForDamage() {
    SimulatedGroup group = start(group(1, 3));
    SimProcess node = group.node(2);
    stop(group, node);
    node.disk().failWith(new DiskFaults(0.3, 0, 0, 0, 0, 0));
    group.runFor(20);
    node.disk().failWith(DiskFaults.NONE);
    group.runFor(10);

    assertEquals("", group.status(node).stopped());
    assertEquals("", group.status(node).notes());
  }

  @Test
  void theIdOfAnEndedWatchIsNotGivenOutAgain() {
    SimulatedGroup group = start(group(1, 1));
    SimProcess node = group.node(1);
    long ended = group.watch(node, "k", 0);
    stop(group, node);
    node.disk().failWith(DiskFaults.NONE);
    group.runFor(5);

    long watch = group.watch(node, "k", 0);
    var _ = group.request(node, new GroupRequest.EndWatch(ended));
    group.put(node, "k", "1");

    assertEquals(1, group.notices(node, watch).size());
  }

  @Test
  void aDiskThatKeepsFailingEndsTheNode() {
    SimulatedGroup group = start(group(1, 1));
    stop(group, group.node(1));
    group.runFor(50);

    String end = assertThrows(AssertionError.class, () -> group.runFor(20)).getMessage();

    assertTrue(end.contains("failed: the disk has been failing for 60 s"), end);
  }

  private static SimulatedGroup group(long seed, int voters) {
    return new SimulatedGroup(
        seed, voters, voters, _ -> new KvMachine(StoreLimits.DEFAULT), GroupConfig::of);
  }

  private static SimulatedGroup start(SimulatedGroup group) {
    group.startAll();
    group.runFor(5);
    return group;
  }

  private static void stop(SimulatedGroup group, SimProcess node) {
    group.put(node, "opens a session", "");
    node.disk().failWith(FAILED_SYNCS);
    var _ = group.begin(node, new KvOp.Put(Bytes.utf8("doubtful"), Bytes.utf8("?")));
    group.runFor(2);
    assertNotEquals("", group.status(node).stopped());
  }
}
