package dev.dcore.sim.mutants;

import dev.dcore.sim.founding.SeparateRestores;
import java.util.List;

/// Mutants of the agreement on a restored store's era. [SeparateRestores] must detect each one.
final class RestoreMutantsTest extends ScenarioMutantsTest {
  private static final String KERNEL =
      "kernel/src/main/java/dev/dcore/kernel/internal/replica/bootstrap/";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "begins-an-era-by-its-own-clock",
              KERNEL + "Founding.java",
              "eraCallbacks.forEach(each -> each.accept(saved.era()));",
              "eraCallbacks.forEach(each -> each.accept(new Era(saved.era().backup(),"
                  + " restoring.offer().earliest().position(), saved.era().term(),"
                  + " saved.era().voters())));",
              8),
          new Mutant(
              "ignores-the-floors-of-other-machines",
              KERNEL + "RestoreRules.java",
              "position = Math.max(position, offer.earliest().position());\n"
                  + "return staged.allows(era) && era.voters().contains(self);",
              "position = offer().earliest().position();\nreturn true;",
              2));

  RestoreMutantsTest() {
    super(MUTANTS, SeparateRestores.class);
  }
}
