package dev.dcore.sim.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.Greetings.HowMany;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("soak")
class SimulatedClusterTest {
  @Seeds(12)
  void allAreGreetedAfterAllFaults(long seed) {
    SimulatedCluster cluster = SimulatedCluster.start(seed, 5, Greetings::new);
    cluster.runWithFaults(Duration.ofSeconds(60));
    cluster.runFor(Duration.ofSeconds(60));
    for (SimProcess node : cluster.nodes()) {
      assertEquals(Optional.of(5), cluster.ask(node, new HowMany()), node.name());
    }
  }

  @Test
  void theLateAnswerOfAStartingNodeChangesNoResult() {
    SimulatedCluster cluster = SimulatedCluster.start(1, 3, Greetings::new);
    cluster.runFor(Duration.ofSeconds(5));
    cluster.nodes().getFirst().kill();
    cluster.nodes().getFirst().start();

    Map<SimProcess, Integer> answers = cluster.askAll(new HowMany());
    cluster.runFor(Duration.ofSeconds(5));

    assertEquals(cluster.nodes().subList(1, 3), List.copyOf(answers.keySet()));
  }
}
