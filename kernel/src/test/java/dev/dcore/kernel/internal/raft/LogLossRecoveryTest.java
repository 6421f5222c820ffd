package dev.dcore.kernel.internal.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Tests the recovery of a voter that has lost the tail of its log, which may have held entries
/// that it acknowledged.
final class LogLossRecoveryTest {
  private static final NodeId SELF = new NodeId(1, 1);
  private static final NodeId OTHER = new NodeId(1, 2);
  private static final NodeId THIRD = new NodeId(1, 3);
  private static final Configuration VOTERS = Configuration.of(List.of(SELF, OTHER, THIRD));
  private static final long TERM = 4;

  private final List<RaftEffect> effects = new ArrayList<>();
  private long nowNanos;
  private Raft raft =
      new Raft(
          SELF,
          Abilities.UNKNOWN,
          RaftConfig.DEFAULT,
          Choices.seeded(1, "n1"),
          _ -> Metadata.EMPTY);

  @Test
  void grantsNoVoteWhileTheFloorIsUnknown() {
    start(VOTERS, true);

    step(new RaftInput.Received(OTHER, new RaftMessage.RequestVote(TERM + 1, 9, TERM, false)));

    assertEquals(List.of(new RaftMessage.Voted(TERM + 1, false)), sent(OTHER));
  }

  @Test
  void queriesTheVotersInsteadOfCampaigning() {
    start(VOTERS, true);

    RaftMessage.AskTail asked = ask();

    assertEquals(TERM, asked.acknowledgedTerm());
    assertEquals(2, asked.lastIndex());
    assertFalse(effects.stream().anyMatch(RaftEffect.SaveBallot.class::isInstance));
  }

  @Test
  void recoversOnReachingTheLeadersLogEnd() {
    start(VOTERS, true);
    step(new RaftInput.Received(OTHER, new RaftMessage.Heartbeat(TERM, 0, 1)));
    long round = asked(OTHER).round();

    step(new RaftInput.Received(OTHER, tailIs(TERM, round, true, 4, TERM, false)));
    assertFalse(raft.whole());
    Entry third = new Entry(3, TERM, Entry.Kind.NOOP, new byte[0]);
    Entry fourth = new Entry(4, TERM, Entry.Kind.NOOP, new byte[0]);
    step(
        new RaftInput.Received(
            OTHER, new RaftMessage.Append(TERM, 2, TERM, 0, List.of(third, fourth))));
    step(new RaftInput.LogDurable(3, TERM));
    assertFalse(raft.whole());
    step(new RaftInput.LogDurable(4, TERM));

    assertTrue(raft.whole());
    assertTrue(effects.contains(new RaftEffect.Whole("")));
  }

  /// The leader's reply to the earlier query no longer counts.
  @Test
  void asksALeaderAgainThatComesBackInTheSameTerm() {
    start(VOTERS, true);
    step(new RaftInput.Received(OTHER, new RaftMessage.Heartbeat(TERM, 0, 1)));
    step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    effects.clear();

    step(new RaftInput.Received(OTHER, new RaftMessage.Heartbeat(TERM, 0, 2)));
    step(new RaftInput.Received(OTHER, tailIs(TERM, asked(OTHER).round(), true, 2, TERM, false)));

    assertTrue(raft.whole());
  }

  /// The leader may believe that this node still has the lost entries.
  @Test
  void ignoresTheCommitIndexInHeartbeats() {
    start(VOTERS, true);

    step(new RaftInput.Received(OTHER, new RaftMessage.Heartbeat(TERM, 2, 1)));

    assertEquals(0, raft.status().commit());
  }

  @Test
  void recoversWhenEnoughIntactVotersHaveNoLongerLog() {
    start(VOTERS, true);
    long round = ask().round();

    step(new RaftInput.Received(OTHER, tailIs(TERM + 1, round, false, 2, TERM, false)));
    assertFalse(raft.whole());
    step(new RaftInput.Received(THIRD, tailIs(TERM + 1, round, false, 1, TERM, false)));

    assertTrue(raft.whole());
    assertTrue(effects.contains(new RaftEffect.Whole("")));
  }

