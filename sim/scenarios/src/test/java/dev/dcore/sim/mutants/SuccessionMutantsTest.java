package dev.dcore.sim.mutants;

import java.util.List;

/// Mutants that affect replicas left out of a restore. The `cluster` scenario must detect each one.
final class SuccessionMutantsTest extends ScenarioMutantsTest {
  private static final String REPLICA = "kernel/src/main/java/dev/dcore/kernel/internal/replica/";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "takes-a-later-era-for-a-foreign-store",
              "kernel/src/main/java/dev/dcore/kernel/internal/replica/restore/StoreEra.java",
              "return related && group != earlier.group && position > earlier.position;",
              "return false;",
              1),
          new Mutant(
              "writes-a-backup-without-its-lineage",
              REPLICA + "Lineage.java",
              "store.annotate(SystemRecords.key(RECORD), Bytes.ofLong(lineage));",
              "",
              2),
          new Mutant(
              "rolls-a-watcher-back-without-a-restore",
              "node/src/main/java/dev/dcore/node/internal/store/TextWatch.java",
              "ready.add(snapshot);",
              "ready.add(snapshot);"
                  + " ready.add(new KeyChange.Snapshot(new java.util.TreeMap<>()));"
                  + " ready.add(snapshot);",
              3));

  SuccessionMutantsTest() {
    super(MUTANTS, ProductRestoresRun.class);
  }
}
