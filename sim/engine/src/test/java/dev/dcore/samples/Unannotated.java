package dev.dcore.samples;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/// Users' tests that were not written for the simulator, which `SuiteEngineTest` launches.
public final class Unannotated {
  /// What has run in the real JVM.
  public static final List<String> CALLS = new ArrayList<>();

  /// The real JVM's copy of this class runs its threads in turn, so that plain runs pass.
  public static volatile boolean isPlain;

  private Unannotated() {}

  static void together(Runnable first, Runnable second) throws InterruptedException {
    Thread thread = new Thread(first);
    thread.start();
    if (isPlain) {
      thread.join();
    }
    second.run();
    thread.join();
  }

  @TestMethodOrder(MethodOrderer.MethodName.class)
  public static class Racy {
    int hits;
    int misses;

    @Test
    void a() throws InterruptedException {
      together(() -> hits++, () -> hits++);
    }

    @Test
    void b() throws InterruptedException {
      together(() -> hits++, () -> hits++);
    }

    @Test
    void c() throws InterruptedException {
      together(() -> misses += hits++, () -> misses += hits++);
    }
  }

  public static class RacyThenRefused {
    int hits;

    @Test
    void races() throws Exception {
      together(() -> hits++, () -> hits++);
      if (!isPlain) {
        new ProcessBuilder("true").start();
      }
    }
  }

  public static class RacyTeardown {
    static int hits;

    @Test
    void hasOneThread() {
      assertEquals(0, hits);
    }

    @AfterAll
    static void races() throws InterruptedException {
      together(() -> hits++, () -> hits++);
    }
  }

  /// These tests often end before the pool's worker has woken up.
  public static class WarmPool {
    @RepeatedTest(30)
    void handsOver() {
      ForkJoinPool.commonPool().execute(() -> {});
    }
  }

  public static class RacyAndDeadlocking {
    int hits;

    @Test
    void both() throws InterruptedException {
      together(() -> hits++, () -> hits++);
      Object left = new Object();
      Object right = new Object();
      together(() -> Buggy.lock(left, right), () -> Buggy.lock(right, left));
    }
  }

  public static class Buggy {
    @Test
    void deadlocks() throws InterruptedException {
      Object left = new Object();
      Object right = new Object();
      together(() -> lock(left, right), () -> lock(right, left));
    }

    private static void lock(Object outer, Object inner) {
      synchronized (outer) {
        synchronized (inner) {
          inner.notifyAll();
        }
      }
    }

    @Test
    void losesAnUpdate() throws InterruptedException {
      AtomicInteger count = new AtomicInteger();
      Runnable add = () -> count.set(count.get() + 1);
      together(add, add);
      assertEquals(2, count.get(), "<b>count</b>");
    }
  }

  @TestMethodOrder(MethodOrderer.MethodName.class)
  public static class Correct {
    static boolean isPrepared;

    @Test
    @Tag("chosen")
    @Timeout(60)
    void aHasOneThread() {
      CALLS.add("plain");
      isPrepared = true;
    }

    @Test
    void bNeedsTheEarlierTest() throws InterruptedException {
      together(() -> {}, () -> assertTrue(isPrepared));
    }

    @Test
    void startsAProcess() throws Exception {
      together(() -> {}, () -> {});
      new ProcessBuilder(ProcessHandle.current().info().command().orElse("java"), "--version")
          .start()
          .waitFor();
    }

    @Test
    void throwsOnPurpose() throws InterruptedException {
      together(
          () -> {
            throw new IllegalStateException("on purpose");
          },
          () -> {});
    }

    @Test
    void usesTheCommonPool() throws Exception {
      assertEquals(7, CompletableFuture.supplyAsync(() -> 7).get(1, TimeUnit.MINUTES));
    }

    @Test
    void usesAVirtualThread() throws InterruptedException {
      Thread.startVirtualThread(() -> {}).join();
    }

    @Test
    @Disabled
    void isDisabled() {}

    @SimulatedTest(seeds = 2)
    void isAnnotated() {
      CALLS.add("annotated");
    }

    @Test
    void fails() {
      fail("as it does without the property");
    }
  }

  /// Few of their seeds pass, or none.
  @TestMethodOrder(MethodOrderer.MethodName.class)
  public static class OftenWrong {
    static int addInTenThreads(int times) throws InterruptedException {
      AtomicInteger count = new AtomicInteger();
      List<Thread> threads = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        threads.add(
            new Thread(() -> IntStream.range(0, times).forEach(_ -> count.set(count.get() + 1))));
        threads.getLast().start();
        if (isPlain) {
          threads.getLast().join();
        }
      }
      for (Thread each : threads) {
        each.join();
      }
      return count.get();
    }

    @Test
    void failsInEverySeed() throws InterruptedException {
      // These loops outlast a time slice, so they would also overlap without preemption.
      assertEquals(45_000, addInTenThreads(4_500));
    }

