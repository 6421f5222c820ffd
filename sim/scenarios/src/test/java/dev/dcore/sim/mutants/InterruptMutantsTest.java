package dev.dcore.sim.mutants;

import dev.dcore.sim.program.UnansweredAck;
import java.util.List;

/// A mutant that needs a partition at one exact moment, which drawn faults seldom arrange.
class InterruptMutantsTest extends ScenarioMutantsTest {
  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "disarms-the-interrupt-before-an-acknowledgement-succeeds",
              "node/src/main/java/dev/dcore/node/internal/messaging/queue/Attempts.java",
              "open.computeIfPresent(receipt, (_, calls) -> calls + 1);",
              "open.remove(receipt);",
              1));

  InterruptMutantsTest() {
    super(MUTANTS, UnansweredAck.class);
  }
}
