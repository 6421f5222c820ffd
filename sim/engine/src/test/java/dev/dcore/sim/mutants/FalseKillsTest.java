package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/// A failure that the mutation did not cause is no kill.
final class FalseKillsTest {
  private static final Mutant HARMLESS =
      new Mutant(
          "harmless",
          "sim/engine/src/test/java/dev/dcore/sim/mutants/Mutant.java",
          "/// A deliberate bug in the code under test.",
          "",
          1);

  /// Fails in the same way with and without a mutant.
  public static final class Broken implements LongFunction<List<String>> {
    @Override
    public List<String> apply(long seed) {
      return List.of(seed == 1 ? "n1 threw java.lang.OutOfMemoryError" : "a write was lost");
    }
  }

  @Test
  void aSeedThatAlsoFailsWithoutTheMutantIsReported() {
    assertFails(2, "seed 2 also fails without harmless");
  }

  @Test
  void runningOutOfMemoryIsReported() {
    assertFails(1, "OutOfMemoryError");
  }

  private static void assertFails(long seed, String text) {
    String message =
        assertThrows(AssertionError.class, () -> Zoo.hunt(HARMLESS, Broken.class, List.of(seed)))
            .getMessage();
    assertTrue(message.contains(text), message);
  }
}
