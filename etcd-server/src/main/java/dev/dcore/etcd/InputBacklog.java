package dev.dcore.etcd;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Estimates how long a connection's calls have waited before the port reads them. gRPC sends a
/// relative timeout, so a call that has expired in a socket buffer looks new. The acknowledgement
/// of a ping waits in the same buffers, and every call ahead of it is about as old as the ping.
///
/// Shedding begins when a call has failed for its wait. It then keeps the wait at a quarter of the
/// time that the link's round trip leaves the callers. It spares calls that are much more patient
/// than the one that failed. Confined to the event loop.
final class InputBacklog {
  private static final int CALLS_PER_PING_MIN = 64;
  private static final long PING_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
  private static final long CALM_NANOS = Duration.ofSeconds(5).toNanos();
  private static final int PINGS_MAX = 1_024;

  /// Some clients read only during a call, so the first pings after an idle time prove nothing.
  private static final int PINGS_MIN = 3;

  /// When the unacknowledged pings were sent.
  private final Deque<Long> pings = new ArrayDeque<>();

  private final Runnable sendPing;
  private final long openedNanos;
  private int callsSincePing;
  private long pingedNanos;
  private long shedsUntilNanos;

  /// The longest timeout that a call has missed since shedding began.
  private long missedTimeoutNanos;

  /// The shortest round trip so far, which no shedding can reduce, or -1 before the first one.
  private long roundTripNanos = -1;

  InputBacklog(long nowNanos, Runnable sendPing) {
    this.openedNanos = nowNanos;
    this.sendPing = sendPing;
    this.pingedNanos = nowNanos;
    this.shedsUntilNanos = nowNanos;
  }

  /// Returns whether a call that has just been read is still worth serving.
  boolean admits(long nowNanos, long timeoutNanos) {
    if (++callsSincePing >= CALLS_PER_PING_MIN
        && nowNanos - pingedNanos >= PING_INTERVAL_NANOS
        && pings.size() < PINGS_MAX) {
      callsSincePing = 0;
      pingedNanos = nowNanos;
      pings.add(nowNanos);
      sendPing.run();
    }
    long waitNanos = waitNanos(nowNanos);
    if (waitNanos > timeoutNanos) {
      onMissed(nowNanos, timeoutNanos);
      return false;
    }
    if (sheds(nowNanos)
        && timeoutNanos / 2 < missedTimeoutNanos
        && beyondRoundTrip(waitNanos) > beyondRoundTrip(timeoutNanos) / 4) {
      shedsUntilNanos = nowNanos + CALM_NANOS;
      return false;
    }
    return true;
  }

  /// Returns how much to deduct from an admitted call's timeout, so that the store does not queue
  /// it for time that is already spent. The wait is only an estimate, so it counts only while calls
  /// are shed.
  long spentNanos(long nowNanos, long timeoutNanos) {
    return sheds(nowNanos) ? Math.min(beyondRoundTrip(waitNanos(nowNanos)), timeoutNanos / 4) : 0;
  }

  private long beyondRoundTrip(long nanos) {
    return Math.max(0, nanos - Math.max(0, roundTripNanos));
  }

  private boolean sheds(long nowNanos) {
    return nowNanos - shedsUntilNanos < 0;
  }

  /// How long the call that is read now has waited, including the round trip.
  long waitNanos(long nowNanos) {
    return pings.size() < PINGS_MIN ? 0 : nowNanos - pings.element();
  }

  /// Records that a call has failed because of its wait.
  void onMissed(long nowNanos, long timeoutNanos) {
    missedTimeoutNanos =
        sheds(nowNanos) ? Math.max(missedTimeoutNanos, timeoutNanos) : timeoutNanos;
    shedsUntilNanos = nowNanos + CALM_NANOS;
  }

  /// Called when the client has acknowledged the server's settings. This measures the round trip
  /// before there is a backlog, which may delay every later ping.
  void onHandshakeEnded(long nowNanos) {
    onRoundTrip(nowNanos - openedNanos);
  }

  void onPingAcknowledged(long nowNanos) {
    if (!pings.isEmpty()) {
      onRoundTrip(nowNanos - pings.remove());
    }
  }

  private void onRoundTrip(long nanos) {
    roundTripNanos = roundTripNanos < 0 ? nanos : Math.min(roundTripNanos, nanos);
  }
}
