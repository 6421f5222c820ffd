package dev.dcore.sim.persistence.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.crash.CrashMatrix;
import dev.dcore.sim.crash.CrashReport;
import dev.dcore.sim.junit.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs a store through long random sequences of crashes, and through crash points sampled across
/// its workload. `./dcore sim crash` tries every crash point.
final class StoreCrashScenarioTest {
  private static final String REPLAY = "./dcore sim crash --no-matrix --runs 1 --seed";

  @Seeds(value = 50, replay = REPLAY)
  void nothingAcknowledgedIsLost(long seed) {
    StoreCrashScenario.run(seed).assertPassed();
  }

  @Seeds(value = 50, replay = REPLAY)
  void aReplicaLosesNothingAcknowledged(long seed) {
    StoreCrashScenario.runReplica(seed).assertPassed();
  }

  @Seeds(value = 50, replay = REPLAY)
  void aStateThatKeepsItselfLosesNothingAcknowledged(long seed) {
    StoreProcess.Kind store =
        seed % 2 == 0 ? StoreProcess::ofGroupOnDisk : StoreProcess::standaloneOnDisk;
    StoreCrashScenario.run(store, seed).assertPassed();
  }

  @Seeds(4)
  void oneSeedIsOneRun(long seed) {
    assertEquals(StoreCrashScenario.run(seed).toString(), StoreCrashScenario.run(seed).toString());
  }

  @Test
  @Tag("slow")
  @Tag("soak")
  void noCrashLosesWhatWasAcknowledged() {
    int stride = Soak.size("dcore.crashes.stride", 11, 2);
    CrashReport report = CrashMatrix.of(new StoreWorkload()).withStrides(stride, 29, 7).run();

    report.assertPassed();
    assertTrue(report.cases().get("crashes in recovery") > 500, report::toString);
  }

  @Test
  @Tag("slow")
  void noCrashLosesWhatAReplicaAcknowledged() {
    CrashReport report = CrashMatrix.of(StoreWorkload.ofReplica()).withStrides(5, 61, 17).run();

    report.assertPassed();
    assertTrue(report.cases().get("crashes in recovery") > 500, report::toString);
  }

  @Test
  @Tag("slow")
  void noCrashLosesAcknowledgedWritesWithADurableBackend() {
    CrashReport report =
        CrashMatrix.of(new StoreWorkload(StoreProcess::ofGroupOnDisk)).withStrides(5, 61, 17).run();

    report.assertPassed();
    assertTrue(report.cases().get("crashes in recovery") > 200, report::toString);
  }

  @Test
  @Tag("slow")
  void aReplicaSaysWhichDamageCostsEntries() {
    CrashReport report = CrashMatrix.of(StoreWorkload.ofReplica()).withStrides(1, 61, 0).runFlips();

    report.assertPassed();
    assertTrue(report.cases().get("flips: stopped, and said where") > 50, report::toString);
  }
}
