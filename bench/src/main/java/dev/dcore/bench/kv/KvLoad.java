package dev.dcore.bench.kv;

import dev.dcore.bench.figures.Latencies;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A closed-loop load generator, which keeps a fixed number of operations in flight. The thread
/// that completes one operation starts the next, so the generator needs no threads of its own.
public final class KvLoad {
  /// How long to wait for operations still in flight at the deadline, before counting them as
  /// errors. This is longer than every client's own timeout.
  private static final Duration STRAGGLERS_MAX = Duration.ofSeconds(20);

  /// Delays the next operation after an error, so that a store that fails instantly is not called
  /// in a busy loop.
  private static final Executor AFTER_ERROR =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);

  private static final int FILL_OUTSTANDING = 64;

  /// The operation on a key.
  public enum Kind {
    WRITE,
    READ;

    static Kind of(String word) {
      return valueOf(word.toUpperCase(Locale.ROOT));
    }
  }

  private final KvClient client;
  private final KvRecords records;
  private final Kind kind;
  private final long runStartNanos = System.nanoTime();
  private final long deadlineNanos;
  private final Latencies latencies = new Latencies();
  private final AtomicLong successes = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();
  private final AtomicReference<String> firstError = new AtomicReference<>("");

  private KvLoad(KvClient client, KvRecords records, Kind kind, long nanos) {
    this.deadlineNanos = runStartNanos + nanos;
    this.client = client;
    this.records = records;
    this.kind = kind;
  }

  /// Reads or writes random keys for the given time.
  ///
  /// @param outstanding the number of operations in flight
  public static KvMeasured run(
      KvClient client, KvRecords records, Kind kind, int outstanding, long nanos)
      throws InterruptedException {
    KvLoad load = new KvLoad(client, records, kind, nanos);
    SplittableRandom keys = new SplittableRandom(load.runStartNanos);
    load.loop(
        outstanding,
        nanos,
        () -> {
          SplittableRandom callerRandom;
          synchronized (keys) {
            callerRandom = keys.split();
          }
          return new IntSupplier() {
            private boolean started;

            // Returns the next key number, or -1 after the deadline. The first call always returns
            // a key, so that a caller that starts late still makes one operation.
            @Override
            public int getAsInt() {
              boolean finished = started && System.nanoTime() >= load.deadlineNanos;
              started = true;
              return finished ? -1 : callerRandom.nextInt(KvRecords.KEYS);
            }
          };
        });
    return load.result();
  }

  /// Writes each of the first `keys` keys once.
  ///
  /// @param limitNanos the deadline for all writes
  static KvMeasured fill(KvClient client, KvRecords records, int keys, long limitNanos)
      throws InterruptedException {
    KvLoad load = new KvLoad(client, records, Kind.WRITE, limitNanos);
    AtomicInteger next = new AtomicInteger();
    load.loop(
        FILL_OUTSTANDING,
        limitNanos,
        () ->
            () -> {
              int number = next.getAndIncrement();
              return number < keys ? number : -1;
            });
    return load.result();
  }

  /// Starts `outstanding` concurrent callers, and waits until all have stopped.
  ///
  /// @param keys a factory that creates a source of key numbers for each caller. A caller stops
  ///   when its source returns -1
  private void loop(int outstanding, long nanos, Supplier<IntSupplier> keys)
      throws InterruptedException {
    CountDownLatch running = new CountDownLatch(outstanding);
    for (int i = 0; i < outstanding; i++) {
      new Slot(keys.get(), running, runStartNanos + i).runNext();
    }
    if (!running.await(nanos + STRAGGLERS_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
      recordErrors(running.getCount(), "no answer for " + STRAGGLERS_MAX.toSeconds() + " s");
    }
  }

  /// Returns the result. Its duration extends to the end of the last operation. Cutting off at the
  /// deadline would penalize a slow store, because its work on the operations in flight would not
  /// be counted.
  private KvMeasured result() {
    return new KvMeasured(
        successes.get(),
        errors.get(),
        System.nanoTime() - runStartNanos,
        latencies.quantile(0.5),
        latencies.quantile(0.99),
        firstError.get());
  }

  private CompletableFuture<?> begin(String key, SplittableRandom random) {
    try {
      return switch (kind) {
        case WRITE -> client.put(key, records.value(key, KvRecords.VALUE_BYTES, random));
        case READ -> client.get(key).thenCompose(value -> verifyValue(key, value));
      };
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void recordCompletion(long startNanos, @Nullable Throwable failure) {
    if (failure != null) {
      recordErrors(1, failure.toString());
      return;
    }
    latencies.add(System.nanoTime() - startNanos);
    successes.incrementAndGet();
  }

  private void recordErrors(long count, String message) {
    errors.addAndGet(count);
    firstError.compareAndSet("", message);
  }

  /// One of the concurrent callers. It has one operation in flight at a time.
  private final class Slot {
    private final IntSupplier keys;
    private final CountDownLatch running;
    private final SplittableRandom random;

    Slot(IntSupplier keys, CountDownLatch running, long seed) {
      this.keys = keys;
      this.running = running;
      this.random = new SplittableRandom(seed);
    }

    /// Starts this caller's next operation. If operations complete immediately, it continues in a
    /// loop instead of a callback, so that the stack does not grow.
    void runNext() {
      while (true) {
        int number = keys.getAsInt();
        if (number < 0) {
          running.countDown();
          return;
        }
        long now = System.nanoTime();
        CompletableFuture<?> answer = begin(records.key(number), random);
        if (!answer.isDone()) {
          var _ =
              answer.whenComplete(
                  (_, failure) -> {
                    if (recordResult(now, failure)) {
                      runNext();
                    }
                  });
          return;
        }
        if (!recordResult(now, answer.isCompletedExceptionally() ? answer.exceptionNow() : null)) {
          return;
        }
      }
    }

    /// Records the result, and returns whether the operation succeeded. After a failure, it
    /// schedules this slot to resume later.
    private boolean recordResult(long startNanos, @Nullable Throwable failure) {
      recordCompletion(startNanos, failure);
      if (failure != null) {
        AFTER_ERROR.execute(this::runNext);
      }
      return failure == null;
    }
  }

  private static CompletableFuture<byte[]> verifyValue(String key, byte[] value) {
    return KvRecords.isValueFor(key, value)
        ? CompletableFuture.completedFuture(value)
        : CompletableFuture.failedFuture(
            new IOException(key + " has an unexpected value of " + value.length + " bytes"));
  }
}
