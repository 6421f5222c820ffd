package dev.dcore.node.internal.messaging.queue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.JobHandler;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.context.HandlerRun;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.store.Retry;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a queue [Worker] that passes each job to the application's handler. It runs until the
/// worker is closed, or until its node or client stops.
final class HandlerWorker<T> implements Worker.Runner<RuntimeException> {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerWorker.class);

  private final StoredQueue<T> queue;
  private final JobHandler<T> handler;
  private final Attempts attempts;
  private final OrderlyStop shutdown;
  private final Worker<RuntimeException> worker;
  private final EarlyTake earlyTake;

  /// Registers the worker thread with the graceful shutdown, and records whether the shutdown has
  /// interrupted it. Only the worker thread uses this field.
  private OrderlyStop.@Nullable Work trackedWork;

  // The thread that runs the handler. This field and `handlerStopped` are guarded by `this`.
  private @Nullable Thread handlerThread;
  private boolean handlerStopped;

  HandlerWorker(StoredQueue<T> queue, JobHandler<T> handler, Duration visibility) {
    Queues queues = queue.queues;
    this.queue = queue;
    this.handler = handler;
    this.attempts = queues.attempts;
    this.shutdown = queues.stop;
    this.worker =
        new Worker<>(queues, queue.name, visibility, this, Retry.logged(queues.scheduler));
    this.earlyTake = new EarlyTake(queues, visibility, worker::isClosed);
  }

  /// Starts the worker on its own thread.
  ///
  /// @throws IllegalStateException if the node or client is shutting down
  HandlerRun start() {
    Subscription shutdownHook = shutdown.add(OrderlyStop.Stage.WORK, this::finish);
    Subscription close = worker::close;
    return new HandlerRun(shutdown, worker::close, close)
        .start("dcore-worker", () -> work(shutdownHook));
  }

  private void work(Subscription shutdownHook) {
    try (shutdownHook;
        OrderlyStop.Work tracked = shutdown.track()) {
      trackedWork = tracked;
      worker.run(null);
    } catch (DcoreException e) {
      LOG.error("A worker of the queue \"{}\" has stopped: {}", queue.name, e.getMessage());
    } catch (InterruptedException _) {
      // The shutdown timed out while this thread was waiting for the store.
    }
  }

  /// Called during shutdown. Stops taking jobs, and waits for the current job to finish. If the
  /// shutdown times out, both this thread and the handler are interrupted. The handler then gets a
  /// short grace period before its job is abandoned.
  private void finish() throws DcoreException, InterruptedException {
    worker.close();
    try {
      boolean _ = worker.awaitEnd(ChronoUnit.FOREVER.getDuration());
    } catch (InterruptedException _) {
      if (!worker.awaitEnd(OrderlyStop.CLEANUP.dividedBy(2))) {
        worker.abandon();
      }
    }
  }

  @Override
  public boolean isStopping() {
    return shutdown.hasBegun();
  }

  @Override
  public boolean isEnding(TakenJob job) {
    return attempts.isEnding(job.receipt());
  }

  @Override
  public Worker.@Nullable Prefetch prefetched() {
    return earlyTake.end();
  }

  @Override
  public Worker.Outcome run(TakenJob job) {
    synchronized (this) {
      handlerThread = Thread.currentThread();
      handlerStopped = false;
      attempts.add(job.receipt());
    }
    try {
      if (!queue.handle(handler, job, worker::wasClosed, earlyTake.begin(job))) {
        return Worker.Outcome.CUT_SHORT;
      }
      return attempts.isOpen(job.receipt()) ? Worker.Outcome.DONE : Worker.Outcome.SETTLED;
    } catch (Throwable e) {
      if (trackedWork != null && trackedWork.isCutShort()) {
        LOG.info("{} was interrupted by the shutdown; the attempt does not count", job);
        return Worker.Outcome.CUT_SHORT;
      }
      if (isStopped()) {
        return Worker.Outcome.CUT_SHORT;
      }
      if (e instanceof StoredQueue.UnreadableJob && e.getCause() instanceof Exception cause) {
        LOG.warn("{} cannot be decoded", job, cause);
        return new Worker.Outcome.Unreadable(FailureText.of(cause));
      }
      LOG.warn("{} failed", job, e);
      return new Worker.Outcome.Failed(FailureText.of(e));
    } finally {
      synchronized (this) {
        attempts.remove(job.receipt());
      }
      boolean _ = Thread.interrupted(); // Clear an interrupt aimed at the handler.
    }
  }

  private synchronized boolean isStopped() {
    return handlerStopped;
  }

  @Override
  public synchronized boolean stop(TakenJob job, String reason) {
    if (handlerThread == null || !attempts.isOpen(job.receipt())) {
      return false;
    }
    handlerStopped = true;
    handlerThread.interrupt();
    LOG.warn("{} {}; interrupting its handler", job, reason);
    return true;
  }
}
