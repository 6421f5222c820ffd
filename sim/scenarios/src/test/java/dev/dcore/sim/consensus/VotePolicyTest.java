package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.runtime.Command;
import dev.dcore.kernel.runtime.GroupRequest;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a group that chooses its own voters.
@Tag("soak")
final class VotePolicyTest {
  private final SimulatedGroup group = new SimulatedGroup(3, 3, 3);

  @Test
  void replicasThatKeepUpGetVotesAndLostOnesAreReplaced() {
    group.choosesVoters();
    group.startAll();
    group.runFor(5);
    group.learner();
    group.runFor(60);
    assertEquals(3, voters().size(), "four survive no more losses than three");

    group.learner();
    group.runFor(60);
    assertEquals(5, voters().size());

    group.learner();
    group.runFor(60);
    assertEquals(5, voters().size());
    SimProcess lost = group.leader() == group.node(1) ? group.node(2) : group.node(1);
    lost.kill();
    group.runFor(200);
    assertTrue(voters().contains(SimulatedGroup.id(lost.index() + 1)), "it may come back");
    group.runFor(200);
    assertFalse(voters().contains(SimulatedGroup.id(lost.index() + 1)));
    assertEquals(5, voters().size());
    group.put(group.leader(), "key", "value");
  }

  /// The voter was down during this leader's earlier term, and returned under another leader.
  @Test
  void anOldOutageDoesNotCount() {
    group.choosesVoters();
    group.startAll();
    group.runFor(5);
    group.learner();
    group.runFor(40);
    SimProcess first = group.leader();
    SimProcess silent = group.node(first.index() == 0 ? 2 : 1);
    SimProcess second = group.node(6 - first.index() - 1 - silent.index() - 1);
    silent.kill();
    group.runFor(10);
    lead(second);
    silent.start();
    group.runFor(400);
    lead(first);
    silent.kill();
    group.runFor(60);

    assertTrue(voters().contains(SimulatedGroup.id(silent.index() + 1)));
  }

  @Test
  void laterVotersGiveTheirVotesBackWhenTheyLeave() {
    growTo(5, group).forEach(each -> each.command(new Command.Leave()));
    group.runFor(3);

    assertEquals(3, voters().size());
  }

  /// Once they have left, no leader could remove them as voters.
  @Seeds(5)
  void aStoreThatBeganAloneOutlivesTwoVotersThatLeaveTogether(long seed) {
    SimulatedGroup small = new SimulatedGroup(seed, 1, 1);
    List<SimProcess> later = growTo(3, small);
    small.request(
        small.node(1), new GroupRequest.TransferLeadership(SimulatedGroup.id(2 - (int) seed % 2)));
    small.runFor(2);
    later.forEach(each -> each.command(new Command.Leave()));
    small.runFor(5);

    small.put(small.node(1), "key", "value");
  }

  /// If only four voters remained, permanently losing two would lose the majority.
  @Test
  void aVoterThatRestartsCountsWhenTwoOthersAreLostMeanwhile() {
    SimProcess restarted = growTo(5, group).getFirst();
    restarted.command(new Command.Leave());
    group.runFor(20);
    group.node(1).kill();
    group.node(2).kill();
    restarted.start();
    group.runFor(10);

    group.put(group.node(3), "key", "value");
  }

  @Test
  void votersThatReturnHaveTheirVotesBackAtOnce() {
    List<SimProcess> later = growTo(5, group);
    for (SimProcess each : later) {
      each.command(new Command.Leave());
      group.runFor(3);
    }
    assertEquals(3, voters().size());
    later.forEach(SimProcess::start);
    group.runFor(3);

    assertEquals(5, voters().size());
  }

  @Seeds(3)
  void aStoreThatBeganAloneOutlivesFourVotersThatLeaveTogether(long seed) {
    SimulatedGroup small = new SimulatedGroup(seed, 1, 1);
    List<SimProcess> later = new ArrayList<>(growTo(3, small));
    later.addAll(List.of(small.learner(), small.learner()));
    small.runFor(50);
    small.request(
        small.node(1), new GroupRequest.TransferLeadership(SimulatedGroup.id(2 - (int) seed % 2)));
    small.runFor(2);
    later.forEach(each -> each.command(new Command.Leave()));
    small.runFor(5);

    small.put(small.node(1), "key", "value");
  }

  @Test
  void lostVotersAreRemovedDownToTheInitialCount() {
    growTo(5, group).forEach(SimProcess::kill);
    group.runFor(320);
    assertEquals(3, voters().size());

    group.node(group.leader() == group.node(1) ? 2 : 1).command(new Command.Leave());
    group.runFor(320);
    assertEquals(3, voters().size());
  }

  /// @return the two added voters
  private static List<SimProcess> growTo(int voters, SimulatedGroup group) {
    group.choosesVoters();
    group.startAll();
    group.runFor(5);
    List<SimProcess> later = List.of(group.learner(), group.learner());
    group.runFor(50);
    assertEquals(voters, group.status(group.leader()).raft().configuration().voters().size());
    return later;
  }

  private void lead(SimProcess next) {
    NodeId id = SimulatedGroup.id(next.index() + 1);
    group.request(group.leader(), new GroupRequest.TransferLeadership(id));
    group.runFor(2);
    assertSame(next, group.leader());
  }

  private List<NodeId> voters() {
    return group.status(group.leader()).raft().configuration().voters();
  }
}
