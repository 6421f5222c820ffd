package dev.dcore.kernel.internal.base.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A queue in front of a server that answers one call in each millisecond.
class AdmissionTest {
  private static final long TICK = 1_000_000;
  private static final long TIMEOUT = 10_000 * TICK;
  private static final int WINDOW = 500;

  private final Admission admission = new Admission();

  // The calls' times of arrival.
  private final Deque<Long> waiting = new ArrayDeque<>();
  private final Deque<Long> sent = new ArrayDeque<>();

  private long now;
  private long leftAfterNanos = -1;
  private int successes;
  private int late;

  @ParameterizedTest
  @ValueSource(ints = {100, 5_000, 9_990})
  void aBatchThatFitsItsTimeoutLosesNoCall(int calls) {
    run(1, calls);
    run(10_000, 0);

    assertEquals(calls, successes);
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5, 50})
  void underOverloadNearlyEveryAnswerIsInTime(int multiple) {
    run(60_000, multiple);

    assertTrue(successes > 59_000 && late < 100, successes + " in time, " + late + " late");
  }

  @Test
  void sheddingEndsWithTheOverloadAndSparesPatientCalls() {
    run(30_000, 5);
    assertFalse(admission.admits(now, 9_000, TIMEOUT));
    assertTrue(admission.admits(now, 90_000, 10 * TIMEOUT));
    run(15_000, 0);
    successes = 0;

    aBatchThatFitsItsTimeoutLosesNoCall(9_900);
  }

  @Test
  void impatientCallersAreForgottenWhileOthersKeepTheQueueFull() {
    leftAfterNanos = 300 * TICK;
    run(5_000, 2);
    assertFalse(admission.admits(now, 2_000, TIMEOUT));

    leftAfterNanos = -1;
    run(25_000, 2);

    assertTrue(admission.admits(now, 2_000, TIMEOUT));
  }

  private void run(int ticks, int arrivalsEach) {
    for (int tick = 0; tick < ticks; tick++) {
      for (int i = 0; i < arrivalsEach; i++) {
        if (admission.admits(now, waiting.size() + sent.size(), TIMEOUT)) {
          waiting.add(now);
        }
      }
      while (sent.size() < WINDOW && !waiting.isEmpty()) {
        long arrived = waiting.remove();
        if (admission.maySend(now, sent.size(), now - arrived, TIMEOUT)) {
          sent.add(arrived);
        }
      }
      now += TICK;
      if (!sent.isEmpty()) {
        boolean inTime = now - sent.remove() <= TIMEOUT;
        successes += inTime ? 1 : 0;
        late += inTime ? 0 : 1;
        admission.onAnswered(now, waiting.size() + sent.size(), sent.size(), leftAfterNanos);
      }
    }
  }
}
