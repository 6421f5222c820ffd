package dev.dcore.node.queue;

import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.queue.QueueMachine;
import dev.dcore.kernel.queue.QueuedJob;
import dev.dcore.node.api.Endpoint;
import dev.dcore.node.api.Field;
import dev.dcore.node.api.Param;
import dev.dcore.node.store.StoreApi.Origin;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The operations on queues. Bodies are passed on as they come.
@SuppressWarnings("ArrayRecordComponent") // Bodies are only passed on.
public final class QueueApi {
  /// Longer waits are several requests, so that a worker whose machine has vanished stops waiting.
  public static final long WAIT_MILLIS_MAX = 20_000;

  static final String HELD = "False when the worker does not have the job any more.";
  static final String VISIBILITY =
      "The visibility timeout, after which other workers may take the job.";
  static final String JOB_REFUSAL = "job must be the number of a job";

  public static final Endpoint<Put, Added> PUT =
      Endpoint.post("/v1/queue/put", "Adds the body to a queue, as a job.")
          .takes(Put.class)
          .returns(Added.class);

  public static final Endpoint<Take, Taken> TAKE =
      Endpoint.post("/v1/queue/take", "Takes jobs, those first that have waited longest.")
          .takes(Take.class)
          .returns(Taken.class);

  public static final Endpoint<Attempt, Acked> ACK =
      Endpoint.post("/v1/queue/ack", "Says that a job is done.")
          .takes(Attempt.class)
          .returns(Acked.class);

  public static final Endpoint<Release, Released> RELEASE =
      Endpoint.post("/v1/queue/release", "Gives a job back, for its next attempt.")
          .takes(Release.class)
          .returns(Released.class);

  public static final Endpoint<Extend, Extended> EXTEND =
      Endpoint.post("/v1/queue/extend", "Restarts the visibility timeout of a job.")
          .takes(Extend.class)
          .returns(Extended.class)
          .idempotent();

  public static final Endpoint<ListQueues, QueuePage> QUEUES =
      Endpoint.get("/v1/queue", "Lists the queues, with their numbers of jobs.")
          .takes(ListQueues.class)
          .returns(QueuePage.class);

  public static final Endpoint<ListJobs, JobPage> JOBS =
      Endpoint.get("/v1/queue/jobs", "Lists jobs in the order in which workers get them.")
          .takes(ListJobs.class)
          .returns(JobPage.class);

  public static final Endpoint<Retry, Retried> RETRY =
      Endpoint.post("/v1/queue/retry", "Gives dead jobs all their attempts again.")
          .takes(Retry.class)
          .returns(Retried.class);

  public static final Endpoint<Delete, Deleted> DELETE =
      Endpoint.delete("/v1/queue/jobs", "Deletes one job, all dead jobs, or all jobs.")
          .takes(Delete.class)
          .returns(Deleted.class);

  private QueueApi() {}

  public record Put(
      String queue,
      @Param("The job is added only if the queue knows none with this id.") @Nullable String id,
      @Param(value = "Time before a worker may take the job.", orElse = "0") Duration delay,
      @Param(value = "How often workers may take the job.", min = 1, orElse = "5") int attempts,
      @Param(body = QueueMachine.BODY_BYTES_MAX) byte[] body) {}

  public record Added(
      @Field(flat = true) Origin origin,
      String queue,
      @Field("The job's number.") long job,
      @Field("False when the queue knew the id: `job` is then the earlier job.") boolean added) {}

  public record Take(
      String queue,
      @Param(value = "How many jobs at most, up to 100.", min = 1, orElse = "1") int max,
      @Param(value = VISIBILITY, min = 1, orElse = "30000") Duration time,
      @Param(
              name = "wait",
              value = "How long to wait for a job. Closing the connection ends the wait.",
              max = WAIT_MILLIS_MAX,
              orElse = "0")
          Duration waitTime) {}

  public record Taken(@Field(flat = true) Origin origin, String queue, List<Given> jobs) {}

  /// A job that a worker has taken.
  public record Given(
      long job,
      @Field("Names this attempt in `ack`, `release` and `extend`.") String receipt,
      @Nullable String id,
      int attempt,
      int attempts,
      byte[] body) {}

  /// One attempt at a job.
  public record Attempt(String queue, @Param("As `take` gave it.") String receipt) {}

  public record Acked(
      @Field(flat = true) Origin origin, String queue, @Field(HELD) boolean acked) {}

  public record Release(
      Attempt attempt,
      @Param(value = "Time before a worker may take the job.", orElse = "0") Duration delay,
      @Param(value = "False when the worker stops: the job keeps the attempt.", orElse = "true")
          boolean counted) {}

  public record Released(
      @Field(flat = true) Origin origin, String queue, @Field(HELD) boolean released) {}

  public record Extend(
      Attempt attempt, @Param(value = VISIBILITY, min = 1, orElse = "30000") Duration time) {}

  public record Extended(
      @Field(flat = true) Origin origin, String queue, @Field(HELD) boolean extended) {}

  public record ListQueues(@Param("The last queue of the page before.") @Nullable String after) {}

  public record QueuePage(
      @Field(flat = true) Origin origin,
      @Field("`partial` says that a queue has more jobs than were counted.")
          List<QueueAnswer.Counts> queues,
      boolean more) {}

  public record ListJobs(
      String queue,
      @Param("Only jobs that have no attempt left.") boolean dead,
      @Param("`next` of the page before.") @Nullable String after,
      @Param(value = "How many jobs at most, up to 1,000.", min = 1, orElse = "100") int limit) {}

  public record JobPage(
      @Field(flat = true) Origin origin,
      String queue,
      List<Listed> jobs,
      @Field("`after` for the next page; null on the last one.") @Nullable String next) {}

  public record Listed(
      long job,
      QueuedJob.State state,
      @Nullable String id,
      int attempt,
      int attempts,
      long ageMillis,
      @Field("Time until a worker may take it.") long dueMillis,
      byte[] body) {}

  public record Retry(
      String queue,
      @Param(value = "Without it, all dead jobs.", min = 1, refusal = JOB_REFUSAL)
          @Nullable Long job) {}

  public record Retried(
      @Field(flat = true) Origin origin, String queue, @Field("How many jobs.") long retried) {}

  public record Delete(
      String queue,
      @Param(value = "Without it and `all`, all dead jobs.", min = 1, refusal = JOB_REFUSAL)
          @Nullable Long job,
      @Param("All jobs, also those that workers have.") boolean all) {}

  public record Deleted(
      @Field(flat = true) Origin origin, String queue, @Field("How many jobs.") long deleted) {}
}
