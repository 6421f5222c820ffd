package dev.dcore.sim.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.service.DurableRecord;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.scenario.Scenario;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks the faults that change which machines a cluster has.
@Tag("soak")
final class ChurnTest {
  private static final Duration FAULTS = Duration.ofMinutes(3);

  record Starts(long count) {}

  static final class Counter implements Service {
    final DurableRecord<Starts> saved;
    NodeId id = NodeId.NONE;

    Counter(Host host) {
      saved = host.value("starts", new Starts(0));
    }

    @Override
    public void start(NodeIdentity self) {
      id = self.id();
      saved.save(new Starts(saved.get().count + 1), () -> {});
    }
  }

  private static SimulatedCluster run(long seed, FaultKind... kinds) {
    SimulatedCluster cluster = SimulatedCluster.start(seed, 5, Counter::new);
    cluster.onlyFaults(kinds);
    // Long enough for each kind to reach its limit, also in a seed with few faults.
    for (int round = 0; round < 6; round++) {
      cluster.runWithFaults(FAULTS);
    }
    cluster.eventually(
        "the running nodes see each other", Duration.ofMinutes(2), () -> agree(cluster));
    return cluster;
  }

  private static List<SimProcess> running(SimulatedCluster cluster) {
    return cluster.nodes().stream().filter(SimProcess::running).toList();
  }

  private static boolean agree(SimulatedCluster cluster) {
    List<NodeId> ids = cluster.services(Counter.class).stream().map(it -> it.id).sorted().toList();
    return ids.size() == running(cluster).size()
        && running(cluster).stream()
            .allMatch(
                node ->
                    node.members().stream()
                        .filter(Member::alive)
                        .map(Member::id)
                        .sorted()
                        .toList()
                        .equals(ids));
  }

  @Seeds(3)
  void aMinorityCrashesForGood(long seed) {
    assertEquals(3, running(run(seed, FaultKind.PERMANENT_CRASH, FaultKind.CRASH)).size());
  }

  @Seeds(6)
  void aNodeThatLosesItsDiskReturnsEmptyWithANewId(long seed) {
    List<Counter> nodes = run(seed, FaultKind.DISK_LOSS).services(Counter.class);

    assertEquals(5, nodes.size());
    assertEquals(2, nodes.stream().filter(it -> it.id.high() != 0).count());
    assertTrue(nodes.stream().allMatch(it -> it.saved.get().count == 1));
  }

  @Seeds(3)
  void nodesJoinLateEvenIfOthersAreGone(long seed) {
    SimulatedCluster cluster = run(seed, FaultKind.LATE_JOIN, FaultKind.PERMANENT_CRASH);

    assertEquals(10, cluster.nodes().size());
    assertEquals(8, running(cluster).size());
  }

  @Test
  void theyOccurOnlyIfTheyAreNamed() {
    SimulatedCluster cluster = SimulatedCluster.start(1, 5, Counter::new);
    cluster.runWithFaults(FAULTS);
    assertEquals(5, cluster.nodes().size());

    SimulatedCluster ofAllKinds = run(1, FaultKind.values());
    ofAllKinds.run(
        new Scenario()
            .nemesis(
                faults -> faults.inject(FaultKind.LATE_JOIN, faults.nodes().getFirst(), FAULTS))
            .checker(List::of),
        Duration.ofSeconds(1));
    assertEquals(5, running(ofAllKinds).size());

    cluster.withFaults(FaultKind.LATE_JOIN);
    cluster.runWithFaults(FAULTS.multipliedBy(3));

    assertTrue(cluster.nodes().size() > 5 && cluster.faults().get(FaultKind.CRASH) > 0);
    assertFalse(cluster.faults().containsKey(FaultKind.DISK_LOSS));
  }

  @Test
  void theModelCheckerDoesNotRestartAPermanentCrash() {
    assertTrue(neverRestarts(FaultKind.PERMANENT_CRASH).passed());
    assertFalse(neverRestarts(FaultKind.CRASH).passed());
  }

  private static CheckResult neverRestarts(FaultKind kind) {
    return ModelCheck.run(
        Bounds.DEFAULT,
        trial -> {
          SimulatedCluster cluster = trial.start(Counter::new);
          cluster.onlyFaults(kind);
          cluster.always(
              "none restarts", () -> cluster.nodes().stream().allMatch(it -> it.starts() == 1));
          cluster.sometimes("one is down", () -> running(cluster).size() == 2);
          cluster.runWithFaults(FAULTS);
        });
  }

  @Test
  void aPausedNodeCanStillBeRead() {
    SimulatedCluster cluster = SimulatedCluster.start(1, 2, Counter::new);
    cluster.nodes().getFirst().pause();
    cluster.nodes().getLast().kill();

    assertTrue(cluster.service(cluster.nodes().getFirst(), Counter.class).isPresent());
    assertTrue(cluster.service(cluster.nodes().getLast(), Counter.class).isEmpty());
  }
}
