package dev.dcore.node.internal.messaging.queue;

import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.Param;
import dev.dcore.node.internal.store.StoreApi.Origin;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The admin API for queues. It treats job bodies as opaque bytes.
@SuppressWarnings("ArrayRecordComponent") // These records are never compared or hashed.
public final class QueueApi {
  /// The maximum duration of a long poll. It bounds how long an agent (a server) keeps waiting on
  /// behalf of a worker that has died.
  public static final long WAIT_MILLIS_MAX = 20_000;

  static final String RESULT_DESCRIPTION = "False if the worker no longer holds the job.";
  static final String VISIBILITY_DESCRIPTION =
      "The visibility timeout, after which other workers can take the job.";
  static final String INVALID_JOB_MESSAGE = "job must be the number of a job";

  public static final Endpoint<Put, Added> PUT =
      Endpoint.post("/v1/queue/put", "Adds the request body to a queue as a job.")
          .takes(Put.class)
          .returns(Added.class)
          .needs(Need.write(Kind.QUEUES, Put::queue));

  public static final Endpoint<Take, Taken> TAKE =
      Endpoint.post("/v1/queue/take", "Takes the jobs that have waited longest.")
          .takes(Take.class)
          .returns(Taken.class)
          .needs(Need.write(Kind.QUEUES, Take::queue));

  public static final Endpoint<Attempt, Acked> ACK =
      Endpoint.post("/v1/queue/ack", "Acknowledges a job as done.")
          .takes(Attempt.class)
          .returns(Acked.class)
          .needs(Need.write(Kind.QUEUES, Attempt::queue));

  public static final Endpoint<Release, Released> RELEASE =
      Endpoint.post("/v1/queue/release", "Returns a job to the queue for its next attempt.")
          .takes(Release.class)
          .returns(Released.class)
          .needs(Need.write(Kind.QUEUES, request -> request.attempt().queue()));

  public static final Endpoint<Extend, Extended> EXTEND =
      Endpoint.post("/v1/queue/extend", "Restarts the visibility timeout of a job.")
          .takes(Extend.class)
          .returns(Extended.class)
          .renews()
          .idempotent()
          .needs(Need.write(Kind.QUEUES, request -> request.attempt().queue()));

  public static final Endpoint<ListQueues, QueuePage> QUEUES =
      Endpoint.get("/v1/queue", "Lists the queues and their job counts.")
          .takes(ListQueues.class)
          .returns(QueuePage.class)
          .needs(Need.filtered(Kind.QUEUES));

  public static final Endpoint<ListJobs, JobPage> JOBS =
      Endpoint.get("/v1/queue/jobs", "Lists jobs in delivery order.")
          .takes(ListJobs.class)
          .returns(JobPage.class)
          .needs(Need.read(Kind.QUEUES, ListJobs::queue));

  public static final Endpoint<Retry, Retried> RETRY =
      Endpoint.post("/v1/queue/retry", "Requeues dead jobs, or ends the delay of one job.")
          .takes(Retry.class)
          .returns(Retried.class)
          .needs(Need.write(Kind.QUEUES, Retry::queue));

  public static final Endpoint<Delete, Deleted> DELETE =
      Endpoint.delete("/v1/queue/jobs", "Deletes one job, all dead jobs, or all jobs.")
          .takes(Delete.class)
          .returns(Deleted.class)
          .needs(Need.write(Kind.QUEUES, Delete::queue));

  private QueueApi() {}

  public record Put(
      String queue,
      @Param(
              "Deduplication ID: the job is skipped if the queue already knows this ID, but replaces a dead job.")
          @Nullable String id,
      @Param("Jobs with the same key run one at a time, in order.") @Nullable String key,
      @Param(value = "The delay before a worker can take the job.", orElse = "0") Duration delay,
      @Param(value = "The maximum number of attempts.", min = 1, orElse = "5") int attempts,
      @Param(body = QueueMachine.BODY_BYTES_MAX) byte[] body) {}

  public record Added(
      @Field(flat = true) Origin origin,
      String queue,
      @Field("The job's number.") long job,
      @Field("False if the ID is a duplicate. `job` is then the earlier job.") boolean added) {}

  public record Take(
      String queue,
      @Param(value = "The maximum number of jobs, up to 100.", min = 1, orElse = "1") int max,
      @Param(value = VISIBILITY_DESCRIPTION, min = 1, orElse = "30000") Duration time,
      @Param(
              name = "wait",
              value = "How long to wait for a job. Closing the connection cancels the wait.",
              max = WAIT_MILLIS_MAX,
              orElse = "0")
          Duration waitTime) {}

