package dev.dcore.node.work;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Does the jobs of a queue one after the other, until it is closed. It keeps a job for as long as
/// the work on it runs, and stops that work when it cannot ([JobLease]). A job costs an attempt
/// only when its work fails. Thread-safe.
///
/// @param <J> a job that was taken
/// @param <X> the failure that ends the worker
public final class Worker<J, X extends Exception> {
  /// An idle worker asks seldom, and an agent waits for twice as long at most.
  private static final Duration WAIT = Duration.ofSeconds(10);

  /// The shortest visibility timeout. With less, an ordinary delay would stop every attempt.
  public static final Duration TIME_MIN = Duration.ofSeconds(1);

  /// How an attempt ended.
  public enum Outcome {
    DONE,
    FAILED,
    /// For a reason of the worker, not of the job.
    CUT_SHORT
  }

  /// A queue and the work on its jobs. Calls to the queue, except [#extend], are retried until it
  /// answers.
  public interface Jobs<J, X extends Exception> {
    /// Takes one job. An interrupt ends the wait, and loses no job that was taken.
    ///
    /// @return none when the wait is over
    List<J> take(Duration wait) throws X, InterruptedException;

    /// Does the job, and returns when nothing of that work runs any more.
    Outcome run(J job) throws X, InterruptedException;

    /// Makes [#run] end within [Worker#grace], as cut short unless the job is done. Called on
    /// another thread.
    ///
    /// @param why continues a sentence that begins with the job
    /// @return false when the job does not run; then this may be called again
    boolean stop(J job, String why);

    /// Tries once to restart the job's visibility timeout. Called on other threads, concurrently.
    ///
    /// @return false when the job is not this worker's any more
    boolean extend(J job) throws X, InterruptedException;

    void ack(J job) throws X, InterruptedException;

    /// Gives a job that failed back, for its next attempt.
    void release(J job) throws X, InterruptedException;

    /// Gives a job back without counting the attempt.
    void giveBack(J job, Duration delay) throws X, InterruptedException;
  }

  private final Jobs<J, X> jobs;
  private final Duration time;
  private final LongSupplier clock;
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile @Nullable J running;

  // Guarded by this.
  private boolean closed;
  private @Nullable Thread taking;

  /// @param time the visibility timeout with which jobs are taken
  public Worker(Jobs<J, X> jobs, Duration time) {
    this(jobs, time, System::nanoTime);
  }

  Worker(Jobs<J, X> jobs, Duration time, LongSupplier clock) {
    this.jobs = jobs;
    this.time = time;
    this.clock = clock;
  }

  /// Time that stopped work has to end, before another worker may get its job.
  public static Duration grace(Duration time) {
    return JobLease.grace(time);
  }

  /// Works on the calling thread, once.
  ///
  /// @param idle ends the worker when there was no job for so long; null for never
  public void run(@Nullable Duration idle) throws X, InterruptedException {
    try {
      long last = clock.getAsLong();
      while (!isClosed()) {
        long left = idle == null ? WAIT.toMillis() : idle.toMillis() - millisSince(last);
        long asked = clock.getAsLong();
        List<J> taken = take(Duration.ofMillis(Math.clamp(left, 1, WAIT.toMillis())));
        // Only an answer says that no job waits: this process may have stood still.
        if (taken.isEmpty() && left <= 0) {
          return;
        }
        for (J job : taken) {
          work(job, asked);
          last = clock.getAsLong();
        }
      }
    } finally {
      ended.countDown();
    }
  }

  /// No job begins after this. One that runs is finished.
  public synchronized void close() {
    closed = true;
    if (taking != null) {
      taking.interrupt();
    }
  }

  /// Waits until [#run] has returned.
  ///
  /// @return false when the time is over
  public boolean awaitEnd(Duration timeout) throws InterruptedException {
    return ended.await(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
  }

  /// Gives up a job whose work does not end. The next worker gets it after the visibility timeout,
  /// as if this one had died, but the attempt is not counted.
  public void abandon() throws X, InterruptedException {
    J job = running;
    if (job != null) {
      jobs.giveBack(job, time);
    }
  }

  private synchronized boolean isClosed() {
    return closed;
  }

  private long millisSince(long nanos) {
    return (clock.getAsLong() - nanos) / 1_000_000;
  }

  private List<J> take(Duration wait) throws X, InterruptedException {
    synchronized (this) {
      if (closed) {
        return List.of();
      }
      taking = Thread.currentThread();
    }
    try {
      return jobs.take(wait);
    } catch (InterruptedException e) {
      if (isClosed()) {
        return List.of();
      }
      throw e;
    } finally {
      synchronized (this) {
        taking = null;
        if (closed) {
          boolean _ = Thread.interrupted();
        }
      }
    }
  }

  /// @param askedNanos before the take was sent
  private void work(J job, long askedNanos) throws X, InterruptedException {
    Outcome outcome = Outcome.CUT_SHORT;
    try (JobLease<J> lease = new JobLease<>(jobs, job, time, clock, askedNanos)) {
      if (lease.begin(this::isClosed)) {
        running = job;
        outcome = jobs.run(job);
      }
    } finally {
      running = null;
      switch (outcome) {
        case DONE -> jobs.ack(job);
        case FAILED -> jobs.release(job);
        case CUT_SHORT -> jobs.giveBack(job, Duration.ZERO);
      }
    }
  }
}
