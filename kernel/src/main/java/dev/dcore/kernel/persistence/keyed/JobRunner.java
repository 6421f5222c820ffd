package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.internal.base.Invariant;
import org.jspecify.annotations.Nullable;

/// Runs one [Job] at a time for a keyed log, with at most one file operation in flight. Each runner
/// serves one [Lane], which is a kind of background activity such as compaction or scanning.
///
/// The runner can limit the I/O rate. After it submits an operation of N bytes, it waits `N /
/// bytesPerSecond` seconds before the next read or write. Idle time is not saved up for later
/// bursts.
final class JobRunner<J extends Job> {
  static final long UNTHROTTLED = 0;

  private static final double NANOS_PER_SECOND = 1e9;

  private final Lane lane;
  private final long bytesPerSecond;

  /// The earliest time for the next throttled operation.
  private long nextAllowedNanos = Long.MIN_VALUE;

  private @Nullable J job;

  /// The operation that waits for the rate limit.
  private @Nullable FileOperation throttled;

  private boolean inFlight;

  JobRunner(Lane lane, long bytesPerSecond) {
    this.lane = lane;
    this.bytesPerSecond = bytesPerSecond;
  }

  @Nullable J job() {
    return job;
  }

  boolean inFlight() {
    return inFlight;
  }

  void start(J newJob) {
    Invariant.check(job == null, "a job is already running in lane " + lane);
    job = newJob;
  }

  /// Discards the job, which must have no operation in flight.
  void stop() {
    Invariant.check(!inFlight, "an operation is still in flight in lane " + lane);
    job = null;
    throttled = null;
  }

  /// Submits the job's next operation, unless one is in flight or the rate limit delays it.
  ///
  /// @return true if the job has no operation in flight and none to submit
  boolean drive(long nowNanos, Effects<KeyedLogEffect> effects) {
    J current = job;
    if (current == null || inFlight) {
      return false;
    }
    FileOperation operation = throttled == null ? current.next() : throttled;
    throttled = null;
    if (operation == null) {
      return true;
    }
    if (bytesPerSecond != UNTHROTTLED && operation.bytes() > 0) {
      if (nowNanos < nextAllowedNanos) {
        throttled = operation;
        effects.add(new KeyedLogEffect.WakeAt(nextAllowedNanos));
        return false;
      }
      nextAllowedNanos = nowNanos + (long) (NANOS_PER_SECOND * operation.bytes() / bytesPerSecond);
    }
    inFlight = true;
    effects.add(new KeyedLogEffect.Operate(lane, operation));
    return false;
  }

  /// Handles the result of the operation in flight, and passes any bytes that were read to the job.
  ///
  /// @return the failure, or null if the operation succeeded
  FileResult.@Nullable Failed onResult(FileResult result, Effects<KeyedLogEffect> effects) {
    Invariant.check(inFlight, "got a result, but no operation is in flight");
    inFlight = false;
    J current = Invariant.present(job, "got a result, but no job is running");
    return switch (result) {
      case FileResult.Done _ -> null;
      case FileResult.Bytes(byte[] bytes) -> {
        try {
          current.onBytes(bytes);
          yield null;
        } catch (DamagedSegment damaged) {
          effects.add(damaged.corruption());
          yield new FileResult.Failed(
              damaged.corruption().file() + ": " + damaged.corruption().reason());
        }
      }
      case FileResult.Failed failed -> failed;
      case FileResult.Listed _ -> throw new IllegalStateException("unexpected directory listing");
    };
  }
}
