package dev.dcore.sim.processes;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An absence lasts for minutes only while the test has no deadline that the simulator cannot move.
@Tag("slow")
final class OvertimeTest {
  private static final Duration PERIOD = Duration.ofSeconds(20);

  /// When all faults have ended, unless one is prolonged.
  private static final Duration END = PERIOD.plusSeconds(31);

  private static final FaultChoice PAUSES =
      new FaultChoice(List.of(FaultKind.PAUSE), FaultChoice.Strength.MIXED);

  /// The client's replies, in one run.
  private static final class Replies implements Consumer<String> {
    final AtomicLong lastNanos = new AtomicLong();
    final AtomicLong longestGapNanos = new AtomicLong();

    @Override
    public void accept(String said) {
      if (said.startsWith("body")) {
        long now = Simulated.nanos();
        longestGapNanos.accumulateAndGet(now - lastNanos.getAndSet(now), Math::max);
      }
    }

    void awaitOneAfterTheFaults(Duration limit) throws Exception {
      Simulated.await("no reply", limit, () -> lastNanos.get() > END.toNanos());
    }
  }

  private interface Waiting {
    void on(Replies replies) throws Exception;
  }

  /// Returns the longest time without a reply in 20 seeds, all of which must pass.
  private static Duration longestAbsence(Waiting waiting) {
    return Duration.ofNanos(
        LongStream.rangeClosed(1, 20).map(seed -> absenceNanos(seed, waiting)).max().orElseThrow());
  }

  private static long absenceNanos(long seed, Waiting waiting) {
    Replies replies = new Replies();
    Trials.assertPassed(
        Trials.attempt(
            seed,
            PAUSES,
            _ -> {
              Simulated.share("said", replies);
              Simulated.preempt(Preemption.NONE);
              Simulated.heal();
              Simulated.machine("server").start(AimedFaultsTest.Server.class).awaitPort(80);
              Simulated.machine("client").start(AimedFaultsTest.Client.class);
              Simulated.faults(PERIOD);
              waiting.on(replies);
            }));
    return replies.longestGapNanos.get();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 6})
  void anAbsenceLastsAsLongAsTheTestIsPreparedToWaitAndTheLimitStillHolds(int minutes) {
    Duration limit = Duration.ofMinutes(minutes);
    Duration longest = longestAbsence(replies -> replies.awaitOneAfterTheFaults(limit));
    assertTrue(longest.compareTo(limit) >= 0, longest::toString);
    assertTrue(longest.compareTo(limit.plus(END)) < 0, longest::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sleep", "future", "timer"})
  void anotherDeadlineKeepsAbsencesShort(String kind) {
    Duration longest = longestAbsence(replies -> waitWithDeadline(kind, replies));
    assertTrue(longest.compareTo(END.plusSeconds(2)) < 0, longest::toString);
  }

  private static void waitWithDeadline(String kind, Replies replies) throws Exception {
    Duration limit = Duration.ofMinutes(6);
    try (ScheduledExecutorService pool = Executors.newSingleThreadScheduledExecutor()) {
      switch (kind) {
        case "sleep" -> Thread.sleep(limit);
        case "future" ->
            pool.submit(
                    () -> {
                      replies.awaitOneAfterTheFaults(limit);
                      return true;
                    })
                .get(1, MINUTES);
        default -> {
          var expired = new CompletableFuture<Boolean>().completeOnTimeout(true, 1, MINUTES);
          replies.awaitOneAfterTheFaults(limit);
          assertEquals(false, expired.getNow(false));
        }
      }
    }
  }

  @Test
  void aConditionThatNeverHoldsStillFails() {
    for (long seed = 1; seed <= 8; seed++) {
      String why =
          Trials.attempt(
                  seed,
                  PAUSES,
                  _ -> {
                    Simulated.share("said", new Replies());
                    Simulated.machine("server").start(AimedFaultsTest.Server.class);
                    Simulated.machine("client").start(AimedFaultsTest.Client.class);
                    Simulated.await("never", Duration.ofMinutes(1), () -> false);
                  })
              .why();
      assertTrue(why.startsWith("never"), why);
    }
  }
}
