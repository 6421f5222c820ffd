package dev.dcore.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RapidResetsTest {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final RapidResets resets = new RapidResets(0);

  private long admitted(int count, long callStartNanos, long nowNanos) {
    int admitted = 0;
    for (int i = 0; i < count; i++) {
      resets.onUnanswered(callStartNanos, nowNanos);
      admitted += resets.isExceeded() ? 0 : 1;
    }
    return admitted;
  }

  @Test
  void theAllowanceIsCappedAndIsEarnedBack() {
    int limit = RapidResets.ALLOWANCE_MAX;

    assertEquals(limit, admitted(limit, SECOND_NANOS, SECOND_NANOS));
    resets.onAnswered();
    assertEquals(1_008, admitted(limit, 2 * SECOND_NANOS, 2 * SECOND_NANOS));
  }

  @Test
  void allCallsMayTimeOutAgainAndAgain() {
    long timeoutNanos = SECOND_NANOS / 50;
    for (long start = 0; start < SECOND_NANOS; start += timeoutNanos) {
      assertEquals(
          Http2Calls.STREAMS_MAX, admitted(Http2Calls.STREAMS_MAX, start, start + timeoutNanos));
    }
  }
}