  /// No node can tell whether the lost entries were ever acknowledged, and the cluster must make
  /// progress.
  @Test
  void recoversWithAWarningWhenAllVotersHaveAnswered() {
    start(VOTERS, true);
    long round = ask().round();

    step(new RaftInput.Received(OTHER, tailIs(TERM + 1, round, false, 2, TERM, true)));
    assertFalse(raft.whole());
    step(new RaftInput.Received(THIRD, tailIs(TERM + 1, round, false, 1, TERM, true)));

    assertTrue(raft.whole());
    assertTrue(
        effects.stream()
            .anyMatch(
                each ->
                    each instanceof RaftEffect.Whole(String remark)
                        && remark.startsWith("the logs of 3 of 3 voters")));
  }

  /// The longest log may hold entries that this node acknowledged and then lost.
  @Test
  void votesOnlyForTheNodeWithTheFurthestLog() {
    start(VOTERS, true);
    long round = ask().round();
    step(new RaftInput.Received(OTHER, tailIs(TERM + 1, round, false, 7, TERM, false)));
    step(new RaftInput.Received(THIRD, tailIs(TERM + 1, round, false, 2, TERM, false)));
    assertFalse(raft.whole());

    step(new RaftInput.Received(THIRD, new RaftMessage.RequestVote(TERM + 2, 6, TERM, false)));
    step(new RaftInput.Received(OTHER, new RaftMessage.RequestVote(TERM + 3, 7, TERM, false)));

    assertEquals(new RaftMessage.Voted(TERM + 2, false), sent(THIRD).getLast());
    assertEquals(new RaftMessage.Voted(TERM + 3, true), sent(OTHER).getLast());
  }

  /// The damaged log ended at entry 7, so nothing after that entry was lost.
  @Test
  void votesForALogThatReachesTheEndOfItsDamagedOne() {
    startAfterDamage(List.of());

    step(new RaftInput.Received(THIRD, new RaftMessage.RequestVote(TERM + 1, 6, TERM, false)));
    step(new RaftInput.Received(OTHER, new RaftMessage.RequestVote(TERM + 2, 7, TERM, false)));
    step(new RaftInput.Received(THIRD, new RaftMessage.AskTail(TERM, TERM, 77, 1, false)));

    assertEquals(new RaftMessage.Voted(TERM + 1, false), sent(THIRD).getFirst());
    assertEquals(new RaftMessage.Voted(TERM + 2, true), sent(OTHER).getLast());
    assertEquals(
        new RaftMessage.TailIs(TERM + 2, 77, false, 7, TERM, false, VOTERS, 2),
        tails(THIRD).getLast());
  }

  @Test
  void recoversWhenAllEntriesAfterTheCheckpointAreSalvaged() {
    startAfterDamage(
        LongStream.rangeClosed(3, 7)
            .mapToObj(index -> new Entry(index, TERM, Entry.Kind.NOOP, new byte[0]))
            .toList());
    step(new RaftInput.LogDurable(6, TERM));
    assertFalse(raft.whole());

    step(new RaftInput.LogDurable(7, TERM));

    assertTrue(raft.whole());
  }

  private void startAfterDamage(List<Entry> intact) {
    step(
        new RaftInput.Start(
            new Ballot(TERM, NodeId.NONE),
            new Boundary(2, TERM, VOTERS),
            List.of(),
            2,
            true,
            new RaftInput.SetAside(new LogEnd(TERM, 7), intact)));
  }

  /// A reply proves nothing if its sender has not yet moved to a higher term, or if it answers a
  /// query from an earlier boot.
  @Test
  void countsNoAnswerThatPromisesNothing() {
    start(VOTERS, true);
    long round = ask().round();

    step(new RaftInput.Received(OTHER, tailIs(TERM, round, false, 2, TERM, false)));
    step(new RaftInput.Received(OTHER, tailIs(TERM + 1, round - 1, false, 2, TERM, false)));
    step(new RaftInput.Received(THIRD, tailIs(TERM + 1, round, false, 2, TERM, false)));

    assertFalse(raft.whole());
  }

