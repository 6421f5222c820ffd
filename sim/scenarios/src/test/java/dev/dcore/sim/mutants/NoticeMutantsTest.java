package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.consensus.NoticeRun;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Commit notices are prompt and cheap.
@Tag("slow")
@Tag("soak")
class NoticeMutantsTest {
  private static final String RAFT = "kernel/src/main/java/dev/dcore/kernel/internal/raft/";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "notice-is-answered",
              RAFT + "Follower.java",
              "if (!current || message.round() != RaftMessage.Heartbeat.NOTICE) {",
              "if (true) {",
              1),
          new Mutant(
              "notice-timer-stays-cancelled",
              RAFT + "Replication.java",
              "replica.emit(new RaftEffect.CancelTimer(RaftTimer.NOTICE));",
              "replica.emit(new RaftEffect.CancelTimer(RaftTimer.NOTICE)); noticeArmed = true;",
              1));

  @Test
  void followersApplyPromptlyAtTheCostOfFewFrames() {
    assertEquals(List.of(), new NoticeRun().apply(1));
  }

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, NoticeRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}
