package dev.dcore.bench.kv;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

/// An open loop of writes, first at twice a store's capacity and then at half of it. A write counts
/// if it succeeds within [#TIMEOUT] of the time at which it was due. Runs in the load generator's
/// process.
final class Flood {
  static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int SLOTS_PER_SECOND = 10;
  private static final long SLOT_NANOS = 1_000_000_000 / SLOTS_PER_SECOND;

  /// @param perSecond the successes in the second half of the overload, when the queues have filled
  /// @param recoverySeconds the time from the end of the overload to the end of the first second in
  ///   which 90 % of the writes succeed, or infinity if there was no such second
  record Result(double perSecond, double recoverySeconds) {
    String line() {
      return perSecond + " " + recoverySeconds;
    }

    static Result parse(String line) {
      String[] words = line.split(" ", -1);
      return new Result(Double.parseDouble(words[0]), Double.parseDouble(words[1]));
    }
  }

  private Flood() {}

  /// @param seconds how long each of the two phases lasts
  static Result run(KvClient client, KvRecords records, int capacity, int seconds)
      throws InterruptedException {
    int slots = seconds * SLOTS_PER_SECOND;
    int calm = Math.max(1, capacity / 2 / SLOTS_PER_SECOND);
    AtomicIntegerArray successes = new AtomicIntegerArray(2 * slots);
    SplittableRandom random = new SplittableRandom(1);

    long beganNanos = System.nanoTime();
    for (int slot : IntStream.range(0, 2 * slots).toArray()) {
      int count = slot < slots ? 4 * calm : calm;
      for (int i = 0; i < count; i++) {
        long dueNanos = beganNanos + slot * SLOT_NANOS + i * SLOT_NANOS / count;
        Thread.sleep(Math.max(0, dueNanos - System.nanoTime()) / 1_000_000);
        String key = records.key(random.nextInt(KvRecords.KEYS));
        var _ =
            client
                .put(key, records.value(key, KvRecords.VALUE_BYTES, random))
                .thenRun(
                    () ->
                        successes.addAndGet(
                            slot, System.nanoTime() - dueNanos <= TIMEOUT.toNanos() ? 1 : 0));
      }
    }
    Thread.sleep(TIMEOUT);

    int end = slots + SLOTS_PER_SECOND;
    while (end <= 2 * slots
        && sum(successes, end - SLOTS_PER_SECOND, end) < 0.9 * calm * SLOTS_PER_SECOND) {
      end++;
    }
    return new Result(
        2.0 * sum(successes, slots / 2, slots) / seconds,
        end > 2 * slots ? Double.POSITIVE_INFINITY : (double) (end - slots) / SLOTS_PER_SECOND);
  }

  private static int sum(AtomicIntegerArray counts, int from, int to) {
    return IntStream.range(from, to).map(counts::get).sum();
  }
}
