package dev.dcore.io.internal.retry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  private final Backoff backoff =
      new Backoff(Duration.ofMillis(100), Duration.ofMillis(500), new SplittableRandom(1));

  @Test
  void pausesDoubleUpToTheMaximumAndStartAgainAfterAReset() {
    for (int round = 0; round < 100; round++) {
      for (long ceiling : new long[] {100, 200, 400, 500, 500}) {
        long millis = backoff.next().toMillis();
        assertTrue(millis >= ceiling / 2 && millis <= ceiling, millis + " of " + ceiling);
      }
      backoff.reset();
    }
  }

  @Test
  void pausesAtTheMaximumDiffer() {
    assertEquals(20, Stream.generate(backoff::next).skip(5).limit(20).distinct().count());
  }

  @Test
  void aPauseEndsWithTheDeadline() {
    assertEquals(Duration.ofNanos(7), backoff.next(7));
    assertEquals(Duration.ZERO, backoff.next(-7));
  }
}
