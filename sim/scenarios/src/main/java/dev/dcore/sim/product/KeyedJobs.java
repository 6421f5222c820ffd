package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.Node;
import dev.dcore.node.TextTransaction;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A simulation workload in which all nodes add and run jobs with a few keys. It checks that:
///
/// - A key has only one running job at a time.
/// - A key's jobs finish in the order in which they were added, although some fail, die, are
///   postponed or are continued.
/// - Every job completes once the dead ones are retried.
///
/// Counters in the store number each key's jobs, and commit with the puts and acknowledgements. The
/// order is therefore known even after an indeterminate put or a restore.
final class KeyedJobs implements FeatureWorkload {
  private static final String QUEUE = "keyed";
  private static final String ADDED = "keyed/added/";
  private static final String FINISHED = "keyed/finished/";
  private static final List<String> KEYS = List.of("ann", "bob");
  private static final Duration VISIBILITY = Duration.ofSeconds(3);

  private final Map<String, ExclusionChecker> running = new TreeMap<>();

  KeyedJobs(RunState runState) {
    for (String key : KEYS) {
      var guard = ExclusionChecker.Guard.INTERRUPTED;
      running.put(key, new ExclusionChecker(runState, "the key " + key, guard, VISIBILITY));
    }
  }

  @Override
  public ApplicationRun start(Load load) {
    JobQueue<Long> queue = load.node().queue(QUEUE, Long.class);
    load.repeat("put jobs with a key", 6_000, () -> put(load, queue));
    load.repeat("retry dead jobs", 10_000, () -> Dcore.await(queue.retryDead()) >= 0);
    return queue.work((number, job) -> work(load, number, job), VISIBILITY)::close;
  }

  private static boolean put(Load load, JobQueue<Long> queue)
      throws DcoreException, InterruptedException {
    String key = load.oneOf(KEYS);
    int jobs = load.oneOf(List.of(1, 3));
    JobOptions options = JobOptions.DEFAULT.withKey(key).withAttempts(load.oneOf(List.of(1, 3)));
    return load.node()
        .keyValues()
        .transact(
            keys -> {
              for (int i = 0; i < jobs; i++) {
                queue.putIn(keys, increment(keys, ADDED + key), options);
              }
              return true;
            });
  }

  private void work(Load load, long number, Job<Long> job)
      throws DcoreException, IOException, InterruptedException {
    ExclusionChecker checker = running.get(job.key());
    if (checker == null) {
      throw new AssertionError(job + " has lost its key");
    }
    checker.begin(load.incarnation, job.fencingToken()).work(load.millis(0, 200), () -> true);
    if (load.sometimes(0.1)) {
      throw new IOException("the job fails on purpose");
    }
    if (load.sometimes(0.1)) {
      var _ = job.giveBack(load.millis(0, 1_000));
      return;
    }
    boolean continues = load.sometimes(0.2);
    long expected =
        load.node()
            .keyValues()
            .transact(
                keys -> {
                  if (continues) {
                    job.continueIn(keys, number, Duration.ZERO);
                    return number;
                  }
                  job.ackIn(keys);
                  return increment(keys, FINISHED + job.key());
                });
    check(number == expected, "job %s of %s finishes before job %s", number, job.key(), expected);
  }

  private static long increment(TextTransaction keys, String counter)
      throws DcoreException, InterruptedException {
    long next = Long.parseLong(keys.get(counter).orElse("0")) + 1;
    keys.put(counter, Long.toString(next));
    return next;
  }

  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations)
      throws DcoreException, InterruptedException {
    Node node = incarnations.getFirst().node();
    long _ = Dcore.await(node.queue(QUEUE, Long.class).retryDead());
    for (String key : KEYS) {
      if (!node.keyValues().get(ADDED + key).equals(node.keyValues().get(FINISHED + key))) {
        return Optional.of("the key " + key + " has unfinished jobs");
      }
    }
    return Optional.empty();
  }
}
