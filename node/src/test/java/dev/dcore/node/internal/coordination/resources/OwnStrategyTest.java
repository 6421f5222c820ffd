package dev.dcore.node.internal.coordination.resources;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.resources.Strategy;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Resources;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
final class OwnStrategyTest {
  @Test
  void aStrategyPlacesResourcesAndItsErrorsDoNotStopTheNode() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      Resources resources = cluster.node(1).resources();
      List<String> asked = new CopyOnWriteArrayList<>();
      resources.type("room", (_, _) -> {});
      resources.strategy(
          "room",
          question -> {
            asked.add(question.name());
            throw new AssertionError("broken");
          });

      var _ = resources.create("a", ResourceSpec.of("room"));
      var _ = resources.create("b", ResourceSpec.of("room"));

      assertEquals(List.of("a", "b"), asked.stream().distinct().toList());
    }
  }

  @Test
  void aChoiceOutsideTheCandidatesIsReplacedByTheLeastLoaded() {
    Strategy.Load idle = load("n2", 0);
    var question =
        new Strategy.Question("a", ResourceSpec.of("room"), List.of(load("n1", 5), idle), 3);

    assertEquals(idle, new GuardedStrategy("room", _ -> load("n3", 0)).choose(question));
  }

  private static Strategy.Load load(String name, long weight) {
    return Strategy.Load.of(new Host(name, name, Metadata.EMPTY, 1, false, 0), weight);
  }

  @Test
  void aStrategyDecidesHowToRebalance() {
    assertEquals(Strategy.Balance.EVEN, new GuardedStrategy("room", Strategy.LEAST).balance());
  }
}
