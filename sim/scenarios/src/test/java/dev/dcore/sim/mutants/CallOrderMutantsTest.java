package dev.dcore.sim.mutants;

import dev.dcore.sim.program.CallOrder;
import java.util.List;

/// Mistakes in how an agent's loop and its reading thread share a client's calls.
class CallOrderMutantsTest extends ScenarioMutantsTest {
  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "loop-overtakes-the-reader",
              "io/src/main/java/dev/dcore/io/http/BodyParts.java",
              "inlineConsumer == null || buffer.size() > 0 ? 0 : inlineConsumer.applyAsInt(bytes);",
              "inlineConsumer == null ? 0 : inlineConsumer.applyAsInt(bytes);",
              2),
          new Mutant(
              "loop-waits-for-a-check-of-rights",
              "node/src/main/java/dev/dcore/node/internal/remote/StoreCalls.java",
              "return replicated ? new StoreCalls(store, scheduler, false) : null;",
              "return replicated ? this : null;",
              1));

  CallOrderMutantsTest() {
    super(MUTANTS, CallOrder.class);
  }
}
