package dev.dcore.bench.kv;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Measures how long a store is unavailable after one of its servers is killed. This class runs in
/// the load generator's process, and starts a write every few milliseconds without waiting for
/// earlier ones. The result is the time from the kill to the first successful write. Only writes
/// that started after the kill count.
final class Failover {
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(10);

  /// Limits the writes in flight, since a long backlog would only measure the client's queue.
  private static final int OUTSTANDING_MAX = 400;

  /// After this time a write no longer counts toward [#OUTSTANDING_MAX], although it may still
  /// succeed. Otherwise stuck writes would use up the limit, and no new write could detect the
  /// recovery.
  private static final Duration IN_FLIGHT_TIME_MAX = Duration.ofSeconds(1);

  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);

  private final KvClient client;
  private final KvRecords records;
  private final Object lock = new Object();
  private boolean writing;

  /// The time of the kill, or `Long.MAX_VALUE` until it is known.
  private long killedAtNanos;

  /// The time at which writes began to succeed again, or `Long.MAX_VALUE` until they do.
  private long recoveredAtNanos;

  Failover(KvClient client, KvRecords records) {
    this.client = client;
    this.records = records;
  }

  /// Starts writing on a background thread.
  String begin() {
    synchronized (lock) {
      writing = true;
      killedAtNanos = Long.MAX_VALUE;
      recoveredAtNanos = Long.MAX_VALUE;
    }
    Thread.ofPlatform().daemon().name("failover-writes").start(this::write);
    return "begun";
  }

  /// Waits until a write that began after the kill succeeds, and then stops writing.
  ///
  /// @param killNanos the value of `System.nanoTime()` at the kill. It may come from another
  ///   process, because all processes share this clock on Linux.
  /// @return the failover time in nanoseconds, or a message that starts with `error:`
  String end(long killNanos) throws InterruptedException {
    synchronized (lock) {
      killedAtNanos = killNanos;
      long deadline = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
      while (recoveredAtNanos == Long.MAX_VALUE) {
        long remainingMillis = (deadline - System.nanoTime()) / 1_000_000;
        if (remainingMillis <= 0) {
          break;
        }
        lock.wait(remainingMillis);
      }
      writing = false;
      return recoveredAtNanos == Long.MAX_VALUE
          ? "error: no write succeeded for " + RECOVERY_TIMEOUT.toSeconds() + " s"
          : String.valueOf(recoveredAtNanos - killedAtNanos);
    }
  }

  private void write() {
    SplittableRandom random = new SplittableRandom(System.nanoTime());
    AtomicInteger outstanding = new AtomicInteger();
    while (isWriting()) {
      if (outstanding.get() < OUTSTANDING_MAX) {
        outstanding.incrementAndGet();
        String key = records.key(random.nextInt(KvRecords.KEYS));
        long now = System.nanoTime();
        CompletableFuture<?> answer = put(key, records.value(key, KvRecords.VALUE_BYTES, random));
        var _ = answer.thenRun(() -> recordSuccess(now));
        var _ =
            answer
                .copy()
                .orTimeout(IN_FLIGHT_TIME_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((_, _) -> outstanding.decrementAndGet());
      }
      try {
        Thread.sleep(WRITE_INTERVAL);
      } catch (InterruptedException _) {
        return;
      }
    }
  }

  private CompletableFuture<?> put(String key, byte[] value) {
    try {
      return client.put(key, value);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private boolean isWriting() {
    synchronized (lock) {
      return writing;
    }
  }

  private void recordSuccess(long startNanos) {
    long now = System.nanoTime();
    synchronized (lock) {
      if (startNanos > killedAtNanos && now < recoveredAtNanos) {
        recoveredAtNanos = now;
        lock.notifyAll();
      }
    }
  }
}
