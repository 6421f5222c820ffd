package dev.dcore.sim.mutants;

import java.util.List;

/// Mutants that let a rate limiter grant too much.
class LimiterMutantsTest extends ScenarioMutantsTest {
  private static final String KERNEL =
      "kernel/src/main/java/dev/dcore/kernel/internal/store/limiter/";
  private static final String NODE =
      "node/src/main/java/dev/dcore/node/internal/coordination/limiter/";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "keeps-spare-permits-for-ever",
              NODE + "PermitGate.java",
              "if (spare == 0 || nowNanos - spareUntilNanos >= 0) {",
              "if (spare == 0) {",
              23),
          new Mutant(
              "commits-a-transaction-without-its-permit",
              NODE + "StoredLimiter.java",
              "steps.requireCounted(key, LimiterMachine.NAME, charge, LimiterMessages.paid());",
              "steps.requireCounted(key, LimiterMachine.NAME, charge, new byte[0]);",
              2),
          new Mutant(
              "lets-a-declared-rate-override-a-set-one",
              KERNEL + "Limiter.java",
              "if (!found.isSet && !declared.equals(Rate.NONE) && nowNanos >= lapsedNanos) {",
              "if (!declared.equals(Rate.NONE) && nowNanos >= lapsedNanos) {",
              1));

  LimiterMutantsTest() {
    super(MUTANTS, RatesRun.class);
  }
}
