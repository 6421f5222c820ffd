package dev.dcore.sim.mutants;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Classic bugs in topics. A run with readers must detect each one.
@Tag("slow")
@Tag("soak")
class TopicMutantsTest {
  private static final String STATE =
      "kernel/src/main/java/dev/dcore/kernel/internal/store/topic/TopicState.java";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "late-reader-goes-on-beside-the-next",
              STATE,
              "boolean isSame = before.reader() != 0 && before.reader() == follow.reader();",
              "boolean isSame = follow.reader() != 0;",
              1),
          new Mutant(
              "next-reader-begins-with-new-messages",
              STATE,
              "long next = isSame ? Math.clamp(follow.next(), before.next(), topic.next()) :"
                  + " before.next();",
              "long next = isSame ? Math.clamp(follow.next(), before.next(), topic.next()) :"
                  + " topic.next();",
              1));

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, TopicRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
  }
}
