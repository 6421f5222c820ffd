package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.replica.BallotSlots;
import dev.dcore.kernel.internal.storage.SlotPair;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.sim.runtime.SimProcess;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests how a replica determines which group it belongs to, and how it finds that group's members.
final class GroupOriginTest {
  private static final int BYTES_BEFORE_NUMBERS = 25;

  /// The other two voters have already formed a group. Their entries have the same indexes and
  /// terms as the old replica's, so Raft would wrongly treat the logs as matching.
  @Test
  void replicaWithDataIsNotStartedAmongVotersOfAnotherGroup() {
    SimulatedGroup group = new SimulatedGroup(7, 3, 3);
    SimProcess old = group.node(2);
    GroupConfig three = old.config().group();
    GroupConfig alone = GroupConfig.of(ids(2, 2));
    old.configure(old.config().withGroup(alone));
    old.start();
    group.runFor(3);
    group.put(old, "key", "old");
    old.kill();
    group.node(1).start();
    group.node(3).start();
    group.runFor(5);
    group.put(group.node(1), "key", "new");
    old.configure(old.config().withGroup(three));

    String refusal = group.refusalOf(old);

    assertTrue(refusal.contains("dcore voters --add"), refusal);
    old.configure(old.config().withGroup(alone));
    old.start();
    group.runFor(5);
    assertEquals("old", group.get(old, "key", ReadLevel.LINEARIZABLE));
    assertEquals("new", group.get(group.node(3), "key", ReadLevel.LINEARIZABLE));
  }

  @Test
  void replicaStartsWithInitialOrCurrentVoters() {
    SimulatedGroup group = new SimulatedGroup(7, 4, 3);
    group.startAll();
    group.runFor(5);
    GroupRequest change = new GroupRequest.ChangeVoters(List.of(SimulatedGroup.id(4)), List.of());
    assertInstanceOf(GroupAnswer.Done.class, group.request(group.leader(), change));
    group.runFor(1);
    group.simulation.processes().forEach(SimProcess::kill);
    SimProcess told = group.node(2);
    told.configure(told.config().withGroup(GroupConfig.of(ids(1, 4))));

    group.startAll();
    group.runFor(5);

    group.put(told, "key", "value");
    assertEquals("", group.status(told).stopped());
  }

  /// Two replicas have ballots from a release without group numbers, and the third has never run.
  @Test
  void groupWithoutANumberKeepsWorkingAndAdmitsNewReplicas() {
    SimulatedGroup group = new SimulatedGroup(7, 3, 3);
    group.node(1).start();
    group.node(2).start();
    group.runFor(5);
    group.put(group.node(1), "key", "value");
    for (SimProcess each : List.of(group.node(1), group.node(2))) {
      each.kill();
      Map<String, byte[]> files = each.disk().image();
      byte[] ballot = SlotPair.newest(BallotSlots.NAMES.stream().map(files::get).toList());
      byte[] before = SlotPair.first(Arrays.copyOf(ballot, BYTES_BEFORE_NUMBERS));
      BallotSlots.NAMES.forEach(name -> files.put(name, before.clone()));
      each.disk().load(files);
    }
    startWithoutGroup(group, group.node(1));

    for (int start = 0; start < 2; start++) {
      group.startAll();
      group.runFor(5);
      SimProcess learner = group.learner();
      group.runFor(5);
      for (SimProcess each : group.simulation.processes()) {
        assertEquals("value", group.get(each, "key", ReadLevel.LOCAL), each.name());
      }
      group.leader().kill();
      group.put(learner, "again", "value");
      group.simulation.processes().stream().filter(SimProcess::running).forEach(SimProcess::kill);
    }
  }

  /// Simulates an operator who mistakenly starts the replica as a node with a standalone store.
  private static void startWithoutGroup(SimulatedGroup group, SimProcess replica) {
    NodeConfig before = replica.config();
    replica.configure(new NodeConfig(before.cluster(), before.swim(), before.settings()));
    replica.start();
    group.runFor(1);
    group.status(replica);
    group.runFor(1);
    assertNotEquals("", group.status(replica).stopped());
    replica.kill();
    replica.configure(before);
  }

  /// Both replicas must follow a leader that is not among the voters they know.
  @Test
  void newReplicaAndOneThatWasAwayWhileAllVotersChangedLearnFromStrangers() {
    SimulatedGroup group = new SimulatedGroup(7, 6, 3);
    group.startAll();
    group.runFor(5);
    SimProcess away = group.node(group.leader() == group.node(3) ? 2 : 3);
    away.kill();
    GroupRequest change = new GroupRequest.ChangeVoters(ids(4, 6), ids(1, 3));
    assertInstanceOf(GroupAnswer.Done.class, group.request(group.leader(), change));
    group.runFor(2);
    group.put(group.node(4), "key", "value");

    away.start();
    SimProcess fresh = group.learner();
    group.runFor(5);

    assertEquals("value", group.get(away, "key", ReadLevel.LOCAL));
    assertEquals("value", group.get(fresh, "key", ReadLevel.LOCAL));
  }

  /// They find the current voters through cluster membership.
  @Test
  void clientAndReplicasThatKnowOnlyVotersThatAreGoneFindTheGroup() {
    SimulatedGroup group = new SimulatedGroup(7, 6, 3);
    group.startAll();
    SimProcess client = group.client();
    SimProcess served = group.client();
    SimProcess fresh = group.learner();
    group.runFor(5);
    fresh.kill();
    Map<String, byte[]> files = fresh.disk().image();
    files.keySet().removeIf(file -> !file.startsWith("identity") && !file.startsWith("members"));
    fresh.disk().load(files);
    SimProcess away = group.node(group.leader() == group.node(3) ? 2 : 3);
    away.kill();
    GroupRequest change = new GroupRequest.ChangeVoters(ids(4, 6), ids(1, 3));
    assertInstanceOf(GroupAnswer.Done.class, group.request(group.leader(), change));
    group.runFor(2);
    group.put(served, "key", "early");
    group.voters().stream().filter(SimProcess::running).forEach(SimProcess::kill);
    group.runFor(20);

    group.put(client, "key", "value");
    away.start();
    fresh.start();
    group.runFor(10);

    assertEquals("value", group.get(away, "key", ReadLevel.LOCAL));
    assertEquals("value", group.get(fresh, "key", ReadLevel.LOCAL));
    group.put(away, "key", "again");
    assertEquals("again", group.get(client, "key", ReadLevel.LINEARIZABLE));
  }

  private static List<NodeId> ids(int first, int last) {
    return IntStream.rangeClosed(first, last).mapToObj(SimulatedGroup::id).toList();
  }
}
