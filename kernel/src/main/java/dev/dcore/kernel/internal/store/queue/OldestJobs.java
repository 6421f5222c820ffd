package dev.dcore.kernel.internal.store.queue;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.NamedRules;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.QueuedJob;
import dev.dcore.kernel.store.StateHistory;
import java.util.List;

/// Finds the age of each queue's oldest *pending* job: one that waits, runs, or is in a backoff
/// between two attempts. A dead job is not pending, and neither is one whose first attempt is not
/// due yet.
///
/// The age counts from the put, so a job that keeps failing grows old. The order index cannot tell
/// that, because each attempt moves the job to its end. The search therefore reads the jobs by
/// number, which is the order of their puts.
final class OldestJobs {
  /// The total size of the jobs that one query may skip. Reading them takes a few milliseconds.
  static final int SKIPPED_BYTES_MAX = 4 << 20;

  /// Reading a job costs about as much as copying this many bytes of its body.
  static final int JOB_BYTES = 1 << 10;

  private OldestJobs() {}

  /// Returns the age for each queue, or 0 if it has no pending job.
  ///
  /// @param skippedBytesMax is divided among the queues. If a queue uses up its share, the age is
  ///   that of the job that is delivered next, and thus a lower bound
  static List<Long> ageNanos(
      List<String> queues, StateHistory state, long nowNanos, int skippedBytesMax) {
    return queues.stream()
        .map(queue -> ageNanos(queue, state, nowNanos, skippedBytesMax / queues.size()))
        .toList();
  }

  private static long ageNanos(String queue, StateHistory state, long nowNanos, int bytesMax) {
    KeyRange rest = KeyRange.ofPrefix(NamedRules.keys(QueueState.JOB, queue));
    for (long bytes = 0; bytes <= bytesMax; ) {
      List<Entry> next = state.list(rest, 1, Order.ASCENDING);
      if (next.isEmpty()) {
        return 0;
      }
      QueuedJob job = jobAt(next.getFirst(), queue, state);
      if (isPending(job, nowNanos)) {
        return nowNanos - job.putNanos();
      }
      bytes += JOB_BYTES + job.body().length;
      rest = rest.after(next.getFirst().key());
    }
    List<Entry> due = state.list(QueueState.due(queue, false, nowNanos), 1, Order.ASCENDING);
    return due.isEmpty() ? 0 : nowNanos - jobAt(due.getFirst(), queue, state).putNanos();
  }

  /// A job's key and its key in the order index both end with its number.
  private static QueuedJob jobAt(Entry entry, String queue, StateHistory state) {
    long number = Bytes.getLong(entry.key(), entry.key().length - Long.BYTES);
    return Invariant.present(QueueState.find(state, queue, number), "an indexed job is missing");
  }

  private static boolean isPending(QueuedJob job, long nowNanos) {
    return job.state(nowNanos) != QueuedJob.State.DEAD
        && (job.attempts() > 0 || job.dueNanos() <= nowNanos);
  }
}
