package dev.dcore.checks.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.operator.Complaint.Kind;
import dev.dcore.checks.released.Javac;
import dev.dcore.kernel.testing.ProjectRoot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The random operator catches deliberate bugs in the inherited vote, by its general judgements.
@Tag("slow")
@Tag("soak")
class VoteMutantsIT {
  private static final String VOTERS = "internal/replica/voters/NamedVoters.java";
  private static final int SEEDS_MAX = 50;

  @TempDir Path directory;

  @Test
  void anHeirIsReadyBeforeItHasTheVote() throws Exception {
    assertCaught(6, VOTERS, "if (latest.isEmpty() || !mayVote(local))", "if (true)");
  }

  @Test
  void theVoteNeverMoves() throws Exception {
    assertCaught(4, VOTERS, "!changing && hasCaughtUp(raft, heir.id())", "false");
  }

  /// Few random plans leave a temporary member under a voter's name for long enough.
  @Test
  void aTemporaryMemberTakesTheVote() throws Exception {
    Plan plan =
        Plan.parse(
            "voters=3 kind=unmarked seeds=all election=500 grace=3600; check; crash m2; delete m2;"
                + " add m2 temporary 2 seeds-only; wait 45; check");
    try (Stage stage = stage(VOTERS, "it.alive() && mayVote(it)", "it.alive()")) {
      assertEquals(
          Optional.of(Kind.WRONG_VOTERS), stage.rehearse(plan, 1, false).map(Complaint::kind));
    }
  }

  @Test
  void aMemberWithAnotherNameTakesTheVote() throws Exception {
    assertCaught(1, VOTERS, "it.name().equals(voter.name())", "!latest.contains(it.id())");
  }

  @Test
  void theOldIdKeepsItsVote() throws Exception {
    assertCaught(
        4,
        "internal/node/GroupPart.java",
        "ChangeVoters(List.of(add), List.of(remove))",
        "ChangeVoters(List.of(add), List.of())");
  }

  /// @param seed one that has caught the mutant. If it no longer does, the next ones may
  private void assertCaught(long seed, String file, String text, String replacement)
      throws Exception {
    try (Stage stage = stage(file, text, replacement)) {
      Optional<Complaint> complaint = stage.firstComplaint(seed, SEEDS_MAX);
      complaint.ifPresent(IO::println);

      assertTrue(complaint.filter(it -> it.kind() != Kind.FAILURE).isPresent());
    }
  }

  private Stage stage(String file, String text, String replacement) throws Exception {
    Path original =
        ProjectRoot.find().resolve("kernel/src/main/java/dev/dcore/kernel").resolve(file);
    String source = Files.readString(original);
    assertTrue(
        source.contains(text) && source.indexOf(text) == source.lastIndexOf(text),
        file + " must have this text once: " + text);
    Path changed = directory.resolve(original.getFileName());
    Files.writeString(changed, source.replace(text, replacement));
    Javac.compile(List.of(changed), directory, List.of());
    return new Stage(directory);
  }
}
