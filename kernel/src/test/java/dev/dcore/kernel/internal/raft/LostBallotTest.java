package dev.dcore.kernel.internal.raft;

import static dev.dcore.kernel.internal.raft.DrivenRaft.OTHER;
import static dev.dcore.kernel.internal.raft.DrivenRaft.SELF;
import static dev.dcore.kernel.internal.raft.DrivenRaft.TERM;
import static dev.dcore.kernel.internal.raft.DrivenRaft.THIRD;
import static dev.dcore.kernel.internal.raft.DrivenRaft.VOTERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.kernel.identity.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests when a node that has lost its ballot may vote again.
final class LostBallotTest {
  private final DrivenRaft node = new DrivenRaft();

  /// A candidate that holds a forgotten vote is not certain to have given up until the third round.
  @Test
  void allOthersMustTellTheirTermsInTheThirdRound() {
    node.step(
        new RaftInput.Start(Ballot.LOST, new Boundary(0, 0, VOTERS), List.of(), 0, true, null));
    for (int round = 1; round <= 3; round++) {
      node.step(new RaftInput.TimerFired(RaftTimer.ELECTION));
      long asked = ((RaftMessage.AskTail) node.sentTo(OTHER).getFirst()).round();
      RaftMessage answer = new RaftMessage.TailIs(TERM, asked, false, 0, 0, false, VOTERS, 0);

      node.receive(OTHER, answer);
      assertFalse(regains());
      node.receive(THIRD, answer);
      assertEquals(round == 3, regains());
    }
  }

  /// An idle store would otherwise never commit the entry that the node waits for.
  @Test
  void leaderAppendsAnEntryOnlyForANodeWithoutABallot() {
    node.lead().receive(THIRD, new RaftMessage.AskTail(TERM, TERM, 1, 0, false));
    assertEquals(1, node.raft.lastIndex());

    node.receive(THIRD, new RaftMessage.AskTail(0, 0, 1, 0, true));
    assertEquals(2, node.raft.lastIndex());
  }

  @Test
  void votersThatOnlyAnAnswerNamesAreAskedToo() {
    NodeId added = new NodeId(1, 4);
    Configuration more = new Configuration(VOTERS.voters(), List.of(OTHER, added));
    node.step(
        new RaftInput.Start(Ballot.LOST, new Boundary(0, 0, VOTERS), List.of(), 0, true, null));
    node.step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    long asked = ((RaftMessage.AskTail) node.sentTo(OTHER).getFirst()).round();

    node.receive(OTHER, new RaftMessage.TailIs(TERM, asked, false, 0, 0, false, more, 0));

    assertEquals(1, node.sentTo(added).size());
  }

  /// Its current term may be lower than a term that it has forgotten.
  @Test
  void nodeWithoutABallotTellsAnotherSuchNodeNoTerm() {
    node.step(
        new RaftInput.Start(Ballot.LOST, new Boundary(0, 0, VOTERS), List.of(), 0, true, null));

    node.receive(OTHER, new RaftMessage.AskTail(0, 0, 1, 0, true));
    assertEquals(List.of(), node.sentTo(OTHER));

    node.receive(OTHER, new RaftMessage.AskTail(0, 0, 1, 0, false));
    assertEquals(1, node.sentTo(OTHER).size());
  }

  /// The reply promises to reject entries from earlier terms, and that promise must survive a
  /// crash.
  @Test
  void followerAnswersWhenItsTermAndLogAreDurable() {
    node.start(TERM).receive(OTHER, new RaftMessage.AskTail(TERM, TERM, 1, 0, true));

    assertEquals(Durability.LOG, node.sentTo(OTHER).getFirst().requiredDurability());
  }

  private boolean regains() {
    return node.effects.contains(new RaftEffect.SaveBallot(new Ballot(TERM, SELF)));
  }
}
