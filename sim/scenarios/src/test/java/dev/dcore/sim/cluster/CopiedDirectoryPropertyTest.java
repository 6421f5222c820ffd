package dev.dcore.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Tag;

/// A machine is cloned, so two nodes share one identity. If the original is up, the copy stops and
/// reports why. Otherwise the copy replaces the original.
@Tag("soak")
final class CopiedDirectoryPropertyTest {

  /// Collects the failures that the nodes report.
  private static final class Heard implements Observer {
    private final List<String> failed = new ArrayList<>();

    @Override
    public void delivered(SimProcess process, Delivery delivery) {
      if (delivery instanceof Delivery.Failed(String reason)) {
        failed.add(process.address() + " " + reason);
      }
    }
  }

  @Seeds(60)
  void theNodeThatIsUpStaysAndItsCopyStops(long seed) {
    Simulation simulation = new Simulation(seed, RunChoices.plain(), false);
    Heard heard = new Heard();
    simulation.observe(heard);
    Choice choice = simulation.choices("test").choice("copy");
    SimProcess original = simulation.add("dcore", "n1", List.of("n2", "n3"));
    SimProcess second = simulation.add("dcore", "n2", List.of("n1"));
    SimProcess third = simulation.add("dcore", "n3", List.of("n2"));
    SimProcess copy = simulation.add(copy(List.of(choice.below(2) == 0 ? "n1" : "n2")));
    for (SimProcess process : List.of(original, second, third)) {
      process.start();
    }
    simulation.runFor(Duration.ofSeconds(5).toNanos());
    copy.disk().load(original.disk().image());
    // These restarts leave the copy with a lower, equal or higher boot number than the original.
    for (int i = choice.below(3); i > 0; i--) {
      original.kill();
      original.start();
      simulation.runFor(Duration.ofSeconds(2).toNanos());
    }
    simulation.runFor(Duration.ofSeconds(10).toNanos());

    copy.start();
    simulation.runFor(Duration.ofSeconds(20).toNanos());

    assertEquals(1, heard.failed.size(), heard.failed::toString);
    assertTrue(heard.failed.getFirst().startsWith(copy.address() + " "), heard.failed::toString);
    assertTrue(
        heard.failed.getFirst().contains(original.address().toString()), heard.failed::toString);
    assertEquals(Phase.UP, original.phase());
    assertAllSee(original, second, third);
    assertFalse(copy.running() && copy.phase() == Phase.UP);
  }

  /// The original and its copy each boot once more, so both claim the same incarnation. Only n3
  /// hears from the original, and only n2 from the copy, before any node suspects another.
  @Seeds(60)
  void aCopyReplacesItsDeadOriginalEverywhere(long seed) {
    Simulation simulation = new Simulation(seed, RunChoices.plain(), false);
    SimProcess original = simulation.add("dcore", "n1", List.of("n3"));
    SimProcess second = simulation.add("dcore", "n2", List.of("n3"));
    SimProcess third = simulation.add("dcore", "n3", List.of("n2"));
    SimProcess copy = simulation.add(copy(List.of("n2")));
    List.of(original, second, third).forEach(SimProcess::start);
    simulation.runFor(Duration.ofSeconds(15).toNanos());
    copy.disk().load(original.disk().image());
    BitSet side = new BitSet();
    side.set(second.index());
    side.set(copy.index());
    simulation.network().split(side);

    original.losePower();
    original.start();
    copy.start();
    simulation.runFor(Duration.ofMillis(100).toNanos());
    assertEquals(copy.address(), n1At(second).address());
    assertEquals(original.address(), n1At(third).address());
    assertEquals(n1At(second).incarnation(), n1At(third).incarnation());
    original.losePower();
    simulation.network().rejoin(side);
    simulation.runFor(Duration.ofSeconds(20).toNanos());

    assertEquals(Phase.UP, copy.phase());
    assertAllSee(copy, second, third);
  }

  private static Member n1At(SimProcess observer) {
    return observer.members().stream().filter(it -> it.name().equals("n1")).findAny().orElseThrow();
  }

  private static void assertAllSee(SimProcess n1, SimProcess n2, SimProcess n3) {
    for (SimProcess observer : List.of(n1, n2, n3)) {
      assertEquals(
          List.of(
              "n1 alive " + n1.address(), "n2 alive " + n2.address(), "n3 alive " + n3.address()),
          observer.members().stream()
              .map(each -> each.name() + " " + each.state().label() + " " + each.address())
              .sorted()
              .toList());
    }
  }

  private static NodeConfig copy(List<String> seeds) {
    return new NodeConfig(
        "dcore",
        SwimConfig.DEFAULT,
        new Swim.Settings(
            "n1",
            Simulation.address("copy"),
            Metadata.EMPTY,
            seeds.stream().map(Simulation::address).toList()));
  }
}
