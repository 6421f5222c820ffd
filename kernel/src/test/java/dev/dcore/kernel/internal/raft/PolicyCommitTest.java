package dev.dcore.kernel.internal.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests a leader whose quorum policy requires two zones, one of which has a single voter.
final class PolicyCommitTest {
  private static final NodeId SELF = new NodeId(1, 1);
  private static final NodeId BESIDE = new NodeId(1, 2);
  private static final NodeId AWAY = new NodeId(1, 3);
  private static final long TERM = 1;

  private static final Configuration VOTERS =
      Configuration.of(List.of(SELF, BESIDE, AWAY)).with(QuorumPolicy.parse("zones=2"));

  private final List<RaftEffect> effects = new ArrayList<>();
  private final Raft raft =
      new Raft(
          SELF,
          Abilities.UNKNOWN,
          RaftConfig.DEFAULT,
          Choices.seeded(1, "n1"),
          id -> Metadata.of(Map.of("zone", id.equals(AWAY) ? "b" : "a")));

  private long index;

  /// Reads need a committed entry from the leader's term.
  @Test
  void theFirstEntryOfATermNeedsOnlyTheMajority() {
    lead();

    assertEquals(1, raft.status().commit());
    step(new RaftInput.Read(7));
    answer(1);
    answer(2);
    assertTrue(effects.contains(new RaftEffect.ReadAt(7, 1)));
  }

  @Test
  void furtherEntriesWaitForTheOtherZone() {
    lead();
    write();
    assertEquals(1, raft.status().commit());

    step(new RaftInput.Received(AWAY, new RaftMessage.Appended(TERM, index)));

    assertEquals(index, raft.status().commit());
  }

  @Test
  void aPolicyThatIsNotMetCanBeTakenAway() {
    lead();
    write();

    step(new RaftInput.SetPolicy("none", QuorumPolicy.NONE, false));
    written();

    assertTrue(effects.contains(new RaftEffect.Reconfigured("none", Refusal.NONE)));
    assertEquals(index, raft.status().commit());
  }

  /// Removing this voter would block all writes.
  @Test
  void theOnlyVoterOfAZoneKeepsItsVote() {
    lead();

    step(new RaftInput.Reconfigure("voters", List.of(SELF, BESIDE), 0));

    RaftEffect.Reconfigured last = (RaftEffect.Reconfigured) effects.getLast();
    assertFalse(last.refusal().isEmpty());
    assertEquals(ErrorCode.FAILED_PRECONDITION, last.refusal().code());
  }

  private void lead() {
    step(new RaftInput.Start(Ballot.NONE, new Boundary(0, 0, VOTERS), List.of(), 0, false, null));
    step(new RaftInput.TimerFired(RaftTimer.ELECTION));
    step(new RaftInput.Received(BESIDE, new RaftMessage.PreVoted(TERM, true)));
    step(new RaftInput.BallotSaved(new Ballot(TERM, SELF)));
    step(new RaftInput.Received(BESIDE, new RaftMessage.Voted(TERM, true)));
    written();
  }

  private void write() {
    step(new RaftInput.Propose(List.of(new RaftInput.Proposal("write", new byte[1]))));
    written();
  }

  /// Makes the last entry durable on a majority of the voters, all in the same zone.
  private void written() {
    index++;
    step(new RaftInput.LogDurable(index, TERM));
    step(new RaftInput.Received(BESIDE, new RaftMessage.Appended(TERM, index)));
  }

  private void answer(long round) {
    step(
        new RaftInput.Received(
            BESIDE,
            new RaftMessage.HeartbeatAnswered(TERM, round, new Abilities(1, 9, List.of()))));
  }

  private void step(RaftInput input) {
    raft.step(0, input, effects::add);
  }
}
