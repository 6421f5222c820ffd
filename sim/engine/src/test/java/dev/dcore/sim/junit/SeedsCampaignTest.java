package dev.dcore.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.samples.Stock;
import dev.dcore.sim.campaign.seeds.SeedProperties;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.program.History;
import dev.dcore.sim.program.Register;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedClient;
import dev.dcore.sim.runtime.ParallelSeeds;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

// It captures standard error.
@Isolated
class SeedsCampaignTest {
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private boolean isWaiting;
  private final Properties properties = new Properties();

  @BeforeEach
  void buildIn(@TempDir Path directory) {
    properties.setProperty("user.dir", directory.toString());
  }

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
    PrintStream original = System.err;
    System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    try {
      new SeedsCampaign(List.of(test), "b", properties)
          .run(new SeedProperties(properties).seeds(1, 4), property, "");
    } finally {
      System.setErr(original);
    }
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
        "^dcore: Object.b, seeds 1 to 4: all 4 runs pass",
        reviewRuns(new Object(), () -> Simulated.launch(Stock.Correct.class.getName())));
  }

  @Test
  void aThreadThatCannotBePreemptedIsNamed() {
    assertContains(
        "SeedsCampaignTest.java:\\d+ starts a thread that cannot be preempted.*@SimulatedTest",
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
  void aHistoryIsCheckedAndExplained() {
    Simulated.Program forgets =
        () -> {
          Register<Integer> stock = Register.of("stock", 0);
          SimulatedClient.run(2, n -> stock.write(n, () -> {}), _ -> stock.read(() -> 0));
        };

    assertContains("(?s)not linearizable.*the calls that conflict", failureOf(forgets));
    assertContains("main calls read -> 0 \\(SeedsCampaignTest.java", failureOf(forgets));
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
  void theReportOfAHangHasItsStacks() throws IOException {
    assertContains("waits in Semaphore.acquire", failureOf(() -> new Semaphore(0).acquire()));
    assertContains("\n\\s+at \\S+Semaphore.acquire", Files.readString(report("txt")));
  }

  private Path report(String extension) {
    return Path.of(
        properties.getProperty("user.dir"),
        "target",
        "dcore-reports",
        "java.lang.Object.b." + extension);
  }

  private static void needsAllNodes(long seed) {
    SimulatedCluster cluster = SimulatedCluster.start(seed, 3);
    cluster.onlyFaults(FaultKind.CRASH, FaultKind.PAUSE, FaultKind.LOSS);
    cluster.always("all nodes run", () -> cluster.nodes().stream().allMatch(SimProcess::running));
    cluster.runWithFaults(Duration.ofSeconds(20));
  }

  @Test
  void aFailingClusterIsShrunkAndDrawn() throws IOException {
    ParallelSeeds.Property property = SeedsCampaignTest::needsAllNodes;
    String failure =
        assertThrows(AssertionError.class, () -> review(new Object(), property)).getMessage();

    assertContains("fails with this alone:\n.*is killed", failure);
    assertTrue(Files.exists(report("html")));
    assertContains("(?s), shrunk\n.*all nodes run", Files.readString(report("txt")));
    Matcher shrunk =
        Pattern.compile("again, shrunk: .* -Ddcore.seed=(\\d+) '?-Ddcore.seeds.only=([^'\\s]+)")
            .matcher(failure);
    assertTrue(shrunk.find(), failure);
    properties.setProperty("dcore.seed", shrunk.group(1));
    properties.setProperty("dcore.seeds.only", shrunk.group(2));
    assertContains(
        "faults: crash 1\n",
        assertThrows(AssertionError.class, () -> review(new Object(), property)).getMessage());
    properties.setProperty("dcore.seeds.only", "none");
    assertContains(": pass", review(new Object(), property));
    assertFalse(Files.exists(report("html")));
  }

  @Test
  void onlyAFailedSimulationIsRepeated() {
    Queue<Long> calls = new ConcurrentLinkedQueue<>();
    review(new Object(), seed -> calls.add(SimulatedCluster.start(seed, 1).simulation().seed()));
    assertThrows(
        AssertionError.class, () -> review(new Object(), seed -> assertFalse(calls.add(seed))));

    assertEquals(List.of(1L, 1L, 2L, 2L, 3L, 3L, 4L, 4L), calls.stream().sorted().toList());
  }

  @Test
  void aFailureThatDoesNotRepeatIsStillShown() {
    Set<Long> seen = ConcurrentHashMap.newKeySet();
    ParallelSeeds.Property once =
        seed -> {
          var _ = SimulatedCluster.start(seed, 1);
          assertFalse(seen.add(seed), "used up");
        };

    assertContains(
        "(?s)used up.*again: .*two different runs",
        assertThrows(AssertionError.class, () -> review(new Object(), once)).getMessage());
  }

  @Test
  void aWarningOfOneSeedNamesIt() {
    String printed =
        review(
            new Object(),
            seed ->
                Simulated.run(
                    seed,
                    () ->
                        SimulatedClient.run(
                            2,
                            _ -> {
                              if (seed == 3) {
                                throw new IOException("full");
                              }
                            })));

    assertContains("warning: in 1 of 4 runs, first with seed 3, .* failed in every round", printed);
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
        "^dcore: warning: no fault could be injected", reviewRuns(new Object(), program));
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
