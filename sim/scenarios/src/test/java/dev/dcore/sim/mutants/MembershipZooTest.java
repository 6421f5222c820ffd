package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/// Mutants of membership. The membership scenario must detect each one.
final class MembershipZooTest extends ZooTest {
  private static final Mutant STALE_ALIVE = MembershipMutants.STALE_ALIVE;

  /// Kept low because most mutants need fewer seeds, and a surviving mutant takes longest to run.
  private static final int SEEDS = 10;

  /// Runs of a small cluster are cheap.
  private static final int SEEDS_OF_FEW = 50;

  private static final ZooTable TABLE =
      new ZooTable(
          "sim/mutants/membership.md",
          MembershipZooTest.class,
          """
          # Mutants: membership

          How many seeds the simulator needs to find each deliberate bug in membership. A run has 20 nodes under faults. [Test strategy](../../docs/internals/test-strategy.md#mutants) explains mutants.

          - *plain*: all kinds of faults. *buggify*: also code paths that are rare but legal.
          - *swarm*: like buggify, but each seed chooses its own kinds and strength of faults.
          - *few*: like swarm, with 5 nodes, so that fewer nodes can compensate for a bug.
          - `>10`: the first 10 seeds do not find the bug.
          """,
          List.of(
              new ZooTable.Sort("plain", MembershipRun.Plain.class, SEEDS),
              new ZooTable.Sort("buggify", MembershipRun.Buggified.class, SEEDS),
              new ZooTable.Sort("swarm", MembershipRun.Swarm.class, SEEDS),
              new ZooTable.Sort("few", MembershipRun.Few.class, SEEDS_OF_FEW)),
          """
          ## Mutants that survive

          A node that ignores an accusation of an incarnation later than its own survives 100 runs, because no such accusation occurs. A process syncs its boot number before it sends anything, so its next incarnation is higher than any that others know. The mutants of the boot number cover that rule.

          Three bugs in the stable view survive because two proposers seldom compete in these runs: an acceptor forgets its promise, a proposer ignores a value that binds it, and a node votes in a lineage that it has left. Unit tests check these rules.
          """);

  MembershipZooTest() {
    super(TABLE, MembershipMutants.ALL, MembershipRun.Buggified.class);
  }

  @Override
  Class<? extends LongFunction<List<String>>> run(Mutant mutant) {
    return MembershipMutants.AMONG_FEW.contains(mutant)
        ? MembershipRun.Few.class
        : super.run(mutant);
  }

  /// Classes compiled in memory must behave like those from the build.
  @Test
  void sourceCompiledWithoutAChangePasses() {
    Mutant none =
        new Mutant("none", STALE_ALIVE.source(), STALE_ALIVE.line(), STALE_ALIVE.line(), 1);

    LongFunction<List<String>> run =
        Zoo.load(MutantCompiler.compile(none), MembershipRun.Buggified.class);

    assertEquals(List.of(), run.apply(none.seed()));
  }

  @Test
  void lineThatIsGoneIsNamed() {
    Mutant lost = new Mutant("lost", STALE_ALIVE.source(), "return 42;", "return 43;", 1);

    AssertionError error = assertThrows(AssertionError.class, () -> MutantCompiler.compile(lost));

    assertEquals(
        "the line of mutant lost stands 0 times in "
            + STALE_ALIVE.source()
            + ", not once: give the mutant the line as it is now: return 42;",
        error.getMessage());
  }

  @Test
  void lineThatIsThereTwiceIsNamed() {
    Mutant mutant = new Mutant("twice", "A.java", "a();", "b();", 1);

    AssertionError error =
        assertThrows(AssertionError.class, () -> MutantCompiler.mutate(mutant, "  a();\n  a();\n"));

    assertTrue(error.getMessage().contains("stands 2 times in A.java"), error.getMessage());
  }
}
