package dev.dcore.kernel.consensus;

import static dev.dcore.kernel.consensus.DrivenRaft.OTHER;
import static dev.dcore.kernel.consensus.DrivenRaft.TERM;
import static dev.dcore.kernel.consensus.DrivenRaft.THIRD;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Which candidates get a vote.
final class ElectionTest {
  private final DrivenRaft voter = new DrivenRaft();

  /// The voter has learnt of the term before the first candidate asks.
  @Test
  void voteInTheCurrentTermIsSavedAndGivenOnce() {
    voter.start(TERM);

    voter.receive(OTHER, new RaftMessage.RequestVote(TERM, 0, 0, false));
    assertEquals(
        List.of(new RaftEffect.SaveBallot(new Ballot(TERM, OTHER))),
        voter.effects(RaftEffect.SaveBallot.class));
    assertEquals(List.of(new RaftMessage.Voted(TERM, true)), voter.sentTo(OTHER));

    voter.receive(THIRD, new RaftMessage.RequestVote(TERM, 0, 0, false));
    assertEquals(List.of(new RaftMessage.Voted(TERM, false)), voter.sentTo(THIRD));
  }

  @Test
  void candidateOfAnEarlierTermIsToldTheCurrentOne() {
    voter.start(TERM).receive(OTHER, new RaftMessage.RequestVote(TERM - 1, 0, 0, false));

    assertEquals(List.of(new RaftMessage.Voted(TERM, false)), voter.sentTo(OTHER));
  }

  @Test
  void leaderThatIsHeardIsReplacedOnlyAtItsOwnWish() {
    voter.follow().receive(THIRD, new RaftMessage.RequestVote(TERM + 1, 0, 0, false));
    assertEquals(List.of(), voter.effects);

    voter.receive(THIRD, new RaftMessage.RequestVote(TERM + 1, 0, 0, true));
    assertEquals(List.of(new RaftMessage.Voted(TERM + 1, true)), voter.sentTo(THIRD));
  }

  @Test
  void leaderThatIsSilentForAnElectionTimeoutIsReplaced() {
    voter.follow().nowNanos = RaftConfig.DEFAULT.electionNanos();

    voter.receive(THIRD, new RaftMessage.RequestVote(TERM + 1, 0, 0, false));

    assertEquals(List.of(new RaftMessage.Voted(TERM + 1, true)), voter.sentTo(THIRD));
  }
}
