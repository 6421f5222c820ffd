package dev.dcore.kernel.internal.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests how a follower reacts to an active or silent leader, and to its own shutdown.
final class FollowerTest {
  private static final NodeId SELF = new NodeId(1, 1);
  private static final NodeId LEADER = new NodeId(1, 2);
  private static final NodeId THIRD = new NodeId(1, 3);
  private static final RaftConfig CONFIG = RaftConfig.DEFAULT;
  private static final long TERM = 4;

  private final List<RaftEffect> effects = new ArrayList<>();
  private final Raft raft =
      new Raft(SELF, Abilities.UNKNOWN, CONFIG, Choices.seeded(1, "n1"), _ -> Metadata.EMPTY);

  /// A report that the leader's process has restarted may be stale.
  @Test
  void reportThatAnActiveLeaderIsGoneIsIgnored() {
    follow(0);
    effects.clear();

    step(1, new RaftInput.Gone(LEADER));
    assertEquals(List.of(), effects);

    step(2 * CONFIG.heartbeatNanos(), new RaftInput.Gone(LEADER));
    assertTrue(effects.stream().anyMatch(RaftEffect.SetTimer.class::isInstance));
  }

  /// Uncommitted entries alone never make it wait, because only further appends may commit them.
  @Test
  void appendsWaitWhileTooManyCommittedEntriesAreUnapplied() {
    RaftConfig small = new RaftConfig(4, 1, 1, 16, 1, 1, 1);
    DrivenRaft node =
        new DrivenRaft(small, Choices.seeded(1, "n1")).follow(DrivenRaft.entry(1, TERM));
    node.receive(
        LEADER, new RaftMessage.Append(TERM, 1, TERM, 2, List.of(DrivenRaft.entry(2, TERM))));
    RaftMessage next = new RaftMessage.Append(TERM, 2, TERM, 2, List.of(DrivenRaft.entry(3, TERM)));

    node.receive(LEADER, next);
    assertEquals(2, node.raft.lastIndex());

    node.raft.carriedOut(2);
    node.receive(LEADER, next);
    assertEquals(3, node.raft.lastIndex());
  }

  /// The read must time out even if no further read arrives.
  @Test
  void readThatTheLeaderDoesNotAnswerFails() {
    follow(0);
    step(0, new RaftInput.Read(7));
    long due =
        effects.stream()
            .filter(RaftEffect.SetTimer.class::isInstance)
            .map(RaftEffect.SetTimer.class::cast)
            .filter(each -> each.timer() == RaftTimer.READS)
            .toList()
            .getLast()
            .deadlineNanos();
    effects.clear();

    step(due, new RaftInput.TimerFired(RaftTimer.READS));

    assertEquals(
        List.of(new RaftEffect.ReadFailed(7, "the leader does not answer", LEADER)), effects);
  }

  @Test
  void followerThatStopsAnswersOpenReads() {
    follow(0);
    step(0, new RaftInput.Read(7));

    step(1, new RaftInput.Stop());

    assertTrue(effects.stream().anyMatch(RaftEffect.ReadFailed.class::isInstance));
  }

  @Test
  void stoppingLeaderAnswersRequestsAndTransfersLeadership() {
    lead();
    step(1, new RaftInput.Reconfigure(9, List.of(SELF, LEADER, new NodeId(1, 9)), 1));

    step(2, new RaftInput.Stop());

    assertFalse(raft.leads());
    assertEquals(
        List.of(ErrorCode.UNAVAILABLE),
        effects.stream()
            .filter(RaftEffect.Reconfigured.class::isInstance)
            .map(each -> ((RaftEffect.Reconfigured) each).refusal().code())
            .toList());
    assertTrue(effects.contains(new RaftEffect.Send(LEADER, new RaftMessage.TimeoutNow(TERM + 1))));
  }

  /// A partially received snapshot takes up memory.
  @Test
  void snapshotIsDroppedWhenTheLogCatchesUp() {
    follow(0);
    Configuration voters = voters();
    step(0, new RaftInput.Received(LEADER, new RaftMessage.Offer(TERM, 1, TERM, voters)));
    step(
        0,
        new RaftInput.Received(
            LEADER,
            new RaftMessage.Chunk(TERM, 1, new byte[0], new byte[] {1}, new byte[] {1}, false)));
    effects.clear();

    Entry first = new Entry(1, TERM, Entry.Kind.NOOP, new byte[0]);
    step(0, new RaftInput.Received(LEADER, new RaftMessage.Append(TERM, 0, 0, 0, List.of(first))));

    assertTrue(effects.contains(new RaftEffect.Unstage()));
  }

  /// Accepting the next offer immediately would transfer all the bytes again.
  @Test
  void oversizedSnapshotIsNotRequestedAgainAtOnce() {
    follow(0);
    Configuration voters = voters();
    step(0, new RaftInput.Received(LEADER, new RaftMessage.Offer(TERM, 1, TERM, voters)));
    step(0, new RaftInput.NotStaged());
    effects.clear();

    step(1, new RaftInput.Received(LEADER, new RaftMessage.Offer(TERM, 2, TERM, voters)));
    assertFalse(asksForAState());

    long later = 5 * CONFIG.electionNanos();
    step(later, new RaftInput.Received(LEADER, new RaftMessage.Offer(TERM, 2, TERM, voters)));
    assertTrue(asksForAState());
  }

  private boolean asksForAState() {
    return effects.stream()
        .anyMatch(
            each ->
                each instanceof RaftEffect.Send(NodeId _, RaftMessage sent)
                    && sent instanceof RaftMessage.AskChunk);
  }

  private static Configuration voters() {
    return Configuration.of(List.of(SELF, LEADER, THIRD));
  }

  private void follow(long now) {
    start();
    step(now, new RaftInput.Received(LEADER, new RaftMessage.Heartbeat(TERM, 0, 1)));
  }

  private void start() {
    Ballot ballot = new Ballot(TERM, NodeId.NONE);
    step(0, new RaftInput.Start(ballot, new Boundary(0, 0, voters()), List.of(), 0, false, null));
  }

  private void lead() {
    start();
    step(0, new RaftInput.TimerFired(RaftTimer.ELECTION));
    step(0, new RaftInput.Received(LEADER, new RaftMessage.PreVoted(TERM + 1, true)));
    step(0, new RaftInput.BallotSaved(new Ballot(TERM + 1, SELF)));
    step(0, new RaftInput.Received(LEADER, new RaftMessage.Voted(TERM + 1, true)));
    step(0, new RaftInput.LogDurable(1, TERM + 1));
    step(0, new RaftInput.Received(LEADER, new RaftMessage.Appended(TERM + 1, 1)));
  }

  private void step(long now, RaftInput input) {
    raft.step(now, input, effects::add);
  }
}
