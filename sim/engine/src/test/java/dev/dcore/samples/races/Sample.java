package dev.dcore.samples.races;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;

/// Each public method of a subclass is a program for the race detector.
public abstract class Sample {
  interface Step {
    void run() throws Exception;
  }

  /// Plain data of all three kinds.
  static final class Tally {
    int count;
    final long[] sum = new long[1];
    final List<Integer> history = new ArrayList<>();

    Tally add() {
      sum[0] += ++count;
      history.add(count);
      return this;
    }
  }

  final Tally tally = new Tally();

  static Thread start(Step step) {
    return Thread.ofPlatform()
        .start(
            () -> {
              try {
                step.run();
              } catch (Exception e) {
                throw new AssertionError(e);
              }
            });
  }

  static void together(Step... steps) throws InterruptedException {
    for (Thread each : Stream.of(steps).map(Sample::start).toList()) {
      each.join();
    }
  }

  static void twice(Step step) throws InterruptedException {
    together(step, step);
  }

  /// Two threads change the tally, and only the signal orders them.
  final void handOver(Step signal, Step await) throws InterruptedException {
    together(
        () -> {
          await.run();
          tally.add();
        },
        () -> {
          tally.add();
          signal.run();
        });
  }

  static Step until(Callable<Boolean> condition) {
    return () -> {
      while (!condition.call()) {
        Thread.sleep(50);
      }
    };
  }

  /// Delays a step until the other threads have ended, which orders nothing.
  static Step later(Step step) {
    return () -> {
      Thread.sleep(Duration.ofMinutes(1));
      step.run();
    };
  }

  static Step locked(Object monitor, Step step) {
    return () -> {
      synchronized (monitor) {
        step.run();
      }
    };
  }

  static Step holding(Lock lock, Step step) {
    return () -> {
      lock.lock();
      try {
        step.run();
      } finally {
        lock.unlock();
      }
    };
  }
}
