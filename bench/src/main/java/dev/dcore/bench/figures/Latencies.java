package dev.dcore.bench.figures;

import java.io.IOException;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLongArray;

/// A histogram of latencies with a relative error of at most 1/64. [#add] is thread-safe.
public final class Latencies {
  private static final int MANTISSA_BITS = 6;
  private static final int BUCKETS_PER_POWER = 1 << MANTISSA_BITS;

  /// The work of one of several threads.
  @FunctionalInterface
  public interface Work {
    /// Does the work, and records each latency in `shared`, the histogram that the threads share.
    void run(Latencies shared) throws IOException;
  }

  private final AtomicLongArray buckets = new AtomicLongArray(BUCKETS_PER_POWER * Long.SIZE);

  /// Runs the work on this many threads concurrently, and returns their combined latencies.
  ///
  /// @throws IOException if any thread fails
  public static Latencies together(ExecutorService executor, int threads, Work work)
      throws IOException, InterruptedException {
    Latencies shared = new Latencies();
    Callable<Void> task =
        () -> {
          work.run(shared);
          return null;
        };
    try {
      for (Future<Void> done : executor.invokeAll(Collections.nCopies(threads, task))) {
        done.get();
      }
    } catch (ExecutionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException(
          cause instanceof IOException ? cause.getMessage() : cause.toString(), cause);
    }
    return shared;
  }

  public void add(long nanos) {
    buckets.incrementAndGet(bucket(Math.max(0, nanos)));
  }

  public long count() {
    long total = 0;
    for (int i = 0; i < buckets.length(); i++) {
      total += buckets.get(i);
    }
    return total;
  }

  /// Returns the upper bound of the quantile's bucket in nanoseconds, or 0 if there are no samples.
  public long quantile(double fraction) {
    long rank = (long) Math.ceil(fraction * count());
    long cumulative = 0;
    for (int i = 0; i < buckets.length(); i++) {
      cumulative += buckets.get(i);
      if (cumulative >= rank && cumulative > 0) {
        return end(i);
      }
    }
    return 0;
  }

  /// Returns the index of a latency's bucket. Each value below [#BUCKETS_PER_POWER] has its own
  /// bucket. Above that, the range between two powers of two is split into that many equal buckets.
  static int bucket(long nanos) {
    if (nanos < BUCKETS_PER_POWER) {
      return (int) nanos;
    }
    int power = Long.SIZE - 1 - Long.numberOfLeadingZeros(nanos) - MANTISSA_BITS;
    return (power + 1) * BUCKETS_PER_POWER + (int) ((nanos >>> power) - BUCKETS_PER_POWER);
  }

  /// Returns the largest latency that falls into this bucket, in nanoseconds.
  static long end(int bucket) {
    if (bucket < BUCKETS_PER_POWER) {
      return bucket;
    }
    int power = bucket / BUCKETS_PER_POWER - 1;
    return ((long) (bucket % BUCKETS_PER_POWER + BUCKETS_PER_POWER + 1) << power) - 1;
  }
}
