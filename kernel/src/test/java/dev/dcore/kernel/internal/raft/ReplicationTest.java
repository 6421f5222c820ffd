package dev.dcore.kernel.internal.raft;

import static dev.dcore.kernel.internal.raft.DrivenRaft.OTHER;
import static dev.dcore.kernel.internal.raft.DrivenRaft.TERM;
import static dev.dcore.kernel.internal.raft.DrivenRaft.THIRD;
import static dev.dcore.kernel.internal.raft.DrivenRaft.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests log replication on both the leader and the follower.
final class ReplicationTest {
  private static final long ELECTION_NANOS = RaftConfig.DEFAULT.electionNanos();

  private final DrivenRaft node = new DrivenRaft();

  /// Such an acknowledgement refers to the log that this node had in an earlier term as leader.
  @Test
  void acknowledgementOfAnEarlierTermCommitsNothing() {
    write(node.lead());
    node.step(new RaftInput.LogDurable(2, TERM));

    node.receive(OTHER, new RaftMessage.Appended(TERM - 1, 2));
    assertEquals(1, node.raft.status().commit());

    node.receive(OTHER, new RaftMessage.Appended(TERM, 2));
    assertEquals(2, node.raft.status().commit());
  }

  @Test
  void writesAreRefusedWhileTooManyBytesWaitToBeApplied() {
    int noop = entry(1, TERM).memoryBytes();
    RaftConfig small = new RaftConfig(4, 1, 1 << 10, 16, 1 << 10, noop, 1 << 20);
    DrivenRaft leader = new DrivenRaft(small, Choices.seeded(1, "n1")).lead();

    write(leader);
    assertEquals(1, leader.effects(RaftEffect.NotAccepted.class).size());

    leader.raft.carriedOut(1);
    write(leader);
    assertEquals(2, leader.raft.lastIndex());
    assertEquals(noop + 1, leader.raft.waitingBytes());
  }

  @Test
  void writesAreRefusedWhileTheLeadersDiskLacksTooManyBytes() {
    int noop = entry(1, TERM).memoryBytes();
    RaftConfig small = new RaftConfig(4, 1, 1 << 10, 16, 1 << 10, noop, 1 << 20);
    DrivenRaft leader = new DrivenRaft(small, Choices.seeded(1, "n1")).lead();
    leader.raft.carriedOut(1);
    write(leader);
    leader.receive(OTHER, new RaftMessage.Appended(TERM, 2));
    leader.receive(THIRD, new RaftMessage.Appended(TERM, 2));
    leader.raft.carriedOut(2);

    write(leader);
    assertEquals(1, leader.effects(RaftEffect.NotAccepted.class).size());
    assertEquals(noop + 1, leader.raft.status().backlogBytes());

    leader.step(new RaftInput.LogDurable(2, TERM));
    write(leader);
    assertEquals(3, leader.raft.lastIndex());
  }

  @Test
  void unansweredEntriesAreSentAgainFromTheLastAcknowledgedOne() {
    write(node.lead());
    node.nowNanos = ELECTION_NANOS;
    node.receive(THIRD, new RaftMessage.Appended(TERM, 1));

    node.step(new RaftInput.TimerFired(RaftTimer.HEARTBEAT));
    assertEquals(probe(1), node.sentTo(OTHER).getFirst());

    node.receive(OTHER, new RaftMessage.Appended(TERM, 1));
    assertEquals(
        List.of(new RaftMessage.Append(TERM, 1, TERM, 1, List.of(node.raft.entry(2)))),
        node.sentTo(OTHER));
  }

  @Test
  void aFollowerWithASlowDiskGetsNewEntriesWithoutWaiting() {
    stallOther();
    assertEquals(probe(2), node.sentTo(OTHER).getFirst());

    write(node);

    assertEquals(
        List.of(new RaftMessage.Append(TERM, 2, TERM, 1, List.of(node.raft.entry(3)))),
        node.sentTo(OTHER));
  }

  @Test
  void aFollowerThatAnswersButHasMissedEntriesIsProbed() {
    stallOther();

    node.receive(OTHER, new RaftMessage.Refused(TERM, 2, 1, TERM));

    assertEquals(List.of(probe(1)), node.sentTo(OTHER));
  }

  /// The follower answers heartbeats, but does not acknowledge entry 2.
  private void stallOther() {
    write(node.lead());
    node.nowNanos = ELECTION_NANOS;
    node.receive(OTHER, new RaftMessage.HeartbeatAnswered(TERM, 1, Abilities.UNKNOWN));
    node.step(new RaftInput.TimerFired(RaftTimer.HEARTBEAT));
  }

  @Test
  void manyLearnersGetEverySecondHeartbeat() {
    node.lead();
    for (int i = 0; i < Replication.FULL_RATE_PEERS_MAX; i++) {
      NodeId learner = new NodeId(2, i);
      node.receive(learner, new RaftMessage.Learn(TERM, learner));
      node.receive(learner, new RaftMessage.Appended(TERM, 1));
    }

    for (int tick = 0; tick < 4; tick++) {
      node.step(new RaftInput.TimerFired(RaftTimer.HEARTBEAT));
      assertEquals(1, node.sentTo(OTHER).size());
      assertEquals(tick % 2, node.sentTo(new NodeId(2, 0)).size());
    }
  }

