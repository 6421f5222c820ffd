package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.consensus.BurstRun;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The store's calls and replies of one turn share a frame.
@Tag("slow")
@Tag("soak")
class BatchMutantsTest {
  private static final String OUTBOX =
      "kernel/src/main/java/dev/dcore/kernel/internal/node/CallOutbox.java";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "every-message-counts-as-an-offer-to-read-batches",
              OUTBOX,
              "if (message instanceof ClientMessage.Batch || body.bytes()[body.offset()] == OFFER[0]) {",
              "if (true) {",
              1),
          new Mutant(
              "large-call-overtakes-held-batches",
              OUTBOX,
              "flush(to); // It must not overtake the held messages.",
              ";",
              1),
          new Mutant(
              "batches-outlast-their-turn",
              OUTBOX,
              "while (!held.isEmpty()) {",
              "while (held.size() > 1) {",
              1));

  @Test
  void burstsKeepTheInvariants() {
    assertEquals(List.of(), new BurstRun().apply(1));
  }

  @Test
  void aBurstTakesAFewFrames() {
    int frames = BurstRun.framesOfBurst(1);
    String count = frames + " frames for " + BurstRun.WRITES + " writes";
    System.out.println(count);
    assertTrue(frames >= 2 && frames <= 6, count);
  }

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, BurstRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}
