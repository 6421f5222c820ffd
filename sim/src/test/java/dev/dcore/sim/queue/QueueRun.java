package dev.dcore.sim.queue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.queue.QueueCommand;
import dev.dcore.kernel.queue.QueueMachine;
import dev.dcore.kernel.queue.QueueMessages;
import dev.dcore.kernel.queue.QueueQuestion;
import dev.dcore.kernel.queue.QueuedJob;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Makers put jobs, and workers do them, forget them, or are late, while nodes crash and the
/// network fails. All that any of them hears is kept, and must fit together afterwards:
///
/// - a job that was put is done in the end;
/// - no job is acknowledged twice;
/// - no worker gets a job before the time of the one before it is over;
/// - a put that is repeated adds no second job.
public final class QueueRun implements LongFunction<List<String>> {
  private static final long SECOND = 1_000_000_000;
  private static final int JOBS = 40;
  private static final int WORKERS = 5;

  private static final long TAKEN_NANOS = 2 * SECOND;

  /// Workers forget jobs and are late after the faults too, so a job may need many attempts.
  private static final int DRAIN_SECONDS_MAX = 600;

  /// @param given the time at which a worker got it
  private record Attempt(QueuedJob job, long given) {}

  private final List<String> violations = new ArrayList<>();
  private final Map<String, Long> put = new TreeMap<>();
  private final Map<Long, List<Attempt>> attempts = new TreeMap<>();

  /// Attempts of which the worker changed the time, by the position at which they began.
  private final TreeSet<Long> changed = new TreeSet<>();

  private final TreeSet<Long> acked = new TreeSet<>();
  private final TreeSet<Long> perhapsAcked = new TreeSet<>();

  /// Public for the loader.
  public QueueRun() {}

  /// @return the violations
  @Override
  public List<String> apply(long seed) {
    QueueRun run = new QueueRun();
    try {
      run.run(SimulatedCluster.replicated(seed, 3, Map.of(QueueMachine.NAME, QueueMachine::new)));
    } catch (AssertionError e) {
      run.violations.add(String.valueOf(e.getMessage()));
    }
    return run.violations;
  }

  private void run(SimulatedCluster cluster) {
    Choice choice = cluster.simulation().choices("queue").choice("work");
    for (int i = 0; i < JOBS; i++) {
      String id = "job " + i;
      long delay = choice.between(0, 15 * SECOND);
      cluster.simulation().queue().in(delay, () -> put(cluster, choice, id));
    }
    for (int i = 0; i < WORKERS; i++) {
      work(cluster, choice);
    }
    cluster.runWithFaults(Duration.ofSeconds(20));
    // A replica whose disk has failed goes on when its node starts again.
    cluster.nodes().forEach(SimProcess::losePower);
    cluster.nodes().forEach(SimProcess::start);
    for (int i = 0; i < DRAIN_SECONDS_MAX && !isDone(); i++) {
      cluster.runFor(Duration.ofSeconds(1));
    }
    check(left(cluster));
  }

  private boolean isDone() {
    TreeSet<Long> open = new TreeSet<>(put.values());
    open.removeAll(acked);
    open.removeAll(perhapsAcked);
    return put.size() == JOBS && open.isEmpty();
  }

  private static SimProcess any(SimulatedCluster cluster, Choice choice) {
    return cluster.nodes().get(choice.below(cluster.nodes().size()));
  }

  private void put(SimulatedCluster cluster, Choice choice, String id) {
    QueueCommand job = new QueueCommand.Put("q", id, new byte[9], 0, 1_000);
    submit(
        cluster,
        any(cluster, choice),
        job,
        answer -> {
          if (answer instanceof QueueAnswer.Added(long number, boolean _)) {
            Long before = put.put(id, number);
            if (before != null && before != number) {
              violations.add(id + " was added as " + before + " and as " + number);
            }
            if (before == null && choice.below(4) == 0) {
              // As a maker that did not hear the answer.
              long later = choice.between(0, 8 * SECOND);
              cluster.simulation().queue().in(later, () -> put(cluster, choice, id));
            }
          } else {
            cluster.simulation().queue().in(SECOND / 4, () -> put(cluster, choice, id));
          }
        });
  }

