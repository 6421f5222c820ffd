package dev.dcore.sim.processes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.shrink.Attempt;
import dev.dcore.sim.shrink.Shrink;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the strategies together find races that each of them alone misses, within their
/// budgets.
@Tag("slow")
final class StrategiesTest {
  private static final FaultChoice CALM = new FaultChoice(List.of(), FaultChoice.Strength.NONE);

  private static Simulated.Outcome run(Class<?> main, long seed) {
    return run(main, seed, RunChoices.plain(), _ -> {});
  }

  private static Simulated.Outcome run(
      Class<?> main, long seed, RunChoices choices, Consumer<Simulation> watch) {
    return Simulated.attempt(
        new Trial(seed, 0, CALM, choices, watch),
        () -> Simulated.machine("one").start(main).awaitExit());
  }

  private static long failingSeed(Class<?> main, long first, int count) {
    return LongStream.range(first, first + count)
        .filter(seed -> run(main, seed).why().startsWith("raced"))
        .findFirst()
        .orElseThrow(() -> new AssertionError(count + " seeds from " + first + " miss the race"));
  }

  static void together(int count, Runnable task) throws InterruptedException {
    List<Thread> threads = Stream.generate(() -> new Thread(task)).limit(count).toList();
    threads.forEach(Thread::start);
    for (Thread each : threads) {
      each.join();
    }
  }

  static class AfterWarmUp {
    final Set<Integer> ids = ConcurrentHashMap.newKeySet();
    final AtomicInteger arrivals = new AtomicInteger();

    void claim(int id) {
      if (!ids.contains(id)) {
        boolean isFirst = ids.add(id);
        assert isFirst : "raced";
      }
    }

    void arrive() {}

    void main() throws InterruptedException {
      for (int id = 1; id <= 5_000; id++) {
        claim(id);
      }
      together(
          2,
          () -> {
            arrive();
            claim(0);
          });
    }
  }

  /// The two threads are never ready at the same time.
  static final class StaggeredRequests extends AfterWarmUp {
    @Override
    void arrive() {
      LockSupport.parkNanos(5_000_000 + 300_000L * arrivals.incrementAndGet());
    }
  }

  static final class InTheLastRound {
    void main() throws InterruptedException {
      AtomicInteger stock = new AtomicInteger(399);
      Phaser rounds = new Phaser(2);
      together(
          2,
          () -> {
            while (rounds.arriveAndAwaitAdvance() <= 200) {
              if (stock.get() > 0) {
                stock.decrementAndGet();
              }
            }
          });
      assert stock.get() == 0 : "raced";
    }
  }

  static final class BeforeACallback {
    volatile boolean called;

    void main() throws InterruptedException {
      CompletableFuture<String> reply = new CompletableFuture<>();
      var _ = reply.thenRun(() -> called = true);
      together(
          2,
          () -> {
            reply.complete("done");
            assert called : "raced";
          });
    }
  }

  static final class OnAPlainField {
    int count;

    void main() throws InterruptedException {
      together(2, () -> count++);
      assert count == 2 : "raced";
    }
  }

  static final class InTheCommonPool {
    void main() {
      AtomicInteger count = new AtomicInteger();
      Runnable add = () -> count.set(count.get() + 1);
      Stream.of(add, add)
          .map(CompletableFuture::runAsync)
          .toList()
          .forEach(CompletableFuture::join);
      assert count.get() == 2 : "raced";
    }
  }

  static final class AmongFiftyThreads {
    void main() throws InterruptedException {
      AtomicInteger inside = new AtomicInteger();
      together(
          50,
          () -> {
            int count = inside.incrementAndGet();
            assert count < 50 : "raced";
            inside.decrementAndGet();
          });
    }
  }

  /// Any one of the threads closes the window, so all must stay in it until the reader wakes.
  static final class BehindACrowd {
    volatile boolean loaded;
    volatile boolean filled;

    void main() throws InterruptedException {
      for (int i = 0; i < 30; i++) {
        Thread.ofPlatform()
            .start(
                () -> {
                  loaded = true;
                  filled = true;
                });
      }
      Thread.sleep(20);
      assert !loaded || filled : "raced";
    }
  }

  @Test
  void aCrowdIsHeldAtOneLine() {
    // Every eighth seed has crowds.
    assertTrue(
        LongStream.rangeClosed(1, 25)
            .anyMatch(n -> run(BehindACrowd.class, 8 * n).why().startsWith("raced")));
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        AfterWarmUp.class,
        BeforeACallback.class,
        InTheLastRound.class,
        OnAPlainField.class,
        InTheCommonPool.class
      })
  void twentySeedsFindAnEverydayRace(Class<?> main) {
    for (long first : List.of(1L, 1_000L, -77_777L)) {
      long seed = failingSeed(main, first, 20);

      assertEquals(run(main, seed).traceHash(), run(main, seed).traceHash());
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {StaggeredRequests.class, AmongFiftyThreads.class})
  void aGateBringsThreadsTogether(Class<?> main) {
    // Every fourth seed has gates.
    assertTrue(
        LongStream.rangeClosed(1, 25).anyMatch(n -> run(main, 4 * n).why().startsWith("raced")));
  }

  @ParameterizedTest
  @ValueSource(classes = {InTheLastRound.class, OnAPlainField.class, InTheCommonPool.class})
  void aRaceShrinksToAFewEvents(Class<?> main) {
    long seed = failingSeed(main, 1, 20);

    Attempt shrunk =
        Shrink.of((choices, watch) -> run(main, seed, choices, watch).why(), 1, () -> 0, _ -> {});

    assertNotNull(shrunk);
    assertTrue(shrunk.story().size() <= 3, shrunk.story().toString());
  }

  static final class Busy {
    void main() throws InterruptedException {
      AtomicInteger count = new AtomicInteger();
      together(
          4,
          () -> {
            for (int i = 0; i < 25_000; i++) {
              count.compareAndSet(count.get(), count.incrementAndGet());
            }
          });
    }
  }

  @Test
  void threeHundredThousandPointsCostFewSwitchesAndLittleTime() {
    for (long seed = 2; seed <= 12; seed += 2) {
      Simulated.Outcome end = run(Busy.class, seed);

      Trials.assertPassed(end);
      assertTrue(end.events() < 5_000 && end.nanos() < 25_000_000, end.toString());
    }
  }

  static final class SizesItsPool {
    void main() {
      System.setProperty("java.util.concurrent.ForkJoinPool.common.parallelism", "1");
      assert ForkJoinPool.getCommonPoolParallelism() == 1;
    }
  }

  @Test
  void aConfiguredCommonPoolKeepsItsSize() {
    Trials.assertPassed(run(SizesItsPool.class, 2));
  }
}
