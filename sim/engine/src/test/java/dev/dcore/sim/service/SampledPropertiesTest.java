package dev.dcore.sim.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SampledPropertiesTest {
  private final SimulatedCluster cluster = SimulatedCluster.start(1, 1);
  private final AtomicBoolean glitch = new AtomicBoolean();

  @BeforeEach
  void scheduleAGlitchThatTakesNoTime() {
    cluster.simulation().queue().in(1, () -> glitch.set(true));
    cluster.simulation().queue().in(1, () -> glitch.set(false));
  }

  @Test
  void anInvariantIsCheckedAfterEveryStep() {
    cluster.always("all is well", () -> !glitch.get());

    RunFailed failed = assertThrows(RunFailed.class, () -> cluster.runFor(Duration.ofSeconds(1)));

    assertEquals("it is not true that all is well", failed.why());
  }

  @Test
  void aConditionThatCausesEventsDoesNotTriggerItself() {
    AtomicInteger looks = new AtomicInteger();
    cluster.always(
        "there is one look in 20 ms",
        () -> {
          cluster.simulation().queue().in(1, () -> {});
          return looks.incrementAndGet() <= 51;
        });

    cluster.runFor(Duration.ofSeconds(1));

    assertEquals(51, looks.get());
  }

  @Test
  void aSituationStaysReached() {
    cluster.sometimes("a glitch", glitch::get);
    cluster.sometimes("a miracle", () -> false);

    cluster.runFor(Duration.ofSeconds(1));

    assertEquals(Map.of("a glitch", true, "a miracle", false), cluster.reached());
  }
}