  /// This node's configuration may be stale, because the lost entries may have changed it.
  @Test
  void needsEnoughAnswersInEveryReportedConfiguration() {
    start(VOTERS, true);
    long round = ask().round();
    NodeId fourth = new NodeId(1, 4);
    NodeId fifth = new NodeId(1, 5);
    Configuration later = Configuration.of(List.of(SELF, OTHER, THIRD, fourth, fifth));

    step(
        new RaftInput.Received(
            OTHER, new RaftMessage.TailIs(TERM + 1, round, false, 2, TERM, false, later, 0)));
    step(new RaftInput.Received(THIRD, tailIs(TERM + 1, round, false, 2, TERM, false)));
    assertFalse(raft.whole());
    assertEquals(round, asked(fourth).round());
    step(
        new RaftInput.Received(
            fourth, new RaftMessage.TailIs(TERM + 1, round, false, 2, TERM, false, later, 0)));

    assertTrue(raft.whole());
  }

  @Test
  void aSoleVoterRecoversAtOnce() {
    start(Configuration.of(List.of(SELF)), true);

    step(new RaftInput.TimerFired(RaftTimer.ELECTION));

    assertTrue(raft.whole());
    assertTrue(effects.stream().anyMatch(RaftEffect.SaveBallot.class::isInstance));
  }

  /// This keeps entries acknowledged in an earlier term from being committed without the recovering
  /// node's knowledge.
  @Test
  void aQueriedNodeMovesPastTheAskersTerm() {
    start(VOTERS, false);

    step(new RaftInput.Received(OTHER, new RaftMessage.AskTail(TERM, TERM, 77, 1, false)));

    assertEquals(
        List.of(new RaftMessage.TailIs(TERM + 1, 77, false, 2, TERM, false, VOTERS, 0)),
        sent(OTHER));
    step(new RaftInput.Received(THIRD, new RaftMessage.Append(TERM, 2, TERM, 0, List.of())));
    assertEquals(List.of(new RaftMessage.Refused(TERM + 1, 2, 2, TERM)), sent(THIRD));
  }

  /// Otherwise the recovering voters would wait forever for entries that only this node has.
  @Test
  void aFormerVoterCampaignsWhenItIsQueried() {
    start(Configuration.of(List.of(OTHER, THIRD)), false);
    step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    assertFalse(sent(OTHER).stream().anyMatch(RaftMessage.PreVote.class::isInstance));

    step(new RaftInput.Received(OTHER, new RaftMessage.AskTail(TERM, TERM, 77, 1, false)));
    step(new RaftInput.BallotSaved(new Ballot(TERM + 1, NodeId.NONE)));
    step(new RaftInput.TimerFired(RaftTimer.ELECTION));

    assertTrue(sent(OTHER).stream().anyMatch(RaftMessage.PreVote.class::isInstance));
  }

