package dev.dcore.sim.campaign.seeds;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/// Sizes and runs the thread pool that executes seeds in parallel.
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

  /// @param onInterrupt runs if the caller is interrupted, before the workers are
  static <T> List<T> run(
      int workers, List<Long> numbers, LongFunction<T> run, Runnable onInterrupt) {
    List<Future<T>> futures = new ArrayList<>();
    try (ExecutorService executor = Executors.newFixedThreadPool(workers)) {
      for (long number : numbers) {
        futures.add(executor.submit(() -> run.apply(number)));
      }
      return futures.stream()
          .map(each -> join(each, onInterrupt))
          .collect(Collectors.toCollection(ArrayList::new));
    }
  }

  private static <T> T join(Future<T> future, Runnable onInterrupt) {
    try {
      return future.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      onInterrupt.run();
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while running seeds", e);
    }
  }
}
