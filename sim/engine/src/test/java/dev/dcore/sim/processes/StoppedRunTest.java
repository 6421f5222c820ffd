package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs that are stopped in real time.
@Tag("slow")
final class StoppedRunTest {
  static final class Idles {
    void main() throws InterruptedException {
      Thread.sleep(Duration.ofHours(1));
    }
  }

  @Test
  void aRunThatIsStillBusyReportsItsTimeAndItsFaults() {
    Thread caller = Thread.currentThread();
    AtomicBoolean released = new AtomicBoolean();

    Simulated.Outcome end =
        Trials.attempt(
            1,
            Trials.heavy(FaultKind.CRASH),
            _ -> {
              Simulated.machine("one").start(Idles.class);
              Thread.sleep(Duration.ofSeconds(90));
              caller.interrupt();
              while (!released.get()) {
                // The step outlasts the run.
              }
            });
    released.set(true);

    assertTrue(Thread.interrupted());
    assertEquals(1, Duration.ofNanos(end.nanos()).toMinutes());
    assertTrue(end.faults().getOrDefault(FaultKind.CRASH, 0) > 0, end::toString);
  }
}
