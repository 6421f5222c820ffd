package dev.dcore.kernel.internal.raft;

import static dev.dcore.kernel.internal.raft.DrivenRaft.OTHER;
import static dev.dcore.kernel.internal.raft.DrivenRaft.SELF;
import static dev.dcore.kernel.internal.raft.DrivenRaft.TERM;
import static dev.dcore.kernel.internal.raft.DrivenRaft.VOTERS;
import static dev.dcore.kernel.internal.raft.DrivenRaft.entry;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Checks that a replica halts before its term, commit index or applied index becomes invalid.
final class AssertionsTest {
  /// A follower with three entries, of which two are applied.
  private final RaftState replica =
      new RaftState(SELF, Abilities.UNKNOWN, RaftConfig.DEFAULT, Choices.seeded(1, "n1"));

  AssertionsTest() {
    List<Entry> log = List.of(entry(1, 1), entry(2, 1), entry(3, TERM));
    Ballot ballot = new Ballot(TERM, NodeId.NONE);
    replica.beginStep(0, _ -> {});
    replica.start(new RaftInput.Start(ballot, new Boundary(0, 0, VOTERS), log, 2, false, null));
  }

  @Test
  void nothingBelongsToAnImpossibleTerm() {
    stops("a leader from an earlier term", () -> replica.becomeFollower(TERM - 1, OTHER));
    stops("the entry's term is above", () -> replica.append(entry(4, TERM + 1)));
    stops(
        "the snapshot's term is above",
        () -> replica.onSnapshotInstalled(new Boundary(9, TERM + 1, VOTERS)));
  }

  @Test
  void onlyACandidateOfANewTermLeads() {
    replica.become(Role.CANDIDATE, NodeId.NONE);
    stops("a new leader must be a candidate", () -> replica.become(Role.LEADER, SELF));

    replica.becomeFollower(TERM + 1, NodeId.NONE);
    stops("a new leader must be a candidate", () -> replica.become(Role.LEADER, SELF));
  }

  @Test
  void aStepCannotEndWithACandidateThatVotedForAnother() {
    replica.checkInvariants();
    replica.setTermAndVote(TERM, OTHER);
    replica.become(Role.CANDIDATE, NodeId.NONE);

    stops("must have voted for itself", replica::checkInvariants);
  }

  @Test
  void aFollowerTakesNoStepOfALeader() {
    stops("only the leader", replica::checkLeads);
  }

  @Test
  void aNodeVotesOnceInATerm() {
    replica.setTermAndVote(TERM, OTHER);

    stops("vote twice in a term", () -> replica.setTermAndVote(TERM, SELF));
  }

  @Test
  void aLeaderKeepsItsLog() {
    replica.setTermAndVote(TERM + 1, SELF);
    replica.become(Role.CANDIDATE, NodeId.NONE);
    replica.become(Role.LEADER, SELF);

    stops("a leader must not truncate", () -> replica.truncateFrom(3));
  }

  @Test
  void theCommitIndexStaysInTheLogAndNeverFalls() {
    stops("cannot commit beyond the end", () -> replica.commitTo(4));
    stops("cannot truncate committed", () -> replica.truncateFrom(2));
    stops("before the commit", () -> replica.onSnapshotInstalled(new Boundary(1, 1, VOTERS)));
  }

  @Test
  void theAppliedPositionFollowsTheCommitIndex() {
    Raft raft = new DrivenRaft().lead().raft;
    stops("an uncommitted entry was applied", () -> raft.carriedOut(2));

    raft.carriedOut(1);
    stops("must not decrease", () -> raft.carriedOut(0));
  }

  private static void stops(String reason, Executable step) {
    String message = assertThrows(Invariant.Violation.class, step).getMessage();
    assertTrue(message.contains(reason), message);
  }
}
