package dev.dcore.bench.kv;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;

/// Controls a [KvLoadMain], the child process that generates load on a store. Not thread-safe.
public final class KvLoader implements AutoCloseable {
  /// How much longer than planned a run may take before it times out. The margin allows for startup
  /// and for unanswered operations.
  private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(60);

  private static final Duration FILL_TIMEOUT = Duration.ofMinutes(40);
  private static final Duration FAILOVER_TIMEOUT = Duration.ofMinutes(3);
  private static final int FILL_OUTSTANDING = 64;

  private final Child process;

  KvLoader(Child process) {
    this.process = process;
  }

  long pid() {
    return process.pid();
  }

  /// Preloads the store with `keys` keys, so that later reads find a value.
  KvMeasured preload(int keys) throws TestbedFailed, InterruptedException {
    return fill(keys, keys, KvRecords.VALUE_BYTES);
  }

  /// Performs `writes` writes, cycling through `keys` distinct keys.
  public KvMeasured fill(int writes, int keys, int valueBytes)
      throws TestbedFailed, InterruptedException {
    return measure(
        "fill " + FILL_OUTSTANDING + " " + writes + " " + keys + " " + valueBytes, FILL_TIMEOUT);
  }

  public KvMeasured write(int outstanding, Duration duration)
      throws TestbedFailed, InterruptedException {
    return measure(
        "write " + outstanding + " " + duration.toMillis(), duration.plus(TIMEOUT_MARGIN));
  }

  /// Starts writes at a fixed rate, without waiting for earlier ones. See [KvLoad#paced].
  KvMeasured writePaced(int perSecond, Duration duration)
      throws TestbedFailed, InterruptedException {
    return measure("paced " + perSecond + " " + duration.toMillis(), duration.plus(TIMEOUT_MARGIN));
  }

  public KvMeasured read(int outstanding, Duration duration)
      throws TestbedFailed, InterruptedException {
    return measure(
        "read " + outstanding + " " + duration.toMillis(), duration.plus(TIMEOUT_MARGIN));
  }

  KvMeasured permits(int callers, Duration duration) throws TestbedFailed, InterruptedException {
    return measure("permits " + callers + " " + duration.toMillis(), duration.plus(TIMEOUT_MARGIN));
  }

  /// Writes one key at a time, and waits until all watchers have the event. The first call creates
  /// the watchers, and later calls reuse them.
  KvMeasured writeWatched(int watchers, Duration duration)
      throws TestbedFailed, InterruptedException {
    return measure(
        "watched " + watchers + " " + duration.toMillis(), duration.plus(TIMEOUT_MARGIN));
  }

  /// Starts writing every few milliseconds, until [#endFailover].
  public void beginFailover() throws TestbedFailed, InterruptedException {
    var _ = process.ask("failover", TIMEOUT_MARGIN);
  }

  /// Ends the failover measurement.
  ///
  /// @param killedAtNanos the `System.nanoTime()` at which the leader was killed
  /// @return the time from the kill to the first successful write. Only writes that began after the
  ///   kill count
  public Duration endFailover(long killedAtNanos) throws TestbedFailed, InterruptedException {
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
