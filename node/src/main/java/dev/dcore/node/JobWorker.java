package dev.dcore.node;

import dev.dcore.node.context.OrderlyStop;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.work.Worker;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A [Worker] that calls a handler, until it is closed or its node stops.
final class JobWorker<T> implements Worker.Jobs<Job<T>, RuntimeException> {
  private static final Logger LOG = LoggerFactory.getLogger(JobWorker.class);

  private final JobQueue<T> queue;
  private final JobHandler<T> handler;
  private final Duration time;
  private final Set<String> handled;
  private final OrderlyStop stop;
  private final Worker<Job<T>, RuntimeException> worker;

  /// Confined to the worker's thread.
  private OrderlyStop.@Nullable Work work;

  // Guarded by this.
  private @Nullable Thread handling;
  private boolean stopped;

  /// @param time after which others get a job of a worker that says nothing any more
  /// @param handled [JobWaiters#handled]
  JobWorker(
      JobQueue<T> queue,
      JobHandler<T> handler,
      Duration time,
      Set<String> handled,
      OrderlyStop stop) {
    this.handled = handled;
    this.queue = queue;
    this.handler = handler;
    this.time = time;
    this.stop = stop;
    this.worker = new Worker<>(this, time);
  }

  /// @throws IllegalStateException when the node takes no new work
  Subscription start() {
    Subscription step = stop.add(OrderlyStop.Stage.WORK, this::finish);
    Scheduler.SYSTEM.execute(
        () -> {
          try (step;
              OrderlyStop.Work admitted = stop.admit()) {
            work = admitted;
            if (admitted == null) {
              worker.close();
            }
            worker.run(null);
          } catch (InterruptedException _) {
            // The node's stop has run out of time while the store did not answer.
          }
        });
    return worker::close;
  }

  /// When the time is over, the node's stop interrupts both this and the handler.
  private void finish() throws InterruptedException {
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
  public List<Job<T>> take(Duration wait) throws InterruptedException {
    List<Job<T>> taken = Insistence.insist(() -> await(queue.take(1, time, wait)));
    if (taken == null) {
      worker.close();
      return List.of();
    }
    return taken;
  }

  private List<Job<T>> await(CompletableFuture<List<Job<T>>> taken) {
    try {
      var _ = taken.get();
    } catch (InterruptedException _) {
      // The queue gives back a job that arrives after this.
      taken.complete(List.of());
    } catch (ExecutionException _) {
      // Thrown below, in the form that the caller retries.
    }
    return taken.join();
  }

  @Override
  public Worker.Outcome run(Job<T> job) {
    synchronized (this) {
      handling = Thread.currentThread();
      stopped = false;
      handled.add(job.receipt());
    }
    try {
      handler.handle(job.body(), job);
      return Worker.Outcome.DONE;
    } catch (Throwable e) {
      if (work != null && work.isCutShort()) {
        LOG.info("{} was interrupted because the node stops; the attempt does not count", job);
        return Worker.Outcome.CUT_SHORT;
      }
      if (isStopped()) {
        return Worker.Outcome.CUT_SHORT;
      }
      LOG.warn("{} failed", job, e);
      return Worker.Outcome.FAILED;
    } finally {
      synchronized (this) {
        handled.remove(job.receipt());
      }
      boolean _ = Thread.interrupted(); // It was meant for the handler.
    }
  }

  private synchronized boolean isStopped() {
    return stopped;
  }

  @Override
  public synchronized boolean stop(Job<T> job, String why) {
    if (handling == null || !handled.contains(job.receipt())) {
      return false;
    }
    stopped = true;
    handling.interrupt();
    LOG.warn("{} {}: its handler is interrupted", job, why);
    return true;
  }

  @Override
  public boolean extend(Job<T> job) {
    return job.extend(time).join();
  }

  // A job that the handler has ended itself is not this worker's any more, and stays as it is.

  @Override
  public void ack(Job<T> job) throws InterruptedException {
    var _ = Insistence.insist(() -> job.ack().join());
  }

  @Override
  public void release(Job<T> job) throws InterruptedException {
    var _ = Insistence.insist(() -> job.release(Job.delayAfter(job.attempt())).join());
  }

  @Override
  public void giveBack(Job<T> job, Duration delay) throws InterruptedException {
    var _ = Insistence.insist(() -> queue.giveBack(job.receipt(), delay).join());
  }
}
