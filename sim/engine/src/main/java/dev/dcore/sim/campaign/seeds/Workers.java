package dev.dcore.sim.campaign.seeds;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/// Sizes and runs the threads that execute seeds in parallel.
public final class Workers {
  /// The memory budget per worker. A worker that runs a large framework needs about 400 MB outside
  /// the heap for classes and compiled code. The budget is more than twice that, because in a
  /// container half of the memory goes to the heap.
  private static final long BYTES_PER_WORKER = 1_000_000_000;

  private Workers() {}

  /// Returns the number of workers that fit on this machine: one per processor, or fewer if memory
  /// is short.
  public static int fitting() {
    return fitting(
        Runtime.getRuntime().availableProcessors(),
        ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
            ? system.getTotalMemorySize()
            : Long.MAX_VALUE);
  }

  static int fitting(int processors, long memoryBytes) {
    return Math.clamp(memoryBytes / BYTES_PER_WORKER, 1, processors);
  }

  /// Calls `run` for each number, in parallel. If a call throws, the exception is rethrown after
  /// all calls have finished.
  ///
  /// @return the results, in the order of `numbers`
  public static <T> List<T> run(int workers, List<Long> numbers, LongFunction<T> run) {
    return run(workers, numbers, run, () -> {});
  }

  /// The caller waits for threads, and not for futures, which a dead worker would never complete.
  ///
  /// @param onInterrupt runs if the caller is interrupted, before the workers are
  static <T> List<T> run(
      int workers, List<Long> numbers, LongFunction<T> run, Runnable onInterrupt) {
    List<T> results = new ArrayList<>(Collections.nCopies(numbers.size(), null));
    Throwable[] thrown = new Throwable[numbers.size()];
    AtomicInteger next = new AtomicInteger();
    Runnable work =
        () -> {
          for (int i = next.getAndIncrement(); i < thrown.length; i = next.getAndIncrement()) {
            try {
              results.set(i, run.apply(numbers.get(i)));
            } catch (Throwable e) {
              thrown[i] = e;
            }
            boolean _ = Thread.interrupted(); // An interrupt concerns only the call that it hit.
          }
        };
    Thread.Builder builder = Thread.ofPlatform().daemon(false).name("dcore-worker-", 1);
    awaitAll(
        Stream.generate(() -> builder.start(work)).limit(Math.min(workers, thrown.length)).toList(),
        () -> {
          next.set(thrown.length);
          onInterrupt.run();
        });
    for (Throwable each : thrown) {
      switch (each) {
        case null -> {}
        case RuntimeException failure -> throw failure;
        case Error error -> throw error;
        default -> throw new IllegalStateException(each);
      }
    }
    if (next.get() < thrown.length) {
      throw new IllegalStateException("the workers died before they had run all seeds");
    }
    return results;
  }

  private static void awaitAll(List<Thread> threads, Runnable onInterrupt) {
    InterruptedException interrupt = null;
    for (Thread each : threads) {
      while (each.isAlive()) {
        try {
          each.join();
        } catch (InterruptedException e) {
          interrupt = e;
          onInterrupt.run();
          threads.forEach(Thread::interrupt);
        }
      }
    }
    if (interrupt != null) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while running seeds", interrupt);
    }
  }
}
