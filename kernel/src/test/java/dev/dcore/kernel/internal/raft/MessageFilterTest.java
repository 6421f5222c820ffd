package dev.dcore.kernel.internal.raft;

import static dev.dcore.kernel.internal.raft.DrivenRaft.OTHER;
import static dev.dcore.kernel.internal.raft.DrivenRaft.TERM;
import static dev.dcore.kernel.internal.raft.DrivenRaft.THIRD;
import static dev.dcore.kernel.internal.raft.DrivenRaft.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.DroppedMessages.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests which messages a replica drops, and that they leave its state unchanged.
final class MessageFilterTest {
  private static final NodeId STRANGER = new NodeId(9, 9);

  private final DrivenRaft node = new DrivenRaft();

  @Test
  void strangerDeposesNoLeader() {
    node.lead();

    drops(Reason.STRANGER, STRANGER, new RaftMessage.Heartbeat(TERM + 1, 0, 1));
  }

  @Test
  void acknowledgementOfEntriesThatDoNotExistIsDropped() {
    node.lead();

    drops(Reason.CONTRADICTION, OTHER, new RaftMessage.Appended(TERM, 2));
  }

  @Test
  void entriesThatContradictCommittedOnesAreDropped() {
    node.follow(entry(1, 1)).receive(OTHER, new RaftMessage.Heartbeat(TERM, 1, 2));

    drops(Reason.CONTRADICTION, OTHER, new RaftMessage.Append(TERM, 0, 0, 0, List.of(entry(1, 2))));
  }

  @Test
  void secondLeaderOfATermIsNotFollowed() {
    node.follow();

    drops(Reason.SECOND_LEADER, THIRD, new RaftMessage.Heartbeat(TERM, 0, 1));
  }

  private void drops(Reason reason, NodeId from, RaftMessage message) {
    node.receive(from, message);

    assertEquals(
        List.of(new RaftEffect.Trace(new RaftTrace.Dropped(from, reason, 1))), node.effects);
  }
}
