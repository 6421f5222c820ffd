package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Runs consumers that call [JobQueue#take] and then acknowledge, release, extend or abandon their
/// jobs, often too late. Checks that:
///
/// - A job has a single consumer until its visibility timeout expires.
/// - Every attempt is counted.
/// - A superseded consumer cannot change the job.
/// - A repeated put does not add a second job.
/// - Every job is eventually acknowledged and removed.
final class PulledJobs implements FeatureWorkload {
  private static final String QUEUE = "pulled";
  private static final Duration VISIBILITY = Duration.ofSeconds(2);

  /// How long a job is certain to be held. The leader measures the timeout, and its clock may run
  /// fast.
  private static final long SURE_NANOS = VISIBILITY.toNanos() * 9 / 10;

  private static final class Put {
    final String id;
    final ExclusionChecker takers;
    long number;
    long newestToken;
    int attempts;
    boolean acknowledged;

    /// The number of acknowledgements that were sent and not rejected.
    int acknowledging;

    Put(String id, RunState runState) {
      this.id = id;
      this.takers = new ExclusionChecker(runState, id, ExclusionChecker.Guard.POLLS, VISIBILITY);
    }
  }

  private final RunState runState;
  private final List<Put> puts = new ArrayList<>();

  PulledJobs(RunState runState) {
    this.runState = runState;
  }

  @Override
  public ApplicationRun start(Load load) {
    JobQueue<Integer> queue = load.node().queue(QUEUE, Integer.class);
    load.repeat("put a job with an id", 2_000, () -> put(load, queue));
    Polling.start(load, () -> take(load, queue));
    Polling.start(load, () -> take(load, queue));
    return () -> {};
  }

  private boolean put(Load load, JobQueue<Integer> queue)
      throws DcoreException, InterruptedException {
    if (puts.isEmpty() || !load.sometimes(0.3)) {
      puts.add(new Put("job " + puts.size(), runState));
      return put(queue, puts.size() - 1);
    }
    return put(queue, load.random.below(puts.size()));
  }

  private boolean put(JobQueue<Integer> queue, int index)
      throws DcoreException, InterruptedException {
    JobOptions options = JobOptions.DEFAULT.withId(puts.get(index).id).withAttempts(1_000);
    number(puts.get(index), Dcore.await(queue.put(index, options)));
    return true;
  }

  private static void number(Put put, long number) {
    check(
        put.number == 0 || put.number == number,
        "%s was added as %d and as %d",
        put.id,
        put.number,
        number);
    put.number = number;
  }

  private void take(Load load, JobQueue<Integer> queue)
      throws DcoreException, IOException, InterruptedException {
    long sureUntil = Simulated.nanos() + SURE_NANOS;
    List<Job<Integer>> jobs =
        Dcore.await(queue.take(1 + load.random.below(3), VISIBILITY, Duration.ofSeconds(1)));
    for (Job<Integer> job : jobs) {
      taken(puts.get(job.body()), job);
    }
    for (Job<Integer> job : jobs) {
      Put put = puts.get(job.body());
      put.takers
          .begin(load.incarnation, job.fencingToken())
          .work(load.millis(0, 600), () -> Simulated.nanos() < sureUntil);
      if (load.sometimes(0.2)) {
        Thread.sleep(load.millis(1_500, 4_000));
      }
      end(load, put, job);
    }
  }

  private static void taken(Put put, Job<Integer> job) {
    number(put, job.number());
    if (job.fencingToken() > put.newestToken) {
      check(!put.acknowledged, "%s is taken after it was acknowledged", put.id);
      check(job.attempt() > put.attempts, "the attempts of %s are not counted", put.id);
      put.newestToken = job.fencingToken();
      put.attempts = job.attempt();
    }
  }

  private static void end(Load load, Put put, Job<Integer> job)
      throws DcoreException, InterruptedException {
    if (load.sometimes(0.2)) {
      return; // It forgets the job.
    }
    if (load.sometimes(0.1)) {
      boolean _ = isDone(put, job, job.release(Duration.ofSeconds(1)));
      return;
    }
    if (load.sometimes(0.1)) {
      boolean _ = isDone(put, job, job.extend(VISIBILITY));
    }
    put.acknowledging++;
    if (isDone(put, job, job.ack())) {
      check(!put.acknowledged, "%s was acknowledged twice", put.id);
      put.acknowledged = true;
    } else {
      put.acknowledging--;
    }
  }

  /// @param call a call that has just been started
  private static boolean isDone(Put put, Job<Integer> job, CompletableFuture<Boolean> call)
      throws DcoreException, InterruptedException {
    boolean replaced = put.newestToken > job.fencingToken();
    boolean done = Dcore.await(call);
    check(!done || !replaced, "a taker changes %s after another has taken it", put.id);
    return done;
  }

  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations)
      throws DcoreException, InterruptedException {
    JobQueue<Integer> queue = incarnations.getFirst().node().queue(QUEUE, Integer.class);
    List<Put> known = puts.stream().filter(put -> put.number != 0).toList();
    var left = Dcore.await(queue.list(false, new byte[0], 1)).jobs();
    if (!left.isEmpty()) {
      return Optional.of(left.getFirst().id() + " is not done");
    }
    known.forEach(put -> check(put.acknowledging > 0, "%s is lost", put.id));
    return Optional.empty();
  }
}
