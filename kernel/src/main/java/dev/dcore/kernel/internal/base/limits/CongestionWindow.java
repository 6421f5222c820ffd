package dev.dcore.kernel.internal.base.limits;

import java.time.Duration;

/// Limits one client's calls in flight by their queueing delay, as TCP Vegas does. The windows of
/// all clients make up the server's queue, in which no call can be shed and no renewal can
/// overtake. Not thread-safe.
public final class CongestionWindow {
  private static final int INITIAL = 512;

  /// A full window always counts as a backlog.
  private static final int MIN = Admission.BACKLOG_MIN + 1;

  /// Below this delay, the window doubles in each round trip.
  private static final long SHORT_NANOS = Duration.ofMillis(250).toNanos();

  /// Above this delay, it halves.
  private static final long LONG_NANOS = Duration.ofMillis(750).toNanos();

  /// A window that has been unused for this long says nothing about the server.
  private static final long IDLE_NANOS = Duration.ofSeconds(5).toNanos();

  private final int sizeMax;
  private double size = INITIAL;
  private long usedNanos;

  /// The shortest round trip since the window was last idle. A long distance or a slow disk is no
  /// congestion.
  private long baseNanos = Long.MAX_VALUE;

  /// @param sizeMax the most calls that the client ever has in flight. Halving a larger window
  ///   would hold back none of them
  public CongestionWindow(int sizeMax) {
    this.sizeMax = sizeMax;
  }

  public boolean hasRoom(int inFlight) {
    return inFlight < size;
  }

  /// @param inFlight not counting this call
  public void onSent(long nowNanos, int inFlight) {
    if (inFlight == 0 && nowNanos - usedNanos > IDLE_NANOS) {
      size = INITIAL;
      baseNanos = Long.MAX_VALUE;
    }
    if (2 * inFlight >= size) {
      usedNanos = nowNanos;
    }
  }

  public void onAnswered(long nowNanos, long sentNanos) {
    long tripNanos = nowNanos - sentNanos;
    baseNanos = Math.min(baseNanos, tripNanos);
    // A call may have to wait for the sync of earlier ones before its own.
    long delayNanos = tripNanos - 2 * baseNanos;
    if (delayNanos > LONG_NANOS) {
      size = Math.max(MIN, size - 0.5);
    } else if (delayNanos < SHORT_NANOS && usedNanos >= sentNanos) {
      size = Math.min(sizeMax, size + 1);
    }
  }

  /// Called when calls are sent again, while the server may still have them queued.
  public void onTimedOut() {
    size = Math.max(MIN, size / 4);
  }
}
