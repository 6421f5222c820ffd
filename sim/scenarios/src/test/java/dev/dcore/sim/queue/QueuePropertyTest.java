package dev.dcore.sim.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.junit.Run;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.product.FocusedRun;
import java.util.List;
import org.junit.jupiter.api.Tag;

/// Tests a job queue under crashes, pauses, packet loss, delays and partitions.
@Tag("soak")
@Tag("slow")
class QueuePropertyTest {
  @Seeds(4)
  void eachJobIsDoneAndNoneTwiceAtOnce(Run run) {
    assertEquals(List.of(), FocusedRun.ofQueues(run.seed(), run.log()).violations());
  }

  @Seeds(2)
  void aBusyWorkerSettlesEachJobAndStrandsNone(Run run) {
    assertEquals(List.of(), FocusedRun.ofBusyWorkers(run.seed(), run.log()).violations());
  }

  /// The long version of `eachJobIsDoneAndNoneTwiceAtOnce`.
  @Seeds(value = 16, first = 1_001)
  @Tag("soak-only")
  void andForManyMoreSeeds(Run run) {
    eachJobIsDoneAndNoneTwiceAtOnce(run);
  }

  /// The long version of `aBusyWorkerSettlesEachJobAndStrandsNone`.
  @Seeds(value = 16, first = 1_001)
  @Tag("soak-only")
  void andBusyWorkersForManyMoreSeeds(Run run) {
    aBusyWorkerSettlesEachJobAndStrandsNone(run);
  }
}
