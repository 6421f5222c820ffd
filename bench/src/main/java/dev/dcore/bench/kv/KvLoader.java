package dev.dcore.bench.kv;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;

/// Controls a [KvLoadMain], the child process that generates load on a store. Not thread-safe.
final class KvLoader implements AutoCloseable {
  /// How much longer than planned a run may take before it times out. The margin allows for startup
  /// and for unanswered operations.
  private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(60);

  private static final Duration FILL_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration FAILOVER_TIMEOUT = Duration.ofMinutes(3);

  private final Child process;

  KvLoader(Child process) {
    this.process = process;
  }

  long pid() {
    return process.pid();
  }

  /// Preloads the store with `keys` keys, so that later reads find a value.
  KvMeasured preload(int keys) throws TestbedFailed, InterruptedException {
    return measure("fill " + keys, FILL_TIMEOUT);
  }

  KvMeasured write(int outstanding, Duration duration) throws TestbedFailed, InterruptedException {
    return measure(
        "write " + outstanding + " " + duration.toMillis(), duration.plus(TIMEOUT_MARGIN));
  }

  KvMeasured read(int outstanding, Duration duration) throws TestbedFailed, InterruptedException {
    return measure(
        "read " + outstanding + " " + duration.toMillis(), duration.plus(TIMEOUT_MARGIN));
  }

  /// Starts writing every few milliseconds, until [#endFailover].
  void beginFailover() throws TestbedFailed, InterruptedException {
    var _ = process.ask("failover", TIMEOUT_MARGIN);
  }

  /// Ends the failover measurement.
  ///
  /// @param killedAtNanos the `System.nanoTime()` at which the leader was killed
  /// @return the time from the kill to the first successful write. Only writes that began after the
  ///   kill count
  Duration endFailover(long killedAtNanos) throws TestbedFailed, InterruptedException {
    return Duration.ofNanos(
        Long.parseLong(process.ask("killed " + killedAtNanos, FAILOVER_TIMEOUT)));
  }

  void setTimeout(Duration timeout) throws TestbedFailed, InterruptedException {
    var _ = process.ask("timeout " + timeout.toMillis(), TIMEOUT_MARGIN);
  }

  Flood.Result flood(int capacity, int seconds) throws TestbedFailed, InterruptedException {
    return Flood.Result.parse(
        process.ask("flood " + capacity + " " + seconds, TIMEOUT_MARGIN.plusSeconds(2L * seconds)));
  }

  @Override
  public void close() {
    process.close();
  }

  private KvMeasured measure(String line, Duration limit)
      throws TestbedFailed, InterruptedException {
    return KvMeasured.parse(process.ask(line, limit));
  }
}
