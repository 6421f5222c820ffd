package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.service.Trial;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Ticks of the wall clock, and the date of a run.
final class ClocksTest {
  static final class Stamps {
    void main() {
      for (int i = 0; i < 1_000; i++) {
        long created = System.currentTimeMillis();
        assert created == Instant.now().toEpochMilli() : "the stamps differ";
      }
    }
  }

  static final class Today {
    void main() {
      Trials.say(Instant.now());
    }
  }

  private static void stamp() throws InterruptedException {
    Simulated.machine("a").start(Stamps.class).awaitExit();
  }

  private static List<Long> failingSeeds(FaultChoice faults, Simulated.Program program) {
    return LongStream.rangeClosed(1, 4)
        .filter(seed -> !Trials.attempt(seed, faults, _ -> program.run()).why().isEmpty())
        .boxed()
        .toList();
  }

  @Test
  void theClockTicksBetweenTwoReadsInThreeOfFourSeeds() {
    assertEquals(List.of(2L, 3L, 4L), failingSeeds(FaultChoice.DRAWN, ClocksTest::stamp));
  }

  @Test
  void theClockDoesNotTickWithoutItsFaultsOrInAPlainMain() {
    assertEquals(
        List.of(),
        failingSeeds(new FaultChoice(List.of(), FaultChoice.Strength.NONE), ClocksTest::stamp));
    assertEquals(List.of(), failingSeeds(Trials.heavy(FaultKind.CRASH), ClocksTest::stamp));
    assertEquals(
        List.of(),
        failingSeeds(
            FaultChoice.DRAWN,
            () -> {
              Simulated.heal();
              stamp();
            }));
    assertEquals(
        List.of(), failingSeeds(FaultChoice.DRAWN, () -> Simulated.launch(Stamps.class.getName())));
  }

  @Test
  void aTickIsOneSurprise() {
    RunChoices all = RunChoices.withSurprises();
    var _ = stampWith(all);
    List<String> ticks =
        all.drawn().stream().map(RunChoices.Drawn::name).filter(it -> it.contains("tick")).toList();
    String events = stampWith(RunChoices.only(List.of(ticks.getLast()))).lately().toString();
    assertTrue(events.matches(".* at ClocksTest.java:\\d+ until the clock ticks.*"), events);
    Trials.assertPassed(stampWith(RunChoices.only(List.of())));
  }

  private static Simulated.Outcome stampWith(RunChoices choices) {
    return Simulated.attempt(
        new Trial(3, 0, FaultChoice.DRAWN, choices, _ -> {}), ClocksTest::stamp);
  }

  @Test
  void machinesAndFailuresHaveTheDateThatTheTestSets() {
    Simulated.Outcome end =
        Trials.calmly(
            said -> {
              Simulated.startAt(Instant.parse("2040-02-29T12:00:00Z"));
              Simulated.machine("a").start(Today.class).awaitExit();
              Thread.sleep(Duration.ofDays(1));
              throw new AssertionError(said.getFirst());
            });
    assertTrue(end.why().startsWith("2040-02-29T12:00:00."), end.why());
    assertTrue(end.lately().getLast().contains("simulated date: 2040-03-01T12:00"), end::toString);
  }

  @Test
  void aDateThatCannotApplyIsRefused() {
    Trials.passes(
        _ -> {
          assertThrows(IllegalArgumentException.class, () -> Simulated.startAt(Instant.MAX));
          assertThrows(
              IllegalArgumentException.class,
              () -> Simulated.startBeforeRollover(ZoneId.of("UTC"), Duration.ZERO));
          Simulated.machine("a");
          assertThrows(IllegalStateException.class, () -> Simulated.startAt(Instant.EPOCH));
        });
  }

  @ParameterizedTest
  @CsvSource({
    "0, .*T00:00.*",
    "1, .*-01T00:00.*",
    "2, 2027-01-01T00:00.*",
    "3, 2026-03-29T03:00.*",
    "4, 2026-10-25T02:00.*"
  })
  void consecutiveSeedsBeginBeforeEachKindOfRollover(long seed, String expected) {
    ZoneId zone = ZoneId.of("Europe/Berlin");
    Simulated.run(
        seed,
        () -> {
          Instant rollover = Simulated.startBeforeRollover(zone, Duration.ofSeconds(5));
          assertTrue(rollover.atZone(zone).toString().matches(expected), rollover::toString);
          assertTrue(Instant.now().isBefore(rollover));
          Thread.sleep(5_000);
          assertTrue(Instant.now().isAfter(rollover));
        });
  }
}
