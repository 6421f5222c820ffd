package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.RaftConfig;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointConfig;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.runtime.SimProcess;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Rolls out an additional state machine to a group, one node at a time.
final class NamedMachinesGroupTest {
  private static final RaftConfig SMALL =
      new RaftConfig(500_000_000, 100_000_000, 256 << 10, 16, 2 << 20, 16L << 20, 4 << 10);

  private final SimulatedGroup group =
      new SimulatedGroup(
          7, 3, 3, _ -> machines(), voters -> GroupConfig.of(voters).withRaft(SMALL));

  /// Keeps the last command.
  private record Last() implements StateMachine {
    @Override
    public byte[] apply(byte[] command, StateWriter state) {
      state.put(new byte[1], command);
      return command;
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return query;
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return "";
    }
  }

  private static StateMachine machines(String... names) {
    TreeMap<String, StateMachine> named = new TreeMap<>();
    for (String name : names) {
      named.put(name, new Last());
    }
    return new NamedMachines(new KvMachine(StoreLimits.DEFAULT), named);
  }

  @Test
  void newMachineWaitsForTheLastVoter() {
    group.startAll();
    group.runFor(5);
    refused("the leader has no state machine \"m\"");

    for (int number = 1; number <= 3; number++) {
      replace(number, "m");
      lead(number);
      if (number < 3) {
        refused("not all voters have this state machine \"m\"");
      }
    }

    written();
    group.leader().kill();
    group.runFor(3);
    written();
  }

  @Test
  void replicaWithoutAMachineStopsAtItsCommandAlone() {
    startWithMachine();
    int number = group.leader() == group.node(1) ? 2 : 1;
    assertInstanceOf(
        GroupAnswer.Checkpointed.class,
        group.request(group.node(number), new GroupRequest.Checkpoint(1)));
    replace(number);
    assertEquals("", group.status(group.node(number)).stopped());
    group.put(group.leader(), "key", "value");

    written();

    String stopped = group.status(group.node(number)).stopped();
    assertTrue(stopped.contains("this node has no state machine \"m\""), stopped);
    replace(number, "m");
    assertEquals("", group.status(group.node(number)).stopped());
  }

  /// Otherwise the next command for the machine would stop the node and cost the group a voter.
  @Test
  void nodeWithoutTheMachineGetsNoVote() {
    startWithMachine();
    fillCheckpoints();
    SimProcess plain = group.learner();
    group.learner();
    group.runFor(60);

    GroupAnswer.Status status = group.status(group.leader());
    assertEquals(3, status.raft().configuration().voters().size());
    assertEquals("", group.status(plain).stopped());
    GroupRequest vote = new GroupRequest.ChangeVoters(List.of(SimulatedGroup.id(4)), List.of());
    String refusal =
        assertInstanceOf(ClientReply.Rejected.class, group.reply(group.leader(), vote)).reason();
    assertTrue(refusal.contains("a new voter lacks m/1"), refusal);
  }

  /// The replicated state records that the machine is in use.
  @Test
  void nodeWithoutTheMachineGetsNoVoteWhenAVoterLacksItToo() {
    startWithMachine();
    fillCheckpoints();
    replace(3);
    lead(3);
    group.learner();
    group.learner();
    group.runFor(45);

    assertEquals(3, group.status(group.leader()).raft().configuration().voters().size());
    GroupRequest vote = new GroupRequest.ChangeVoters(List.of(SimulatedGroup.id(4)), List.of());
    String refusal = group.reply(group.leader(), vote).reason();
    assertTrue(refusal.contains("a new voter lacks m/1"), refusal);
  }

  /// Writes and checkpoints enough that new replicas receive a snapshot instead of the log.
  private void fillCheckpoints() {
    for (int i = 0; i < 100; i++) {
      group.put(group.leader(), "key" + i, "value".repeat(40));
    }
    for (int number = 1; number <= 3; number++) {
      assertInstanceOf(
          GroupAnswer.Checkpointed.class,
          group.request(
              group.node(number), new GroupRequest.Checkpoint(CheckpointConfig.KEPT_MIN)));
    }
  }

  private void startWithMachine() {
    for (int number = 1; number <= 3; number++) {
      configure(number, "m");
    }
    group.startAll();
    group.runFor(5);
    written();
  }

  private void lead(int number) {
    if (group.leader() != group.node(number)) {
      group.request(group.leader(), new GroupRequest.TransferLeadership(SimulatedGroup.id(number)));
      group.runFor(2);
    }
    assertSame(group.node(number), group.leader());
  }

  private void replace(int number, String... names) {
    group.node(number).kill();
    configure(number, names);
    group.node(number).start();
    group.runFor(5);
  }

  private void configure(int number, String... names) {
    SimProcess process = group.node(number);
    GroupConfig config = Invariant.present(process.config().group(), "each is of the group");
    process.configure(process.config().withGroup(config.withMachine(machines(names))));
  }

  private void written() {
    assertInstanceOf(ClientReply.Written.class, write());
  }

  private void refused(String why) {
    ClientReply.Rejected refused = assertInstanceOf(ClientReply.Rejected.class, write());
    assertTrue(refused.reason().contains(why), refused.reason());
  }

  private ClientReply write() {
    byte[] command = NamedMachines.request("m", new byte[1]);
    return group.reply(group.leader(), SimulatedGroup.write(command));
  }
}
