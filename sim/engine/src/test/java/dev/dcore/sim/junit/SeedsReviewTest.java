package dev.dcore.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.samples.Stock;
import dev.dcore.sim.program.History;
import dev.dcore.sim.program.Register;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedClient;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SeedsReviewTest {
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private boolean isWaiting;
  private boolean isReplay;

  static final class WithSetUp {
    @BeforeEach
    void open() {}
  }

  record WithField(AtomicInteger total, List<String> delivered) {}

  static final class Threaded {
    void main() throws InterruptedException {
      Thread.ofPlatform().start(() -> {}).join();
    }
  }

  private String review(Object test, ParallelSeeds.Property property) {
    List<Object> instances = List.of(test);
    new SeedsReview("A.b", instances, new PrintStream(log, true, StandardCharsets.UTF_8), isReplay)
        .check(List.of(1L, 2L, 3L, 4L), _ -> "", new GuardedProperty(instances, property));
    return log.toString(StandardCharsets.UTF_8);
  }

  private String reviewRuns(Object test, Simulated.Program program) {
    return review(test, seed -> Simulated.run(seed, program));
  }

  private static void assertContains(String pattern, String text) {
    assertTrue(Pattern.compile(pattern).matcher(text).find(), text);
  }

  @Test
  void aPropertyWithoutSimulatedProgramsIsSilent() {
    assertEquals("", review(new WithSetUp(), _ -> {}));
  }

  @Test
  void preemptedThreadsGetOnlyASummary() {
    assertContains(
        "^dcore: A.b, seeds 1 to 4: all 4 runs pass",
        reviewRuns(new Object(), () -> Simulated.launch(Stock.Correct.class.getName())));
  }

  @Test
  void aThreadThatCannotBePreemptedIsNamed() {
    assertContains(
        "SeedsReviewTest.java:\\d+ starts a thread that cannot be preempted.*@SimulatedTest",
        reviewRuns(new Object(), new Threaded()::main));
  }

  @Test
  void theReviewDoesNotChangeARun() {
    Set<List<Long>> seen = ConcurrentHashMap.newKeySet();
    Simulated.Program program =
        () -> {
          new Threaded().main();
          seen.add(
              List.of((long) new Object().hashCode(), new Random().nextLong(), Simulated.nanos()));
        };

    Simulated.run(1, program);
    review(new Object(), _ -> Simulated.run(1, program));

    assertEquals(1, seen.size());
  }

  @Test
  void oneSeedMustReachASituation() {
    assertContains(
        "  reached: a retry",
        review(
            new Object(),
            seed -> Simulated.run(seed, () -> Simulated.sometimes("a retry", seed == 3))));
    Simulated.Program never = () -> Simulated.sometimes("a retry", false);
    assertContains(
        "no seed reached \"a retry\"",
        assertThrows(AssertionError.class, () -> reviewRuns(new Object(), never)).toString());
  }

  private String failureOf(Simulated.Program program) {
    String failure =
        assertThrows(AssertionError.class, () -> reviewRuns(new Object(), program)).toString();
    String warnings = log.toString(StandardCharsets.UTF_8);
    assertFalse(warnings.contains("refused"), warnings);
    return failure;
  }

  @Test
  void aHistoryIsCheckedAndItsReplayIsExplained() {
    Simulated.Program forgets =
        () -> {
          Register<Integer> stock = Register.of("stock", 0);
          SimulatedClient.run(2, n -> stock.write(n, () -> {}), _ -> stock.read(() -> 0));
        };

    assertContains("(?s)not linearizable.*the calls that conflict", failureOf(forgets));
    isReplay = true;
    assertContains("main calls read -> 0 \\(SeedsReviewTest.java", failureOf(forgets));
  }

  @Test
  void aHistoryThatCannotBeCheckedIsNoRefusedCall() {
    assertContains(
        "cannot be checked",
        failureOf(
            () ->
                History.of("permits", () -> new Semaphore(1))
                    .call("take", () -> true, Semaphore::tryAcquire)));
  }

  @Test
  void theReplayOfAHangKeepsItsStacks() {
    isReplay = true;

    assertContains(
        "(?s)waits in Semaphore.acquire.*\n\\s+at \\S+Semaphore.acquire",
        failureOf(() -> new Semaphore(0).acquire()));
  }

  @Test
  void aReplayKeepsItsVerdictIfExplainingThrows() {
    class Broken extends RuntimeException {
      private static final long serialVersionUID = 1;

      @Override
      public String getMessage() {
        throw new IllegalStateException();
      }
    }
    isReplay = true;
    Simulated.Program ignores =
        () ->
            new FutureTask<>(
                    () -> {
                      throw new Broken();
                    })
                .run();

    assertContains("all 4 runs pass", reviewRuns(new Object(), ignores));
    assertContains(
        "(?s)sold twice.*cannot be explained",
        failureOf(
            () -> {
              ignores.run();
              throw new AssertionError("sold twice");
            }));
  }

  @Test
  void aSharedFixtureIsNamed() {
    assertContains(
        "@BeforeEach runs only once.*@SimulatedTest", reviewRuns(new WithSetUp(), () -> {}));
    assertContains(
        "all seeds share the field delivered",
        reviewRuns(new WithField(new AtomicInteger(), List.of()), () -> {}));
  }

  @Test
  void machinesWithoutFaultsAreReported() {
    Simulated.Program program =
        () -> {
          Simulated.heal();
          Simulated.machine("a").start(Threaded.class).awaitExit();
        };

    assertContains(
        "^dcore: warning: A.b: no fault could be injected", reviewRuns(new Object(), program));
  }

  @Test
  void workForARealPoolNamesTheAnnotation() throws Exception {
    try (var pool = Executors.newSingleThreadExecutor()) {
      Thread worker = pool.submit(Thread::currentThread).get();
      assertThrows(
          AssertionError.class, () -> reviewRuns(new Object(), () -> LockSupport.unpark(worker)));
    }

    assertContains("a call was refused: use @SimulatedTest", log.toString(StandardCharsets.UTF_8));
  }

  @Test
  void aRealThreadThatTookWorkIsNamed() throws InterruptedException {
    Object work = new Object();
    Thread real = Thread.ofPlatform().name("0-real").unstarted(() -> awaitWork(work));
    ParallelSeeds.Property property =
        seed -> {
          if (seed == 1) {
            synchronized (work) {
              real.start();
              while (!isWaiting) {
                work.wait();
              }
            }
          }
          Simulated.run(seed, () -> new CompletableFuture<>().get(1, TimeUnit.SECONDS));
        };

    assertThrows(AssertionError.class, () -> review(new Object(), property));
    real.interrupt();
    real.join();

    assertContains(
        "the real thread \"0-real\" was active.*@SimulatedTest",
        log.toString(StandardCharsets.UTF_8));
  }

  private void awaitWork(Object work) {
    synchronized (work) {
      isWaiting = true;
      work.notifyAll();
      try {
        while (true) {
          work.wait();
        }
      } catch (InterruptedException _) {
        // The test is over.
      }
    }
  }
}
