package dev.dcore.sim.mutants;

import java.util.List;

/// Mutants of the order in which a member's writes take effect.
class PipelineMutantsTest extends ScenarioMutantsTest {
  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "lets-new-writes-overtake-those-at-a-lost-leader",
              "kernel/src/main/java/dev/dcore/kernel/internal/store/client/Client.java",
              "sent.add(operation);",
              "",
              4));

  PipelineMutantsTest() {
    super(MUTANTS, PipelinesRun.class);
  }
}
