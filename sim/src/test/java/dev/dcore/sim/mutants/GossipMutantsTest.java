package dev.dcore.sim.mutants;

import java.util.List;

/// Mistakes in the keys, settings and services of the coordinator `gossip`.
class GossipMutantsTest extends ScenarioMutantsTest {
  private static final String NODE = "node/src/main/java/dev/dcore/node/";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "keeps-its-own-value-of-a-key-that-another-member-has-replaced",
              NODE + "gossip/Mirror.java",
              "if (before != null && now != null && before.dot.equals(now.dot)) {",
              "if (before != null && now != null && !before.dot.writer().equals(now.dot.writer())) {",
              1),
          new Mutant(
              "forgets-the-leases-of-its-keys-at-a-restart",
              NODE + "gossip/OwnLeases.java",
              "(held == null ? resume(row.lease(), row.ttlNanos()) : held).keys.add(key);",
              "(held == null ? new Held() : held).keys.add(key);",
              11));

  GossipMutantsTest() {
    super(MUTANTS, GossipRun.class);
  }
}
