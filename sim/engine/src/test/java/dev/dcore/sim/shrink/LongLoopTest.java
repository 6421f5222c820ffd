package dev.dcore.sim.shrink;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.service.Trial;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LongLoopTest {
  static final class Counts {
    private static final AtomicInteger COUNT = new AtomicInteger();

    public static void main(String[] arguments) {
      for (int i = 0; i < 5_000; i++) {
        COUNT.incrementAndGet();
      }
    }
  }

  @Test
  void theInterruptionOfALongLoopIsNoPartOfAShrunkStory() {
    Simulated.Program test = () -> Simulated.machine("one").start(Counts.class).awaitExit();
    Attempt.Run run =
        (choices, watch) ->
            Simulated.attempt(new Trial(1, 0, FaultChoice.DRAWN, choices, watch), test).why();

    Attempt calm = Attempt.of(run, List.of(), Long.MAX_VALUE);

    assertEquals("", calm.violation());
    assertEquals(List.of(), calm.story());
  }
}
