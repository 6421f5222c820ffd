package dev.dcore.samples;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Users' tests of [Timed], which `TimeoutSearchTest` launches.
public final class TimedTests {
  private TimedTests() {}

  /// Delays are as short as in a whole suite, so that none lets a timeout expire.
  @SimulatedTest(seeds = 8)
  abstract static class Punctual {
    final ExecutorService pool = Executors.newCachedThreadPool();

    @BeforeEach
    void shortenDelays() throws InterruptedException {
      Simulated.heal();
    }

    static Callable<Integer> sleeps(long millis) {
      return () -> {
        Thread.sleep(millis);
        return 42;
      };
    }
  }

  public static class Buggy extends Punctual {
    boolean isMended() {
      return false;
    }

    @Test
    void seat() throws Exception {
      var seat = new Timed.Seat(isMended());
      Future<Boolean> guest = pool.submit(seat::take);
      Thread.sleep(100);
      seat.leave();
      assertTrue(guest.get() || seat.take(), "the seat is lost");
    }

    @Test
    void worker() throws Exception {
      var worker = new Timed.Worker(isMended());
      CountDownLatch done = new CountDownLatch(2);
      worker.submit(done::countDown);
      Thread.sleep(100);
      worker.submit(done::countDown);
      assertTrue(done.await(5, SECONDS), "a job is left behind");
    }

    @Test
    void limit() {
      assertThrows(TimeoutException.class, () -> new Timed.Limit(isMended()).call(sleeps(9_000)));
      assertFalse(Thread.interrupted(), "the interrupt has leaked");
    }

    @Test
    void request() throws Exception {
      var request = new Timed.Request(isMended());
      Thread.sleep(100);
      assertEquals("answered", request.reply());
    }

    @Test
    void session() throws Exception {
      var session = new Timed.Session(isMended());
      Thread.sleep(100);
      assertTrue(session.confirm());
    }
  }

  public static final class Mended extends Buggy {
    @Override
    boolean isMended() {
      return true;
    }
  }

  /// Each test fails if its timeout meets the work.
  public static final class Reasonable extends Punctual {
    @Test
    @Timeout(2)
    void ownTimeouts() throws Exception {
      CountDownLatch done = new CountDownLatch(1);
      pool.execute(done::countDown);
      assertTrue(done.await(5, SECONDS));
      assertEquals(42, pool.submit(sleeps(100)).get(1, SECONDS));
      assertTimeout(Duration.ofMillis(500), () -> Timed.callBriefly(sleeps(100)));
      assertTimeoutPreemptively(Duration.ofMillis(500), () -> Timed.callBriefly(sleeps(100)));
    }

    @Test
    void workEndsInTime() throws Exception {
      assertEquals(42, Timed.callBriefly(sleeps(100)));
      assertEquals(42, new Timed.Limit(true).call(sleeps(100)));
    }

    @Test
    void workIsCutShort() throws Exception {
      AtomicBoolean hasEnded = new AtomicBoolean();
      Callable<Boolean> work = () -> hasEnded.getAndSet(sleeps(3_000).call() > 0);
      assertThrows(TimeoutException.class, () -> Timed.callBriefly(work));
      assertThrows(TimeoutException.class, () -> new Timed.Limit(true).call(work));
      assertFalse(hasEnded.get());
    }

    @Test
    void cancelsInTime() {
      var alarm = new Timed.Alarm();
      alarm.cancel();
      assertEquals(0, alarm.rings.get());
    }

    @Test
    void looksBetweenTicks() throws Exception {
      var ticker = new Timed.Ticker();
      Thread.sleep(100);
      assertTrue(ticker.isIdle());
      ticker.stop();
      assertTrue(ticker.isIdle());
    }
  }
}
