package dev.dcore.etcd;

import java.util.concurrent.TimeUnit;

/// Detects an HTTP/2 client that opens streams only to reset them (*rapid reset*). That starts work
/// without ever reaching the limit on concurrent streams. Confined to the event loop.
///
/// Netty's own limit counts the reset of every open stream. But correct clients reset a stream for
/// each watch that they close and each call that times out, which during an election is every call.
/// So a reset counts here only if the call is unanswered and has barely begun.
///
/// The client has an allowance of such resets, which time and answered calls replenish. A limit per
/// second that is high enough for correct clients would never be reached on a busy server.
final class RapidResets {
  /// Eight times as many streams as a connection can have open. It is this high because a busy
  /// server may read a call together with a reset that was sent much later.
  static final int ALLOWANCE_MAX = 1 << 18;

  /// A client that waits this long for a response really wanted it.
  private static final long RAPID_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /// The time that earns one reset.
  private static final long EARNING_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /// Enough for a client that asks all members, and cancels all calls but the fastest.
  private static final int EARNED_PER_ANSWER = 8;

  private long allowance = ALLOWANCE_MAX;
  private long earnedUntilNanos;

  RapidResets(long nowNanos) {
    earnedUntilNanos = nowNanos;
  }

  void onAnswered() {
    earn(EARNED_PER_ANSWER);
  }

  /// Records that a call was reset before any response: by the client, or by the server because the
  /// client broke the protocol.
  void onUnanswered(long callStartNanos, long nowNanos) {
    long earned = (nowNanos - earnedUntilNanos) / EARNING_NANOS;
    earnedUntilNanos += earned * EARNING_NANOS;
    earn(earned);
    if (nowNanos - callStartNanos < RAPID_NANOS) {
      allowance--;
    }
  }

  boolean isExceeded() {
    return allowance < 0;
  }

  private void earn(long resets) {
    allowance = Math.min(ALLOWANCE_MAX, allowance + resets);
  }
}
