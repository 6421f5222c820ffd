package dev.dcore.checks.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.dcore.checks.operator.Complaint.Kind;
import dev.dcore.checks.released.Javac;
import dev.dcore.kernel.testing.ProjectRoot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// In three cases the operator follows a step of the manual instead of complaining. Each mutant
/// shows that it still complains if that step does not help, or should not be necessary.
@Tag("slow")
@Tag("soak")
class ExemptionsIT {
  /// A server is lost while another is stopped, and the servers that they replaced could return.
  private static final Plan LOST_SUCCESSOR =
      Plan.parse(
          "expect=3 kind=lasting agents=true seeds=1 zones=false election=2000 grace=600;"
              + " add s7 lasting agent a 7; add s8 lasting agent b 8; add s9 lasting agent c 9;"
              + " check; stop s2; stop s3; stop s1; delete s1 s2 s3; check;"
              + " stop s7; crash s8; delete s8; start s7; check");

  /// The embedded members are junior to the servers, so they keep running during the restore.
  private static final Plan RESTORE_BESIDE_JUNIORS =
      Plan.parse(
          "expect=3 kind=server agents=true seeds=1 zones=false election=500 grace=3600;"
              + " add m4 unmarked embedded a 4; add m5 unmarked embedded b 5;"
              + " add m6 unmarked embedded c 6; wait 60; check; backup; restore; check");

  /// The unmarked successor keeps running, so the next old disk may be deleted at once.
  private static final Plan HURRIED_SUCCESSOR =
      Plan.parse(
          "expect=3 kind=server seeds=3; stop s1; delete s1; add s4 server agent a 4; check;"
              + " stop s2; delete s2; check");

  private static final long SCHEDULE = 135_401_260;

  @TempDir Path directory;

  @Test
  void thisBuildPassesEachPlan() throws Exception {
    try (Stage stage = new Stage(Stage.THIS_BUILD)) {
      assertEquals(List.of(), complaints(stage, LOST_SUCCESSOR));
      assertEquals(List.of(), complaints(stage, RESTORE_BESIDE_JUNIORS));
      assertEquals(List.of(), complaints(stage, HURRIED_SUCCESSOR));
    }
  }

  @Test
  void aSecondDiskIsKeptWhileAnUnmarkedSuccessorIsStopped() {
    Step deletion = Step.parse("delete s2");
    for (boolean stopped : List.of(false, true)) {
      Inventory inventory = new Inventory(HURRIED_SUCCESSOR.layout());
      HURRIED_SUCCESSOR.first(4).steps().forEach(inventory::take);
      inventory.take(Step.parse(stopped ? "stop s4 s2" : "stop s2"));

      assertEquals(stopped, inventory.allowed(deletion).isEmpty());
    }
  }

  @Test
  @Tag("soak-only")
  void aRunningSuccessorThatGetsNoVoteIsCaught() throws Exception {
    try (Stage stage = mutant("voters/Roster.java", "State.STEADY || urgent", "State.STEADY")) {
      assertEquals(List.of(Kind.NO_STORE), complaints(stage, HURRIED_SUCCESSOR));
    }
  }

  @Test
  @Tag("soak-only")
  void aWriteOffThatQuorumsIgnoreIsCaught() throws Exception {
    try (Stage stage =
        mutant("leaderless/Enrolment.java", "if (host.isWrittenOff(id)) {", "if (false) {")) {
      assertEquals(List.of(Kind.NO_QUORUM), complaints(stage, LOST_SUCCESSOR));
    }
  }

  @Test
  @Tag("soak-only")
  void juniorsThatKeepTheOldStoreRunningAreCaught() throws Exception {
    try (Stage stage = mutant("voters/Rule.java", "-> learner.isLasting());", "-> true);")) {
      assertEquals(List.of(Kind.LOST_WRITE), complaints(stage, RESTORE_BESIDE_JUNIORS));
    }
  }

  private static List<Kind> complaints(Stage stage, Plan plan) throws Exception {
    return stage.rehearse(plan, SCHEDULE, false).stream().map(Complaint::kind).toList();
  }

  private Stage mutant(String file, String line, String replacement) throws Exception {
    Path original =
        ProjectRoot.find().resolve("kernel/src/main/java/dev/dcore/kernel").resolve(file);
    String source = Files.readString(original);
    assertNotEquals(-1, source.indexOf(line), file + " no longer has the line");
    Path changed = directory.resolve(original.getFileName());
    Files.writeString(changed, source.replace(line, replacement));
    Javac.compile(List.of(changed), directory, List.of());
    return Stage.ofMutant(directory);
  }
}
