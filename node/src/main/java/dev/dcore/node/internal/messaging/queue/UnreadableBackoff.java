package dev.dcore.node.internal.messaging.queue;

import dev.dcore.node.Job;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The backoff for jobs that a worker cannot decode. Not thread-safe.
///
/// A newer version of the program may have produced such a job, so the job must survive until this
/// worker has been upgraded. The job therefore gets a grace period of one hour. During that time,
/// its final attempt is not counted, so it cannot run out of attempts. Afterwards the job is
/// assumed to be malformed, and is marked as dead.
final class UnreadableBackoff {
  /// The shortest delay. It applies after the first attempt, and after a final attempt that was not
  /// counted.
  static final Duration DELAY_MIN = Duration.ofMinutes(5);

  /// Maximum delay between attempts, so that an upgraded worker gets the job within this time.
  private static final Duration DELAY_MAX = Duration.ofMinutes(40);

  /// The multiplier for the ordinary retry delay. It makes five attempts span 75 minutes.
  private static final int FACTOR = 300;

  /// The grace period, which is chosen to be longer than a deployment.
  private static final Duration GRACE = Duration.ofHours(1);

  /// The maximum number of tracked jobs, which take about a megabyte of memory. Further jobs get no
  /// grace period.
  private static final int JOBS_MAX = 10_000;

  /// Maps a job's number to the time when decoding first failed. Oldest first.
  private final SequencedMap<Long, Long> firstFailureNanos = new LinkedHashMap<>();

  /// Returns the delay before the next attempt. It is zero after the last attempt, so that the job
  /// is listed as dead at once.
  static Duration delayAfter(TakenJob job) {
    if (job.attempt() >= job.attempts()) {
      return Duration.ZERO;
    }
    Duration delay = Job.delayAfter(job.attempt()).multipliedBy(FACTOR);
    return delay.compareTo(DELAY_MAX) < 0 ? delay : DELAY_MAX;
  }

  /// Records that the job could not be decoded. Returns true if this is the job's final attempt and
  /// its grace period is still running. The caller must then not count the attempt.
  boolean shouldWaiveAttempt(TakenJob job, long nowNanos) {
    long number = job.receipt().job();
    if (!firstFailureNanos.containsKey(number) && !makeRoom(nowNanos)) {
      return false;
    }
    long since = firstFailureNanos.computeIfAbsent(number, _ -> nowNanos);
    if (job.attempt() < job.attempts()) {
      return false;
    }
    if (nowNanos - since < GRACE.toNanos()) {
      return true;
    }
    firstFailureNanos.remove(number);
    return false;
  }

  private boolean makeRoom(long nowNanos) {
    if (firstFailureNanos.size() == JOBS_MAX
        && nowNanos - firstFailureNanos.firstEntry().getValue() >= GRACE.toNanos()) {
      firstFailureNanos.pollFirstEntry();
    }
    return firstFailureNanos.size() < JOBS_MAX;
  }
}
