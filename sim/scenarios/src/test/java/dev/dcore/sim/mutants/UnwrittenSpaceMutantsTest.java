package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.persistence.log.UnwrittenSpaceRun;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The torn-write rule requires unwritten space to read as zeros. Stale data there loses no record,
/// so only a check of the rule itself detects this mutant.
@Tag("slow")
@Tag("soak")
final class UnwrittenSpaceMutantsTest {
  private static final Mutant STALE =
      new Mutant(
          "unwritten-space-has-stale-data",
          "kernel/src/main/java/dev/dcore/kernel/internal/storage/log/SegmentPreallocator.java",
          "submit(new DiskOperation.Allocate(file(), reserved));",
          "submit(new DiskOperation.Write(file(), 0,"
              + " ByteBuffer.wrap(\"x\".repeat((int) reserved).getBytes())));",
          60);

  static List<Mutant> tried() {
    return Zoo.tried(List.of(STALE));
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void staleDataBreaksTheTornWriteRule(Mutant mutant) {
    Zoo.Killed killed = Zoo.kill(mutant, UnwrittenSpaceRun.class);

    assertTrue(killed.violation().contains("the log does not open: Corrupt"), killed::toString);
  }

  @Test
  void itsSeedPassesWithoutIt() {
    Zoo.passes(List.of(STALE), UnwrittenSpaceRun.class);
  }

  @Test
  void hasItsLineInTheCode() {
    assertNotEquals("", MutantCompiler.mutatedSource(STALE));
  }
}
