package dev.dcore.bench.features;

import dev.dcore.node.Dcore;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// One timed run of a load: each caller repeats an operation, at least once. A turn has its own
/// keys, queue and topic, so that its checks cannot pass because of an earlier one.
final class Turn {
  /// How long one step may take. The slowest is a command that starts together with dozens more.
  static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Encloses the number at the start of a message.
  private static final char MARK = '#';

  private static final AtomicLong NUMBERS = new AtomicLong();

  @FunctionalInterface
  interface Operation {
    void run(int caller) throws Exception;
  }

  @FunctionalInterface
  interface Sender {
    void send(int caller, String message) throws Exception;
  }

  @FunctionalInterface
  interface Step {
    void run() throws Exception;
  }

  /// The member or client that is measured. For the other interfaces, a client for the checks.
  final Dcore dcore;

  final Leader leader;
  final int callers;
  final String value;
  final String name = "turn" + NUMBERS.incrementAndGet();

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Step> checks = new ArrayList<>();
  private final List<Step> cleanUps = new ArrayList<>();
  private final Map<String, CountDownLatch> undelivered = new ConcurrentHashMap<>();
  private final AtomicLong operations = new AtomicLong();
  private final AtomicReference<@Nullable Exception> receiverFailure = new AtomicReference<>();

  Turn(Dcore dcore, Leader leader, int callers, int valueBytes) {
    this.dcore = dcore;
    this.leader = leader;
    this.callers = callers;
    this.value = "v".repeat(valueBytes);
  }

  /// Runs the load and its checks, and returns the seconds per operation. Call it once.
  ///
  /// @throws TestbedFailed if an operation or a check failed
  double measure(Feature.Load load, Duration time) throws TestbedFailed, InterruptedException {
    try (AutoCloseable _ = this::end) {
      double seconds = repeat(load.prepare(this), time);
      for (Step check : checks) {
        check.run();
      }
      return seconds / operations.get();
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      Throwable cause = e instanceof ExecutionException ? e.getCause() : e;
      throw new TestbedFailed(
          cause instanceof TestbedFailed it ? it.sentence() : String.valueOf(cause), e);
    }
  }

  private void end() throws Exception {
    var _ = threads.shutdownNow();
    for (Step cleanUp : cleanUps.reversed()) {
      cleanUp.run();
    }
  }

  private double repeat(Operation operation, Duration time) throws Exception {
    long startNanos = System.nanoTime();
    List<Callable<Long>> tasks = new ArrayList<>();
    for (int i = 0; i < callers; i++) {
      int caller = i;
      tasks.add(
          () -> {
            long count = 0;
            do {
              operation.run(caller);
              count++;
            } while (System.nanoTime() - startNanos < time.toNanos());
            return count;
          });
    }
    long limitNanos = time.plus(PATIENCE.multipliedBy(2)).toNanos();
    for (Future<Long> count : threads.invokeAll(tasks, limitNanos, TimeUnit.NANOSECONDS)) {
      operations.addAndGet(count.get());
    }
    return (System.nanoTime() - startNanos) / 1e9;
  }

  String prefix() {
    return name + "/";
  }

  String key(int caller) {
    return prefix() + caller;
  }

  /// The number of operations that succeeded, for a [#check].
  long operations() {
    return operations.get();
  }

  /// Adds a step that runs after the last operation.
  void check(Step check) {
    checks.add(check);
  }

  /// Adds a step that runs after the checks, or after a failure. The last one runs first.
  void cleanUp(Step cleanUp) {
    cleanUps.add(cleanUp);
  }

  /// Repeats a step on its own thread until the checks have ended.
  void receive(Step step) {
    threads.execute(
        () -> {
          try {
            while (!threads.isShutdown()) {
              step.run();
            }
          } catch (Exception e) {
            receiverFailure.set(e);
          }
        });
  }

  /// Returns an operation that sends a numbered message, and waits until it has been [#delivered]
  /// this many times. It runs once before the turn, so that the receivers are ready.
  Operation delivery(int times, Sender sender) throws Exception {
    Operation operation =
        caller -> {
          String number = Long.toString(NUMBERS.incrementAndGet());
          CountDownLatch latch = new CountDownLatch(times);
          undelivered.put(number, latch);
          sender.send(caller, MARK + number + MARK + value);
          if (!latch.await(PATIENCE.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new TestbedFailed("a message was not delivered; failure: " + receiverFailure);
          }
          undelivered.remove(number);
        };
    operation.run(0);
    return operation;
  }

  /// Counts a delivery of each message in the text.
  void delivered(String text) {
    int from = text.indexOf(MARK);
    while (from >= 0) {
      int to = text.indexOf(MARK, from + 1);
      if (to < 0) {
        return;
      }
      CountDownLatch latch = undelivered.get(text.substring(from + 1, to));
      if (latch != null) {
        latch.countDown();
      }
      from = text.indexOf(MARK, to + 1);
    }
  }

  static void require(boolean condition, String failure) throws TestbedFailed {
    if (!condition) {
      throw new TestbedFailed(failure);
    }
  }
}