    @Test
    void failsOrIsRefused() throws Exception {
      assertEquals(3_000, addInTenThreads(300));
      if (!isPlain) {
        new ProcessBuilder("true").start();
      }
    }

    @Test
    void failsWithoutPreemption() throws InterruptedException {
      AtomicInteger last = new AtomicInteger();
      together(() -> last.set(1), () -> last.set(2));
      assertEquals(2, last.get());
    }

    @Test
    void isAlwaysDeadlocked() throws InterruptedException {
      Object left = new Object();
      Object right = new Object();
      CountDownLatch locked = new CountDownLatch(isPlain ? 0 : 2);
      together(() -> lock(left, locked, right), () -> lock(right, locked, left));
    }

    private static void lock(Object outer, CountDownLatch locked, Object inner) {
      synchronized (outer) {
        locked.countDown();
        assertDoesNotThrow(() -> locked.await());
        Buggy.lock(inner, inner);
      }
    }
  }

  @TestMethodOrder(MethodOrderer.MethodName.class)
  public static class SharedTimer {
    static final ScheduledExecutorService TIMER =
        Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

    @Test
    void aStartsIt() {
      var _ = TIMER.schedule(() -> {}, 1, TimeUnit.HOURS);
    }

    /// The timer's thread does not wake up for a later task.
    @RepeatedTest(3)
    void bGivesItWork() {
      var _ = TIMER.schedule(() -> {}, 2, TimeUnit.HOURS);
    }

    @AfterAll
    static void stop() throws InterruptedException {
      if (isPlain) {
        TIMER.shutdownNow();
        assertTrue(TIMER.awaitTermination(1, TimeUnit.MINUTES));
      }
    }
  }

  public static class InALibrary {
    @Test
    void fails() throws InterruptedException {
      AtomicInteger count = new AtomicInteger();
      Runnable add = () -> count.set(count.get() + 1);
      together(add, add);
      if (count.get() < 2) {
        AssertionError error = new AssertionError("lost\nan update");
        StackTraceElement library = new StackTraceElement("org.any.Is", "equal", "Is.java", 94);
        error.setStackTrace(new StackTraceElement[] {library, error.getStackTrace()[0]});
        throw error;
      }
    }
  }

  @TestMethodOrder(MethodOrderer.MethodName.class)
  public static class WithoutDocker {
    @Test
    void aNeedsIt() {
      throw new IllegalStateException("Could not find a valid Docker environment");
    }

    @Test
    void bHasAMachineButNoContainer() {
      assertTrue(!isPlain, "its own failure");
      var _ = Simulated.machine("server");
    }
  }

  public static class Anonymous {
    @Test
    void races() throws InterruptedException {
      Runnable counter =
          new Runnable() {
            int hits;

            @Override
            public void run() {
              assertTrue(hits++ >= 0);
            }
          };
      together(counter, counter);
    }
  }

  public static class Invocations {
    @RepeatedTest(3)
    void repeated() throws InterruptedException {
      together(() -> {}, () -> {});
    }

    @TestFactory
    Stream<DynamicTest> dynamic() {
      return Stream.of(DynamicTest.dynamicTest("loses", new Buggy()::losesAnUpdate));
    }
  }

  public static class Awkward {
    @Test
    void endsInterrupted() throws InterruptedException {
      together(() -> {}, () -> {});
      Thread.currentThread().interrupt();
    }

    @Test
    void sometimesCallsOut() throws Exception {
      AtomicInteger count = new AtomicInteger();
      Runnable add = () -> count.set(count.get() + 1);
      together(add, add);
      if (count.get() < 2) {
        new ProcessBuilder("true").start().waitFor();
      }
    }
  }

  public static class Swallowed {
    @RepeatedTest(2)
    void ignoresItsFuture() {
      try (var pool = Executors.newSingleThreadExecutor()) {
        var _ = pool.submit(() -> assertTrue(isPlain));
      }
    }
  }

  public static class Polling {
    @Test
    void waitsForALostUpdate() throws InterruptedException {
      AtomicInteger count = new AtomicInteger();
      Runnable add = () -> count.set(count.get() + 1);
      together(add, add);
      if (!isPlain) {
        World.current().turnLimit(10_000); // The default takes minutes to reach.
      }
      while (count.get() < 2) {
        Thread.sleep(1_000);
      }
    }
  }

  public static class BrokenTeardown {
    @Test
    void passes() {}

    @AfterAll
    static void close() {
      assertTrue(!isPlain, "in the teardown");
    }
  }

  public static class Impatient {
    @Test
    void waits() throws InterruptedException {
      CountDownLatch done = new CountDownLatch(1);
      AtomicInteger work = new AtomicInteger();
      Thread.startVirtualThread(
          () -> {
            work.incrementAndGet();
            done.countDown();
          });
      assertTrue(done.await(isPlain ? 60_000 : 20, TimeUnit.MILLISECONDS));
    }
  }

  @SimulatedTest
  public static class AnnotatedImpatient extends Impatient {}
}
