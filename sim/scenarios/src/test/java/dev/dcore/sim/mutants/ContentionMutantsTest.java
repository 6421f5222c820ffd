package dev.dcore.sim.mutants;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Classic bugs in lease-based locks. A run with contending programs must detect each one.
@Tag("slow")
@Tag("soak")
class ContentionMutantsTest {
  private static final String PACKAGE =
      "kernel/src/main/java/dev/dcore/kernel/internal/recipes/locks/";
  private static final String SESSION = PACKAGE + "Session.java";
  private static final String CLAIM = PACKAGE + "Claim.java";

  private static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "lease-counts-from-the-answer",
              SESSION,
              "extend(sent + ttl - ttl / PERIODS, effects);",
              "extend(nowNanos + ttl - ttl / PERIODS, effects);",
              28),
          new Mutant(
              "no-time-is-left-for-clocks-that-differ",
              SESSION,
              "extend(sent + ttl - ttl / PERIODS, effects);",
              "extend(sent + ttl, effects);",
              14),
          new Mutant(
              "leaves-without-forbidding-a-late-request-to-enter",
              CLAIM,
              "enqueueInDoubt ? new KvMutation.Txn(List.of(), List.of(fence, delete), List.of()) :"
                  + " delete,",
              "delete,",
              1),
          new Mutant(
              "enters-when-the-one-before-has-left-though-others-hold-it",
              CLAIM,
              "if (watchVouches) {",
              "if (true) {",
              1),
          new Mutant(
              "first-waiter-overlooks-the-deletion-of-its-key",
              CLAIM,
              "watchVouches &= deleted.stream().noneMatch(key -> Arrays.equals(key, place.key()));",
              "",
              106),
          new Mutant(
              "first-waiter-takes-any-deletion-for-the-release",
              CLAIM,
              "return predecessor != null && Arrays.equals(key, predecessor.key());",
              "return true;",
              49),
          new Mutant(
              "first-read-of-the-queue-vouches-for-the-key",
              CLAIM,
              "boolean mayBeDeleted = state == State.READING;",
              "boolean mayBeDeleted = waited;",
              238),
          new Mutant(
              "repeated-request-makes-another-place",
              CLAIM,
              "steps.add(new KvOp.Put(place.key(), place.value(), place.lease()));",
              "steps.add(new KvOp.Put(enqueueInDoubt ? java.util.Arrays.copyOf(place.key(),"
                  + " place.key().length + 1) : place.key(), place.value(), place.lease()));",
              1),
          new Mutant(
              "admits-one-holder-more-than-there-are-permits",
              PACKAGE + "Rank.java",
              "return peers.size() >= permits || hasStrangers();",
              "return peers.size() > permits || hasStrangers();",
              6),
          new Mutant(
              "waiter-for-a-permit-overlooks-the-deletion-of-its-key",
              CLAIM,
              "} else if (watchVouches && nowNanos - enqueuedNanos < WATCH_TRUST_NANOS) {",
              "} else if (true) {",
              6),
          new Mutant(
              "hands-over-a-lock-that-it-only-waited-for",
              "io/src/main/java/dev/dcore/io/coordinators/ProtocolRunner.java",
              "if (held.state() == Future.State.SUCCESS && !ended.isDone()) {",
              "if (!ended.isDone()) {",
              1));

  /// Mutants that leave data behind after a service is removed.
  private static final List<Mutant> OF_THE_CATALOGUE =
      List.of(
          new Mutant(
              "health-is-told-without-a-look-at-the-registration",
              "kernel/src/main/java/dev/dcore/kernel/internal/recipes/catalogue/CatalogueDuty.java",
              "KvCompare.revisionIs(registrationKey, instance.registrationRevision),",
              "KvCompare.revisionIs(health, instance.healthRevision),",
              13));

  static List<Mutant> triedInTheCatalogue() {
    return Zoo.tried(OF_THE_CATALOGUE);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("triedInTheCatalogue")
  void isFoundInTheCatalogue(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, CatalogueRun.class));
  }

  static List<Mutant> tried() {
    return Zoo.tried(MUTANTS);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("tried")
  void isFound(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, ContentionRun.class));
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    MUTANTS.forEach(MutantCompiler::mutatedSource);
    OF_THE_CATALOGUE.forEach(MutantCompiler::mutatedSource);
  }
}