  private void work(SimulatedCluster cluster, Choice choice) {
    QueueCommand take = new QueueCommand.Take("q", 1 + choice.below(3), TAKEN_NANOS);
    submit(
        cluster,
        any(cluster, choice),
        take,
        answer -> {
          long next = SECOND / 4;
          if (answer instanceof QueueAnswer.Taken(long now, List<QueuedJob> jobs, long _)) {
            for (QueuedJob job : jobs) {
              attempts
                  .computeIfAbsent(job.number(), _ -> new ArrayList<>())
                  .add(new Attempt(job, now));
              long work = choice.between(0, TAKEN_NANOS * 5 / 4);
              next = Math.max(next, work);
              cluster.simulation().queue().in(work, () -> end(cluster, choice, job));
            }
          }
          cluster.simulation().queue().in(next, () -> work(cluster, choice));
        });
  }

  /// One in five is forgotten, as by a worker that crashes.
  private void end(SimulatedCluster cluster, Choice choice, QueuedJob job) {
    SimProcess node = any(cluster, choice);
    long number = job.number();
    long taken = job.taken();
    switch (choice.below(10)) {
      case 0, 1 -> {}
      case 2 -> {
        changed.add(taken);
        submit(cluster, node, new QueueCommand.Release("q", number, taken, SECOND), _ -> {});
      }
      case 3 -> {
        changed.add(taken);
        submit(
            cluster,
            node,
            new QueueCommand.Extend("q", number, taken, SECOND),
            _ -> ack(cluster, node, job));
      }
      default -> ack(cluster, node, job);
    }
  }

  private void ack(SimulatedCluster cluster, SimProcess node, QueuedJob job) {
    long number = job.number();
    submit(
        cluster,
        node,
        new QueueCommand.Ack("q", number, job.taken()),
        answer -> {
          if (answer == null) {
            perhapsAcked.add(number);
          } else if (((QueueAnswer.Changed) answer).jobs() > 0 && !acked.add(number)) {
            violations.add("job " + number + " was acknowledged twice");
          }
        });
  }

  private static List<QueuedJob> left(SimulatedCluster cluster) {
    QueueQuestion all = new QueueQuestion.Jobs("q", false, new byte[0], 1_000);
    return calls(cluster).ask(cluster.nodes().getFirst(), all)
            instanceof QueueAnswer.Jobs(long _, List<QueuedJob> jobs, byte[] _)
        ? jobs
        : List.of();
  }

  private static PatientCalls<QueueCommand, QueueQuestion, QueueAnswer> calls(
      SimulatedCluster cluster) {
    return new PatientCalls<>(
        cluster,
        QueueMachine.NAME,
        QueueMessages.COMMANDS,
        QueueMessages.QUESTIONS,
        QueueMessages.ANSWERS);
  }

  private static void submit(
      SimulatedCluster cluster, SimProcess node, QueueCommand command, Consumer<QueueAnswer> done) {
    calls(cluster).submit(node, command, done);
  }

  private void check(List<QueuedJob> left) {
    if (put.size() < JOBS) {
      violations.add((JOBS - put.size()) + " jobs could not be put");
    }
    for (Map.Entry<String, Long> each : put.entrySet()) {
      long number = each.getValue();
      if (!acked.contains(number) && !perhapsAcked.contains(number)) {
        boolean there = left.stream().anyMatch(job -> job.number() == number);
        violations.add(each.getKey() + (there ? " is not done" : " is lost"));
      }
    }
    for (QueuedJob job : left) {
      if (acked.contains(job.number())) {
        violations.add("job " + job.number() + " is there after it was acknowledged");
      }
    }
    attempts.values().forEach(this::checkTimes);
  }

  private void checkTimes(List<Attempt> ofJob) {
    ofJob.sort(Comparator.comparingLong(each -> each.job().taken()));
    for (int i = 1; i < ofJob.size(); i++) {
      QueuedJob before = ofJob.get(i - 1).job();
      Attempt next = ofJob.get(i);
      if (next.given() < before.dueNanos() && !changed.contains(before.taken())) {
        violations.add("two workers had job " + before.number() + " at once");
      }
      if (next.job().attempts() <= before.attempts()) {
        violations.add("attempts of job " + before.number() + " are not counted");
      }
    }
  }
}
