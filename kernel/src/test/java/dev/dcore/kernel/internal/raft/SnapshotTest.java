package dev.dcore.kernel.internal.raft;

import static dev.dcore.kernel.internal.raft.DrivenRaft.OTHER;
import static dev.dcore.kernel.internal.raft.DrivenRaft.TERM;
import static dev.dcore.kernel.internal.raft.DrivenRaft.THIRD;
import static dev.dcore.kernel.internal.raft.DrivenRaft.VOTERS;
import static dev.dcore.kernel.internal.raft.DrivenRaft.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the sending and receiving sides of a snapshot transfer.
final class SnapshotTest {
  private static final byte[] NO_KEY = {};

  private final DrivenRaft node = new DrivenRaft();

  @Test
  void followerAcknowledgesASnapshotWhenItIsInstalled() {
    Boundary boundary = new Boundary(9, TERM, VOTERS);
    node.follow(entry(1, 1)).receive(OTHER, new RaftMessage.Offer(TERM, 9, TERM, VOTERS));
    node.receive(OTHER, new RaftMessage.Chunk(TERM, 9, NO_KEY, NO_KEY, new byte[1], true));
    assertEquals(List.of(), node.sentTo(OTHER));

    node.step(new RaftInput.Installed(boundary));

    assertEquals(List.of(new RaftMessage.Appended(TERM, 9)), node.sentTo(OTHER));
  }

  @Test
  void followerKeepsALogThatReachesTheSnapshot() {
    node.follow(entry(1, 1), entry(2, 1)).receive(OTHER, new RaftMessage.Offer(TERM, 1, 1, VOTERS));

    assertEquals(List.of(new RaftMessage.Appended(TERM, 1)), node.sentTo(OTHER));
    assertEquals(1, node.raft.status().commit());
    assertEquals(2, node.raft.lastIndex());
  }

  @Test
  void leaderOffersOneSnapshotUntilItIsDeposed() {
    offerToThird();

    node.step(new RaftInput.TimerFired(RaftTimer.HEARTBEAT));
    assertEquals(new RaftMessage.Offer(TERM, 1, TERM, VOTERS), node.sentTo(THIRD).getFirst());

    node.receive(OTHER, new RaftMessage.Heartbeat(TERM + 1, 0, 1));
    assertTrue(node.effects.contains(new RaftEffect.ReleaseSnapshot()));
  }

  @Test
  void leaderReleasesASnapshotThatNoFollowerNeeds() {
    offerToThird();
    node.receive(THIRD, new RaftMessage.Appended(TERM, 1));

    node.step(new RaftInput.TimerFired(RaftTimer.HEARTBEAT));

    assertTrue(node.effects.contains(new RaftEffect.ReleaseSnapshot()));
  }

  /// Forces a snapshot offer: the first entry is neither in the leader's memory nor on its disk.
  private void offerToThird() {
    node.lead().raft.carriedOut(1);
    node.step(new RaftInput.Compact(1));
    node.step(new RaftInput.LogRead(THIRD, 1, 0, List.of()));
    assertEquals(List.of(new RaftEffect.TakeSnapshot()), node.effects);
    node.step(new RaftInput.SnapshotTaken(1));
  }
}
