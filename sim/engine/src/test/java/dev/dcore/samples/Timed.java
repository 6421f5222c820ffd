package dev.dcore.samples;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The code under test of [TimedTests]. Each bug needs a timeout to expire as its work ends.
final class Timed {
  private Timed() {}

  /// One seat, which is taken at first. It is lost if it is handed to a guest who is giving up.
  static final class Seat {
    private final Queue<CountDownLatch> guests = new ArrayDeque<>();
    private final boolean isMended;
    private boolean isFree;

    Seat(boolean isMended) {
      this.isMended = isMended;
    }

    boolean take() throws InterruptedException {
      CountDownLatch handed = new CountDownLatch(1);
      synchronized (this) {
        if (isFree) {
          isFree = false;
          return true;
        }
        guests.add(handed);
      }
      if (handed.await(5, SECONDS)) {
        return true;
      }
      synchronized (this) {
        return !guests.remove(handed) && isMended;
      }
    }

    synchronized void leave() {
      CountDownLatch next = guests.poll();
      isFree = next == null;
      if (next != null) {
        next.countDown();
      }
    }
  }

  /// Its thread ends when it has been idle, and may leave a new job behind.
  static final class Worker {
    private final Queue<Runnable> jobs = new ConcurrentLinkedQueue<>();
    private final boolean isMended;
    private boolean isRunning;

    Worker(boolean isMended) {
      this.isMended = isMended;
    }

    synchronized void submit(Runnable job) {
      jobs.add(job);
      notifyAll();
      if (!isRunning) {
        isRunning = true;
        new Thread(this::work).start();
      }
    }

    private void work() {
      do {
        for (Runnable job = next(); job != null; job = next()) {
          job.run();
        }
      } while (!retires());
    }

    private synchronized @Nullable Runnable next() {
      try {
        long deadline = System.nanoTime() + SECONDS.toNanos(30);
        while (jobs.isEmpty() && System.nanoTime() < deadline) {
          wait(30_000);
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
      return jobs.poll();
    }

    private synchronized boolean retires() {
      isRunning = isMended && !jobs.isEmpty();
      return !isRunning;
    }
  }

  /// Interrupts a call after a second. The interrupt may arrive once the call has ended.
  static final class Limit {
    private final ScheduledExecutorService alarms = Executors.newScheduledThreadPool(1);
    private final AtomicBoolean isDecided = new AtomicBoolean();
    private final boolean isMended;
    private volatile boolean isOver;

    Limit(boolean isMended) {
      this.isMended = isMended;
    }

    <T> T call(Callable<T> work) throws Exception {
      Thread caller = Thread.currentThread();
      Future<?> alarm = alarms.schedule(() -> expire(caller), 1, SECONDS);
      try {
        T result = work.call();
        if (isDecided.compareAndSet(false, true)) {
          return result;
        }
      } catch (InterruptedException _) {
        // The alarm has decided.
      } finally {
        synchronized (this) {
          isOver = true;
          Thread.interrupted();
        }
        alarm.cancel(false);
      }
      throw new TimeoutException();
    }

    private void expire(Thread caller) {
      if (isDecided.compareAndSet(false, true)) {
        synchronized (isMended ? this : alarms) {
          if (!(isMended && isOver)) {
            caller.interrupt();
          }
        }
      }
    }
  }

  /// A request whose expiry and reply may take two locks in opposite orders.
  static final class Request {
    private final Object connection = new Object();
    private final boolean isMended;
    private final TimerTask expiry =
        new TimerTask() {
          @Override
          public void run() {
            expire();
          }
        };
    private String state = "sent";

    Request(boolean isMended) {
      this.isMended = isMended;
      new Timer().schedule(expiry, 20_000);
    }

    String reply() {
      synchronized (connection) {
        synchronized (this) {
          state = expiry.cancel() ? "answered" : state;
          return state;
        }
      }
    }

    private void expire() {
      synchronized (isMended ? connection : this) {
        synchronized (isMended ? this : connection) {
          state = "expired";
        }
      }
    }
  }

  /// A session whose expiry may drop its buffer between the check and the use.
  static final class Session {
    private final CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    private final boolean isMended;
    private volatile @Nullable StringBuilder buffer = new StringBuilder();
    private volatile boolean isExpired;

    Session(boolean isMended) {
      this.isMended = isMended;
      var _ = confirmed.orTimeout(10, SECONDS).exceptionally(_ -> expire());
    }

    boolean confirm() {
      StringBuilder seen = buffer;
      if (isExpired || (isMended && seen == null)) {
        return false;
      }
      seen.append("confirmed");
      return confirmed.complete(true);
    }

    private boolean expire() {
      buffer = null;
      isExpired = true;
      return false;
    }
  }

  /// Correct, but its state is inconsistent during a tick.
  static final class Ticker {
    private final AtomicInteger started = new AtomicInteger();
    private final AtomicInteger finished = new AtomicInteger();
    private final Future<?> ticks =
        Executors.newScheduledThreadPool(1).scheduleAtFixedRate(this::tick, 1, 1, SECONDS);

    private void tick() {
      started.incrementAndGet();
      finished.incrementAndGet();
    }

    boolean isIdle() {
      return started.get() == finished.get();
    }

    void stop() {
      ticks.cancel(false);
    }
  }

  /// Correct. Its task needs a lock that `cancel` holds, and a late `cancel` has no effect.
  static final class Alarm {
    final AtomicInteger rings = new AtomicInteger();
    private final AtomicInteger cancels = new AtomicInteger();
    private final Future<?> task =
        Executors.newScheduledThreadPool(1).schedule(this::ring, 1, SECONDS);

    private synchronized void ring() {
      rings.incrementAndGet();
    }

    synchronized void cancel() {
      cancels.incrementAndGet();
      task.cancel(false);
    }
  }

  /// Correct. It gives up after a second, and cancels the work.
  static <T> T callBriefly(Callable<T> work) throws Exception {
    Future<T> result = Executors.newCachedThreadPool().submit(work);
    try {
      return result.get(1_000, MILLISECONDS);
    } finally {
      result.cancel(true);
    }
  }
}
