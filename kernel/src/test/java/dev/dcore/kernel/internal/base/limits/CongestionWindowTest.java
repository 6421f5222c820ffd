package dev.dcore.kernel.internal.base.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A client that always has more calls than its window or its session allows.
class CongestionWindowTest {
  private static final int SESSION = 2_048;

  private final CongestionWindow window = new CongestionWindow(SESSION);
  private long now;

  @Test
  void oneSlowRoundTripHalvesTheCallsInFlightHoweverLongTheServerWasFast() {
    for (int i = 0; i < 100; i++) {
      roundTrip(Duration.ofMillis(10));
    }

    assertEquals(SESSION, roundTrip(Duration.ofSeconds(1)));
    assertEquals(SESSION / 2, roundTrip(Duration.ofSeconds(1)));
  }

  /// Returns how many calls were in flight.
  private int roundTrip(Duration time) {
    int inFlight = 0;
    while (inFlight < SESSION && window.hasRoom(inFlight)) {
      window.onSent(now, inFlight++);
    }
    long sent = now;
    now += time.toNanos();
    for (int i = 0; i < inFlight; i++) {
      window.onAnswered(now, sent);
    }
    return inFlight;
  }
}
