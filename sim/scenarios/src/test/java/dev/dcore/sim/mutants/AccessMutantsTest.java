package dev.dcore.sim.mutants;

import dev.dcore.sim.program.AccessWorkload;
import java.util.List;

/// Bugs of release 0.4 that let a right outlast its withdrawal.
class AccessMutantsTest extends ScenarioMutantsTest {
  private static final String GRANTS =
      "node/src/main/java/dev/dcore/node/internal/security/Grants.java";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "dashboard-token-outlives-its-maker",
              GRANTS,
              ": requested.derivedFrom(parent, reusedName(parent, grants, stored).orElse(name));",
              ": requested;",
              8),
          new Mutant(
              "restore-compares-the-counters-of-two-installations",
              "kernel/src/main/java/dev/dcore/kernel/internal/protocols/secrets/Secrets.java",
              "long clock = timestamped ? Math.max(clock(), wallMillis - 1) : clock();\n"
                  + "return new Secrets(result, horizon).mergeBackup(backup);",
              "long clock = clock();\nreturn mergeBackup(backup);",
              8),
          new Mutant(
              "lease-is-checked-only-by-its-holder",
              "node/src/main/java/dev/dcore/node/internal/store/AllowedKeys.java",
              "boolean writable = keys.stream().allMatch(key -> rights.allows(Action.WRITE, key));",
              "boolean writable = true;",
              9),
          new Mutant(
              "role-does-not-bind-certificates",
              GRANTS,
              "boolean restrictsCertificates = newGrant != null || !Grant.isDashboardName(name);",
              "boolean restrictsCertificates = newGrant != null && newGrant.hasRightsByName();",
              8),
          new Mutant(
              "restore-rolls-back-the-users-of-etcd",
              "io/src/main/java/dev/dcore/io/internal/loop/RestoredRights.java",
              "localAccounts.removeIf(each -> each.version() == 0);",
              "localAccounts.clear();",
              8));

  AccessMutantsTest() {
    super(MUTANTS, AccessWorkload.class);
  }
}
