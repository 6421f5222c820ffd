package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Invariant;
import org.jspecify.annotations.Nullable;

/// Drives the job of one lane, one operation at a time.
///
/// It may be throttled, by the clock of the inputs: after each operation it is quiet for as long as
/// its bytes may take. Nothing is saved up while there are no requests.
final class Work<J extends Job> {
  static final long UNTHROTTLED = 0;

  private static final double NANOS_PER_SECOND = 1e9;

  private final Lane lane;
  private final long bytesPerSecond;
  private long freeAtNanos = Long.MIN_VALUE;
  private @Nullable J job;
  private @Nullable FileOperation held;
  private boolean inFlight;

  Work(Lane lane, long bytesPerSecond) {
    this.lane = lane;
    this.bytesPerSecond = bytesPerSecond;
  }

  @Nullable J job() {
    return job;
  }

  boolean inFlight() {
    return inFlight;
  }

  void start(J started) {
    Invariant.check(job == null, "one at a time in lane " + lane);
    job = started;
  }

  /// Forgets the job; none of its operations is in flight.
  void stop() {
    Invariant.check(!inFlight, "an operation is under way in lane " + lane);
    job = null;
    held = null;
  }

  /// @return whether the job neither has an operation in flight nor wants one
  boolean drive(long nowNanos, Effects<KeyedLogEffect> effects) {
    J current = job;
    if (current == null || inFlight) {
      return false;
    }
    FileOperation operation = held == null ? current.next() : held;
    held = null;
    if (operation == null) {
      return true;
    }
    if (bytesPerSecond != UNTHROTTLED && operation.bytes() > 0) {
      if (nowNanos < freeAtNanos) {
        held = operation;
        effects.add(new KeyedLogEffect.WakeAt(freeAtNanos));
        return false;
      }
      freeAtNanos = nowNanos + (long) (NANOS_PER_SECOND * operation.bytes() / bytesPerSecond);
    }
    inFlight = true;
    effects.add(new KeyedLogEffect.Operate(lane, operation));
    return false;
  }

  /// @return why the operation failed, or null
  @Nullable String onResult(FileResult result, Effects<KeyedLogEffect> effects) {
    Invariant.check(inFlight, "a result of an operation that was asked for");
    inFlight = false;
    J current = Invariant.present(job, "a job has the operation");
    return switch (result) {
      case FileResult.Done _ -> null;
      case FileResult.Bytes(byte[] bytes) -> {
        try {
          current.onBytes(bytes);
          yield null;
        } catch (DamagedSegment damaged) {
          effects.add(damaged.where());
          yield damaged.getMessage();
        }
      }
      case FileResult.Failed(String reason) -> reason;
      case FileResult.Listed _ -> throw new IllegalStateException("a job lists nothing");
    };
  }
}
