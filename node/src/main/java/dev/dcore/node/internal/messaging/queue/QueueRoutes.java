package dev.dcore.node.internal.messaging.queue;

import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.node.Job;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.internal.endpoints.AllowedPage;
import dev.dcore.node.internal.endpoints.Json;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.messaging.queue.QueueApi.Acked;
import dev.dcore.node.internal.messaging.queue.QueueApi.Added;
import dev.dcore.node.internal.messaging.queue.QueueApi.Attempt;
import dev.dcore.node.internal.messaging.queue.QueueApi.Delete;
import dev.dcore.node.internal.messaging.queue.QueueApi.Deleted;
import dev.dcore.node.internal.messaging.queue.QueueApi.Extend;
import dev.dcore.node.internal.messaging.queue.QueueApi.Extended;
import dev.dcore.node.internal.messaging.queue.QueueApi.Given;
import dev.dcore.node.internal.messaging.queue.QueueApi.JobPage;
import dev.dcore.node.internal.messaging.queue.QueueApi.ListJobs;
import dev.dcore.node.internal.messaging.queue.QueueApi.ListQueues;
import dev.dcore.node.internal.messaging.queue.QueueApi.Listed;
import dev.dcore.node.internal.messaging.queue.QueueApi.Put;
import dev.dcore.node.internal.messaging.queue.QueueApi.QueuePage;
import dev.dcore.node.internal.messaging.queue.QueueApi.Release;
import dev.dcore.node.internal.messaging.queue.QueueApi.Released;
import dev.dcore.node.internal.messaging.queue.QueueApi.Retried;
import dev.dcore.node.internal.messaging.queue.QueueApi.Retry;
import dev.dcore.node.internal.messaging.queue.QueueApi.Take;
import dev.dcore.node.internal.messaging.queue.QueueApi.Taken;
import dev.dcore.node.internal.store.StoreFeature;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Serves [QueueApi].
record QueueRoutes(QueueFeature feature, Queues queues, StoreFeature store) {
  /// The memory to reserve for one page of jobs as JSON.
  private static final int RESPONSE_BYTES = 2 << 20;

  /// The memory to reserve for the failure texts of one page.
  private static final int FAILURES_BYTES = 1 << 20;

  void serve(Server server) {
    server.serve(QueueApi.PUT, this::put);
    server.serve(QueueApi.TAKE, this::take);
    server.serve(QueueApi.ACK, this::ack);
    server.serve(QueueApi.RELEASE, this::release);
    server.serve(QueueApi.EXTEND, this::extend);
    server.serve(QueueApi.QUEUES, this::listQueues);
    server.serve(QueueApi.JOBS, this::listJobs);
    server.serve(QueueApi.RETRY, this::retry);
    server.serve(QueueApi.DELETE, this::delete);
  }

  private JobQueue<byte[]> queue(String name) {
    return feature.queue(name, byte[].class);
  }

  private Added put(Put put) throws RequestRefused {
    String id = Objects.requireNonNullElse(put.id(), "");
    String key = put.key();
    JobOptions plain = new JobOptions(id, put.delay(), put.attempts());
    JobOptions options = key == null ? plain : plain.withKey(key);
    QueueAnswer.Added added = await(queue(put.queue()).add(put.body(), options));
    return new Added(store.origin(), put.queue(), added.number(), added.added());
  }

  private Taken take(Take take, Request request) throws RequestRefused, InterruptedException {
    // Reserve memory for the response before taking any jobs.
    request.expectAnswer(RESPONSE_BYTES);
    if (take.waitTime().isPositive()) {
      // Release the reservation during a long poll, so that idle workers do not starve other
      // requests of memory.
      request.expectAnswer(0);
    }
    var pendingJobs = queue(take.queue()).take(take.max(), take.time(), take.waitTime());
    // If the client goes away, stop waiting. If jobs were already taken for it, return them to the
    // queue.
    request.onAbandoned(
        take.waitTime().isPositive(),
        () -> {
          if (!pendingJobs.complete(List.of())) {
            var _ = pendingJobs.thenCompose(QueueRoutes::giveBack);
          }
        });
    List<Given> jobs =
        Server.awaitUnlessWithdrawn(pendingJobs, queues.scheduler).stream()
            .map(QueueRoutes::toGivenJob)
            .toList();
    return new Taken(store.origin(), take.queue(), jobs);
  }

  private static CompletableFuture<Void> giveBack(List<Job<byte[]>> jobs) {
    return CompletableFuture.allOf(
        jobs.stream().map(Job::giveBack).toArray(CompletableFuture<?>[]::new));
  }

