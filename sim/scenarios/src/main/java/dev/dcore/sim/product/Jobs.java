package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.TextKeyValues;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;

/// A simulation workload that runs a job producer and a worker on each node, and checks that:
///
/// - A job has only one worker at a time, and each attempt has a higher fencing token than the
///   last. This must hold even after a failed acknowledgement.
/// - No job starts before its delay has passed, or on a closed worker.
/// - Writes that a worker commits together with its acknowledgement (`ackIn`) take effect exactly
///   once.
/// - Every job that was successfully enqueued eventually completes.
final class Jobs implements FeatureWorkload {
  private static final String DONE = "done/";
  private static final String RACED = "raced/";
  private static final Duration VISIBILITY = Duration.ofSeconds(3);
  private static final JobOptions OPTIONS = JobOptions.DEFAULT.withAttempts(1_000);

  /// The fraction by which a job's delay may end early, because the leader's clock may run fast.
  private static final double DRIFT = 0.05;

  private record EnqueuedJob(Write write, ExclusionChecker attempts, Duration delay) {}

  private final RunState runState;
  private final List<EnqueuedJob> puts = new ArrayList<>();

  Jobs(RunState runState) {
    this.runState = runState;
  }

  @Override
  public ApplicationRun start(Load load) {
    JobQueue<Integer> queue = load.node().queue("jobs", Integer.class);
    load.repeat("put a job", 2_000, () -> put(load, queue));
    return Consumers.keep(
        load,
        "replace its worker",
        open -> queue.work((number, job) -> work(load, open, number, job), VISIBILITY));
  }

  private boolean put(Load load, JobQueue<Integer> queue)
      throws DcoreException, InterruptedException {
    int number = puts.size();
    Write write = new Write("job " + number + " of " + load.incarnation);
    Duration delay = load.sometimes(0.2) ? load.millis(500, 4_000) : Duration.ZERO;
    ExclusionChecker attempts =
        new ExclusionChecker(
            runState, write.toString(), ExclusionChecker.Guard.INTERRUPTED, VISIBILITY);
    puts.add(new EnqueuedJob(write, attempts, delay));
    long _ = write.perform(() -> Dcore.await(queue.put(number, OPTIONS.withDelay(delay))));
    return true;
  }

  private void work(Load load, Runnable checkOpen, int number, Job<Integer> job)
      throws DcoreException, IOException, InterruptedException {
    checkOpen.run();
    EnqueuedJob put = puts.get(number);
    put.write.markObserved();
    long waited = Simulated.nanos() - put.write.calledNanos;
    check(waited >= put.delay.toNanos() * (1 - DRIFT), "%s begins before its delay", put.write);
    ExclusionChecker.Tenure attempt = put.attempts.begin(load.incarnation, job.fencingToken());
    attempt.step();
    Duration time = load.chooseSlowWork() ? load.millis(3_000, 8_000) : load.millis(0, 400);
    if (load.sometimes(0.5)) {
      failAcknowledgement(load.node().keyValues(), job);
    }
    attempt.work(time, load::isFaultStage);
    if (job.attempt() == 1 && load.sometimes(0.05)) {
      throw new IOException("the job fails on purpose");
    }
    String key = DONE + number;
    boolean wasAlreadyDone =
        load.node()
            .keyValues()
            .transact(
                keys -> {
                  boolean done = keys.get(key).isPresent();
                  keys.put(key, done ? "twice" : "once");
                  job.ackIn(keys);
                  return done;
                });
    check(!wasAlreadyDone, "%s takes effect twice", put.write);
  }

  /// Simulates a failed acknowledgement. The transaction's first attempt acknowledges the job but
  /// is made to conflict, and the retry does nothing.
  private static void failAcknowledgement(TextKeyValues store, Job<Integer> job)
      throws DcoreException, InterruptedException {
    String key = RACED + job.number();
    AtomicBoolean first = new AtomicBoolean(true);
    store.transact(
        keys -> {
          if (first.getAndSet(false)) {
            var _ = keys.get(key);
            store.put(key, job.receipt());
            job.ackIn(keys);
          }
          return true;
        });
  }

  /// Describes a job that has yet to complete, or returns empty if all jobs are done.
  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations)
      throws DcoreException, InterruptedException {
    SortedMap<String, String> done = incarnations.getFirst().node().keyValues().list(DONE);
    for (int i = 0; i < puts.size(); i++) {
      Write write = puts.get(i).write;
      check(!"twice".equals(done.get(DONE + i)), "%s takes effect twice", write);
      if (write.isDurable(runState) && !done.containsKey(DONE + i)) {
        return Optional.of(write + " is not done");
      }
    }
    return Optional.empty();
  }
}