  @Test
  void refusalIsFollowedAtOnceAndOnlyOnce() {
    write(node.lead());
    write(node);
    RaftMessage refusal = new RaftMessage.Refused(TERM, 2, 1, TERM);

    node.receive(OTHER, refusal);
    assertEquals(List.of(probe(1)), node.sentTo(OTHER));

    node.receive(OTHER, refusal);
    assertEquals(List.of(), node.sentTo(OTHER));
  }

  @Test
  void logIsKeptForALaggingFollowerThroughEightCheckpoints() {
    node.lead();
    for (long index = 2; index <= 10; index++) {
      write(node);
      node.step(new RaftInput.LogDurable(index, TERM));
      node.receive(THIRD, new RaftMessage.Appended(TERM, index));
      node.raft.carriedOut(index);

      assertEquals(index < 10 ? 1 : index, node.raft.compactable(index));
    }
  }

  @Test
  void theSmallestReplicaLimitsTheStore() {
    DrivenRaft leader = new DrivenRaft(new Abilities(1, 9, List.of())).lead();

    leader.receive(
        OTHER, new RaftMessage.HeartbeatAnswered(TERM, 1, new Abilities(1, 7, List.of())));

    assertEquals(7, leader.raft.abilitiesOfAll().heldBytesMax());
  }

  @Test
  void followerCommitsOnlyEntriesKnownToMatchTheLeaders() {
    node.follow(entry(1, 1), entry(2, 1));

    node.receive(OTHER, new RaftMessage.Append(TERM, 1, 1, 2, List.of()));

    assertEquals(List.of(new RaftEffect.Committed(1)), node.effects(RaftEffect.Committed.class));
  }

  @Test
  void leadershipIsHandedOverAsSoonAsTheTargetHasCaughtUp() {
    node.lead().step(new RaftInput.Transfer(THIRD));
    assertEquals(List.of(), node.sentTo(THIRD));
    assertFalse(node.raft.transferRefusal(OTHER).isEmpty());

    node.receive(THIRD, new RaftMessage.Appended(TERM, 1));

    assertEquals(List.of(new RaftMessage.TimeoutNow(TERM)), node.sentTo(THIRD));
  }

  @Test
  void followerIntroducesALearnerToItsLeader() {
    NodeId learner = new NodeId(1, 4);

    node.follow().receive(learner, new RaftMessage.Learn(0, learner));

    assertEquals(List.of(new RaftMessage.Learn(TERM, learner)), node.sentTo(OTHER));
  }

  @Test
  void refusalSkipsAllEntriesOfLaterTerms() {
    node.follow(entry(1, 1), entry(2, 3), entry(3, 3));

    node.receive(OTHER, new RaftMessage.Append(TERM, 3, 2, 0, List.of()));

    assertEquals(List.of(new RaftMessage.Refused(TERM, 3, 1, 1)), node.sentTo(OTHER));
  }

  @Test
  void transferThatDoesNotCompleteBlocksWritesForAnElectionTimeout() {
    node.lead().step(new RaftInput.Transfer(THIRD));
    for (long now : List.of(ELECTION_NANOS - 1, ELECTION_NANOS)) {
      node.nowNanos = now;
      node.receive(OTHER, new RaftMessage.Appended(TERM, 1));
      node.step(new RaftInput.TimerFired(RaftTimer.HEARTBEAT));
      write(node);

      assertEquals(now < ELECTION_NANOS ? 1 : 2, node.raft.lastIndex());
    }
  }

  @Test
  void bytesInFlightAreLimited() {
    DrivenRaft leader =
        new DrivenRaft(new RaftConfig(4, 1, 1, 16, 1, 1 << 20, 1 << 20), Choices.seeded(1, "n1"))
            .lead();
    write(leader);
    assertEquals(1, leader.sentTo(OTHER).size());

    write(leader);
    assertEquals(List.of(), leader.sentTo(OTHER));

    leader.receive(OTHER, new RaftMessage.Appended(TERM, 2));
    assertEquals(1, leader.sentTo(OTHER).size());
  }

  @Test
  void commandsAreLimitedToTheVersionOfTheOldestVoter() {
    DrivenRaft leader = new DrivenRaft(new Abilities(3, 9, List.of())).lead();

    leader.receive(
        OTHER, new RaftMessage.HeartbeatAnswered(TERM, 1, new Abilities(3, 9, List.of())));
    leader.receive(
        THIRD, new RaftMessage.HeartbeatAnswered(TERM, 1, new Abilities(2, 9, List.of())));

    assertEquals(2, leader.raft.abilitiesOfAll().version());
  }

  private static RaftMessage probe(long after) {
    return new RaftMessage.Append(TERM, after, TERM, 1, List.of());
  }

  private static void write(DrivenRaft leader) {
    leader.step(new RaftInput.Propose(List.of(new RaftInput.Proposal("write", new byte[1]))));
  }
}
