package dev.dcore.sim.experiment;

import dev.dcore.sim.costs.Hardware;
import dev.dcore.sim.costs.Usage;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects throughput, latency and failures during the measurement window of a [LoadRun].
///
/// The *idle latency* is the latency of a write without load. In an *open-loop* load, requests
/// arrive at a fixed average rate, whether or not earlier requests have been answered.
final class Window {
  /// The number of requests in flight counts as unchanged if it differs by at most this fraction of
  /// the requests sent.
  private static final double BACKLOG_TOLERANCE = 0.02;

  /// Requests are considered to be queueing if their mean latency exceeds the idle latency by this
  /// factor.
  private static final double QUEUEING_FACTOR = 1.25;

  /// If requests are queueing, the window must last at least this many times their mean latency.
  static final int LATENCIES_PER_WINDOW_MIN = 5;

  /// The system is saturated if it serves less than this fraction of the requests in an open-loop
  /// load.
  private static final double SERVED_FRACTION_MIN = 0.95;

  /// When the bottleneck is chosen, a disk counts as at most this busy. A disk merges queued syncs,
  /// so it reaches 100% utilization long before it limits throughput.
  private static final double DISK_SHARE_MAX = 0.9;

  private final Load load;
  private final Hardware hardware;
  final long startNanos;
  private final long firstFaultNanos;
  private final Map<Integer, LongStream.Builder> latencies = new LinkedHashMap<>();
  private final LongStream.Builder reads = LongStream.builder();
  private final LongStream.Builder writes = LongStream.builder();

  /// Requests sent before this time are excluded from the failure rates. An open loop accumulates
  /// unanswered requests during the warm-up, and counting those would inflate the rates.
  private final long countedFromNanos;

  /// Ended and failed requests per region, including those that end after the window has closed.
  private final int[] outcomes;

  private final int[] failures;
  private boolean closed;
  private long latencyNanosSum;
  private long sent;
  private long succeeded;
  private long failed;
  private @Nullable String firstFailure;

  /// The time of the last successful write. In a read-only load, reads count instead.
  private long lastSuccessNanos;

  private boolean failedSinceLastSuccess;
  private long gapNanosMax;

  Window(Load load, Hardware hardware, long nowNanos, long overdueNanos) {
    this.load = load;
    this.hardware = hardware;
    this.startNanos = nowNanos;
    this.lastSuccessNanos = nowNanos;
    this.firstFaultNanos =
        nowNanos + load.faults().stream().mapToLong(it -> it.from().toNanos()).min().orElse(0);
    this.countedFromNanos = load.arrivals() instanceof Load.Open ? nowNanos - overdueNanos : 0;
    this.outcomes = new int[hardware.costs().regions().names().size()];
    this.failures = new int[outcomes.length];
    load.regions().forEach(region -> latencies.put(region, LongStream.builder()));
    hardware.resetUsage();
  }

  void onSent() {
    sent++;
  }

  void onEnded(Calls.Call call, long nowNanos) {
    if (call.sentNanos >= countedFromNanos) {
      outcomes[call.region]++;
      failures[call.region] += call.succeeded() ? 0 : 1;
      if (firstFailure == null) {
        firstFailure = call.failure();
      }
    }
    if (closed) {
      return;
    }
    if (!call.succeeded()) {
      failed++;
      failedSinceLastSuccess = true;
      return;
    }
    succeeded++;
    latencyNanosSum += call.latencyNanos();
    (call.request.isRead() ? reads : writes).add(call.latencyNanos());
    latencies.computeIfAbsent(call.region, _ -> LongStream.builder()).add(call.latencyNanos());
    if (!call.request.isRead() || load.reads() == 1) {
      gapNanosMax = Math.max(gapNanosMax, gapNanos(nowNanos));
      lastSuccessNanos = nowNanos;
      failedSinceLastSuccess = false;
    }
  }

  private long gapNanos(long nowNanos) {
    return nowNanos - Math.max(lastSuccessNanos, firstFaultNanos);
  }

  long ended() {
    return succeeded + failed;
  }

