package dev.dcore.sim.persistence.log;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.crash.CrashMachine;
import dev.dcore.sim.crash.CrashMatrix;
import dev.dcore.sim.crash.CrashReport;
import dev.dcore.sim.crash.Crashed;
import dev.dcore.sim.persistence.SimDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests crash points sampled across the log's workload. `./dcore sim crash` tries all of them.
@Tag("slow")
final class LogCrashMatrixTest {
  @Test
  void noCrashLosesWhatWasAcknowledged() {
    CrashReport report = CrashMatrix.of(new LogWorkload()).withStrides(3, 29, 7).run();

    report.assertPassed();
    assertTrue(report.cases().get("crashes in recovery") > 1_000, report::toString);
    assertTrue(report.cases().get("power lost, last write torn") > 100, report::toString);
  }

  /// The newest segment is the hardest case, because no later segment reveals that it existed.
  @Test
  void noSegmentIsLostUnnoticed() {
    LogWorkload workload = new LogWorkload();
    int reported = 0;
    boolean crashed = true;
    for (int point = 0; crashed; point++) {
      CrashMachine machine = new CrashMachine(Choices.seeded(point, "lost"), SimDisk.SECTOR_BYTES);
      LogHistory history = workload.begin();
      machine.crashAfter(point);
      try {
        workload.work(machine, history);
        crashed = false;
        machine.kill();
      } catch (Crashed ended) {
        machine.losePower();
      }
      LossCheck check = LossCheck.begin(machine, LogWorkload.CONFIG, history);
      for (int segment = 0; segment < check.segments(); segment++) {
        for (LossCheck.Loss loss : LossCheck.Loss.values()) {
          reported += check.lose(segment, loss).equals("reported as corrupt") ? 1 : 0;
        }
      }
    }
    assertTrue(reported > 500, "reported " + reported);
  }

  @Test
  void noFlippedBitGoesUnnoticed() {
    CrashReport report = CrashMatrix.of(new LogWorkload()).withStrides(1, 7, 0).runFlips();

    report.assertPassed();
    assertTrue(report.cases().get("flips: reported as corrupt") > 1_000, report::toString);
  }
}
