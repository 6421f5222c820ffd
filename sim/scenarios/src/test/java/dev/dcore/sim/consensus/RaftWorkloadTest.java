package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.SessionLimits;
import dev.dcore.sim.history.KeyValueModel;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RaftWorkloadTest {
  private final List<String> violations = new ArrayList<>();
  private final Simulation simulation = new Simulation(1, RunChoices.plain(), false);
  private final RaftWorkload workload =
      new RaftWorkload(
          simulation,
          new CommittedLog(
              new ReplicatedState.Config(SessionLimits.DEFAULT, 100, 16 << 10, 1 << 10)),
          violations::add,
          new ReadChecker(new QuorumChecker(simulation, violations::add), violations::add));

  @Test
  void aNonLinearizableHistoryIsDrawn() {
    workload.recordResult(
        0, new KeyValueModel.Input.Put("k", "a"), new KeyValueModel.Output.Done(), 0);
    workload.recordResult(
        1, new KeyValueModel.Input.Get("k"), new KeyValueModel.Output.Found("b"), 0);
    workload.check();
    assertEquals(1, violations.size(), violations::toString);
    String picture = Objects.requireNonNull(workload.picture());
    assertTrue(picture.contains("get → b"), picture);
  }

  @Test
  void aLinearizableHistoryHasNoPicture() {
    workload.recordResult(
        0, new KeyValueModel.Input.Put("k", "a"), new KeyValueModel.Output.Done(), 0);
    workload.check();
    assertEquals(List.of(), violations);
    assertNull(workload.picture());
  }
}
