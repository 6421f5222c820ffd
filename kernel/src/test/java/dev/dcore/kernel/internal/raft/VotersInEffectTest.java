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

import dev.dcore.kernel.errors.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests which voters count while a configuration change is neither committed nor abandoned.
final class VotersInEffectTest {
  private static final Configuration JOINT =
      new Configuration(VOTERS.voters(), List.of(SELF, OTHER));

  private final DrivenRaft node = new DrivenRaft();

  @Test
  void truncationUndoesExactlyTheChangesThatItRemoves() {
    Configuration last = Configuration.of(JOINT.incoming());
    node.follow(change(1, JOINT), change(2, last));
    assertEquals(last, node.raft.configuration());

    node.receive(OTHER, new RaftMessage.Append(TERM, 1, 1, 0, List.of(entry(2, TERM))));

    assertEquals(JOINT, node.raft.configuration());
  }

  @Test
  void jointStepEndsOnlyWhenItsOwnEntryIsCommitted() {
    node.lead().step(new RaftInput.Propose(List.of(new RaftInput.Proposal("write", new byte[1]))));
    node.step(new RaftInput.Reconfigure("change", JOINT.incoming(), 0));
    node.step(new RaftInput.LogDurable(3, TERM));

    node.receive(OTHER, new RaftMessage.Appended(TERM, 2));
    assertEquals(JOINT, node.raft.configuration());

    node.receive(OTHER, new RaftMessage.Appended(TERM, 3));
    assertFalse(node.raft.configuration().joint());
  }

  /// The surviving part of a damaged log may list this node as the only voter.
  @Test
  void votersThatWereKeptApartFromALostLogAreAsked() {
    Boundary alone = new Boundary(0, 0, Configuration.of(List.of(SELF)));
    node.raft.recallVoters(VOTERS.voters());

    node.step(new RaftInput.Start(new Ballot(TERM, SELF), alone, List.of(), 0, true, null));

    assertFalse(node.raft.votesAlone());
    assertTrue(node.sentTo(THIRD).getFirst() instanceof RaftMessage.AskTail);
  }

  @Test
  void secondChangeIsRefusedAndTheFirstIsInDoubtWhenItsLeaderIsDeposed() {
    node.lead().step(new RaftInput.Reconfigure("first", JOINT.incoming(), 0));

    node.step(new RaftInput.Reconfigure("second", List.of(SELF), 0));
    assertEquals(ErrorCode.CONFLICT, failure());

    node.receive(OTHER, new RaftMessage.Heartbeat(TERM + 1, 0, 1));
    assertEquals(ErrorCode.INDETERMINATE, failure());
  }

  @Test
  void leaderStepsDownWhenItsRemovalIsCommitted() {
    node.lead().step(new RaftInput.Reconfigure("change", List.of(OTHER), 0));
    node.step(new RaftInput.LogDurable(2, TERM));
    node.receive(OTHER, new RaftMessage.Appended(TERM, 2));
    assertTrue(node.raft.leads());

    node.receive(OTHER, new RaftMessage.Appended(TERM, 3));

    assertFalse(node.raft.leads());
  }

  @Test
  void lossesMatterIfTheyAreAMajorityOfEitherSet() {
    Configuration joint = new Configuration(VOTERS.voters(), List.of(THIRD));

    assertTrue(joint.hasMajorityOfEither(THIRD::equals));
    assertTrue(joint.hasMajorityOfEither(id -> !id.equals(THIRD)));
    assertFalse(joint.hasMajorityOfEither(SELF::equals));
  }

  private ErrorCode failure() {
    return node.effects(RaftEffect.Reconfigured.class).getFirst().refusal().code();
  }

  private static Entry change(long index, Configuration voters) {
    return new Entry(index, 1, Entry.Kind.CONFIGURATION, voters.encode());
  }
}
