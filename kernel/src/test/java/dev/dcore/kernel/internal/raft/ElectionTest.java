package dev.dcore.kernel.internal.raft;

import static dev.dcore.kernel.internal.raft.DrivenRaft.OTHER;
import static dev.dcore.kernel.internal.raft.DrivenRaft.SELF;
import static dev.dcore.kernel.internal.raft.DrivenRaft.TERM;
import static dev.dcore.kernel.internal.raft.DrivenRaft.THIRD;
import static dev.dcore.kernel.internal.raft.DrivenRaft.VOTERS;
import static dev.dcore.kernel.internal.raft.DrivenRaft.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests which candidates are granted a vote.
final class ElectionTest {
  private final DrivenRaft voter = new DrivenRaft();

  /// The voter is already in this term when the first vote request arrives.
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
  void activeLeaderIsReplacedOnlyByATransfer() {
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

  /// The entry reached the disk before the ballot of its term did.
  @Test
  void nodeStartsInTheTermOfItsLastEntry() {
    assertEquals(TERM, voter.start(TERM - 1, entry(1, TERM)).raft.term());
  }

  @Test
  void refusalOfALaterTermEndsACandidacy() {
    voter.start(TERM).step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    voter.receive(OTHER, new RaftMessage.PreVoted(TERM + 1, false));
    assertEquals(TERM + 1, voter.raft.term());

    voter.receive(OTHER, new RaftMessage.Voted(TERM + 2, false));
    assertEquals(TERM + 2, voter.raft.term());
  }

  @Test
  void preVotesDoNotCountAsVotes() {
    voter.start(TERM).step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    voter.receive(OTHER, new RaftMessage.PreVoted(TERM + 1, true));
    voter.step(new RaftInput.BallotSaved(new Ballot(TERM + 1, SELF)));

    assertFalse(voter.raft.leads());
  }

  @Test
  void candidateWithASlowDiskKeepsItsTermAndItsTimer() {
    voter.start(TERM).step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    voter.receive(OTHER, new RaftMessage.PreVoted(TERM + 1, true));

    voter.step(new RaftInput.TimerFired(RaftTimer.ELECTION));

    assertEquals(1, voter.effects.size());
    assertEquals(RaftTimer.ELECTION, voter.effects(RaftEffect.SetTimer.class).getFirst().timer());
  }

  @Test
  void voterWithASlowDiskNeitherCampaignsNorGrantsAPreVote() {
    voter.start(TERM - 1).receive(OTHER, new RaftMessage.RequestVote(TERM, 0, 0, false));

    voter.step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    assertEquals(List.of(), voter.sentTo(OTHER));
    voter.receive(THIRD, new RaftMessage.PreVote(TERM + 1, 0, 0));
    assertEquals(List.of(new RaftMessage.PreVoted(TERM, false)), voter.sentTo(THIRD));

    voter.step(new RaftInput.BallotSaved(new Ballot(TERM, OTHER)));
    voter.receive(THIRD, new RaftMessage.PreVote(TERM + 1, 0, 0));
    assertEquals(List.of(new RaftMessage.PreVoted(TERM + 1, true)), voter.sentTo(THIRD));
  }

  @Test
  void slowSavesInARowDelayTheNextCampaignForALimitedTime() {
    voter.start(TERM - 1);
    voteSlowly(TERM);
    assertTrue(campaignsAfter(Duration.ZERO));

    voteSlowly(TERM + 1);

    assertFalse(campaignsAfter(Duration.ofSeconds(9)));
    assertTrue(campaignsAfter(Duration.ofSeconds(31)));
  }

  @Test
  void aSlowSaveOfAnEarlierElectionCausesNoBackoff() {
    voter.start(TERM - 1);
    voteSlowly(TERM);
    voter.nowNanos += Duration.ofHours(1).toNanos();

    voteSlowly(TERM + 1);

    assertTrue(campaignsAfter(Duration.ZERO));
  }

  private void voteSlowly(long term) {
    voter.receive(OTHER, new RaftMessage.RequestVote(term, 0, 0, false));
    voter.nowNanos += Duration.ofMinutes(1).toNanos();
    voter.step(new RaftInput.BallotSaved(new Ballot(term, OTHER)));
  }

  private boolean campaignsAfter(Duration time) {
    voter.nowNanos += time.toNanos();
    voter.step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    return !voter.sentTo(OTHER).isEmpty();
  }

  @Test
  void voteThatArrivesAfterTheTimeoutElectsTheCandidateOnce() {
    voter.start(TERM - 1).step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    voter.receive(OTHER, new RaftMessage.PreVoted(TERM, true));
    voter.step(new RaftInput.BallotSaved(new Ballot(TERM, SELF)));
    voter.step(new RaftInput.TimerFired(RaftTimer.ELECTION));

    voter.receive(OTHER, new RaftMessage.Voted(TERM, true));
    assertTrue(voter.raft.leads());

    voter.step(new RaftInput.Stop());
    voter.step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    voter.receive(THIRD, new RaftMessage.Voted(TERM, true));
    assertEquals(Role.PRE_CANDIDATE, voter.raft.status().role());
  }

  /// The winner has since changed the voters, so a second majority exists in its term.
  @Test
  void lateVoteRevivesNoCandidacyThatARivalHasWon() {
    voter.start(TERM - 1).step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    voter.receive(OTHER, new RaftMessage.PreVoted(TERM, true));
    voter.step(new RaftInput.BallotSaved(new Ballot(TERM, SELF)));
    voter.step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    NodeId added = new NodeId(1, 4);
    byte[] voters = Configuration.of(List.of(SELF, OTHER, added)).encode();
    Entry change = new Entry(1, TERM, Entry.Kind.CONFIGURATION, voters);
    voter.receive(OTHER, new RaftMessage.Append(TERM, 0, 0, 1, List.of(change)));
    voter.step(new RaftInput.TimerFired(RaftTimer.ELECTION));

    voter.receive(THIRD, new RaftMessage.Voted(TERM, true));
    voter.receive(added, new RaftMessage.Voted(TERM, true));

    assertEquals(Role.PRE_CANDIDATE, voter.raft.status().role());
  }

  /// The node may have led that term before it restarted.
  @Test
  void voteFromBeforeARestartElectsNobody() {
    Ballot own = new Ballot(TERM, SELF);
    voter.step(new RaftInput.Start(own, new Boundary(0, 0, VOTERS), List.of(), 0, false, null));
    voter.step(new RaftInput.TimerFired(RaftTimer.ELECTION));

    voter.receive(OTHER, new RaftMessage.Voted(TERM, true));

    assertFalse(voter.raft.leads());
  }

  /// Otherwise a candidate that cannot win would keep viable candidates from campaigning.
  @Test
  void onlyAGrantedVoteDelaysTheVotersOwnCandidacy() {
    voter.start(TERM, entry(1, TERM));

    voter.receive(OTHER, new RaftMessage.RequestVote(TERM + 1, 0, 0, false));
    assertEquals(List.of(), voter.effects(RaftEffect.SetTimer.class));

    voter.receive(THIRD, new RaftMessage.RequestVote(TERM + 1, 1, TERM, false));
    assertEquals(1, voter.effects(RaftEffect.SetTimer.class).size());
  }

  @Test
  void entriesThatAreSalvagedFromADamagedLogRaiseTheTerm() {
    RaftInput.SetAside damaged = new RaftInput.SetAside(null, List.of(entry(1, TERM)));

    voter.step(
        new RaftInput.Start(Ballot.NONE, new Boundary(0, 0, VOTERS), List.of(), 0, true, damaged));

    assertEquals(TERM, voter.raft.term());
  }
}
