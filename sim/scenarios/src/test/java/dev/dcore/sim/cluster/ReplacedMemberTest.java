package dev.dcore.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/// In a stable view of three members, one is paused and another restarts with an empty disk.
@Tag("soak")
final class ReplacedMemberTest {
  @Seeds(3)
  void theViewChangesWhenTheFrozenOneGoesOn(long seed) {
    freezeAndWipe(seed, SimProcess::resume);
  }

  /// Only one process of the view survives, and the wiped node can never confirm that its old
  /// process is gone.
  @Seeds(3)
  void aLineageBeginsWhenTheFrozenOneIsRestarted(long seed) {
    freezeAndWipe(
        seed,
        frozen -> {
          frozen.kill();
          frozen.start();
        });
  }

  private static void freezeAndWipe(long seed, Consumer<SimProcess> then) {
    Simulation simulation = new Simulation(seed, RunChoices.plain(), false);
    StableChecker checker = new StableChecker(simulation);
    simulation.observe(checker);
    List<SimProcess> nodes =
        Stream.of("n1", "n2", "n3")
            .map(name -> simulation.add("test", name, List.of("n1")))
            .toList();
    nodes.forEach(SimProcess::start);
    simulation.runFor(Duration.ofSeconds(20).toNanos());
    assertTrue(checker.isAgreed());

    nodes.get(1).pause();
    nodes.get(2).kill();
    nodes.get(2).disk().wipe();
    nodes.get(2).start();
    simulation.runFor(Duration.ofSeconds(60).toNanos());
    assertFalse(checker.isAgreed(), "the frozen one may be part of a majority");
    then.accept(nodes.get(1));
    simulation.runFor(Duration.ofMinutes(2).toNanos());

    assertTrue(checker.isAgreed());
    assertEquals(List.of(), checker.violations());
  }
}
