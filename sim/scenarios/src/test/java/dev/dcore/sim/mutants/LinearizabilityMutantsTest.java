package dev.dcore.sim.mutants;

import java.util.List;

/// A bug on which all replicas agree, so that only the clients' history reveals it.
final class LinearizabilityMutantsTest extends ScenarioMutantsTest {
  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "compare-and-set-ignores-the-value",
              "kernel/src/main/java/dev/dcore/kernel/store/KvCompare.java",
              "case VALUE -> item != null && holds(Arrays.compareUnsigned(item.value(), value));",
              "case VALUE -> item != null;",
              1));

  LinearizabilityMutantsTest() {
    super(MUTANTS, ConsensusRun.Plain.class);
  }
}
