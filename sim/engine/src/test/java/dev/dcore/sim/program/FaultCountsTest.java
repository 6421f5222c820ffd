package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.runtime.Fault;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// The summary of a run counts the scheduled faults that had an effect.
final class FaultCountsTest {
  @Test
  void anIdleFaultThatTheProgramCausesItselfReducesNoCount() {
    Simulated.Outcome outcome =
        Simulated.attempt(
            Runs.heavy(1, FaultKind.PARTITION),
            () -> {
              Simulated.faults(Duration.ofSeconds(10));
              Fault own = new Fault("n1", "partition", "n1 is cut off from the others", 1);
              World.current().simulation().observer().struck(own);
            });

    assertEquals("", outcome.why());
    assertEquals(0, outcome.faults().get(FaultKind.PARTITION));
  }
}
