package dev.dcore.node.queue;

import static dev.dcore.node.remote.StoreAgents.roundedUp;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.node.JobOptions;
import dev.dcore.node.base.Failures;
import dev.dcore.node.endpoints.Json;
import dev.dcore.node.queue.QueueApi.Attempt;
import dev.dcore.node.remote.StoreAgents;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// Implements the job queue operations of [JobPort] by calling the HTTP [QueueApi] of an agent (a
/// server). CLI commands use this class for all queue operations. Clients use it only to wait for
/// jobs, and to extend a job's visibility timeout.
public record AgentJobs(StoreAgents agents) implements JobPort {
  /// The minimum timeout of a request that extends a job's visibility timeout. It is short, so that
  /// there is time to try another agent before the job is given to another worker.
  private static final Duration EXTEND_TIMEOUT_MIN = Duration.ofMillis(1_500);

  @Override
  public CompletableFuture<QueueAnswer.Added> put(String queue, byte[] body, JobOptions options) {
    String id = Json.orNull(options.id());
    var put = new QueueApi.Put(queue, id, roundedUp(options.delay()), options.attempts(), body);
    return agents
        .submit(QueueApi.PUT, put)
        .thenApply(added -> new QueueAnswer.Added(added.job(), added.added()));
  }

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
      return Failures.join(response).jobs().stream().map(AgentJobs::toTakenJob).toList();
    } catch (DcoreException e) {
      if (cancellation.isDone()) {
        return List.of();
      }
      throw e;
    }
  }

  private static TakenJob toTakenJob(QueueApi.Given job) {
    return new TakenJob(
        Receipt.parse(job.receipt()).orElseThrow(),
        Objects.requireNonNullElse(job.id(), ""),
        job.attempt(),
        job.attempts(),
        job.body());
  }

  /// Acknowledges the job but does not take the next one. A separate take request could overtake
  /// the acknowledgement on another connection.
  @Override
  public Polled ackAndPoll(String queue, Receipt receipt, Duration visibility) {
    return new Polled(ack(queue, receipt), CompletableFuture.completedFuture(List.of()));
  }

  @Override
  public CompletableFuture<Boolean> ack(String queue, Receipt receipt) {
    return agents.submit(QueueApi.ACK, attempt(queue, receipt)).thenApply(QueueApi.Acked::acked);
  }

  @Override
  public CompletableFuture<Boolean> release(
      String queue, Receipt receipt, Duration delay, @Nullable String failure) {
    return release(
        queue, receipt, delay, true, failure == null ? null : FailureText.bounded(failure));
  }

  @Override
  public CompletableFuture<Boolean> giveBack(String queue, Receipt receipt, Duration delay) {
    return release(queue, receipt, delay, false, null);
  }

  private CompletableFuture<Boolean> release(
      String queue, Receipt receipt, Duration delay, boolean counted, @Nullable String failure) {
    var release = new QueueApi.Release(attempt(queue, receipt), roundedUp(delay), counted, failure);
    return agents.submit(QueueApi.RELEASE, release).thenApply(QueueApi.Released::released);
  }

  @Override
  public CompletableFuture<Boolean> extend(String queue, Receipt receipt, Duration visibility) {
    var extend = new QueueApi.Extend(attempt(queue, receipt), roundedUp(visibility));
    long millis = Math.max(extend.time().toMillis() / 4, EXTEND_TIMEOUT_MIN.toMillis());
    return agents
        .within(Duration.ofMillis(Math.min(millis, agents.timeout().toMillis())))
        .submit(QueueApi.EXTEND, extend)
        .thenApply(QueueApi.Extended::extended);
  }

  private static Attempt attempt(String queue, Receipt receipt) {
    return new Attempt(queue, receipt.toString());
  }
}
