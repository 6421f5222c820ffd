package dev.dcore.kernel.internal.store.queue;

import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.QueuedJob.State;
import dev.dcore.kernel.store.StateHistory;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Counts the jobs of several queues by state, scanning only a limited number of jobs in total.
///
/// Each queue has an index with separate key ranges for jobs that are waiting, dead (out of
/// attempts), not yet due, or held back. The limit is divided equally among all ranges, and
/// whatever a short range leaves unused is divided among the others. A large backlog in one range
/// therefore cannot keep the other ranges from being counted.
final class JobCounts {
  private final String queue;
  private final Map<State, Integer> byState = new EnumMap<>(State.class);
  private int deadKeys;
  private boolean partial;

  /// A range of one queue's index that has not been counted yet.
  private record PendingRange(JobCounts counts, KeyRange range) {}

  private JobCounts(String queue) {
    this.queue = queue;
  }

  /// Returns the job counts of each queue. A queue's counts are marked as partial if the limit cut
  /// them short.
  ///
  /// @param max the maximum number of jobs to count across all queues
  static List<QueueAnswer.Counts> of(
      List<String> queues, StateHistory state, long nowNanos, int max) {
    List<JobCounts> countsByQueue = queues.stream().map(JobCounts::new).toList();
    List<PendingRange> uncounted = new ArrayList<>();
    for (JobCounts counts : countsByQueue) {
      for (boolean noAttemptsLeft : List.of(false, true)) {
        uncounted.add(
            new PendingRange(counts, QueueState.due(counts.queue, noAttemptsLeft, nowNanos)));
        uncounted.add(
            new PendingRange(counts, QueueState.notDue(counts.queue, noAttemptsLeft, nowNanos)));
      }
      KeyRange heldBack = KeyRange.ofPrefix(JobKeys.heldBack(counts.queue));
      if (!state.list(heldBack, 1, Order.ASCENDING).isEmpty()) {
        uncounted.add(new PendingRange(counts, heldBack));
      }
    }
    for (int budget = max; !uncounted.isEmpty() && budget >= uncounted.size(); ) {
      int limitPerRange = budget / uncounted.size();
      List<PendingRange> remainders = new ArrayList<>();
      for (PendingRange pending : uncounted) {
        budget -= count(pending, limitPerRange, state, nowNanos, remainders);
      }
      uncounted = remainders;
    }
    uncounted.forEach(pending -> pending.counts().partial = true);
    return countsByQueue.stream().map(JobCounts::counts).toList();
  }

  /// Counts up to `max` jobs from the start of a range.
  ///
  /// @param remainders the list to which the rest of the range is added, if it has more jobs
  /// @return the number of jobs counted
  private static int count(
      PendingRange pending,
      int max,
      StateHistory state,
      long nowNanos,
      List<PendingRange> remainders) {
    int[] counted = {0};
    state.walk(
        pending.range(),
        Order.ASCENDING,
        1,
        entry -> {
          if (counted[0] == max) {
            remainders.add(
                new PendingRange(
                    pending.counts(), new KeyRange(entry.key(), pending.range().to())));
            return false;
          }
          counted[0]++;
          State jobState = QueueState.stateOf(entry, nowNanos);
          pending.counts().byState.merge(jobState, 1, Integer::sum);
          pending.counts().deadKeys += jobState == State.DEAD && QueueState.hasKey(entry) ? 1 : 0;
          return true;
        });
    return counted[0];
  }

  private QueueAnswer.Counts counts() {
    int heldBack = byState.getOrDefault(State.HELD_BACK, 0);
    return new QueueAnswer.Counts(
        queue,
        byState.getOrDefault(State.WAITING, 0) + heldBack,
        byState.getOrDefault(State.DELAYED, 0),
        byState.getOrDefault(State.TAKEN, 0),
        byState.getOrDefault(State.DEAD, 0),
        partial,
        heldBack,
        deadKeys);
  }
}
