package dev.dcore.bench.coordination;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.kv.KvMeasured;

/// The workloads under which [Coordination] compares clients.
enum Load {
  /// Puts, with 32 requests in flight.
  PUTS("puts, 32 under way"),
  /// Gets, with 32 requests in flight.
  GETS("gets, 32 under way"),
  /// One thread acquires and releases an uncontended lock.
  ONE_LOCK("1 lock at a time, taken and released"),
  /// Each of 16 threads acquires and releases its own lock.
  LOCKS("16 locks at a time, taken and released"),
  /// Two client sessions contend for one lock.
  RIVALS("one lock, 2 sessions with a thread each"),
  /// Sixteen threads of the same session contend for one lock.
  CROWD("one lock, 16 threads of one session"),
  /// The latency from releasing a lock until a waiter acquires it.
  RELEASES("from a release to the next holder, median"),
  /// The latency from a put until a watcher receives its event.
  WATCHES("from a put to the watcher's notice, p99");

  private static final double NANOS_PER_MICRO = 1e3;

  private final String title;

  Load(String title) {
    this.title = title;
  }

  /// The name shown in reports.
  String title() {
    return title;
  }

  private boolean measuresLatency() {
    return this == WATCHES || this == RELEASES;
  }

  String unit() {
    return measuresLatency() ? "µs" : "per second";
  }

  double value(KvMeasured measurement) {
    return measuresLatency()
        ? (this == WATCHES ? measurement.p99Nanos() : measurement.p50Nanos()) / NANOS_PER_MICRO
        : measurement.perSecond();
  }

  /// Defines a target for the ratio of two clients' results. The target is an upper limit for a
  /// latency, and a lower limit for a throughput.
  Figure ratio(String name, double target) {
    return measuresLatency()
        ? Figure.atMost(name, "ratio", target)
        : Figure.atLeast(name, "ratio", target);
  }
}
