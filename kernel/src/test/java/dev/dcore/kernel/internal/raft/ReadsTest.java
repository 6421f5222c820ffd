package dev.dcore.kernel.internal.raft;

import static dev.dcore.kernel.internal.raft.DrivenRaft.OTHER;
import static dev.dcore.kernel.internal.raft.DrivenRaft.SELF;
import static dev.dcore.kernel.internal.raft.DrivenRaft.TERM;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the checks that a node makes before it answers a read.
final class ReadsTest {
  private static final Abilities ABLE = new Abilities(1, 9, List.of());
  private static final NodeId LEARNER = new NodeId(1, 4);

  /// The leader's first heartbeat round cannot confirm a read that arrived after the round began:
  /// by then another leader may have committed more entries.
  @Test
  void answerToARoundFromBeforeTheReadConfirmsNothing() {
    DrivenRaft leader = new DrivenRaft().lead();

    leader.step(new RaftInput.Read(7));
    assertEquals(List.of(), answers(leader));
    leader.receive(OTHER, new RaftMessage.HeartbeatAnswered(TERM, 1, ABLE));
    assertEquals(List.of(), answers(leader));

    leader.receive(OTHER, new RaftMessage.HeartbeatAnswered(TERM, 2, ABLE));
    assertEquals(List.of(new RaftEffect.ReadAt(7, 1)), answers(leader));
  }

  @Test
  void replyFromBeforeARestartAnswersNoRead() {
    long earlier = ask(new DrivenRaft().follow(), "before the crash");
    DrivenRaft restarted = new DrivenRaft(RaftConfig.DEFAULT, Choices.seeded(2, "n1")).follow();
    long later = ask(restarted, "after the restart");

    restarted.receive(OTHER, new RaftMessage.IndexIs(TERM, earlier, 1));
    assertEquals(List.of(), answers(restarted));

    restarted.receive(OTHER, new RaftMessage.IndexIs(TERM, later, 2));
    assertEquals(List.of(new RaftEffect.ReadAt("after the restart", 2)), answers(restarted));
  }

  @Test
  void leaderTellsAFollowerTheIndexAfterARound() {
    DrivenRaft leader = new DrivenRaft().lead();
    leader.receive(OTHER, new RaftMessage.HeartbeatAnswered(TERM, 1, ABLE));

    leader.receive(OTHER, new RaftMessage.AskIndex(TERM, 7));
    assertEquals(List.of(new RaftMessage.Heartbeat(TERM, 1, 2)), leader.sentTo(OTHER));

    leader.receive(OTHER, new RaftMessage.HeartbeatAnswered(TERM, 2, ABLE));
    assertEquals(new RaftMessage.IndexIs(TERM, 7, 1), leader.sentTo(OTHER).getLast());
  }

  @Test
  void onlyPeriodicHeartbeatsGoToLearners() {
    DrivenRaft leader = leaderWithLearner();

    leader.step(new RaftInput.Read(7));
    assertEquals(List.of(new RaftMessage.Heartbeat(TERM, 1, 2)), leader.sentTo(OTHER));
    assertEquals(List.of(), leader.sentTo(LEARNER));

    leader.step(new RaftInput.TimerFired(RaftTimer.HEARTBEAT));
    assertEquals(List.of(new RaftMessage.Heartbeat(TERM, 1, 3)), leader.sentTo(LEARNER));
  }

  @Test
  void learnerGetsTheCommitIndexThatItsReadWaitsFor() {
    DrivenRaft leader = leaderWithLearner();
    leader.step(new RaftInput.Propose(List.of(new RaftInput.Proposal("write", new byte[1]))));
    leader.step(new RaftInput.LogDurable(2, TERM));
    leader.receive(LEARNER, new RaftMessage.Appended(TERM, 2));
    leader.receive(OTHER, new RaftMessage.Appended(TERM, 2));

    leader.receive(LEARNER, new RaftMessage.AskIndex(TERM, 7));
    leader.receive(OTHER, new RaftMessage.HeartbeatAnswered(TERM, 2, ABLE));

    assertEquals(
        List.of(new RaftMessage.Heartbeat(TERM, 2, 0), new RaftMessage.IndexIs(TERM, 7, 2)),
        leader.sentTo(LEARNER));
  }

  private static DrivenRaft leaderWithLearner() {
    DrivenRaft leader = new DrivenRaft().lead();
    leader.receive(LEARNER, new RaftMessage.Learn(TERM, LEARNER));
    leader.receive(LEARNER, new RaftMessage.Appended(TERM, 1));
    return leader;
  }

  @Test
  void readFailsAtOnceWhenNoLeaderCanAnswer() {
    DrivenRaft node = new DrivenRaft().start(TERM);
    node.step(new RaftInput.Read(7));
    assertEquals(List.of(new RaftEffect.ReadFailed(7, "no leader is known", null)), answers(node));

    node.receive(OTHER, new RaftMessage.Heartbeat(TERM, 0, 1));
    node.step(new RaftInput.Read(8));
    node.step(new RaftInput.Disconnected(OTHER));
    assertEquals(
        List.of(new RaftEffect.ReadFailed(8, "the stream to the leader broke", OTHER)),
        answers(node));
  }

  @Test
  void readsBeyondTheLimitAreRefused() {
    DrivenRaft leader = new DrivenRaft().lead();
    for (int read = 0; read < Reads.WAITING_MAX; read++) {
      leader.step(new RaftInput.Read(read));
    }
    assertEquals(List.of(), answers(leader));

    leader.step(new RaftInput.Read("one more"));

    assertEquals(1, leader.effects(RaftEffect.ReadFailed.class).size());
  }

  @Test
  void deposedLeaderFailsTheReadsThatWait() {
    DrivenRaft leader = new DrivenRaft().lead();
    leader.step(new RaftInput.Read(7));

    leader.receive(OTHER, new RaftMessage.HeartbeatAnswered(TERM + 1, 0, ABLE));

    assertEquals(
        List.of(new RaftEffect.ReadFailed(7, "the leadership was lost", null)), answers(leader));
  }

  @Test
  void followerReadsAtTheIndexThatItsLeaderNames() {
    DrivenRaft follower = new DrivenRaft().follow();

    follower.receive(OTHER, new RaftMessage.IndexIs(TERM, ask(follower, 7), 5));

    assertEquals(List.of(new RaftEffect.ReadAt(7, 5)), answers(follower));
  }

  @Test
  void soleVoterReadsAsSoonAsItHasCommittedInItsTerm() {
    DrivenRaft alone = new DrivenRaft();
    Boundary empty = new Boundary(0, 0, Configuration.of(List.of(SELF)));
    alone.step(new RaftInput.Start(Ballot.NONE, empty, List.of(), 0, false, null));
    alone.step(new RaftInput.BallotSaved(new Ballot(1, SELF)));
    alone.step(new RaftInput.Read(7));
    assertEquals(List.of(), answers(alone));

    alone.step(new RaftInput.LogDurable(1, 1));

    assertEquals(List.of(new RaftEffect.ReadAt(7, 1)), answers(alone));
  }

  /// Starts a read and returns the id of the follower's read-index request.
  private static long ask(DrivenRaft follower, Object ticket) {
    follower.step(new RaftInput.Read(ticket));
    return ((RaftMessage.AskIndex) follower.sentTo(OTHER).getFirst()).id();
  }

  private static List<RaftEffect.Answer> answers(DrivenRaft node) {
    return node.effects(RaftEffect.Answer.class);
  }
}
