package dev.dcore.sim.mutants;

import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.util.List;

/// Bugs in the listings and times to live of transactions.
class TicketMutantsTest extends ScenarioMutantsTest {
  private static final String STORE = "kernel/src/main/java/dev/dcore/kernel/internal/store/";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "listing-misses-an-insertion",
              STORE + "ListedRange.java",
              "return keys == now.keys && revision == now.revision && checksum == now.checksum;",
              "return keys <= now.keys;",
              1),
          new Mutant(
              "expires-later-keys-with-the-first",
              STORE + "KeyExpiry.java",
              "if (deadlineOf(each.key()) > state.nowNanos() || bytes >= BATCH_BYTES) {",
              "if (bytes >= BATCH_BYTES) {",
              1),
          new Mutant(
              "forgets-the-deadline-after-a-batch",
              STORE + "KeyExpiry.java",
              "first = readFirst();",
              "first = null;",
              1));

  /// One run of the workload. [Zoo] reloads it for each mutant.
  public static final class Run extends ScenarioRun {
    public Run() {
      super(true);
    }

    @Override
    RunResult run(long seed, RunChoices log) {
      return FocusedRun.ofTickets(seed, log);
    }
  }

  TicketMutantsTest() {
    super(MUTANTS, Run.class);
  }
}
