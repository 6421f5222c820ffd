package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.TimerTask;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that the simulation controls the JDK's threads, waits, clocks and random numbers.
final class BlockingJavaTest {
  private static final Duration HOUR = Duration.ofHours(1);

  static Stream<Named<Simulated.Program>> waitsOfAnHour() {
    long millis = HOUR.toMillis();
    return Stream.of(
        Named.of("sleep", () -> Thread.sleep(HOUR)),
        Named.of("queue", () -> assertNull(new ArrayBlockingQueue<>(1).poll(1, TimeUnit.HOURS))),
        Named.of("semaphore", () -> assertFalse(new Semaphore(0).tryAcquire(1, TimeUnit.HOURS))),
        Named.of("monitor", () -> waitAtMonitor(millis)),
        Named.of("platform thread", () -> Thread.ofPlatform().start(() -> sleep(HOUR)).join()),
        Named.of("virtual thread", () -> Thread.startVirtualThread(() -> sleep(HOUR)).join()),
        Named.of("common pool", () -> CompletableFuture.runAsync(() -> sleep(HOUR)).get()),
        Named.of("orTimeout", BlockingJavaTest::timeOut),
        Named.of("scheduled pool", BlockingJavaTest::schedule),
        Named.of("fixed pool", () -> runInPool(Executors.newFixedThreadPool(2))),
        Named.of("work-stealing pool", () -> runInPool(Executors.newWorkStealingPool())),
        Named.of("thread per task", () -> runInPool(Executors.newVirtualThreadPerTaskExecutor())),
        Named.of("timer", () -> awaitTimer(millis)));
  }

  @ParameterizedTest
  @MethodSource("waitsOfAnHour")
  void waitTakesVirtualTime(Simulated.Program wait) {
    Simulated.run(
        1,
        () -> {
          long nanos = System.nanoTime();
          Instant before = Instant.now();

          wait.run();

          assertEquals(3_600, Duration.ofNanos(System.nanoTime() - nanos).toMillis() / 1e3, 0.1);
          assertEquals(3_600, Duration.between(before, Instant.now()).toMillis() / 1e3, 0.1);
        });
  }

  @Test
  void randomNumbersFollowTheSeed() {
    List<Object> first = draws(1);
    List<Object> other = draws(2);

    assertEquals(first, draws(1));
    for (int i = 0; i < first.size(); i++) {
      assertNotEquals(first.get(i), other.get(i), "source " + i);
    }
  }

  private static List<Object> draws(long seed) {
    List<Object> drawn = new ArrayList<>();
    Simulated.run(
        seed,
        () -> {
          List<Integer> shuffled = new ArrayList<>(IntStream.range(0, 20).boxed().toList());
          Collections.shuffle(shuffled);
          drawn.addAll(
              List.of(
                  new Random().nextLong(),
                  ThreadLocalRandom.current().nextLong(),
                  new SplittableRandom().nextLong(),
                  new SecureRandom().nextLong(),
                  RandomGenerator.getDefault().nextLong(),
                  Math.random(),
                  UUID.randomUUID(),
                  shuffled));
        });
    return drawn;
  }

  @Test
  void seedDecidesWhoGetsALock() {
    Set<String> orders = new HashSet<>();

    LongStream.range(0, 20)
        .parallel()
        .mapToObj(seed -> List.of(contend(seed), contend(seed)))
        .forEachOrdered(
            twice -> {
              assertEquals(twice.getFirst(), twice.getLast());
              orders.add(twice.getFirst());
            });

    assertTrue(orders.size() > 15, orders.toString());
  }

  /// Runs threads that block while holding a monitor or a lock, and returns the acquisition order.
  private static String contend(long seed) {
    StringBuilder order = new StringBuilder();
    Object monitor = new Object();
    ReentrantLock lock = new ReentrantLock();
    Simulated.run(
        seed,
        () -> {
          try (ExecutorService pool = Executors.newFixedThreadPool(4)) {
            for (char name : "abcdefgh".toCharArray()) {
              pool.execute(
                  () -> {
                    synchronized (monitor) {
                      sleep(Duration.ofMillis(3));
                      order.append(name);
                    }
                    lock.lock();
                    try {
                      sleep(Duration.ofMillis(5));
                      order.append(Character.toUpperCase(name));
                    } finally {
                      lock.unlock();
                    }
                  });
            }
          }
          assertEquals(16, order.length());
        });
    return order.toString();
  }

