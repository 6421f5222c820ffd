package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.JobHandler;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.Subscription;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Runs workers with a backlog, which acknowledge a job and take the next one together. Workers are
/// closed while both operations are in flight, and one worker is partitioned long enough for both
/// to fail. Checks that:
///
/// - A worker begins a job only when it no longer holds the previous one.
/// - Closing a worker strands no job: without a fault, no job needs a second attempt.
/// - Every job whose put was acknowledged is handled and leaves the queue.
final class JobBursts implements FeatureWorkload {
  private static final String QUEUE = "bursts";
  private static final JobOptions OPTIONS = JobOptions.DEFAULT.withAttempts(1_000);
  private static final int BURST_MAX = 10;

  /// Longer than most faults, so that a job whose acknowledgement failed is still held afterwards.
  private static final Duration VISIBILITY = Duration.ofSeconds(30);

  /// How long after a fault an abandoned take may still claim a job.
  private static final Duration AFTERMATH = Duration.ofSeconds(20);

  /// Longer than the call timeout.
  private static final Duration OUTAGE = Duration.ofSeconds(12);

  private final RunState runState;
  private final List<Write> puts = new ArrayList<>();
  private boolean hadOutage;

  JobBursts(RunState runState) {
    this.runState = runState;
  }

  @Override
  public ApplicationRun start(Load load) {
    JobQueue<Integer> queue = load.node().queue(QUEUE, Integer.class);
    load.repeat("put a burst of jobs", 4_000, () -> put(load, queue));
    Polling.start(load, () -> workBriefly(load, queue));
    return () -> {};
  }

  private boolean put(Load load, JobQueue<Integer> queue)
      throws DcoreException, InterruptedException {
    for (int left = 1 + load.random.below(BURST_MAX); left > 0; left--) {
      int number = puts.size();
      Write write = new Write("job " + number + " of " + load.incarnation);
      puts.add(write);
      long _ = write.perform(() -> Dcore.await(queue.put(number, OPTIONS)));
    }
    return true;
  }

  private void workBriefly(Load load, JobQueue<Integer> queue) throws InterruptedException {
    Handler handler = new Handler(load);
    try (Subscription _ = queue.work(handler, VISIBILITY)) {
      handler.handled.acquire(1 + load.random.below(BURST_MAX / 2));
      Thread.sleep(Duration.ofNanos(load.random.below(1_000_000)));
    }
  }

  private void cutOff(Incarnation node) {
    hadOutage = true;
    Simulation simulation = World.current().simulation();
    BitSet side =
        Cluster.side(
            simulation.processes().stream().filter(each -> each.name().equals(node.name)).toList());
    Runnable rejoin =
        () -> {
          simulation.network().rejoin(side);
          runState.recordDisturbance();
        };
    simulation.network().split(side);
    runState.recordDisturbance();
    simulation.queue().in(OUTAGE.toNanos(), rejoin);
  }

  /// The handler of one worker.
  private final class Handler implements JobHandler<Integer> {
    final Semaphore handled = new Semaphore(0);
    private final Load load;
    private @Nullable Job<Integer> previous;

    Handler(Load load) {
      this.load = load;
    }

    @Override
    public void handle(Integer number, Job<Integer> job) throws InterruptedException {
      Job<Integer> before = previous;
      previous = null; // An interrupt ends the attempt in another way.
      Write put = puts.get(number);
      put.markObserved();
      boolean disturbed = runState.isDisturbedSince(put.calledNanos - AFTERMATH.toNanos());
      check(disturbed || job.attempt() == 1, "%s lost an attempt without a fault", put);
      check(before == null || !isHeld(before), "%s begins while its worker holds %s", put, before);
      Thread.sleep(load.millis(0, 80));
      previous = job;
      if (!hadOutage && load.sometimes(0.1)) {
        cutOff(load.incarnation);
      } else {
        handled.release();
      }
    }

    private static boolean isHeld(Job<Integer> job) {
      return job.extend(VISIBILITY).exceptionally(_ -> false).join();
    }
  }

  @Override
  public Optional<String> checkFinalState(List<Incarnation> incarnations)
      throws DcoreException, InterruptedException {
    JobQueue<Integer> queue = incarnations.getFirst().node().queue(QUEUE, Integer.class);
    var left = Dcore.await(queue.list(false, new byte[0], 1)).jobs();
    if (!left.isEmpty()) {
      return Optional.of("the job with number " + left.getFirst().number() + " is not done");
    }
    return puts.stream()
        .filter(put -> put.isAcknowledged() && !put.isObserved())
        .findFirst()
        .map(put -> put + " is not handled");
  }
}
