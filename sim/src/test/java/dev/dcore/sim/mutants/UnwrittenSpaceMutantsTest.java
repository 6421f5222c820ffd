package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.persistence.log.UnwrittenSpaceRun;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The torn-write rule needs unwritten space to read as zeros. Other content loses no record, so
/// only the rule itself finds it.
@Tag("slow")
@Tag("soak")
final class UnwrittenSpaceMutantsTest {
  private static final Mutant STALE =
      new Mutant(
          "unwritten-space-has-stale-data",
          "kernel/src/main/java/dev/dcore/kernel/persistence/log/SegmentPreallocator.java",
          "submit(new DiskOperation.Allocate(file(), reserved));",
          "submit(new DiskOperation.Write(file(), 0,"
              + " ByteBuffer.wrap(\"x\".repeat((int) reserved).getBytes())));",
          60);

  @Test
  void staleDataBreaksTheTornWriteRule() {
    Zoo.Killed killed = Zoo.kill(STALE, UnwrittenSpaceRun.class);

    assertTrue(killed.violation().contains("a torn write counts as damage"), killed::toString);
  }

  @Test
  void itsSeedPassesWithoutIt() {
    Zoo.passes(List.of(STALE), UnwrittenSpaceRun.class);
  }
}
