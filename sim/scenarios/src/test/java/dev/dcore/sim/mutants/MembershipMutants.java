package dev.dcore.sim.mutants;

import java.util.List;
import java.util.stream.Stream;

/// Classic bugs in membership protocols, as one-line mutations of our code.
final class MembershipMutants {
  private static final String SWIM =
      "kernel/src/main/java/dev/dcore/kernel/internal/membership/swim/";
  private static final String TABLE = SWIM + "MemberTable.java";
  private static final String VIEW = SWIM + "View.java";
  private static final String SELF = SWIM + "Self.java";
  private static final String SUSPICIONS = SWIM + "Suspicions.java";
  private static final String PROBER = SWIM + "Prober.java";
  private static final String BOOT =
      "kernel/src/main/java/dev/dcore/kernel/internal/node/Boot.java";
  private static final String SLOTS =
      "kernel/src/main/java/dev/dcore/kernel/internal/storage/Slots.java";

  private static final String STABLE =
      "kernel/src/main/java/dev/dcore/kernel/cluster/StableView.java";

  static final Mutant STALE_ALIVE =
      new Mutant(
          "stale-alive-revives-the-dead",
          TABLE,
          "return MemberIndex.rank(incarnation, reported) > storedRank;",
          "return incarnation >= MemberIndex.incarnation(storedRank);",
          4);

  /// Detected in the large cluster of [MembershipRun.Buggified].
  static final List<Mutant> AMONG_MANY =
      List.of(
          STALE_ALIVE,
          new Mutant(
              "refutation-does-not-rise",
              SELF,
              "long next = Math.max(accused, claim().incarnation()) + 1;",
              "long next = Math.max(accused, claim().incarnation());",
              1),
          new Mutant(
              "leaving-does-not-rise",
              SELF,
              "return renew(Math.min(claim().incarnation() + 1, Incarnation.MAX), true);",
              "return renew(claim().incarnation(), true);",
              1),
          new Mutant(
              "boot-number-is-not-persisted",
              BOOT,
              "files.step(nowNanos, new SlotPairInput.Store(next.encode()));",
              "files.step(nowNanos, new SlotPairInput.Store(new SavedIdentity(new"
                  + " NodeIdentity(next.identity().id(), 1), next.cluster()).encode()));",
              3),
          new Mutant(
              "boot-number-is-written-but-not-synced",
              SLOTS,
              "pendingOperations.add(new SlotPairEffect.SyncSlot(slot));",
              "pendingOperations.add(new SlotPairEffect.SyncDirectory());",
              6),
          new Mutant(
              "restart-has-the-boot-number-of-the-last-start",
              BOOT,
              "store(nowNanos, new SavedIdentity(last.identity().nextBoot(), last.cluster()));",
              "store(nowNanos, last);",
              1),
          new Mutant("refuted-suspicion-goes-on", SUSPICIONS, "bySlot.remove(slot);", ";", 1),
          new Mutant(
              "suspicion-is-not-tied-to-an-incarnation",
              VIEW,
              "Accusation fatal = new Accusation(table.id(slot), table.incarnation(slot), true,"
                  + " accuser);",
              "Accusation fatal = new Accusation(table.id(slot), table.incarnation(slot) + 1, true,"
                  + " accuser);",
              2),
          new Mutant(
              "suspicion-is-too-short",
              SUSPICIONS,
              "if (mayBeDue",
              "if (suspicion.waitedNanos(step.nowNanos(), stalled) >= min / 2 || members < 0",
              1),
          new Mutant(
              "silence-is-no-reason-to-suspect",
              PROBER,
              "view.onProbeFailed(step, probe);",
              ";",
              2),
          new Mutant(
              "digest-says-nothing",
              VIEW,
              "return table.digest() + ViewDigest.part(MemberIndex.hash(self.id()), self.rank());",
              "return 0;",
              3),
          new Mutant(
              "suspicion-has-no-end",
              VIEW,
              "suspicions.begin(step, slot, table.incarnation(slot), accuser);",
              ";",
              2),
          new Mutant(
              "later-boot-counts-for-nothing",
              TABLE,
              "return MemberIndex.rank(incarnation, reported) > storedRank;",
              "return storedRank == MemberIndex.UNKNOWN ||"
                  + " MemberIndex.rank(Incarnation.counter(incarnation), reported) >"
                  + " MemberIndex.rank(Incarnation.counter(MemberIndex.incarnation(storedRank)),"
                  + " MemberIndex.state(storedRank));",
              1),
          new Mutant(
              "quorum-is-less-than-a-majority",
              STABLE,
              "return members.size() / 2 + 1;",
              "return members.size() / 3 + 1;",
              9));

  /// Detected by [MembershipRun.Few]. In a large cluster, another node too often masks the bug.
  static final List<Mutant> AMONG_FEW =
      List.of(
          new Mutant(
              "accusation-against-a-reset-incarnation-is-dropped",
              TABLE,
              "|| incarnation(slot) != accusation.incarnation()",
              "|| incarnation(slot) != accusation.incarnation()"
                  + " || Incarnation.boot(accusation.incarnation()) > 1"
                  + " && Incarnation.counter(accusation.incarnation()) == 0",
              17));

  static final List<Mutant> ALL = Stream.concat(AMONG_MANY.stream(), AMONG_FEW.stream()).toList();

  private MembershipMutants() {}
}
