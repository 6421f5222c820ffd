package dev.dcore.sim.processes;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.program.Simulated;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Each process has its own threads and its own common pool.
final class PoolsTest {
  @TestFactory
  Stream<DynamicTest> threadsAndPoolsBehaveAsRealOnes(@TempDir Path directory) {
    return Contract.of(ThreadContract.class, directory);
  }

  static final class FillsCommonPool {
    static void main() throws Exception {
      AtomicInteger parts = new AtomicInteger();
      var _ =
          IntStream.range(0, 1_024)
              .parallel()
              .collect(parts::incrementAndGet, (_, _) -> {}, (_, _) -> {});
      Semaphore never = new Semaphore(0);
      for (int i = 0; i < 9; i++) {
        var _ = CompletableFuture.runAsync(never::acquireUninterruptibly);
      }
      new CompletableFuture<>().completeOnTimeout(true, 1, MINUTES).get();
      Trials.say(parts + " parts, " + never.getQueueLength() + " tasks");
      ClassLoader own = FillsCommonPool.class.getClassLoader();
      Trials.say(
          Thread.getAllStackTraces().keySet().stream()
                  .filter(each -> own.equals(each.getContextClassLoader()))
                  .count()
              + " of "
              + ManagementFactory.getThreadMXBean().dumpAllThreads(true, true).length);
    }
  }

  @Test
  void commonPoolIsSizedByItsProcess() {
    Trials.passes(
        said -> {
          Simulated.machine("small").start(FillsCommonPool.class).awaitExit();
          Simulated.machine("large")
              .property("java.util.concurrent.ForkJoinPool.common.parallelism", "4")
              .start(FillsCommonPool.class)
              .awaitExit();

          assertEquals(List.of("4 parts, 1 tasks", "3 of 3", "16 parts, 4 tasks", "6 of 6"), said);
        });
  }

  @Test
  void poolsFromOutsideServeEveryRun() {
    ForkJoinPool common = ForkJoinPool.commonPool();
    ForkJoinPool own = new ForkJoinPool(2);

    for (int run = 0; run < 2; run++) {
      Trials.passes(
          _ -> {
            for (ForkJoinPool pool : List.of(common, own)) {
              long start = pool.submit(Simulated::nanos).get();
              long end = pool.schedule(Simulated::nanos, 5, MINUTES).get();
              assertEquals(5, (end - start) / MINUTES.toNanos(1));
            }
            own.close();
            assertTrue(own.isTerminated());
          });
    }
  }

  private static final class Table {
    static final int SUM = IntStream.range(0, 100).parallel().sum();
  }

  @Test
  void sharedInitializerAddsNoRealWorker() {
    Trials.passes(
        _ -> {
          int before = ManagementFactory.getThreadMXBean().getThreadCount();
          ForkJoinPool pool = new ForkJoinPool(2);

          assertEquals(4_950, pool.submit(() -> Table.SUM).get());
          assertEquals(before + 2, ManagementFactory.getThreadMXBean().getThreadCount());
        });
  }

  @Test
  void queuedTaskDoesNotRunWhenTheRunEnds() {
    List<Object> seen = new ArrayList<>();

    Trials.passes(
        _ -> {
          var factory = ForkJoinPool.defaultForkJoinWorkerThreadFactory;
          ForkJoinPool pool = new ForkJoinPool(1, factory, (_, e) -> seen.add(e), true);
          pool.execute(new Semaphore(0)::acquireUninterruptibly);
          pool.execute(() -> seen.add("ran"));
          Thread.sleep(1_000);
        });

    assertEquals(List.of(), seen);
  }

  @Test
  void thousandsOfClientsLeaveFewQueuesToScan() {
    Trials.passes(
        _ -> {
          ForkJoinPool pool = ForkJoinPool.commonPool();
          Semaphore gate = new Semaphore(0, true);
          for (int i = 0; i < 2_000; i++) {
            pool.execute(
                () -> {
                  assertEquals(45, IntStream.range(0, 10).parallel().sum());
                  gate.acquireUninterruptibly();
                });
          }
          Thread.sleep(1_000);
          assertEquals(2_000, gate.getQueueLength());

          gate.release(1_999);
          Thread.sleep(1_000);
          assertEquals(1, pool.getActiveThreadCount());

          gate.release();
          assertTrue(pool.awaitQuiescence(1, MINUTES));
          assertTrue(pool.getPoolSize() <= 512, pool::toString);
        });
  }

  @Test
  void commonPoolOfTheTestRunsAllTasksAtOnce() {
    Trials.passes(
        _ -> {
          for (int clients : List.of(3, 300, 20)) {
            Semaphore gate = new Semaphore(0);
            for (int i = 0; i < clients; i++) {
              var _ = CompletableFuture.runAsync(() -> {});
              var _ = CompletableFuture.runAsync(gate::acquireUninterruptibly);
            }
            Thread.sleep(1_000);

            assertEquals(clients, gate.getQueueLength());
            gate.release(clients);
          }
          assertEquals(1, ForkJoinPool.getCommonPoolParallelism());
        });
  }
}
