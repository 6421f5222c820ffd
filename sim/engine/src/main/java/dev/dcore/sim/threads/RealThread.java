package dev.dcore.sim.threads;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A real thread that does blocking work for a simulated run, such as calling a real database.
/// Meanwhile the *carrier*, the thread that executes the whole simulation, waits. So the duration
/// of the work cannot affect the simulation.
public final class RealThread {
  /// While it waits, the carrier wakes up at this interval to check whether the run has been
  /// abandoned.
  private static final long POLL_NANOS = 200_000_000;

  private final Carrier carrier;
  private final Thread thread;
  private final List<AutoCloseable> resources = new ArrayList<>();
  private volatile @Nullable Job<?> job;
  private volatile boolean ended;

  private static final class Job<T> {
    final Callable<T> work;
    final Thread waiter = Internals.carrier();
    @Nullable T result;
    @Nullable Throwable thrown;

    Job(Callable<T> work) {
      this.work = work;
    }

    void run() {
      try {
        result = work.call();
      } catch (Exception | Error e) {
        thrown = e;
      }
    }
  }

  /// Starts a thread that ends with the run.
  public RealThread(Carrier carrier) {
    this.carrier = carrier;
    // `really` runs code outside the simulation, so this creates a real thread.
    this.thread =
        carrier.really(
            () -> new Thread(carrier.getThreadGroup(), this::serve, "dcore-real", 0, false));
    boolean _ =
        carrier.really(
            () -> {
              thread.setDaemon(true);
              thread.setContextClassLoader(RealThread.class.getClassLoader());
              thread.start();
              return carrier.realThreads.add(this);
            });
  }

  /// Runs the work on the real thread, and waits for the result. The caller is a simulated thread.
  /// The [Standstill] watchdog ignores this wait, so the work needs its own timeout.
  ///
  /// @throws ExecutionException if the work throws
  public <T> T call(Callable<T> work) throws ExecutionException {
    if (carrier.isOver()) {
      throw new RunOver();
    }
    Job<T> newJob = new Job<>(work);
    job = newJob;
    Internals.unparkCarrier(thread);
    while (job != null) {
      if (carrier.isOver()) {
        throw new RunOver();
      }
      Internals.parkCarrier(POLL_NANOS);
    }
    if (newJob.thrown != null) {
      throw new ExecutionException(newJob.thrown);
    }
    return Objects.requireNonNull(newJob.result);
  }

  /// Registers a resource to be closed when the run ends. Call this only from work that was passed
  /// to [#call].
  public void atEnd(AutoCloseable resource) {
    resources.add(resource);
  }

  boolean isBusy() {
    return job != null;
  }

  private void serve() {
    while (!ended) {
      Job<?> next = job;
      if (next == null) {
        LockSupport.park();
      } else {
        next.run();
        job = null;
        Internals.unparkCarrier(next.waiter);
      }
    }
    boolean _ = Thread.interrupted();
    for (AutoCloseable each : resources) {
      try {
        each.close();
      } catch (Exception e) {
        thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      }
    }
  }

  /// Interrupts the work, and waits until the resources are closed.
  void end() {
    thread.interrupt();
    ended = true;
    LockSupport.unpark(thread);
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
