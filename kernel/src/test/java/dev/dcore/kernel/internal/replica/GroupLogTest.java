package dev.dcore.kernel.internal.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.raft.Ballot;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.storage.log.Log;
import dev.dcore.kernel.persistence.log.LogConfig;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupLogTest {
  private static final NodeId LEADER = new NodeId(1, 1);
  private static final Ballot BALLOT = new Ballot(1, NodeId.NONE);

  private final Log log = new Log(LogConfig.DEFAULT, ByteBuffer::allocate);
  private final List<RaftMessage> sent = new ArrayList<>();
  private final GroupLog messages =
      new GroupLog(
          new CheckpointPace(1, Choices.seeded(1, "n1")),
          () -> log,
          (_, _) -> {},
          (_, message) -> sent.add(message));

  /// Otherwise a node with a hung disk would run out of memory.
  @Test
  void repliesHeldForAStalledDiskAreDeduplicated() {
    messages.onBallotRequested();
    for (int round = 1; round <= 100; round++) {
      messages.send(LEADER, new RaftMessage.HeartbeatAnswered(1, round, Abilities.UNKNOWN));
      messages.send(LEADER, new RaftMessage.Refused(1, round, 0, 0));
      messages.send(LEADER, new RaftMessage.Appended(1, 7));
    }
    messages.onBallotSaved(BALLOT, BALLOT);

    assertEquals(
        List.of(
            new RaftMessage.HeartbeatAnswered(1, 100, Abilities.UNKNOWN),
            new RaftMessage.Refused(1, 100, 0, 0),
            new RaftMessage.Appended(1, 7)),
        sent);
  }
}
