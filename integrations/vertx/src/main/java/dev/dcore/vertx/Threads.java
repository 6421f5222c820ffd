package dev.dcore.vertx;

import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import dev.dcore.node.Dcore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one Vert.x instance's blocking store calls on virtual threads, so that they never block an
/// event loop. A *step* is one iteration of a background task, such as renewing the lease.
final class Threads {
  private static final Logger LOG = LoggerFactory.getLogger(Threads.class);

  /// The backoff after a failed step. It is short, so that several retries are possible before even
  /// the shortest lease expires.
  private static final BackoffPolicy BACKOFF =
      new BackoffPolicy(Duration.ofMillis(100).toNanos(), Duration.ofMillis(300).toNanos());

  /// An executor's threads end after this much idle time, so it needs no shutdown.
  private static final long IDLE_SECONDS = 2;

  /// The threads' context class loader, with which Vert.x loads verticles during a failover.
  private final ClassLoader loader;

  private final List<Thread> backgroundThreads = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> permanentFailure = new CompletableFuture<>();
  private volatile String lastFailure = "the store did not respond";
  private volatile boolean stopped;

  /// Whether the store's rejection of the access token has been logged.
  private final AtomicBoolean rejectionLogged = new AtomicBoolean();

  interface Step {
    void run() throws DcoreException, InterruptedException;
  }

  Threads(ClassLoader loader) {
    this.loader = loader;
  }

  /// Like [Dcore#await], but fails with [ErrorCode#TIMEOUT] at a deadline.
  static <T extends @Nullable Object> T await(Future<T> future, long deadlineNanos)
      throws DcoreException, InterruptedException {
    try {
      return future.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new DcoreException(ErrorCode.TIMEOUT, "the store did not respond", e);
    } catch (ExecutionException _) {
      return Dcore.await(future);
    }
  }

  Thread start(String name, Runnable task) {
    Thread thread = thread(name, task);
    thread.start();
    return thread;
  }

  /// Returns an executor that starts its tasks in order.
  Executor executor(String name, int threads) {
    ThreadPoolExecutor executor =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> thread(name, task));
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  private Thread thread(String name, Runnable task) {
    Thread thread = Thread.ofVirtual().name("dcore-vertx-" + name).unstarted(task);
    thread.setContextClassLoader(loader);
    return thread;
  }

  /// Runs a step in a loop on its own thread until [#stop], with a backoff after failures.
  void repeat(String name, Step step) {
    startInBackground(thread(name, () -> repeat(step)));
  }

  /// Like [#repeat(String, Step)], on a platform thread, which verticles that compute cannot hold
  /// up.
  void repeatPunctually(String name, Step step) {
    Thread thread =
        Thread.ofPlatform().daemon().name("dcore-vertx-" + name).unstarted(() -> repeat(step));
    thread.setContextClassLoader(loader);
    startInBackground(thread);
  }

  private void startInBackground(Thread thread) {
    backgroundThreads.add(thread);
    thread.start();
  }

  private void repeat(Step step) {
    try {
      for (int retries = 0; !stopped; ) {
        try {
          step.run();
          retries = 0;
        } catch (DcoreException | RuntimeException e) {
          onFailure(e);
          Thread.sleep(Duration.ofNanos(BACKOFF.pauseNanos(retries++, System.nanoTime())));
        }
      }
    } catch (InterruptedException _) {
      // `stop` interrupts this thread when the Vert.x instance leaves its cluster.
    }
  }

  private void onFailure(Exception failure) {
    LOG.debug("a call to the store failed and will be retried", failure);
    lastFailure = String.valueOf(failure.getMessage());
    if (ErrorCode.of(failure).isDenial() && !rejectionLogged.getAndSet(true)) {
      LOG.error("Vert.x cannot be a member of its cluster with this token: {}", lastFailure);
    }
    boolean temporary =
        failure instanceof Coded coded
            && (coded.code().retryable() || coded.code().indeterminate());
    if (!temporary) {
      permanentFailure.completeExceptionally(failure);
    }
  }

  /// Waits until one of the background tasks completes `done`.
  ///
  /// @throws DcoreException at the deadline, or as soon as a step fails in a way that a retry
  ///   cannot fix
  void awaitSteps(CompletableFuture<?> done, long deadlineNanos)
      throws DcoreException, InterruptedException {
    try {
      var _ = await(CompletableFuture.anyOf(done, permanentFailure), deadlineNanos);
    } catch (DcoreException e) {
      throw new DcoreException(e.code(), "Vert.x cannot join its cluster: " + lastFailure, e);
    }
  }

  /// Stops all background tasks.
  void stop() {
    stopped = true;
    permanentFailure.completeExceptionally(
        new IllegalStateException("Vert.x has left its cluster"));
    backgroundThreads.forEach(Thread::interrupt);
  }
}