  /// The real thread releases the monitor once it sees that the simulated thread is blocked.
  @Test
  void noVirtualTimePassesWhileAThreadOutsideTheRunHoldsAMonitor() throws Exception {
    Object monitor = new Object();
    AtomicReference<Thread> entering = new AtomicReference<>(Thread.currentThread());
    Simulated.Program enter =
        () -> {
          entering.set(Thread.currentThread());
          long before = Simulated.nanos();
          synchronized (monitor) {
            assertEquals(before, Simulated.nanos());
          }
        };
    FutureTask<String> run = new FutureTask<>(() -> Runs.why(enter));
    Runs.calmly(enter); // It installs the simulator, which would make the spin long.

    synchronized (monitor) {
      new Thread(run).start();
      while (!run.isDone() && entering.get().getState() != Thread.State.BLOCKED) {
        Thread.onSpinWait();
      }
    }

    assertEquals("", run.get());
  }

  @Test
  void seedDecidesWhichThreadOfAPoolSeesItsInterruptFirst() {
    for (Supplier<ExecutorService> pools :
        List.<Supplier<ExecutorService>>of(
            Executors::newVirtualThreadPerTaskExecutor, Executors::newCachedThreadPool)) {
      assertEquals("", Simulated.verify(() -> Runs.calm(1), () -> () -> interruptAll(pools.get())));
    }
  }

  private static void interruptAll(ExecutorService pool) throws InterruptedException {
    for (int i = 0; i < 20; i++) {
      var _ = pool.submit(() -> new CountDownLatch(1).await(1, TimeUnit.DAYS));
    }
    Thread.sleep(1);
    pool.shutdownNow();
    assertTrue(pool.awaitTermination(1, TimeUnit.SECONDS));
  }

  @Test
  void seedRepeatsThoughTheJvmNumbersItsThreads() {
    Runnable print = () -> IO.println(Thread.currentThread());
    Simulated.Program main =
        () -> {
          print.run();
          Thread.ofPlatform().start(print).join();
          Executors.newCachedThreadPool().submit(print).get();
        };

    assertEquals("", Simulated.verify(() -> Runs.calm(1), () -> main));
  }

  @Test
  @SuppressWarnings("JavaUtilDate")
  void calendarShowsVirtualTime() {
    Runs.calmly(
        () -> assertEquals(Instant.now().toEpochMilli(), Calendar.getInstance().getTimeInMillis()));
  }

  @Test
  void interruptBeforeTheStartCounts() {
    Runs.calmly(
        () -> {
          Thread thread = new Thread(() -> assertTrue(Thread.interrupted()));
          thread.interrupt();
          thread.start();
          thread.join();
        });
  }

  @Test
  void parallelStreamGivesItsResult() {
    Simulated.run(1, () -> assertEquals(499_500, IntStream.range(0, 1_000).parallel().sum()));
  }

  @Test
  void temporaryFilesAreSimulated() {
    List<String> made = new ArrayList<>();

    Simulated.run(
        1,
        () -> {
          Path file = Files.createTempDirectory("shop").resolve("orders");
          Files.writeString(file, "one");
          assertEquals("one", Files.readString(file));
          made.add(file.toString());
          Files.newInputStream(file, StandardOpenOption.DELETE_ON_CLOSE).close();
          assertFalse(Files.exists(file));
        });

    assertFalse(Files.exists(Path.of(made.getFirst())));
  }

  @Test
  void restOfTheJvmKeepsTheRealTime() {
    Instant before = Instant.now();

    Simulated.run(1, () -> Thread.sleep(Duration.ofDays(400)));

    Duration passed = Duration.between(before, Instant.now());
    assertTrue(!passed.isNegative() && passed.compareTo(HOUR) < 0, passed.toString());
  }

  @SuppressWarnings("WaitNotInLoop")
  private static void waitAtMonitor(long millis) throws InterruptedException {
    Object monitor = new Object();
    synchronized (monitor) {
      monitor.wait(millis);
    }
  }

  private static void timeOut() {
    CompletableFuture<Object> never = new CompletableFuture<>().orTimeout(1, TimeUnit.HOURS);
    assertInstanceOf(
        TimeoutException.class, assertThrows(ExecutionException.class, never::get).getCause());
  }

  private static void schedule() throws InterruptedException {
    ScheduledExecutorService pool = Executors.newScheduledThreadPool(1);
    CountDownLatch ticks = new CountDownLatch(60);
    var _ = pool.scheduleAtFixedRate(ticks::countDown, 1, 1, TimeUnit.MINUTES);
    ticks.await();
  }

  private static void runInPool(ExecutorService pool) throws Exception {
    try (pool) {
      pool.submit(() -> sleep(HOUR)).get();
    }
  }

  private static void awaitTimer(long millis) throws InterruptedException {
    CountDownLatch rung = new CountDownLatch(1);
    new Timer()
        .schedule(
            new TimerTask() {
              @Override
              public void run() {
                rung.countDown();
              }
            },
            millis);
    rung.await();
  }

  static void sleep(Duration time) {
    try {
      Thread.sleep(time);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
