package dev.dcore.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

/// A port that needs a millisecond to serve a call, and a tenth of that to refuse one.
class InputBacklogTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long TIMEOUT = 2_000 * MILLISECOND;
  private static final long ACK = -1;

  /// The calls' times of departure, and the acknowledgements between them.
  private final Deque<Long> socket = new ArrayDeque<>();

  private final InputBacklog backlog = new InputBacklog(0, () -> socket.add(ACK));

  @Test
  void aBatchThatFitsItsDeadlineLosesNoCall() {
    assertEquals(1_990, successes(1_990, 0));
  }

  @Test
  void anImpatientCallThatIsLateShedsNoPatientOne() {
    for (int i = 0; i < 1_500; i++) {
      assertTrue(backlog.admits(i * MILLISECOND, TIMEOUT));
    }

    assertFalse(backlog.admits(1_500 * MILLISECOND, TIMEOUT / 10));
    assertTrue(backlog.admits(1_500 * MILLISECOND, TIMEOUT));
  }

  @Test
  void atTwiceTheCapacityMostOfTheWorkIsInTime() {
    int successes = successes(120_000, MILLISECOND / 2);

    assertTrue(successes > 0.8 * 60_000, successes + " calls have succeeded in a minute");
  }

  /// The round trip exceeds a quarter of the timeout, and the port keeps up with 400 calls a
  /// second.
  @Test
  void aDistantClientIsServedAgainAfterAStall() {
    long roundTrip = 600 * MILLISECOND;
    Deque<Long> acknowledgementsDue = new ArrayDeque<>();
    backlog.onHandshakeEnded(roundTrip);
    backlog.onMissed(roundTrip, TIMEOUT);
    for (long now = roundTrip; now < 10_000 * MILLISECOND; now += 5 * MILLISECOND / 2) {
      assertTrue(backlog.admits(now, TIMEOUT), "shed at " + now / MILLISECOND + " ms");
      if (socket.poll() != null) {
        acknowledgementsDue.add(now + roundTrip);
      }
      if (!acknowledgementsDue.isEmpty() && acknowledgementsDue.element() <= now) {
        backlog.onPingAcknowledged(acknowledgementsDue.remove());
      }
    }
  }

  @Test
  void theWaitIsDeductedFromATimeoutOnlyWhileCallsAreShed() {
    for (int i = 0; i < 400; i++) {
      assertTrue(backlog.admits(i * MILLISECOND, TIMEOUT));
    }
    assertEquals(0, backlog.spentNanos(400 * MILLISECOND, TIMEOUT));

    backlog.onMissed(400 * MILLISECOND, TIMEOUT);
    assertEquals(300 * MILLISECOND, backlog.spentNanos(400 * MILLISECOND, TIMEOUT));
  }

  private int successes(int calls, long gap) {
    int successes = 0;
    long now = 0;
    for (int sent = 0; sent < calls || !socket.isEmpty(); ) {
      while (sent < calls && (sent * gap <= now || socket.isEmpty())) {
        socket.add(sent++ * gap);
      }
      long departed = socket.remove();
      if (departed == ACK) {
        backlog.onPingAcknowledged(now);
      } else if (backlog.admits(now, TIMEOUT)) {
        now += MILLISECOND;
        successes += now - departed <= TIMEOUT ? 1 : 0;
      } else {
        now += MILLISECOND / 10;
      }
    }
    return successes;
  }
}
