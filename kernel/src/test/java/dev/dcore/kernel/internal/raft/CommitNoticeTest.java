package dev.dcore.kernel.internal.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests how a leader announces its commit index, which watchers on followers are waiting for.
final class CommitNoticeTest {
  private static final NodeId SELF = new NodeId(1, 1);
  private static final NodeId OTHER = new NodeId(1, 2);
  private static final NodeId THIRD = new NodeId(1, 3);
  private static final long TERM = 1;
  private static final long NOTICE_NANOS = 500;

  private final List<RaftEffect> effects = new ArrayList<>();
  private long nowNanos;
  private final Raft raft =
      new Raft(
          SELF,
          Abilities.UNKNOWN,
          RaftConfig.DEFAULT.withNotice(NOTICE_NANOS),
          Choices.seeded(1, "n1"),
          _ -> Metadata.EMPTY);

  @Test
  void followersAreNotifiedSoonWhenTheLeaderSyncsLast() {
    lead();
    step(new RaftInput.TimerFired(RaftTimer.NOTICE));

    step(new RaftInput.Propose(List.of(new RaftInput.Proposal("write", new byte[1]))));
    step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM, 2)));
    effects.clear();
    step(new RaftInput.LogDurable(2, TERM));

    assertEquals(2, raft.status().commit());
    assertTrue(effects.contains(new RaftEffect.SetTimer(RaftTimer.NOTICE, NOTICE_NANOS)));
  }

  @Test
  void anIsolatedCommitIsSentAtOnceEvenToAFollowerThatIsStillWriting() {
    lead();
    step(new RaftInput.Received(THIRD, new RaftMessage.Appended(TERM, 1)));
    step(new RaftInput.TimerFired(RaftTimer.NOTICE));

    nowNanos = 100 * NOTICE_NANOS;
    step(new RaftInput.Propose(List.of(new RaftInput.Proposal("write", new byte[1]))));
    step(new RaftInput.LogDurable(2, TERM));
    effects.clear();
    step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM, 2)));

    assertEquals(
        List.of(
            new RaftEffect.Send(OTHER, new RaftMessage.Heartbeat(TERM, 2, 0)),
            new RaftEffect.Send(THIRD, new RaftMessage.Append(TERM, 2, TERM, 2, List.of()))),
        effects.stream().filter(RaftEffect.Send.class::isInstance).toList());
  }

  @Test
  void aBusyLeaderNotifiesAFollowerWithoutWaitingForItsDisk() {
    lead();
    step(new RaftInput.Received(THIRD, new RaftMessage.Appended(TERM, 1)));
    step(new RaftInput.TimerFired(RaftTimer.NOTICE));
    step(new RaftInput.Propose(List.of(new RaftInput.Proposal("write", new byte[1]))));
    step(new RaftInput.LogDurable(2, TERM));
    step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM, 2)));
    effects.clear();

    step(new RaftInput.TimerFired(RaftTimer.NOTICE));

    assertEquals(List.of(new RaftMessage.Append(TERM, 2, TERM, 2, List.of())), sentTo(THIRD));
  }

  @Test
  void aLearnerGetsAnEntryAndItsCommitInOneMessage() {
    NodeId learner = new NodeId(1, 4);
    lead();
    step(new RaftInput.Received(learner, new RaftMessage.Learn(TERM, learner)));
    step(new RaftInput.Received(learner, new RaftMessage.Appended(TERM, 1)));
    effects.clear();

    step(new RaftInput.Propose(List.of(new RaftInput.Proposal("first", new byte[1]))));
    step(new RaftInput.Propose(List.of(new RaftInput.Proposal("second", new byte[1]))));
    step(new RaftInput.LogDurable(3, TERM));
    step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM, 2)));
    step(new RaftInput.TimerFired(RaftTimer.NOTICE));

    assertEquals(
        List.of(new RaftMessage.Append(TERM, 1, TERM, 2, List.of(raft.entry(2)))), sentTo(learner));
  }

  @Test
  void aLearnerIsNotifiedBeforeTheVoters() {
    NodeId learner = new NodeId(1, 4);
    lead();
    step(new RaftInput.Received(learner, new RaftMessage.Learn(TERM, learner)));
    step(new RaftInput.Received(learner, new RaftMessage.Appended(TERM, 1)));
    step(new RaftInput.TimerFired(RaftTimer.NOTICE));
    nowNanos += 100 * NOTICE_NANOS;
    step(new RaftInput.Propose(List.of(new RaftInput.Proposal("alone", new byte[1]))));
    step(new RaftInput.LogDurable(2, TERM));
    effects.clear();

    step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM, 2)));
    assertEquals(1, sentTo(learner).size());
    assertEquals(List.of(), sentTo(OTHER));

    step(new RaftInput.TimerFired(RaftTimer.NOTICE));
    assertEquals(List.of(new RaftMessage.Heartbeat(TERM, 2, 0)), sentTo(OTHER));
  }

  /// Otherwise a write would take time quadratic in the number of learners.
  @Test
  void aLearnersAcknowledgementConcernsOnlyThatLearner() {
    List<NodeId> learners = List.of(new NodeId(1, 4), new NodeId(1, 5));
    lead();
    for (NodeId learner : learners) {
      step(new RaftInput.Received(learner, new RaftMessage.Learn(TERM, learner)));
      step(new RaftInput.Received(learner, new RaftMessage.Appended(TERM, 1)));
    }
    nowNanos += 100 * NOTICE_NANOS;
    step(new RaftInput.Propose(List.of(new RaftInput.Proposal("write", new byte[1]))));
    step(new RaftInput.LogDurable(2, TERM));
    step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM, 2)));
    // These heartbeats carry an older commit index, so each learner is due a notice.
    step(new RaftInput.TimerFired(RaftTimer.HEARTBEAT));

    for (NodeId learner : learners) {
      effects.clear();
      step(new RaftInput.Received(learner, new RaftMessage.Appended(TERM, 2)));
      assertEquals(
          List.of(new RaftEffect.Send(learner, new RaftMessage.Heartbeat(TERM, 2, 0))), effects);
    }
  }

  @Test
  void aLeaderThatRemovesItselfFirstTellsTheOthersThatLoseTheirVote() {
    lead();
    step(new RaftInput.Received(THIRD, new RaftMessage.Appended(TERM, 1)));
    step(new RaftInput.Reconfigure("voters", List.of(OTHER), 0));
    step(new RaftInput.LogDurable(2, TERM));
    step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM, 2)));
    effects.clear();

    step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM, 3)));

    assertTrue(effects.contains(new RaftEffect.Reconfigured("voters", Refusal.NONE)));
    assertEquals(
        new RaftMessage.Append(TERM, 2, TERM, 3, List.of(raft.entry(3))), sentTo(THIRD).getFirst());
  }

  @Test
  void noticesDoNotCountAgainstTheInFlightWindow() {
    lead();
    step(new RaftInput.Received(THIRD, new RaftMessage.Appended(TERM, 1)));

    for (int sent = 0; sent < RaftConfig.DEFAULT.flightMessagesMax(); sent++) {
      long index = 2L + sent;
      effects.clear();
      step(new RaftInput.Propose(List.of(new RaftInput.Proposal("write", new byte[1]))));
      assertEquals(
          List.of(
              new RaftMessage.Append(TERM, index - 1, TERM, index - 1, List.of(raft.entry(index)))),
          sentTo(THIRD));
      step(new RaftInput.LogDurable(index, TERM));
      step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM, index)));
      step(new RaftInput.TimerFired(RaftTimer.NOTICE));
    }
  }

  @Test
  void anAppendThatCarriesTheCommitCancelsTheTimerWithoutPostponingIt() {
    lead();
    nowNanos = NOTICE_NANOS / 2;

    step(new RaftInput.Propose(List.of(new RaftInput.Proposal("write", new byte[1]))));
    assertTrue(effects.contains(new RaftEffect.CancelTimer(RaftTimer.NOTICE)));

    effects.clear();
    step(new RaftInput.LogDurable(2, TERM));
    step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM, 2)));
    assertTrue(effects.contains(new RaftEffect.SetTimer(RaftTimer.NOTICE, NOTICE_NANOS)));
  }

  @Test
  void anOlderReleasesReplyToANoticeConfirmsNoRead() {
    lead();
    step(new RaftInput.Read("read"));
    effects.clear();

    step(
        new RaftInput.Received(
            OTHER, new RaftMessage.HeartbeatAnswered(TERM, 0, Abilities.UNKNOWN)));

    assertEquals(List.of(), effects);
  }

  @Test
  void aFollowersReadRepeatsTheCommitAfterItsStreamBroke() {
    lead();
    step(new RaftInput.Received(OTHER, new RaftMessage.AskIndex(TERM, 7)));
    step(new RaftInput.Disconnected(OTHER));
    effects.clear();

    step(
        new RaftInput.Received(
            THIRD, new RaftMessage.HeartbeatAnswered(TERM, 2, Abilities.UNKNOWN)));

    assertEquals(
        List.of(new RaftMessage.Heartbeat(TERM, 1, 0), new RaftMessage.IndexIs(TERM, 7, 1)),
        sentTo(OTHER));
  }

  @Test
  void aFollowerRepliesOnlyToANoticeOfAStaleTerm() {
    long term = DrivenRaft.TERM;
    DrivenRaft follower = new DrivenRaft().follow(DrivenRaft.entry(1, term));

    follower.receive(OTHER, new RaftMessage.Heartbeat(term, 1, 0));
    assertEquals(List.of(), follower.sentTo(OTHER));
    follower.receive(THIRD, new RaftMessage.Heartbeat(term - 1, 1, 0));
    assertEquals(
        List.of(new RaftMessage.HeartbeatAnswered(term, 0, Abilities.UNKNOWN)),
        follower.sentTo(THIRD));
  }

  private List<RaftMessage> sentTo(NodeId node) {
    List<RaftMessage> sent = new ArrayList<>();
    for (RaftEffect effect : effects) {
      if (effect instanceof RaftEffect.Send(NodeId to, RaftMessage message) && to.equals(node)) {
        sent.add(message);
      }
    }
    return sent;
  }

  private void lead() {
    Configuration voters = Configuration.of(List.of(SELF, OTHER, THIRD));
    step(new RaftInput.Start(Ballot.NONE, new Boundary(0, 0, voters), List.of(), 0, false, null));
    step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    step(new RaftInput.Received(OTHER, new RaftMessage.PreVoted(TERM, true)));
    step(new RaftInput.BallotSaved(new Ballot(TERM, SELF)));
    step(new RaftInput.Received(OTHER, new RaftMessage.Voted(TERM, true)));
    step(new RaftInput.LogDurable(1, TERM));
    step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM, 1)));
  }

  private void step(RaftInput input) {
    raft.step(nowNanos, input, effects::add);
  }
}
