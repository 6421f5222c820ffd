package dev.dcore.bench.crdt;

import dev.dcore.bench.kv.KvClient;
import dev.dcore.bench.kv.KvLoad;
import dev.dcore.bench.kv.KvMeasured;
import dev.dcore.bench.kv.KvRecords;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/// The load and checks that run inside a replica's process. They are the same for all systems. Not
/// thread-safe.
final class Workload {
  static final int VALUE_BYTES = 64;

  /// The number of keys that [#fill] writes per batch.
  static final int BATCH = 100;

  /// With this many batches, a few hundred writes are in flight, about as many as in the timed
  /// loads.
  private static final int BATCHES_IN_FLIGHT = 4;

  private static final Duration POLL_MIN = Duration.ofMillis(10);

  /// The pause between polls of the map's size, as a multiple of the last poll's duration. Counting
  /// entries is costly for Pekko, and must not slow down the transfer being timed.
  private static final int PAUSE_FACTOR = 10;

  /// A pause is at most the elapsed time divided by this number. Without this cap, one slow poll
  /// would cause a long pause and inflate the measured time.
  private static final int PAUSE_CAP_DIVISOR = 50;

  private final Replica replica;
  private final KvRecords records = new KvRecords();

  Workload(Replica replica) {
    this.replica = replica;
  }

  /// Writes the keys numbered `from` (inclusive) to `to` (exclusive). Both are multiples of
  /// [#BATCH].
  void fill(int from, int to) {
    SplittableRandom random = new SplittableRandom(from);
    Queue<CompletableFuture<?>> inFlight = new ArrayDeque<>();
    for (int first = from; first < to; first += BATCH) {
      Map<String, byte[]> batch = new LinkedHashMap<>();
      for (int number = first; number < first + BATCH; number++) {
        String key = records.key(number);
        batch.put(key, records.value(key, VALUE_BYTES, random));
      }
      inFlight.add(replica.putAll(batch));
      if (inFlight.size() == BATCHES_IN_FLIGHT) {
        inFlight.remove().join();
      }
    }
    inFlight.forEach(CompletableFuture::join);
  }

  /// Runs the load for the given time.
  ///
  /// @throws IOException if the counter lacks increments that were acknowledged
  KvMeasured turn(Load load, Duration time) throws IOException, InterruptedException {
    long initialCount = replica.counter();
    KvMeasured measured =
        KvLoad.run(
            client(load), records, KvLoad.Kind.WRITE, load.inFlight(), VALUE_BYTES, time.toNanos());
    long increase = replica.counter() - initialCount;
    if (load == Load.INCREMENTS && increase < measured.operations()) {
      throw new IOException(measured.operations() + " increments added only " + increase);
    }
    return measured;
  }

  /// Blocks until the map has this many entries. The parent process enforces the timeout.
  void awaitSize(int entries) throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    for (long pollStartNanos = startNanos;
        replica.size() < entries;
        pollStartNanos = System.nanoTime()) {
      long now = System.nanoTime();
      long pause =
          Math.min(PAUSE_FACTOR * (now - pollStartNanos), (now - startNanos) / PAUSE_CAP_DIVISOR);
      Thread.sleep(Duration.ofNanos(Math.max(POLL_MIN.toNanos(), pause)));
    }
  }

  /// Computes a checksum by reading all data, so that convergence is verified independently of the
  /// system's own digests.
  ///
  /// @return text that is equal on two members if they hold the same data
  /// @throws IOException if the map does not have this many entries
  String checksum(int entries) throws IOException, InterruptedException {
    LongSummaryStatistics hashes = new LongSummaryStatistics();
    replica.forEach(
        (key, value) -> hashes.accept((2L * key.hashCode() + 1) * Arrays.hashCode(value)));
    if (hashes.getCount() != entries) {
      throw new IOException("the map has " + hashes.getCount() + " entries instead of " + entries);
    }
    return Long.toHexString(hashes.getSum()) + " with the counter at " + replica.counter();
  }

  private KvClient client(Load load) {
    return new KvClient() {
      @Override
      public CompletableFuture<?> put(String key, byte[] value) {
        return load.update(replica, key, value);
      }

      @Override
      public CompletableFuture<byte[]> get(String key) {
        throw new UnsupportedOperationException("these loads only write");
      }

      @Override
      public void close() {}
    };
  }
}
