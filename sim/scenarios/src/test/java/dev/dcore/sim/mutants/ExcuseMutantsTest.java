package dev.dcore.sim.mutants;

import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Mutants whose data loss resembles a loss that the guarantees allow. A checker misses them if it
/// tolerates more than the guarantees do.
@Tag("slow")
@Tag("soak")
class ExcuseMutantsTest {
  private static final String KERNEL = "kernel/src/main/java/dev/dcore/kernel/internal/";

  static final List<Mutant> OF_REPLICAS =
      List.of(
          new Mutant(
              "reports-damage-to-an-intact-log",
              KERNEL + "replica/Recovery.java",
              "return new Next.Start(log.boundary(), log.entries());",
              "if (checkpoint.index() > 0) { logSuspect = true; return new Next.Install(checkpoint); }"
                  + " return new Next.Start(log.boundary(), log.entries());",
              2),
          new Mutant(
              "reports-an-intact-ballot-as-lost",
              KERNEL + "replica/Recovery.java",
              "} else if (saved == null && hadBallot(entries)) {",
              "} else if (hadBallot(entries)) {",
              1));

  static final List<Mutant> OF_NODES =
      List.of(
          new Mutant(
              "starts-a-resource-without-its-stored-state-after-a-crash",
              "node/src/main/java/dev/dcore/node/internal/coordination/resources/ResourceRuns.java",
              "KvItem saved = handedOver ? handedOverState(name, stored) : readState(name);",
              "KvItem saved = handedOver ? handedOverState(name, stored) : null;",
              4),
          new Mutant(
              "skips-a-reliable-message-that-was-in-flight",
              KERNEL + "protocols/channels/Outbox.java",
              "long handled = receipt.handled();",
              "long handled = Math.max(receipt.handled(), route.sent);",
              1));

  /// One run of resources and reliable channels. [Zoo] reloads it for each mutant.
  public static final class NodesRun extends ScenarioRun {
    public NodesRun() {
      super(true);
    }

    @Override
    RunResult run(long seed, RunChoices log) {
      return FocusedRun.ofResourcesAndChannels(seed, log);
    }
  }

  static List<Mutant> triedInReplicas() {
    return Zoo.tried(OF_REPLICAS);
  }

  static List<Mutant> triedInWholeNodes() {
    return Zoo.tried(OF_NODES);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("triedInReplicas")
  void isFoundInReplicas(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, ConsensusRun.Plain.class));
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("triedInWholeNodes")
  void isFoundInWholeNodes(Mutant mutant) {
    System.out.println(Zoo.kill(mutant, NodesRun.class));
  }

  /// `RaftPropertyTest` and `ProductScenarioTest` are the short versions of this test.
  @Test
  @Tag("soak-only")
  void theirSeedsPassWithoutThem() {
    Zoo.passes(OF_REPLICAS, ConsensusRun.Plain.class);
    Zoo.passes(OF_NODES, NodesRun.class);
  }

  @Test
  void allHaveTheirLinesInTheCode() {
    OF_REPLICAS.forEach(MutantCompiler::mutatedSource);
    OF_NODES.forEach(MutantCompiler::mutatedSource);
  }
}
