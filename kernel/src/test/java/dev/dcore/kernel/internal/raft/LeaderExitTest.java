package dev.dcore.kernel.internal.raft;

import static dev.dcore.kernel.internal.raft.DrivenRaft.OTHER;
import static dev.dcore.kernel.internal.raft.DrivenRaft.TERM;
import static dev.dcore.kernel.internal.raft.DrivenRaft.THIRD;
import static dev.dcore.kernel.internal.raft.DrivenRaft.VOTERS;
import static dev.dcore.kernel.internal.raft.DrivenRaft.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the election after the leader's process has exited. The voter under test has the first
/// turn to campaign.
final class LeaderExitTest {
  private static final RaftInput EXITED = new RaftInput.Exited(OTHER);
  private static final RaftInput TURN = new RaftInput.TimerFired(RaftTimer.TURN);
  private static final RaftMessage PRE_VOTE = new RaftMessage.PreVote(TERM + 1, 0, 0);
  private static final RaftMessage GRANTED = new RaftMessage.PreVoted(TERM + 1, true);

  private final DrivenRaft voter = new DrivenRaft();

  @Test
  void firstVoterCampaignsAtOnceAndKeepsItsElectionTimer() {
    voter.follow().step(EXITED);
    assertEquals(List.of(new RaftEffect.SetTimer(RaftTimer.TURN, 0)), voter.effects);

    voter.step(TURN);
    assertEquals(List.of(PRE_VOTE), voter.sentTo(THIRD));
    assertEquals(List.of(), voter.effects(RaftEffect.SetTimer.class));
  }

  @Test
  void exitOfAnotherNodeIsIgnored() {
    voter.follow().step(new RaftInput.Exited(THIRD));

    assertEquals(List.of(), voter.effects);
  }

  @Test
  void preVoteThatCameBeforeTheVotersOwnEvidenceIsGrantedThen() {
    voter.follow().receive(THIRD, PRE_VOTE);
    assertEquals(List.of(new RaftMessage.PreVoted(TERM, false)), voter.sentTo(THIRD));

    voter.step(EXITED);
    assertEquals(List.of(GRANTED), voter.sentTo(THIRD));
    assertEquals(new RaftEffect.CancelTimer(RaftTimer.TURN), voter.effects.getLast());
  }

  @Test
  void preVoteFromBeforeTheLastHeartbeatTakesNoTurnAway() {
    voter.follow().receive(THIRD, PRE_VOTE);
    voter.nowNanos++;
    voter.receive(OTHER, new RaftMessage.Heartbeat(TERM, 0, 2));

    voter.step(EXITED);

    assertEquals(List.of(new RaftEffect.SetTimer(RaftTimer.TURN, 1)), voter.effects);
  }

  @Test
  void leaderThatIsHeardAgainCancelsTheTurn() {
    voter.follow().step(EXITED);
    voter.receive(OTHER, new RaftMessage.Heartbeat(TERM, 0, 2));

    voter.step(TURN);

    assertEquals(List.of(), voter.effects);
  }

  /// The candidate may win without this vote, and must not be disrupted.
  @Test
  void laterTermCancelsTheTurn() {
    voter.follow(entry(1, TERM)).step(EXITED);
    voter.receive(THIRD, new RaftMessage.RequestVote(TERM + 1, 0, 0, false));

    voter.step(TURN);

    assertEquals(List.of(), voter.effects);
  }

  @Test
  void ofCrossedPreVotesTheLongerLogWinsAndThenTheEarlierTurn() {
    voter.follow().step(EXITED);
    voter.step(TURN);

    voter.receive(THIRD, PRE_VOTE);
    assertEquals(Role.PRE_CANDIDATE, voter.raft.status().role());

    voter.receive(THIRD, new RaftMessage.PreVote(TERM + 1, 1, TERM));
    assertEquals(Role.FOLLOWER, voter.raft.status().role());
  }

  /// Voters of an earlier release deny the first pre-vote.
  @Test
  void membershipStillShortensTheTimeoutAfterALostTurn() {
    voter.follow().step(EXITED);
    voter.step(TURN);

    voter.step(new RaftInput.Gone(OTHER));

    RaftEffect.SetTimer timer = voter.effects(RaftEffect.SetTimer.class).getFirst();
    assertEquals(RaftTimer.ELECTION, timer.timer());
    assertTrue(timer.deadlineNanos() <= RaftConfig.DEFAULT.electionNanos() / 2);
  }

  @Test
  void voterThatMayHaveLostEntriesSkipsItsTurn() {
    Ballot ballot = new Ballot(TERM, NodeId.NONE);
    voter.step(new RaftInput.Start(ballot, new Boundary(0, 0, VOTERS), List.of(), 0, true, null));
    voter.receive(OTHER, new RaftMessage.Heartbeat(TERM, 0, 1));
    voter.step(EXITED);

    voter.step(TURN);

    assertEquals(List.of(), voter.effects);
  }

  @Test
  void learnerLooksForTheNewLeaderAfterTheVotersTurns() {
    Boundary start = new Boundary(0, 0, Configuration.of(List.of(OTHER, THIRD)));
    voter.step(
        new RaftInput.Start(new Ballot(TERM, NodeId.NONE), start, List.of(), 0, false, null));
    voter.receive(OTHER, new RaftMessage.Heartbeat(TERM, 0, 1));

    voter.step(EXITED);
    long turnNanos = 2 * RaftConfig.DEFAULT.exitNanos();
    assertEquals(List.of(new RaftEffect.SetTimer(RaftTimer.TURN, turnNanos)), voter.effects);

    voter.step(TURN);
    assertEquals(List.of(new RaftMessage.Learn(TERM, DrivenRaft.SELF)), voter.sentTo(THIRD));
  }
}
