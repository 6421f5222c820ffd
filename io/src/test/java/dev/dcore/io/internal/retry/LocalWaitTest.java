package dev.dcore.io.internal.retry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class LocalWaitTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @Test
  void aResultThatFollowsAnExpiredWaitIsReturned() throws Exception {
    var results = Arrays.asList(null, "first", "second").iterator();

    assertEquals("first", LocalWait.poll((_, _) -> results.next(), TIMEOUT));
  }

  @Test
  void theSlicesAddUpToTheTimeout() throws Exception {
    AtomicLong waited = new AtomicLong();

    assertFalse(LocalWait.await((time, unit) -> waited.addAndGet(unit.toNanos(time)) < 0, TIMEOUT));

    assertEquals(TIMEOUT.toNanos(), waited.get());
  }

  @Test
  void aFutureThatNeverCompletesTimesOut() {
    assertThrows(
        TimeoutException.class, () -> LocalWait.get(new CompletableFuture<>(), Duration.ZERO));
  }
}
