package dev.dcore.sim.costs;

import java.util.ArrayDeque;
import java.util.Deque;

/// Models a simulated processor, network interface or disk as a FIFO queue that serves one job at a
/// time. It also tracks the busy time, from which [Hardware] computes utilization.
final class WorkQueue {
  private record Period(long startNanos, long endNanos) {}

  /// The current and future busy periods, in order and without overlap. [#busyNanos] removes the
  /// periods that have ended.
  private final Deque<Period> periods = new ArrayDeque<>();

  /// The total length of the periods removed from `periods`. A reset subtracts all busy time so
  /// far, so this can be negative while a period is in progress.
  private long pastNanos;

  private long lastStartNanos = -1;
  private long freeNanos;

  /// Queues a job that takes `nanos`, and returns the time at which it will end.
  ///
  /// @param readyNanos the earliest time at which the job can start
  long add(long nowNanos, long readyNanos, long nanos) {
    // Remove the periods that have ended.
    long _ = busyNanos(nowNanos);
    lastStartNanos = Math.max(readyNanos, freeNanos);
    boolean extendsLastPeriod = !periods.isEmpty() && lastStartNanos == freeNanos;
    freeNanos = lastStartNanos + nanos;
    periods.add(
        new Period(
            extendsLastPeriod ? periods.removeLast().startNanos : lastStartNanos, freeNanos));
    return freeNanos;
  }

  /// Returns the start time of the last job, or -1 if there is none.
  long lastStartNanos() {
    return lastStartNanos;
  }

  /// Returns the end time of the last job.
  long freeNanos() {
    return freeNanos;
  }

  /// Returns how long the resource has been busy since the last reset. As a side effect, it moves
  /// the periods that have ended into `pastNanos`.
  long busyNanos(long nowNanos) {
    while (!periods.isEmpty() && periods.getFirst().endNanos <= nowNanos) {
      Period ended = periods.removeFirst();
      pastNanos += ended.endNanos - ended.startNanos;
    }
    return pastNanos
        + (periods.isEmpty() ? 0 : Math.max(0, nowNanos - periods.getFirst().startNanos));
  }

  void resetBusy(long nowNanos) {
    long busy = busyNanos(nowNanos);
    pastNanos -= busy;
  }

  /// Drops all jobs, including the rest of the current one.
  void clear(long nowNanos) {
    pastNanos = busyNanos(nowNanos);
    periods.clear();
    lastStartNanos = -1;
    freeNanos = nowNanos;
  }
}
