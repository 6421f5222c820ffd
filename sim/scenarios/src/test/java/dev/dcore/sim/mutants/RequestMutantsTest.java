package dev.dcore.sim.mutants;

import dev.dcore.sim.letters.RequestsRun;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutants of request batching. A run with bursts must detect each one.
@Tag("slow")
@Tag("soak")
class RequestMutantsTest {
  private static final String LETTERS =
      "kernel/src/main/java/dev/dcore/kernel/internal/protocols/rpc/";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "answer-to-an-earlier-start-matches-a-batch",
              LETTERS + "Requester.java",
              "long id = lastBatch == 0 ? host.choices().choice(\"first-batch\").bits() :"
                  + " lastBatch + 1;",
              "long id = lastBatch + 1;",
              119),
          new Mutant(
              "request-takes-the-timeout-of-its-batch",
              LETTERS + "Requester.java",
              "if (before != null && !before.canAdd(letter)) {",
              "if (false) {",
              1),
          new Mutant(
              "first-answer-ends-the-batch",
              LETTERS + "Responder.java",
              "if (call.answered.cardinality() < call.size) {",
              "if (false) {",
              1),
          new Mutant(
              "message-overtakes-gathered-requests",
              LETTERS + "Messenger.java",
              "requester.flush(); // Else the message could overtake earlier requests.",
              "",
              1));

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, RequestsRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}