  public record Taken(@Field(flat = true) Origin origin, String queue, List<Given> jobs) {}

  /// A job that a worker has taken.
  public record Given(
      long job,
      @Field("Identifies this attempt in `ack`, `release` and `extend`.") String receipt,
      @Nullable String id,
      @Field(since = "0.8") @Nullable String key,
      int attempt,
      int attempts,
      byte[] body) {}

  /// One attempt at a job.
  public record Attempt(String queue, @Param("The receipt returned by `take`.") String receipt) {}

  public record Acked(
      @Field(flat = true) Origin origin, String queue, @Field(RESULT_DESCRIPTION) boolean acked) {}

  public record Release(
      Attempt attempt,
      @Param(value = "The delay before a worker can take the job.", orElse = "0") Duration delay,
      @Param(
              value = "Whether the attempt counts. Pass false when the worker is shutting down.",
              orElse = "true")
          boolean counted,
      @Param("Why the attempt failed. The job keeps the first 1,000 bytes as its last failure.")
          @Nullable String failure) {}

  public record Released(
      @Field(flat = true) Origin origin,
      String queue,
      @Field(RESULT_DESCRIPTION) boolean released) {}

  public record Extend(
      Attempt attempt,
      @Param(value = VISIBILITY_DESCRIPTION, min = 1, orElse = "30000") Duration time) {}

  public record Extended(
      @Field(flat = true) Origin origin,
      String queue,
      @Field(RESULT_DESCRIPTION) boolean extended) {}

  public record ListQueues(@Param("The last queue on the previous page.") @Nullable String after) {}

  public record QueuePage(
      @Field(flat = true) Origin origin,
      @Field("The job counts of each queue. If `partial` is set, they are lower bounds.")
          List<Counts> queues,
      boolean more) {}

  /// [QueueAnswer.Counts], of which an older agent sends only a part.
  public record Counts(
      String queue,
      int waiting,
      int delayed,
      int taken,
      int dead,
      boolean partial,
      @Field(value = "The waiting jobs that are behind an earlier job of their key.", since = "0.8")
          int heldBack,
      @Field(value = "The keys that a dead job holds back.", since = "0.8") int deadKeys) {
    static Counts of(QueueAnswer.Counts jobs) {
      return new Counts(
          jobs.queue(),
          jobs.waiting(),
          jobs.delayed(),
          jobs.taken(),
          jobs.dead(),
          jobs.partial(),
          jobs.heldBack(),
          jobs.deadKeys());
    }
  }

  public record ListJobs(
      String queue,
      @Param("Lists only dead jobs, which have no attempts left.") boolean dead,
      @Param("The `next` value of the previous page.") @Nullable String after,
      @Param(value = "The maximum number of jobs, up to 1,000.", min = 1, orElse = "100")
          int limit) {}

  public record JobPage(
      @Field(flat = true) Origin origin,
      String queue,
      List<Listed> jobs,
      @Field("Pass this as `after` to get the next page; null on the last page.")
          @Nullable String next) {}

  /// One job in a listing. `attempt` is the number of attempts so far, and `attempts` is the limit.
  public record Listed(
      long job,
      QueuedJob.State state,
      @Nullable String id,
      @Field(since = "0.8") @Nullable String key,
      int attempt,
      int attempts,
      long ageMillis,
      @Field("The time until a worker can take the job.") long dueMillis,
      byte[] body,
      @Field(value = "Why the job last failed, if that is known.", since = "0.4")
          @Nullable String failure) {}

  public record Retry(
      String queue,
      @Param(
              value = "If omitted, all dead jobs are retried.",
              min = 1,
              refusal = INVALID_JOB_MESSAGE)
          @Nullable Long job) {}

  public record Retried(
      @Field(flat = true) Origin origin,
      String queue,
      @Field("The number of jobs retried.") long retried) {}

  public record Delete(
      String queue,
      @Param(
              value = "If both this and `all` are omitted, all dead jobs are deleted.",
              min = 1,
              refusal = INVALID_JOB_MESSAGE)
          @Nullable Long job,
      @Param("Deletes all jobs, including those in flight.") boolean all) {}

  public record Deleted(
      @Field(flat = true) Origin origin,
      String queue,
      @Field("The number of jobs deleted.") long deleted) {}
}
