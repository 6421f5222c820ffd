package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.sim.runtime.SimProcess;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests a rolling upgrade: the new release's commands are accepted only after the last voter has
/// been upgraded.
final class CommandVersionTest {
  private static final byte[] OLD = {1};
  private static final byte[] NEW = {2};

  private final List<Released> machines =
      IntStream.rangeClosed(1, 4).mapToObj(_ -> new Released()).toList();
  private final SimulatedGroup group =
      new SimulatedGroup(7, 4, 3, number -> machines.get(number - 1));

  @Test
  void aNewCommandWaitsForTheLastVoter() {
    machines.get(3).release = 2;
    group.startAll();
    group.runFor(5);
    written(OLD);

    for (int number = 1; number <= 3; number++) {
      assertInstanceOf(ClientReply.Rejected.class, write(NEW));
      replace(number, 2);
      lead(number);
      if (number < 3) {
        ClientReply.Rejected refused = assertInstanceOf(ClientReply.Rejected.class, write(NEW));
        assertTrue(refused.reason().contains("not all voters support"), refused.reason());
      }
    }

    written(NEW);
    group.leader().kill();
    group.runFor(3);
    written(NEW);
  }

  @Test
  void aNewGroupTakesANewCommandAtOnce() {
    machines.forEach(each -> each.release = 2);
    group.startAll();
    group.awaitFirstLeader();

    written(NEW);
  }

  @Test
  void anOptionalCommandAlsoWaitsForReplicasWithoutAVote() {
    machines.forEach(each -> each.optional = true);
    group.startAll();
    group.runFor(5);
    for (int number = 1; number <= 3; number++) {
      replace(number, 2);
      lead(number);
    }
    group.runFor(10);

    assertInstanceOf(ClientReply.Rejected.class, write(NEW));
    assertEquals("", group.status(group.node(4)).stopped());

    replace(4, 2);
    written(NEW);
  }

  @Test
  void aReplicaThatDoesNotKnowWhatIsInUseStopsAndSaysWhy() {
    machines.forEach(each -> each.release = 2);
    group.startAll();
    group.runFor(5);
    written(NEW);
    int number = group.leader() == group.node(1) ? 2 : 1;

    replace(number, 1);

    String stopped = group.status(group.node(number)).stopped();
    assertTrue(stopped.contains("start it with the newer release"), stopped);
    written(NEW);
    replace(number, 2);
    assertEquals("", group.status(group.node(number)).stopped());
  }

  @Test
  void aReplicaThatDoesNotKnowWhatACheckpointHoldsStopsAndSaysWhy() {
    machines.forEach(each -> each.release = 2);
    group.startAll();
    group.runFor(5);
    written(NEW);
    for (int i = 0; i < 2; i++) {
      assertInstanceOf(
          GroupAnswer.Checkpointed.class,
          group.request(group.node(4), new GroupRequest.Checkpoint(1)));
    }

    replace(4, 1);

    String stopped = group.status(group.node(4)).stopped();
    assertTrue(stopped.contains("start it with the newer release"), stopped);
  }

  @Test
  void aReplicaThatDoesNotKnowWhatIsInUseBecomesNoVoter() {
    machines.subList(0, 3).forEach(each -> each.release = 2);
    group.startAll();
    group.runFor(5);
    written(NEW);
    List<NodeId> voters = List.of(SimulatedGroup.id(1), SimulatedGroup.id(2), SimulatedGroup.id(4));

    ClientReply answer = group.reply(group.leader(), new GroupRequest.Reconfigure(voters));

    ClientReply.Rejected refused = assertInstanceOf(ClientReply.Rejected.class, answer);
    assertTrue(refused.reason().contains("did not catch up"), refused.reason());
    written(NEW);
  }

  private void lead(int number) {
    if (group.leader() != group.node(number)) {
      group.request(group.leader(), new GroupRequest.TransferLeadership(SimulatedGroup.id(number)));
      group.runFor(2);
    }
    assertSame(group.node(number), group.leader());
  }

  private void replace(int number, int release) {
    SimProcess process = group.node(number);
    process.kill();
    machines.get(number - 1).release = release;
    process.start();
    group.runFor(5);
  }

  private void written(byte[] command) {
    assertInstanceOf(ClientReply.Written.class, write(command));
  }

  private ClientReply write(byte[] command) {
    return group.reply(group.leader(), SimulatedGroup.write(command));
  }

  /// A state machine that supports the commands of its node's release and of earlier releases.
  private static final class Released implements StateMachine {
    private int release = 1;

    /// Whether callers can do without the commands of later releases.
    private boolean optional;

    @Override
    public int versionRequired() {
      return optional ? 1 : release;
    }

    @Override
    public int version() {
      return release;
    }

    @Override
    public int versionOf(byte[] command) {
      return command[0];
    }

    @Override
    public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
      if (command[0] > release) {
        throw new UnknownCommand("it is of release " + command[0]);
      }
      state.put(command, command);
      return command;
    }

    @Override
    public byte[] query(byte[] query, StateHistory state) {
      return query;
    }

    @Override
    public String refusal(byte[] command, StateReader state) {
      return command[0] > release ? "it is of release " + command[0] : "";
    }
  }
}