  /// Whether about as many requests are in flight as when the window began. A window that ends at
  /// such a moment measures the true throughput, even if it spans only a few batches.
  ///
  /// A growing backlog can look balanced just after one large batch completes. So if requests are
  /// queueing, the window must also have lasted several mean latencies.
  boolean isBalanced(long nowNanos, long idleNanos) {
    double meanNanos = latencyNanosSum / (double) Math.max(1, succeeded);
    return Math.abs(sent - ended()) <= BACKLOG_TOLERANCE * sent
        && (meanNanos <= QUEUEING_FACTOR * idleNanos
            || nowNanos - startNanos >= LATENCIES_PER_WINDOW_MIN * meanNanos);
  }

  /// Ends the window and computes its results.
  ///
  /// The *outage* is the longest gap between successful writes. If that gap extends to the end of
  /// the window, either the system is still down, or the load is so low that no write happened to
  /// arrive. To tell these cases apart, the system counts as still down only if a request has
  /// failed during the gap or is overdue.
  ///
  /// @param overdue whether a request in flight has waited much longer than the idle latency
  /// @param drain a callback that waits until each request in flight is answered or has timed out.
  ///   These requests affect only the failure rates
  LoadResult close(long nowNanos, boolean overdue, Runnable drain) {
    double messages = perOperation(hardware.messages());
    double bytes = perOperation(hardware.bytes());
    Usage busiest =
        hardware.usage().stream()
            .max(Comparator.comparingDouble(Window::bottleneckScore))
            .orElseThrow();
    closed = true;
    drain.run();
    List<String> names = hardware.costs().regions().names();
    Map<String, long[]> samples = new LinkedHashMap<>();
    latencies.forEach((region, each) -> samples.put(names.get(region), each.build().toArray()));
    Map<String, Measurement.Latency> regions = new LinkedHashMap<>();
    samples.forEach((name, nanos) -> regions.put(name, latency(Stream.of(nanos))));
    double seconds = (nowNanos - startNanos) / 1e9;
    boolean noFaults = load.faults().isEmpty();
    Measurement figures =
        new Measurement(
            seconds,
            succeeded / seconds,
            IntStream.of(failures).sum() / (double) Math.max(1, IntStream.of(outcomes).sum()),
            firstFailure,
            noFaults
                && load.arrivals() instanceof Load.Open
                && succeeded < SERVED_FRACTION_MIN * sent,
            latency(samples.values().stream()),
            latency(Stream.of(reads.build().toArray())),
            latency(Stream.of(writes.build().toArray())),
            regions,
            messages,
            bytes,
            busiest,
            noFaults ? Double.NaN : Math.max(gapNanosMax, gapNanos(nowNanos)) / 1e6,
            noFaults || gapNanos(nowNanos) < gapNanosMax || !(failedSinceLastSuccess || overdue));
    Map<String, Double> failureRates = new LinkedHashMap<>();
    load.regions()
        .forEach(it -> failureRates.put(names.get(it), failures[it] / (double) outcomes[it]));
    return new LoadResult(figures, failureRates);
  }

  private double perOperation(long total) {
    return succeeded == 0 ? Double.NaN : total / (double) succeeded;
  }

  private static double bottleneckScore(Usage usage) {
    return Math.min(usage.share(), usage.resource() == Usage.Resource.DISK ? DISK_SHARE_MAX : 1);
  }

  static Measurement.Latency latency(Stream<long[]> samples) {
    long[] nanos = samples.flatMapToLong(LongStream::of).sorted().toArray();
    return new Measurement.Latency(
        LongStream.of(nanos).average().orElse(Double.NaN) / 1e6,
        percentileMillis(nanos, 50),
        percentileMillis(nanos, 90),
        percentileMillis(nanos, 99));
  }

  /// Uses the nearest-rank method.
  private static double percentileMillis(long[] sorted, int percent) {
    int rank = Math.ceilDiv(sorted.length * percent, 100);
    return rank == 0 ? Double.NaN : sorted[rank - 1] / 1e6;
  }
}
