package dev.dcore.sim.mutants;

import dev.dcore.sim.program.Withdrawals;
import java.util.List;

/// Mutants that accept a revoked token.
class RightsMutantsTest extends ScenarioMutantsTest {
  private static final String SERVER =
      "kernel/src/main/java/dev/dcore/kernel/internal/replica/RequestServer.java";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "leader-proposes-a-write-without-its-guard",
              SERVER,
              "? checkGuard(guard)",
              "? null",
              2),
          new Mutant(
              "replica-serves-a-read-without-its-guard",
              SERVER,
              "Supplier<GroupAnswer> read = guarded(guard, () -> query(question));",
              "Supplier<GroupAnswer> read = () -> query(question);",
              2),
          new Mutant(
              "open-stream-keeps-its-pass",
              "node/src/main/java/dev/dcore/node/internal/remote/CallStream.java",
              "if (!server.authenticate(request).pass().equals(pass)) {",
              "if (pass == null && !server.authenticate(request).pass().equals(pass)) {",
              1));

  RightsMutantsTest() {
    super(MUTANTS, Withdrawals.class);
  }
}
