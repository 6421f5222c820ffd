package dev.dcore.node.legacy;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.node.JobOptions;
import dev.dcore.node.queue.AgentJobs;
import dev.dcore.node.queue.JobPort;
import dev.dcore.node.queue.QueueApi;
import dev.dcore.node.queue.Receipt;
import dev.dcore.node.queue.TakenJob;
import dev.dcore.node.remote.StoreAgents;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes job queues work with agents of release 0.2, which have only the HTTP operations of
/// [QueueApi]. Thread-safe.
public final class LegacyJobs implements JobPort {
  /// The implementation to try first, or null to always use the HTTP operations.
  private final @Nullable JobPort preferred;

  private final AgentJobs httpJobs;

  /// Creates an instance that tries `preferred` first, and falls back to HTTP if the agent does not
  /// support it.
  public LegacyJobs(JobPort preferred, StoreAgents agents) {
    this.preferred = preferred;
    this.httpJobs = new AgentJobs(agents);
  }

  /// Creates an instance that always uses the HTTP operations.
  public LegacyJobs(StoreAgents agents) {
    this.preferred = null;
    this.httpJobs = new AgentJobs(agents);
  }

  @Override
  public CompletableFuture<QueueAnswer.Added> put(String queue, byte[] body, JobOptions options) {
    return call(port -> port.put(queue, body, options));
  }

  @Override
  public List<TakenJob> take(String queue, int max, Duration visibility, Duration wait)
      throws DcoreException {
    if (preferred != null) {
      try {
        return preferred.take(queue, max, visibility, wait);
      } catch (DcoreException e) {
        if (ErrorCode.of(e) != ErrorCode.UNSUPPORTED) {
          throw e;
        }
      }
    }
    return httpJobs.take(queue, max, visibility, wait);
  }

  @Override
  public Polled ackAndPoll(String queue, Receipt receipt, Duration visibility) {
    if (preferred == null) {
      return httpJobs.ackAndPoll(queue, receipt, visibility);
    }
    Polled polled = preferred.ackAndPoll(queue, receipt, visibility);
    return new Polled(
        withFallback(
            polled.acked().thenApply(_ -> true),
            ErrorCode.UNSUPPORTED,
            () -> httpJobs.ack(queue, receipt)),
        polled.jobs());
  }

  @Override
  public CompletableFuture<Boolean> ack(String queue, Receipt receipt) {
    return call(port -> port.ack(queue, receipt));
  }

  /// Releases a job. Agents of releases 0.2 and 0.3 reject the parameter `failure`, so the call is
  /// then repeated without it.
  @Override
  public CompletableFuture<Boolean> release(
      String queue, Receipt receipt, Duration delay, @Nullable String failure) {
    return call(
        port -> port.release(queue, receipt, delay, failure),
        () ->
            withFallback(
                httpJobs.release(queue, receipt, delay, failure),
                ErrorCode.INVALID_ARGUMENT,
                () -> httpJobs.release(queue, receipt, delay, null)));
  }

  /// Returns a job to its queue without counting the attempt. Agents of release 0.2 cannot do that,
  /// so the fallback releases the job normally, which counts as an attempt. If that was the last
  /// allowed attempt, the job is now dead, so the fallback also sends a retry request to requeue
  /// it.
  @Override
  public CompletableFuture<Boolean> giveBack(String queue, Receipt receipt, Duration delay) {
    return call(
        port -> port.giveBack(queue, receipt, delay),
        () ->
            withFallback(
                httpJobs.giveBack(queue, receipt, delay),
                ErrorCode.INVALID_ARGUMENT,
                () -> releaseAndRetry(queue, receipt, delay)));
  }

  private CompletableFuture<Boolean> releaseAndRetry(
      String queue, Receipt receipt, Duration delay) {
    var retry = new QueueApi.Retry(queue, receipt.job());
    return httpJobs
        .release(queue, receipt, delay, null)
        .thenCompose(
            released ->
                released
                    ? httpJobs.agents().submit(QueueApi.RETRY, retry).thenApply(_ -> true)
                    : CompletableFuture.completedFuture(false));
  }

  @Override
  public CompletableFuture<Boolean> extend(String queue, Receipt receipt, Duration visibility) {
    return (preferred == null ? httpJobs : preferred).extend(queue, receipt, visibility);
  }

  private <T> CompletableFuture<T> call(Function<JobPort, CompletableFuture<T>> call) {
    return call(call, () -> call.apply(httpJobs));
  }

  private <T> CompletableFuture<T> call(
      Function<JobPort, CompletableFuture<T>> call, Supplier<CompletableFuture<T>> fallback) {
    return preferred == null
        ? fallback.get()
        : withFallback(call.apply(preferred), ErrorCode.UNSUPPORTED, fallback);
  }

  private static <T> CompletableFuture<T> withFallback(
      CompletableFuture<T> first, ErrorCode fallbackOn, Supplier<CompletableFuture<T>> fallback) {
    return first.exceptionallyCompose(
        failure ->
            ErrorCode.of(failure) == fallbackOn
                ? fallback.get()
                : CompletableFuture.failedFuture(failure));
  }
}
