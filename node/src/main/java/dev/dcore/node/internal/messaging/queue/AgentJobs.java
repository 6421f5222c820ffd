package dev.dcore.node.internal.messaging.queue;

import static dev.dcore.node.internal.remote.StoreAgents.roundedUp;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.messaging.queue.QueueApi.Attempt;
import dev.dcore.node.internal.remote.StoreAgents;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Sends a worker's calls to the HTTP [QueueApi] of an agent (a server). A command under `dcore
/// lock` uses this class for all calls. Other clients use it only to wait for jobs, and to extend a
/// job's visibility timeout.
public record AgentJobs(StoreAgents agents) implements JobPort {
  /// The minimum timeout of a request that extends a job's visibility timeout. It is short, so that
  /// there is time to try another agent before the job is given to another worker.
  private static final Duration EXTEND_TIMEOUT_MIN = Duration.ofMillis(1_500);

  @Override
  public List<TakenJob> take(String queue, int max, Duration visibility, Duration wait)
      throws DcoreException {
    long startNanos = agents.scheduler().nanoTime();
    CompletableFuture<Void> cancellation = new CompletableFuture<>();
    while (true) {
      long remainingMillis =
          roundedUp(wait.minusNanos(agents.scheduler().nanoTime() - startNanos)).toMillis();
      Duration pollDuration =
          Duration.ofMillis(Math.clamp(remainingMillis, 0, QueueApi.WAIT_MILLIS_MAX));
      List<TakenJob> jobs =
          take(new QueueApi.Take(queue, max, roundedUp(visibility), pollDuration), cancellation);
      if (!jobs.isEmpty() || remainingMillis <= QueueApi.WAIT_MILLIS_MAX || cancellation.isDone()) {
        return jobs;
      }
    }
  }

  /// Sends one take request. It runs on another thread, because interrupting the sending thread
  /// would close the socket and lose any jobs in the response. An interrupt of the caller completes
  /// `cancellation` instead, which cancels the request.
  private List<TakenJob> take(QueueApi.Take take, CompletableFuture<Void> cancellation)
      throws DcoreException {
    CompletableFuture<QueueApi.Taken> response =
        agents
            .scheduler()
            .supply(() -> agents.waiting(take.waitTime()).call(QueueApi.TAKE, take, cancellation));
    try {
      var _ = response.get();
    } catch (InterruptedException _) {
      cancellation.complete(null);
    } catch (ExecutionException _) {
      // The call to Failures.join below throws this failure.
    }
    try {
      return Failures.join(response).jobs().stream()
          .map(job -> toTakenJob(take.queue(), job))
          .toList();
    } catch (DcoreException e) {
      if (cancellation.isDone()) {
        return List.of();
      }
      throw e;
    }
  }

  private static TakenJob toTakenJob(String queue, QueueApi.Given job) {
    return new TakenJob(
        Receipt.parse(queue, job.receipt()).orElseThrow(),
        Objects.requireNonNullElse(job.id(), ""),
        Objects.requireNonNullElse(job.key(), ""),
        job.attempt(),
        job.attempts(),
        job.body());
  }

  @Override
  public CompletableFuture<Boolean> submit(QueueCommand.ByWorker command) {
    Receipt receipt = new Receipt(command.queue(), command.number(), command.taken());
    Attempt attempt = new Attempt(command.queue(), receipt.toString());
    return switch (command) {
      case QueueCommand.Ack _ ->
          agents.submit(QueueApi.ACK, attempt).thenApply(QueueApi.Acked::acked);
      case QueueCommand.Release release -> release(attempt, release.delayNanos(), true, null);
      case QueueCommand.Fail fail -> release(attempt, fail.delayNanos(), true, fail.failure());
      case QueueCommand.GiveBack back -> release(attempt, back.delayNanos(), false, null);
      case QueueCommand.Extend extend -> extend(attempt, extend.nanos());
    };
  }

  private CompletableFuture<Boolean> release(
      Attempt attempt, long delayNanos, boolean counted, @Nullable String failure) {
    Duration delay = roundedUp(Duration.ofNanos(delayNanos));
    return agents
        .submit(QueueApi.RELEASE, new QueueApi.Release(attempt, delay, counted, failure))
        .thenApply(QueueApi.Released::released);
  }

  private CompletableFuture<Boolean> extend(Attempt attempt, long nanos) {
    var extend = new QueueApi.Extend(attempt, roundedUp(Duration.ofNanos(nanos)));
    long millis = Math.max(extend.time().toMillis() / 4, EXTEND_TIMEOUT_MIN.toMillis());
    return agents
        .within(Duration.ofMillis(Math.min(millis, agents.timeout().toMillis())))
        .submit(QueueApi.EXTEND, extend)
        .thenApply(QueueApi.Extended::extended);
  }
}
