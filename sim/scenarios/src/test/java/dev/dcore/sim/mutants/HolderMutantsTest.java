package dev.dcore.sim.mutants;

import dev.dcore.sim.program.LockedAppends;
import java.util.List;

/// Mutants that let a former holder write. [LockedAppends] must detect each one.
final class HolderMutantsTest extends ScenarioMutantsTest {
  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "trusts-the-holders-own-clock",
              "io/src/main/java/dev/dcore/io/coordinators/Holders.java",
              "return commands.apply(fence);",
              "return commands.apply(Fence.NONE);",
              2));

  HolderMutantsTest() {
    super(MUTANTS, LockedAppends.class);
  }
}
