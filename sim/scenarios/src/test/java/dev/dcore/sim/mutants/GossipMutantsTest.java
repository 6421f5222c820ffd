package dev.dcore.sim.mutants;

import java.util.List;

/// Mutants of the `gossip` coordinator's keys, settings and services.
class GossipMutantsTest extends ScenarioMutantsTest {
  private static final String NODE = "node/src/main/java/dev/dcore/node/internal/store/gossip/";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "keeps-its-own-value-of-a-key-that-another-member-has-replaced",
              NODE + "Mirror.java",
              "if (before != null && now != null && before.dot.equals(now.dot)) {",
              "if (before != null && now != null && !before.dot.writer().equals(now.dot.writer())) {",
              3),
          new Mutant(
              "forgets-the-leases-of-its-keys-at-a-restart",
              NODE + "OwnLeases.java",
              "(lease == null ? restartTimer(row.lease(), row.ttlNanos()) : lease).keys.add(key);",
              "(lease == null ? new LeaseState() : lease).keys.add(key);",
              1),
          new Mutant(
              "believes-in-dead-owners-again-when-it-is-cut-off",
              NODE + "Witness.java",
              "private long probedNanos;\nmirror.setTrustedOwners(runs);",
              "private long probedNanos; private final Map<String, Long> ever = new TreeMap<>();\n"
                  + "ever.putAll(runs); mirror.setTrustedOwners(cutOff ? ever : runs);",
              6),
          new Mutant(
              "vouches-for-its-instances-although-it-cannot-write",
              NODE + "Witness.java",
              "checkReplica();",
              ";",
              8),
          new Mutant(
              "standalone-stores-grant-the-same-lease-ids",
              "kernel/src/main/java/dev/dcore/kernel/internal/store/IdOffset.java",
              "return id == state.position() ? id : LEASE_BASE + id;",
              "return state.position();",
              12),
          new Mutant(
              "new-member-answers-before-its-first-copy",
              "kernel/src/main/java/dev/dcore/kernel/internal/protocols/crdt/Leaderless.java",
              "firstCopy.whenComplete(() -> call.answerOnceSaved(true));",
              "call.answerOnceSaved(true);",
              10));

  GossipMutantsTest() {
    super(MUTANTS, GossipRun.class);
  }
}
