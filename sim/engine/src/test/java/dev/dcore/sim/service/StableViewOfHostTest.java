package dev.dcore.sim.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StableViewOfHostTest {
  private static final class Follower implements Service {
    final Host host;
    @Nullable StableView told;

    Follower(Host host) {
      this.host = host;
    }

    @Override
    public void onStableView(StableView view) {
      told = view;
    }

    boolean sees(int size) {
      return told != null && told.size() == size && told.equals(host.stableView().orElse(null));
    }
  }

  private static boolean allSee(SimulatedCluster cluster, int size) {
    List<Follower> followers = cluster.services(Follower.class);
    return followers.size() == size && followers.stream().allMatch(it -> it.sees(size));
  }

  @Test
  void aProtocolFollowsTheView() {
    SimulatedCluster cluster = SimulatedCluster.start(1, 3, Follower::new);
    cluster.eventually("the view has all", Duration.ofMinutes(1), () -> allSee(cluster, 3));
    cluster.nodes().getLast().kill();
    cluster.eventually("the view lacks n3", Duration.ofMinutes(1), () -> allSee(cluster, 2));

    assertEquals(
        List.of(new NodeId(0, 1), new NodeId(0, 2)),
        cluster.services(Follower.class).getFirst().host.stableView().orElseThrow().ids());
  }

  @Test
  void theOnlyNodeIsToldOfItsFirstView() {
    assertTrue(allSee(SimulatedCluster.start(1, 1, Follower::new), 1));
  }

  @Test
  void theModelCheckerHasAViewOfAllNodes() {
    CheckResult result =
        ModelCheck.run(
            Bounds.DEFAULT.withNodes(3),
            trial -> {
              SimulatedCluster cluster = trial.start(Follower::new);
              cluster.sometimes("the view has all", () -> allSee(cluster, 3));
              cluster.runWithFaults(Duration.ofSeconds(1));
            });

    assertTrue(result.passed());
    assertEquals(List.of("the view has all"), result.reached());
  }
}
