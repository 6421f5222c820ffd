package dev.dcore.sim.program;

import static dev.dcore.sim.program.BlockingJavaTest.sleep;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.LocalCluster;
import dev.dcore.sim.Garbage;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// A thread ends with its pool, its process and its run, and no sooner.
final class ThreadLifeTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  /// Starts a node whose application runs `start`, and crashes it 2.5 seconds later.
  private static void crashAfter(Runnable start) throws Exception {
    Application application =
        new Application() {
          @Override
          public ApplicationSpec spec() {
            return ApplicationSpec.of("test");
          }

          @Override
          public ApplicationRun start(ApplicationContext context) {
            start.run();
            return () -> {};
          }
        };
    LocalCluster cluster = LocalCluster.start(1, node -> node.application(application));
    sleep(Duration.ofMillis(2_500));
    cluster.kill(1);
  }

  private static TimerTask task(Runnable action) {
    return new TimerTask() {
      @Override
      public void run() {
        action.run();
      }
    };
  }

  @Test
  void crashEndsTheIdleThreadsOfAnApplicationsPoolsAndTimers() {
    AtomicInteger ofPool = new AtomicInteger();
    AtomicInteger ofTimer = new AtomicInteger();

    Runs.calmly(
        () -> {
          crashAfter(
              () -> {
                var _ =
                    Executors.newScheduledThreadPool(1)
                        .scheduleAtFixedRate(ofPool::incrementAndGet, 0, 1, TimeUnit.SECONDS);
                new Timer().schedule(task(ofTimer::incrementAndGet), 0, 1_000);
              });
          List<Integer> before = List.of(ofPool.get(), ofTimer.get());
          sleep(MINUTE);

          assertFalse(before.contains(0));
          assertEquals(before, List.of(ofPool.get(), ofTimer.get()));
        });
  }

  @Test
  void poolsOfVirtualThreadsRunTheirTasks() {
    Runs.calmly(
        () -> {
          ThreadFactory virtual = Thread.ofVirtual().factory();
          for (ExecutorService pool :
              List.of(
                  Executors.newFixedThreadPool(2, virtual),
                  Executors.newCachedThreadPool(virtual),
                  Executors.newScheduledThreadPool(1, virtual))) {
            assertNull(pool.submit(() -> sleep(MINUTE)).get(1, TimeUnit.HOURS));
            pool.close();
          }
        });
  }

  @Test
  void poolThatNodesShareSurvivesTheCrashOfItsFirstUser() {
    ExecutorService madeBefore = Executors.newFixedThreadPool(1);

    Runs.calmly(
        () -> {
          List<ExecutorService> pools = List.of(madeBefore, Executors.newFixedThreadPool(1));
          crashAfter(() -> pools.forEach(pool -> pool.execute(() -> {})));

          for (ExecutorService pool : pools) {
            assertNull(pool.submit(() -> sleep(MINUTE)).get(1, TimeUnit.HOURS));
          }
        });
  }

  @Test
  void scheduledPoolThatNodesShareKeepsTheirDelays() {
    ScheduledExecutorService shared = Executors.newScheduledThreadPool(1);
    AtomicInteger rung = new AtomicInteger();

    Runs.calmly(
        () -> {
          crashAfter(
              () -> {
                var _ = shared.schedule(rung::incrementAndGet, 30, TimeUnit.SECONDS);
              });
          assertEquals(0, rung.get());
          sleep(MINUTE);
          assertEquals(1, rung.get());
        });
  }

  @Test
  void forkJoinPoolWaitsForItsTasks() {
    Runs.calmly(
        () -> {
          AtomicInteger done = new AtomicInteger();
          Runnable task =
              () -> {
                sleep(MINUTE);
                done.incrementAndGet();
              };

          try (ExecutorService closed = Executors.newWorkStealingPool()) {
            closed.execute(task);
          }
          assertEquals(1, done.get());

          ForkJoinPool.commonPool().execute(task);
          assertTrue(ForkJoinPool.commonPool().awaitQuiescence(1, TimeUnit.HOURS));
          assertEquals(2, done.get());

          ExecutorService awaited = Executors.newWorkStealingPool();
          awaited.execute(task);
          awaited.shutdown();
          assertFalse(awaited.awaitTermination(1, TimeUnit.SECONDS));
          assertTrue(awaited.awaitTermination(1, TimeUnit.HOURS));
          assertEquals(3, done.get());
        });
  }

  @Test
  void crashedThreadDoesNotContinueWhenTheRunEnds() {
    List<String> seen = new ArrayList<>();

    Runs.calmly(
        () -> {
          crashAfter(
              () ->
                  Thread.startVirtualThread(
                      () -> {
                        sleep(Duration.ofSeconds(30));
                        seen.add("ships");
                      }));
          sleep(MINUTE);
        });

    assertEquals(List.of(), seen);
  }

  @Test
  void runLeavesNothingInMemory() throws Exception {
    List<Reference<Object>> kept = new ArrayList<>();

    Runs.calmly(
        () -> {
          Timer timer = new Timer();
          timer.schedule(task(timer::cancel), MINUTE.toMillis());
          kept.add(new WeakReference<>(timer));
          ExecutorService pool = Executors.newSingleThreadExecutor();
          pool.execute(() -> sleep(Duration.ofDays(1)));
          pool.execute(pool::shutdown);
          kept.add(new WeakReference<>(pool));
          kept.add(new WeakReference<>(LocalCluster.start(1).node(1)));
        });

    Garbage.assertCollected(kept);
  }

  /// A thread's last monitor may belong to the JDK, and lead to the threads of a parallel run.
  @Test
  void aThreadThatHasEndedKeepsNoMonitorInMemory() throws Exception {
    List<Reference<Object>> monitors = new ArrayList<>();
    List<Thread> ended = new ArrayList<>();
    Runnable waitsInAMonitor =
        () -> {
          Object monitor = new Object();
          monitors.add(new WeakReference<>(monitor));
          synchronized (monitor) {
            sleep(Duration.ofDays(1));
          }
        };

    Runs.calmly(
        () -> {
          ended.add(Thread.startVirtualThread(waitsInAMonitor));
          sleep(MINUTE);
        });

    assertEquals(1, monitors.size());
    Garbage.assertCollected(monitors);
    assertEquals(Thread.State.TERMINATED, ended.getFirst().getState());
  }
}
