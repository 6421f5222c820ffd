package dev.dcore.kernel.internal.store;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Lets the leader find client sessions that have been idle for an hour. Idle time is measured in
/// logical time, which comes from the timestamps in log entries.
///
/// A session records only the log position of its last use. To relate positions to times, this
/// class periodically samples the current position and time. A new leader starts without samples,
/// so it may evict a session late, but never early.
public final class SessionDisuse {
  /// The idle time after which a session is evicted. A client that returns later opens a new
  /// session, and is unaffected unless it had a command in progress.
  static final long DISUSE_NANOS = Duration.ofHours(1).toNanos();

  private static final long SAMPLE_INTERVAL_NANOS = DISUSE_NANOS / 8;

  /// A sample of the state's position at a logical time.
  private record Sample(long nanos, long position) {}

  private final Deque<Sample> samples = new ArrayDeque<>();

  /// Called when this node has become the leader.
  public void lead() {
    samples.clear();
  }

  /// Returns a log position such that sessions last used before it have been idle for at least an
  /// hour. Returns 0 if that cutoff has not advanced since the previous call. Also takes a new
  /// sample if one is due.
  ///
  /// @param position the state's current log position
  /// @param nanos the state's current logical time
  public long unusedSince(long position, long nanos) {
    if (samples.isEmpty() || nanos - samples.getLast().nanos() >= SAMPLE_INTERVAL_NANOS) {
      samples.add(new Sample(nanos, position));
    }
    long cutoff = 0;
    while (nanos - samples.getFirst().nanos() >= DISUSE_NANOS) {
      cutoff = samples.removeFirst().position();
    }
    return cutoff;
  }
}