  /// Entries that a follower acknowledged and then lost do not count toward a commit, and are
  /// resent.
  @Test
  void leaderCountsAFollowerAgainOnceItHasCaughtUp() {
    start(VOTERS, false);
    step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    step(new RaftInput.Received(OTHER, new RaftMessage.PreVoted(TERM + 1, true)));
    step(new RaftInput.BallotSaved(new Ballot(TERM + 1, SELF)));
    step(new RaftInput.Received(OTHER, new RaftMessage.Voted(TERM + 1, true)));
    step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM + 1, 3)));
    assertEquals(0, raft.status().commit());

    step(new RaftInput.Received(OTHER, new RaftMessage.AskTail(TERM + 1, TERM + 1, 5, 1, false)));
    assertEquals(3, ((RaftMessage.TailIs) tails(OTHER).getLast()).lastIndex());
    step(new RaftInput.LogDurable(3, TERM + 1));
    step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM + 1, 1)));
    assertEquals(0, raft.status().commit());
    step(new RaftInput.Received(OTHER, new RaftMessage.Appended(TERM + 1, 3)));

    assertEquals(3, raft.status().commit());
  }

  private void start(Configuration voters, boolean cut) {
    raft =
        new Raft(
            SELF,
            Abilities.UNKNOWN,
            RaftConfig.DEFAULT,
            Choices.seeded(1, "n1"),
            _ -> Metadata.EMPTY);
    List<Entry> entries =
        List.of(
            new Entry(1, TERM, Entry.Kind.NOOP, new byte[0]),
            new Entry(2, TERM, Entry.Kind.NOOP, new byte[0]));
    step(
        new RaftInput.Start(
            new Ballot(TERM, NodeId.NONE), new Boundary(0, 0, voters), entries, 0, cut, null));
  }

  /// An older entry proves nothing, because this node may have helped to commit it.
  @Test
  void votesWithoutItsBallotOnceANewEntryIsAgreedOnWithoutIt() {
    step(new RaftInput.Start(Ballot.LOST, new Boundary(0, 0, VOTERS), List.of(), 0, true, null));
    step(new RaftInput.Received(OTHER, new RaftMessage.Heartbeat(TERM, 0, 1)));
    long round = asked(OTHER).round();
    assertTrue(sent(OTHER).stream().noneMatch(RaftMessage.HeartbeatAnswered.class::isInstance));

    step(new RaftInput.Received(OTHER, tailIs(round, 5)));
    assertFalse(effects.contains(new RaftEffect.SaveBallot(new Ballot(TERM, SELF))));
    step(new RaftInput.Received(OTHER, tailIs(round, 6)));

    assertTrue(effects.contains(new RaftEffect.SaveBallot(new Ballot(TERM, SELF))));
  }

  /// Such a voter does not answer heartbeats, and it can collect the terms of all other voters only
  /// while there is no leader.
  @Test
  void leaderThatNeedsAVoterWithoutItsBallotStepsDown() {
    start(Configuration.of(List.of(SELF, OTHER)), false);
    step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    step(new RaftInput.Received(OTHER, new RaftMessage.PreVoted(TERM + 1, true)));
    step(new RaftInput.BallotSaved(new Ballot(TERM + 1, SELF)));
    step(new RaftInput.Received(OTHER, new RaftMessage.Voted(TERM + 1, true)));
    assertTrue(raft.leads());

    nowNanos = RaftConfig.DEFAULT.electionNanos();
    step(new RaftInput.Received(OTHER, new RaftMessage.AskTail(TERM + 1, TERM, 5, 1, true)));
    step(new RaftInput.TimerFired(RaftTimer.HEARTBEAT));

    assertFalse(raft.leads());
  }

  /// Returns the reply of a leader whose log ends at `commit`, which is initially 5.
  private static RaftMessage.TailIs tailIs(long round, long commit) {
    return new RaftMessage.TailIs(TERM, round, true, commit, TERM, false, VOTERS, commit);
  }

  private RaftMessage.AskTail ask() {
    step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    return asked(OTHER);
  }

  private RaftMessage.AskTail asked(NodeId whom) {
    return sent(whom).stream()
        .filter(RaftMessage.AskTail.class::isInstance)
        .map(RaftMessage.AskTail.class::cast)
        .toList()
        .getLast();
  }

  private static RaftMessage.TailIs tailIs(
      long term, long round, boolean leads, long lastIndex, long lastTerm, boolean cut) {
    return new RaftMessage.TailIs(term, round, leads, lastIndex, lastTerm, cut, VOTERS, 0);
  }

  private List<RaftMessage> tails(NodeId to) {
    return sent(to).stream().filter(RaftMessage.TailIs.class::isInstance).toList();
  }

  private void step(RaftInput input) {
    raft.step(nowNanos, input, effects::add);
  }

  private List<RaftMessage> sent(NodeId to) {
    List<RaftMessage> sent = new ArrayList<>();
    for (RaftEffect effect : effects) {
      if (effect instanceof RaftEffect.Send(NodeId whom, RaftMessage message) && whom.equals(to)) {
        sent.add(message);
      }
    }
    return sent;
  }
}
