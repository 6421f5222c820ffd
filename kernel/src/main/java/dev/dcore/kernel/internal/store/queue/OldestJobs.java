package dev.dcore.kernel.internal.store.queue;

import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.kernel.store.StateHistory;
import java.util.List;

/// Finds the age of each queue's oldest *pending* job: one that has been due, and is not dead.
///
/// The age counts from [QueuedJob#startNanos], so a job that keeps failing or is postponed grows
/// old. The order index cannot tell that, because each attempt moves the job to its end. The search
/// therefore reads the jobs by number, which is the order of their puts.
final class OldestJobs {
  /// The total size of the jobs that one query searches. Reading them takes a few milliseconds.
  static final int SEARCHED_BYTES_MAX = 4 << 20;

  /// The total size of the jobs that one query reads, including those for its estimates.
  private static final int READ_BYTES_MAX = 4 * SEARCHED_BYTES_MAX;

  /// Reading a job costs about as much as copying this many bytes of its body.
  private static final int JOB_BYTES = 1 << 10;

  private final StateHistory state;
  private final long nowNanos;
  private long readBytes;

  private OldestJobs(StateHistory state, long nowNanos) {
    this.state = state;
    this.nowNanos = nowNanos;
  }

  /// Returns the age for each queue, or 0 if it has no pending job. Once the search has reached its
  /// limit, the remaining ages are lower bounds.
  static List<Long> ageNanos(List<String> queues, StateHistory state, long nowNanos) {
    OldestJobs search = new OldestJobs(state, nowNanos);
    return queues.stream().map(queue -> nowNanos - search.earliestStartNanos(queue)).toList();
  }

  private long earliestStartNanos(String queue) {
    long earliest = nowNanos;
    KeyRange rest = KeyRange.ofPrefix(NamedRules.keys(QueueState.JOB, queue));
    while (readBytes <= SEARCHED_BYTES_MAX) {
      List<Entry> next = state.list(rest, 1, Order.ASCENDING);
      if (next.isEmpty()) {
        return earliest;
      }
      QueuedJob job = QueueState.current(state, queue, next.getFirst().value());
      earliest = Math.min(earliest, examine(job));
      if (earliest <= job.putNanos()) {
        return earliest; // No job starts before its put.
      }
      rest = rest.after(next.getFirst().key());
    }
    return Math.min(earliest, estimatedStartNanos(queue));
  }

  /// Looks only at the first job in each range of the indexes that can hold pending jobs.
  private long estimatedStartNanos(String queue) {
    long earliest = nowNanos;
    for (KeyRange range :
        List.of(
            QueueState.due(queue, false, nowNanos),
            QueueState.notDue(queue, false, nowNanos),
            QueueState.notDue(queue, true, nowNanos),
            KeyRange.ofPrefix(JobKeys.heldBack(queue)))) {
      for (Entry first : state.list(range, 1, Order.ASCENDING)) {
        if (readBytes <= READ_BYTES_MAX) {
          QueuedJob job = QueueState.stored(state, queue, JobKeys.number(first));
          earliest = Math.min(earliest, examine(job));
        } else if (QueueState.stateOf(first, nowNanos) == QueuedJob.State.WAITING) {
          earliest = Math.min(earliest, QueueState.Place.of(first.key()).dueNanos());
        }
      }
    }
    return earliest;
  }

  /// Charges for reading the job. Returns its start, or the current time if it is dead.
  private long examine(QueuedJob job) {
    readBytes += JOB_BYTES + job.body().length;
    return job.state(nowNanos) == QueuedJob.State.DEAD ? nowNanos : job.startNanos();
  }
}
