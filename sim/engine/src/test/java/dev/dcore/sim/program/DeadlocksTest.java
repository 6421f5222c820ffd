package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.Test;

/// Checks that a deadlock fails the run immediately, even if `main` could continue.
final class DeadlocksTest {
  private final Object stock = new Object();
  private final Object till = new Object();
  private final Lock door = new ReentrantLock();
  private final Lock gate = new ReentrantLock();
  private final ReadWriteLock books = new ReentrantReadWriteLock();

  private static Simulated.Outcome beside(Simulated.Program... threads) {
    return Simulated.attempt(
        Runs.calm(1),
        () -> {
          for (int i = 0; i < threads.length; i++) {
            var _ = start("t" + i, threads[i]);
          }
          Thread.sleep(Duration.ofHours(1));
        });
  }

  private static Thread start(String name, Simulated.Program work) {
    Callable<?> call =
        () -> {
          work.run();
          return true;
        };
    return Thread.ofPlatform().name(name).start(new FutureTask<>(call));
  }

  /// Acquires a monitor or a lock, sleeps for a second, and runs `then` while still holding it.
  private static Simulated.Program holding(Object held, Simulated.Program then) {
    return () -> {
      if (held instanceof Lock lock) {
        lock.lock();
        try {
          Thread.sleep(1_000);
          then.run();
        } finally {
          lock.unlock();
        }
      } else {
        synchronized (held) {
          Thread.sleep(1_000);
          then.run();
        }
      }
    };
  }

  private static Simulated.Program both(Object first, Object second) {
    return holding(first, holding(second, () -> {}));
  }

  private static void assertDeadlock(String who, String wait, Simulated.Outcome end) {
    assertTrue(end.why().matches("deadlock: " + who + " \\(DeadlocksTest.java:.*\\)"), end.why());
    assertTrue(end.details().contains(wait), end.details());
    assertTrue(end.nanos() < Duration.ofSeconds(5).toNanos(), "it is reported when it forms");
  }

  @Test
  void monitorsAndLocksFormOneCycle() {
    assertDeadlock(
        "3 threads of main wait for each other",
        "\"t1\" waits for a java.util.concurrent.locks.ReentrantLock that \"t2\" holds",
        beside(both(stock, till), both(till, door), both(door, stock)));
  }

  @Test
  void aThreadJoinsOneThatNeedsItsMonitor() {
    assertDeadlock(
        "two threads of main wait for each other",
        "\"t0\" waits for the end of \"worker\"",
        beside(holding(stock, () -> start("worker", holding(stock, () -> {})).join())));
  }

  @Test
  void aReaderAsksForTheWriteLock() {
    assertDeadlock(
        "a thread of main waits for itself",
        "waits for a read lock",
        beside(both(books.readLock(), books.writeLock())));
  }

  @Test
  @SuppressWarnings("WaitNotInLoop")
  void aNotifiedThreadNeedsItsMonitorBack() {
    Simulated.Program notifies =
        () -> {
          till.notifyAll();
          holding(stock, () -> {}).run();
        };

    assertDeadlock(
        "two threads of main wait for each other",
        "\"t0\" waits for the monitor of a java.lang.Object that \"t1\" holds",
        beside(
            holding(stock, holding(till, till::wait)),
            () -> {
              Thread.sleep(1_500);
              holding(till, notifies).run();
            }));
  }

  @Test
  @SuppressWarnings("WaitNotInLoop")
  void aSignalledThreadNeedsItsLockBack() {
    Condition open = door.newCondition();
    Simulated.Program signals =
        () -> {
          open.signal();
          holding(stock, () -> {}).run();
        };

    assertDeadlock(
        "two threads of main wait for each other",
        "\"t0\" waits for a java.util.concurrent.locks.ReentrantLock that \"t1\" holds",
        beside(
            holding(stock, holding(door, open::await)),
            () -> {
              Thread.sleep(1_500);
              holding(door, signals).run();
            }));
  }

  @Test
  void anOwnerWhoseWaitHasATimeoutIsInNoDeadlock() {
    Simulated.Program joins = () -> start("worker", holding(stock, () -> {})).join(5_000);

    assertEquals("", beside(holding(stock, joins)).why());
  }

  /// The lock records only its first reader. After that reader unlocks, the detector must not
  /// mistake the thread that the writer joined earlier for the lock's holder.
  @Test
  void anOwnerThatWaitsForAnUnknownReaderIsInNoDeadlock() {
    Simulated.Program writes =
        () -> {
          start("worker", holding(stock, () -> {})).join(2_000);
          holding(books.writeLock(), () -> {}).run();
        };
    Simulated.Program readsLonger =
        () -> {
          Thread.sleep(500);
          holding(books.readLock(), () -> Thread.sleep(10_000)).run();
        };

    assertEquals(
        "", beside(holding(stock, writes), holding(books.readLock(), () -> {}), readsLonger).why());
  }

  @Test
  void aWaitThatCanEndIsNotADeadlock() {
    Simulated.Program gives = () -> IO.println(gate.tryLock(1, TimeUnit.MINUTES));
    Simulated.Program interrupted =
        () -> {
          var _ =
              Executors.newScheduledThreadPool(1)
                  .schedule(Thread.currentThread()::interrupt, 1, TimeUnit.MINUTES);
          gate.lockInterruptibly();
        };

    assertEquals("", beside(holding(door, gives), both(gate, door)).why());
    assertEquals("", beside(holding(door, interrupted), both(gate, door)).why());
    assertEquals("", beside(() -> Thread.currentThread().join()).why());
  }
}
