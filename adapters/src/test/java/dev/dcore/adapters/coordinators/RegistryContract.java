package dev.dcore.adapters.coordinators;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.dcore.io.coordinators.Registry;
import dev.dcore.io.coordinators.Registry.Participant;
import dev.dcore.node.Coordinator;
import dev.dcore.node.LocalCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/// The contract of every [Registry], as nodes use it. All of its guarantees are eventual.
public interface RegistryContract {
  Coordinator<? extends Registry> coordinator();

  @Test
  @Execution(CONCURRENT)
  default void everyoneSeesParticipantsJoinChangeAndLeave() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3)) {
      List<Registry> all = new ArrayList<>();
      for (int node = 1; node <= 3; node++) {
        all.add(cluster.node(node).coordination(coordinator()));
      }
      AtomicReference<List<Participant>> told = new AtomicReference<>();
      Runnable end = all.getFirst().subscribe(told::set);
      var _ = Recovery.await("a listener gets the list at once", told::get, list -> list != null);

      Participant one = new Participant("n1", Map.of("zone", "a", "text", "x=y"));
      Participant two = new Participant("n2", Map.of());
      Participant three = new Participant("n3", Map.of("zone", "b"));
      all.get(2).announce(three.tags());
      all.get(1).announce(two.tags());
      all.get(0).announce(one.tags());
      assertAgree(all, told, List.of(one, two, three));

      Participant changed = new Participant("n1", Map.of("rack", "7"));
      all.get(0).announce(changed.tags());
      assertAgree(all, told, List.of(changed, two, three));

      cluster.kill(3);
      assertAgree(all.subList(0, 2), told, List.of(changed, two));
      end.run();
    }
  }

  private static void assertAgree(
      List<Registry> all, AtomicReference<List<Participant>> told, List<Participant> expected)
      throws Exception {
    var _ = Recovery.await("the listener hears of " + expected, told::get, expected::equals);
    for (Registry each : all) {
      var _ = Recovery.await("all list " + expected, each::participants, expected::equals);
    }
    List<Participant> hints =
        Recovery.await(
            "all have one hint",
            () -> {
              List<Participant> found = new ArrayList<>();
              for (Registry each : all) {
                found.add(each.leaderHint().orElseThrow());
              }
              return found.stream().distinct().toList();
            },
            found -> found.size() == 1);
    assertTrue(expected.containsAll(hints), hints::toString);
  }
}