  private static Given toGivenJob(Job<?> job) {
    return new Given(
        job.number(),
        job.receipt(),
        Json.orNull(job.id()),
        Json.orNull(job.key()),
        job.attempt(),
        job.attempts(),
        job.bytes());
  }

  private static String receipt(Attempt attempt) throws RequestRefused {
    if (Receipt.parse(attempt.queue(), attempt.receipt()).isEmpty()) {
      throw new RequestRefused(400, "receipt must be a value returned by take, such as 17-23");
    }
    return attempt.receipt();
  }

  private Acked ack(Attempt attempt) throws RequestRefused {
    boolean held = await(queue(attempt.queue()).ack(receipt(attempt)));
    return new Acked(store.origin(), attempt.queue(), held);
  }

  private Released release(Release release) throws RequestRefused {
    String name = release.attempt().queue();
    String receipt = receipt(release.attempt());
    String failure = release.failure();
    if (failure != null && !release.counted()) {
      throw new RequestRefused(400, "failure cannot be combined with counted=false");
    }
    JobQueue<byte[]> queue = queue(name);
    boolean held =
        await(
            failure != null
                ? queue.release(receipt, release.delay(), failure)
                : release.counted()
                    ? queue.release(receipt, release.delay())
                    : queue.giveBack(receipt, release.delay()));
    return new Released(store.origin(), name, held);
  }

  private Extended extend(Extend extend) throws RequestRefused {
    String name = extend.attempt().queue();
    boolean held = await(queue(name).extend(receipt(extend.attempt()), extend.time()));
    return new Extended(store.origin(), name, held);
  }

  private Retried retry(Retry retry) throws RequestRefused {
    JobQueue<byte[]> queue = queue(retry.queue());
    Long job = retry.job();
    long jobs = job == null ? await(queue.retryDead()) : count(queue.retry(job));
    return new Retried(store.origin(), retry.queue(), jobs);
  }

  private Deleted delete(Delete delete) throws RequestRefused {
    JobQueue<byte[]> queue = queue(delete.queue());
    Long job = delete.job();
    if (job != null && delete.all()) {
      throw new RequestRefused(400, "job cannot be combined with all=true");
    }
    long jobs =
        job != null
            ? count(queue.delete(job))
            : await(delete.all() ? queue.deleteAll() : queue.deleteDead());
    return new Deleted(store.origin(), delete.queue(), jobs);
  }

  private static long count(CompletableFuture<Boolean> jobAffected) throws RequestRefused {
    return await(jobAffected) ? 1 : 0;
  }

  private QueuePage listQueues(ListQueues list) throws RequestRefused {
    String after = Objects.requireNonNullElse(list.after(), "");
    var page = AllowedPage.read(Kind.QUEUES, QueueAnswer.Counts::queue, after, this::queuesAfter);
    List<QueueApi.Counts> counts = page.items().stream().map(QueueApi.Counts::of).toList();
    return new QueuePage(store.origin(), counts, page.next() != null);
  }

  private AllowedPage<QueueAnswer.Counts, String> queuesAfter(String name) throws RequestRefused {
    QueueAnswer.Queues found = await(feature.counts(name));
    return AllowedPage.of(found.queues(), found.more(), QueueAnswer.Counts::queue);
  }

  private JobPage listJobs(ListJobs list, Request request)
      throws RequestRefused, InterruptedException {
    byte[] cursor;
    try {
      cursor = HexFormat.of().parseHex(Objects.requireNonNullElse(list.after(), ""));
    } catch (IllegalArgumentException _) {
      throw new RequestRefused(400, "after must be the value of next from the previous page");
    }
    request.expectAnswer(RESPONSE_BYTES + FAILURES_BYTES);
    QueueAnswer.Jobs found = await(queue(list.queue()).list(list.dead(), cursor, list.limit()));
    List<Long> attempted =
        found.jobs().stream().filter(job -> job.attempts() > 0).map(QueuedJob::number).toList();
    Map<Long, String> failures = await(queues.failures(list.queue(), attempted));
    return new JobPage(
        store.origin(),
        list.queue(),
        found.jobs().stream().map(job -> toListedJob(job, found.nowNanos(), failures)).toList(),
        Json.orNull(HexFormat.of().formatHex(found.last())));
  }

  private static Listed toListedJob(QueuedJob job, long nowNanos, Map<Long, String> failures) {
    return new Listed(
        job.number(),
        job.state(nowNanos),
        Json.orNull(job.id()),
        Json.orNull(job.key()),
        job.attempts(),
        job.attemptsMax(),
        (nowNanos - job.putNanos()) / 1_000_000,
        Math.max(0, job.dueNanos() - nowNanos) / 1_000_000,
        job.body(),
        failures.get(job.number()));
  }
}
