package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.QuorumPolicy;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.sim.runtime.SimProcess;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Checks that the voters and the quorum policy can be changed through any node, and that a request
/// blocked by the policy reports why.
final class GroupChangesTest {
  private static final GroupRequest ADD_FOURTH =
      new GroupRequest.ChangeVoters(List.of(SimulatedGroup.id(4)), List.of());

  private final SimulatedGroup group = new SimulatedGroup(5, 4, 3);

  @Test
  void aChangeGoesToTheLeaderAndItsCallerSeesIt() {
    start();

    done(group.node(4), ADD_FOURTH);

    assertEquals(4, configuration(group.node(4)).voters().size());
  }

  @Test
  void aChangeWaitsThroughAnElection() {
    start();
    group.leader().kill();
    group.runFor(5);
    SimProcess second = group.leader();
    second.kill();
    group.runFor(10);
    long ticket = group.ask(group.node(4), ADD_FOURTH);
    group.startAll();

    assertInstanceOf(GroupAnswer.Done.class, group.await(ticket));
  }

  /// The leader replies on a stale stream from before the power loss, so the reply is lost.
  @Test
  void aChangeWhoseAnswerIsLostEnds() {
    start();
    SimProcess asker = group.node(4);
    done(asker, new GroupRequest.SetPolicy(QuorumPolicy.NONE, false));
    asker.losePower();
    asker.start();
    group.runFor(2);

    assertInstanceOf(ClientReply.Indeterminate.class, group.reply(asker, ADD_FOURTH));
  }

  @Test
  void withoutAMajorityAChangeIsRefused() {
    start();
    group.voters().forEach(SimProcess::kill);
    group.runFor(10);

    var refused =
        assertInstanceOf(ClientReply.Rejected.class, group.reply(group.node(4), ADD_FOURTH));
    assertTrue(refused.reason().contains("no leader"), refused.reason());
  }

  /// The node has no session yet, and the policy also blocks the opening of a session.
  @Test
  void theFirstWriteOfANodeNamesThePolicy() {
    loseSecondZone();

    assertFails("Rejected[reason=writes wait: ", () -> group.put(group.node(4), "key", "value"));
  }

  @Test
  void aNewLeaderReturnsNoWriteThatIsInOneZone() {
    loseSecondZone();
    byte[] key = "key".getBytes(StandardCharsets.UTF_8);
    group.begin(group.node(1), new KvOp.Put(key, key));
    group.runFor(1);
    done(group.node(1), new GroupRequest.TransferLeadership(SimulatedGroup.id(2)));
    group.runFor(10);

    assertFails("reads wait", () -> group.get(group.node(1), "key", ReadLevel.LINEARIZABLE));
    assertEquals("before", group.get(group.node(2), "key", ReadLevel.LOCAL));

    done(group.node(1), new GroupRequest.SetPolicy(QuorumPolicy.NONE, false));
    assertEquals("key", group.get(group.node(1), "key", ReadLevel.LINEARIZABLE));
  }

  @Test
  void readsContinueUnderANewLeaderWhenNoWriteWaits() {
    loseSecondZone();
    done(group.node(1), new GroupRequest.TransferLeadership(SimulatedGroup.id(2)));
    group.runFor(10);

    assertEquals("before", group.get(group.node(1), "key", ReadLevel.LINEARIZABLE));
  }

  /// Makes n1 the leader, requires two zones, and kills n3, the only voter in the second zone.
  private void loseSecondZone() {
    start();
    for (SimProcess voter : group.voters()) {
      String zone = voter == group.node(3) ? "b" : "a";
      voter.command(new Command.SetMetadata(Metadata.of(Map.of("zone", zone))));
    }
    if (group.leader() != group.node(1)) {
      done(group.node(4), new GroupRequest.TransferLeadership(SimulatedGroup.id(1)));
    }
    group.runFor(3);
    done(group.node(4), new GroupRequest.SetPolicy(QuorumPolicy.parse("zones=2"), false));
    group.put(group.node(1), "key", "before");
    group.runFor(1);
    group.node(3).kill();
  }

  private void start() {
    group.startAll();
    group.runFor(5);
  }

  private void done(SimProcess at, GroupRequest request) {
    assertEquals(new GroupAnswer.Done(), group.request(at, request));
  }

  private Configuration configuration(SimProcess at) {
    return group.status(at).raft().configuration();
  }

  private static void assertFails(String why, Executable call) {
    String failure = String.valueOf(assertThrows(AssertionError.class, call).getMessage());
    assertTrue(failure.contains(why), failure);
  }
}
