package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.runtime.SimProcess;
import org.junit.jupiter.api.Test;

/// Checks that a replica reports a full disk as full, whichever write fails first, and a failing
/// one as failing. It waits for space however long that takes.
final class FullDiskTest {
  private final SimulatedGroup group =
      new SimulatedGroup(
          1,
          1,
          1,
          _ -> new KvMachine(StoreLimits.DEFAULT),
          voters -> GroupConfig.of(voters).withCheckpointBytes(32 << 10));

  @Test
  void theFirstBallotHasNoRoom() {
    group.startAll();
    SimProcess node = group.node(1);
    for (int steps = 0; !hasLog(node); steps++) {
      assertTrue(steps < 10_000, "the log is not created");
      group.simulation.runFor(100_000);
    }

    node.disk().leave(0);
    group.runFor(5);

    assertFull(node, "the term and the vote cannot be saved");
  }

  @Test
  void checkpointsHaveNoRoomWhileTheLogStillHas() {
    SimProcess node = started();

    node.disk().leave(0);
    write(node);

    assertFull(node, "its last checkpoint failed");
  }

  @Test
  void aDiskThatFailsIsNotFull() {
    SimProcess node = started();

    node.disk().failWith(1);
    write(node);

    assertEquals(ErrorCode.FAILED_PRECONDITION, failure(node).code());
  }

  /// The files are intact, so the replica only has to reopen.
  @Test
  void whicheverOperationFailsDuringAStartTheReplicaReopens() {
    SimProcess node = started();
    write(node);
    int stops = 0;
    for (int start = 0; start < 200; start++) {
      node.kill();
      node.start();
      // A node that cannot save its identity ends before it has a replica.
      while (node.phase() != Phase.UP) {
        group.simulation.runFor(10_000);
      }
      node.disk().failWith(0.05);
      group.runFor(2);
      node.disk().failWith(0);
      if (!failure(node).equals(Refusal.NONE)) {
        stops++;
        group.runFor(5);
        assertEquals(Refusal.NONE, failure(node));
      }
    }
    assertTrue(stops > 20, stops + " stops");
    node.kill();
    assertEquals(Refusal.NONE, failure(started()));
  }

  private static boolean hasLog(SimProcess node) {
    return node.disk().image().keySet().stream().anyMatch(name -> name.startsWith("wal/"));
  }

  private SimProcess started() {
    group.startAll();
    group.runFor(5);
    assertEquals(Refusal.NONE, failure(group.node(1)));
    return group.node(1);
  }

  private void write(SimProcess node) {
    byte[] put = KvMessages.MUTATIONS.encode(new KvOp.Put(new byte[] {'k'}, new byte[16 << 10]));
    for (int i = 1; i <= 40; i++) {
      node.command(new Command.UseGroup(-i, SimulatedGroup.write(put)));
      group.simulation.runFor(50_000_000);
    }
  }

  private void assertFull(SimProcess node, String cause) {
    Refusal why = failure(node);
    assertTrue(why.sentence().contains(cause), why.sentence());
    assertTrue(why.sentence().contains("free some space"), why.sentence());
    assertEquals(ErrorCode.STORE_FULL, why.code());

    group.runFor(120);
    assertEquals(why, failure(node));
    node.disk().capacity(Long.MAX_VALUE);
    group.runFor(10);
    group.put(node, "has", "room");
  }

  private Refusal failure(SimProcess node) {
    return ((GroupAnswer.Failure) group.request(node, new GroupRequest.AskFailure())).why();
  }
}
