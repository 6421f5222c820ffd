package dev.dcore.bench.kv;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.IntStream;

/// An open loop of writes, first at twice a store's capacity and then at half of it, until the
/// store has recovered. A write counts if it succeeds within [#TIMEOUT] of the time at which it was
/// due. Runs in the load generator's process.
final class Flood {
  static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int SLOTS_PER_SECOND = 10;
  private static final long SLOT_NANOS = 1_000_000_000 / SLOTS_PER_SECOND;

  /// @param perSecond the successes in the second half of the overload, when the queues have filled
  /// @param recoverySeconds the time from the end of the overload to the end of the first second in
  ///   which 90 % of the writes succeed, or infinity if there was no such second
  /// @param lagSeconds the most that the load generator fell behind: in starting a write, or in
  ///   ending one at its deadline. The latter shows a backlog inside the client's library
  record Result(double perSecond, double recoverySeconds, double lagSeconds) {
    String line() {
      return perSecond + " " + recoverySeconds + " " + lagSeconds;
    }

    static Result parse(String line) {
      String[] words = line.split(" ", -1);
      return new Result(
          Double.parseDouble(words[0]), Double.parseDouble(words[1]), Double.parseDouble(words[2]));
    }
  }

  private final KvClient client;
  private final KvRecords records;

  /// The slots of the overload. The recovery has at most as many.
  private final int slots;

  /// The writes per slot at half the capacity.
  private final int calm;

  private final AtomicIntegerArray successes;
  private final SplittableRandom random = new SplittableRandom(1);
  private final LongAccumulator lagNanos = new LongAccumulator(Math::max, 0);
  private final Semaphore ended = new Semaphore(0);

  private Flood(KvClient client, KvRecords records, int capacity, int seconds) {
    this.client = client;
    this.records = records;
    this.slots = seconds * SLOTS_PER_SECOND;
    this.calm = Math.max(1, capacity / 2 / SLOTS_PER_SECOND);
    this.successes = new AtomicIntegerArray(2 * slots);
  }

  /// @param seconds how long the overload lasts
  static Result run(KvClient client, KvRecords records, int capacity, int seconds)
      throws InterruptedException {
    return new Flood(client, records, capacity, seconds).run();
  }

  private Result run() throws InterruptedException {
    int writes = 0;
    long beganNanos = System.nanoTime();
    for (int slot = 0; slot < 2 * slots && Double.isInfinite(recoverySeconds()); slot++) {
      int count = slot < slots ? 4 * calm : calm;
      for (int i = 0; i < count; i++) {
        write(slot, beganNanos + slot * SLOT_NANOS + i * SLOT_NANOS / count);
      }
      writes += count;
    }
    if (!ended.tryAcquire(writes, 2 * TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
      lagNanos.accumulate(TIMEOUT.toNanos());
    }
    double perSecond = 2.0 * sum(slots / 2, slots) * SLOTS_PER_SECOND / slots;
    return new Result(perSecond, recoverySeconds(), lagNanos.get() / 1e9);
  }

  private void write(int slot, long dueNanos) throws InterruptedException {
    Thread.sleep(Math.max(0, dueNanos - System.nanoTime()) / 1_000_000);
    String key = records.key(random.nextInt(KvRecords.KEYS));
    var _ =
        client
            .put(key, records.value(key, KvRecords.VALUE_BYTES, random))
            .whenComplete(
                (_, failure) -> {
                  long overdueNanos = System.nanoTime() - dueNanos - TIMEOUT.toNanos();
                  lagNanos.accumulate(overdueNanos);
                  successes.addAndGet(slot, failure == null && overdueNanos <= 0 ? 1 : 0);
                  ended.release();
                });
    lagNanos.accumulate(System.nanoTime() - dueNanos);
  }

  private double recoverySeconds() {
    for (int end = slots + SLOTS_PER_SECOND; end <= 2 * slots; end++) {
      if (sum(end - SLOTS_PER_SECOND, end) >= 0.9 * calm * SLOTS_PER_SECOND) {
        return (double) (end - slots) / SLOTS_PER_SECOND;
      }
    }
    return Double.POSITIVE_INFINITY;
  }

  private int sum(int fromSlot, int toSlot) {
    return IntStream.range(fromSlot, toSlot).map(successes::get).sum();
  }
}
