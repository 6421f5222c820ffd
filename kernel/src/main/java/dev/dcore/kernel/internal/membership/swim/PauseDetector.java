package dev.dcore.kernel.internal.membership.swim;

import java.time.Duration;

/// Measures how long this process has been paused or isolated. It counts as paused when its timers
/// fire late, and as isolated when it receives nothing from any member.
///
/// During such a time, a missing reply does not mean that the peer has failed. A caller therefore
/// reads the total when it starts to wait for a reply, and extends its timeout by however much the
/// total has grown since.
///
/// Invariant: the totals never decrease, and no instant is counted twice.
final class PauseDetector {
  /// The maximum time that one period of silence adds to the total. Without a limit, a node that
  /// stays isolated would extend its timeouts forever and never declare the others dead.
  private static final long ISOLATION_NANOS_MAX = Duration.ofSeconds(60).toNanos();

  /// A late timer counts in [#lagNanos] for one to two of these periods.
  private static final long LAG_PERIOD_NANOS = Duration.ofSeconds(10).toNanos();

  /// A longer delay says no more about the peers.
  private static final long LAG_NANOS_MAX = Duration.ofSeconds(2).toNanos();

  private final long toleranceNanos;
  private final long silenceNanos;

  /// The end of the last interval that was counted. Earlier time is never counted again.
  private long countedUntilNanos = Long.MIN_VALUE;

  /// When a member's message last arrived, or [Long#MAX_VALUE] before the first.
  private long lastMessageNanos = Long.MAX_VALUE;

  private long pausedNanos;
  private long isolatedNanos;

  /// The number of the current period, and the worst delays of a timer in it and in the one before.
  private long lagPeriod;

  private long lagNanos;
  private long earlierLagNanos;

  /// The fraction of members that are not suspected. With fewer senders, a longer silence is
  /// normal.
  private double unsuspectedFraction = 1;

  /// Creates a detector.
  ///
  /// @param toleranceNanos how late a timer may fire on a healthy machine; [Long#MAX_VALUE]
  ///   disables the detection of pauses
  /// @param silenceNanos the longest normal time without a message; [Long#MAX_VALUE] disables the
  ///   detection of isolation
  PauseDetector(long toleranceNanos, long silenceNanos) {
    this.toleranceNanos = toleranceNanos;
    this.silenceNanos = silenceNanos;
  }

  /// Records a message from a member.
  void onMessage(long nowNanos) {
    countSilence(nowNanos);
    lastMessageNanos = nowNanos;
  }

  /// Records how many of the other members are not suspected of having failed. If all are
  /// suspected, no messages are expected, so the silence does not count as isolation.
  void expect(long nowNanos, int members, int unsuspected) {
    if (unsuspected == 0) {
      lastMessageNanos = nowNanos;
    } else {
      unsuspectedFraction = (double) unsuspected / members;
    }
  }

  /// Records that a timer fired. If it was late by more than the tolerance, returns the time that
  /// this adds to the total pause. Otherwise returns 0.
  long fired(long nowNanos, long deadlineNanos) {
    if (nowNanos - deadlineNanos <= toleranceNanos) {
      return 0;
    }
    advanceLag(nowNanos);
    lagNanos = Math.clamp(nowNanos - deadlineNanos, lagNanos, LAG_NANOS_MAX);
    long addedNanos = count(deadlineNanos, nowNanos);
    pausedNanos += addedNanos;
    return addedNanos;
  }

  /// Returns the worst recent delay of a timer, or 0. What starves this node often starves its
  /// peers too, so their answers get more time.
  long lagNanos(long nowNanos) {
    advanceLag(nowNanos);
    return Math.max(lagNanos, earlierLagNanos);
  }

  private void advanceLag(long nowNanos) {
    long period = Math.floorDiv(nowNanos, LAG_PERIOD_NANOS);
    if (period != lagPeriod) {
      earlierLagNanos = period == lagPeriod + 1 ? lagNanos : 0;
      lagNanos = 0;
      lagPeriod = period;
    }
  }

  /// Returns the total time that this process was paused.
  long pausedNanos() {
    return pausedNanos;
  }

  /// Brings the totals up to date, and returns the total time that this process was paused or
  /// isolated.
  long totalNanos(long nowNanos) {
    countSilence(nowNanos);
    return pausedNanos + isolatedNanos;
  }

  /// If no message has arrived for longer than normal, counts the time since the last message as
  /// isolation.
  private void countSilence(long nowNanos) {
    if (lastMessageNanos != Long.MAX_VALUE
        && (nowNanos - lastMessageNanos) * unsuspectedFraction > silenceNanos) {
      isolatedNanos +=
          count(lastMessageNanos, Math.min(nowNanos, lastMessageNanos + ISOLATION_NANOS_MAX));
    }
  }

  /// Marks an interval as counted, and returns how much of it had not been counted before.
  private long count(long fromNanos, long untilNanos) {
    long addedNanos = Math.max(0, untilNanos - Math.max(fromNanos, countedUntilNanos));
    countedUntilNanos = Math.max(countedUntilNanos, untilNanos);
    return addedNanos;
  }
}
