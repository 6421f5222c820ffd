package dev.dcore.kernel.replica;

import dev.dcore.kernel.persistence.checkpoint.CheckpointEffect;
import dev.dcore.kernel.runtime.GroupAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Callers that wait for checkpoints, each for some that begin after it asked: one that was already
/// in progress does not hold what the caller wrote.
final class CheckpointWaiters {
  /// @param missing how many checkpoints it still waits for
  /// @param begun whether the one that is in progress counts
  private record Waiter(Consumer<GroupAnswer> answer, int missing, boolean begun) {}

  private final List<Waiter> waiters = new ArrayList<>();

  void add(Consumer<GroupAnswer> answer, int count) {
    waiters.add(new Waiter(answer, count, false));
  }

  void onBegin() {
    waiters.replaceAll(waiter -> new Waiter(waiter.answer(), waiter.missing(), true));
  }

  /// @return whether a caller waits for another one
  boolean onCompleted(CheckpointEffect.Completed completed) {
    List<Waiter> all = List.copyOf(waiters);
    waiters.clear();
    for (Waiter waiter : all) {
      int missing = waiter.missing() - (waiter.begun() ? 1 : 0);
      if (missing == 0) {
        waiter.answer().accept(new GroupAnswer.Checkpointed(completed));
      } else {
        waiters.add(new Waiter(waiter.answer(), missing, false));
      }
    }
    return !waiters.isEmpty();
  }

  void fail(String reason) {
    List<Waiter> all = List.copyOf(waiters);
    waiters.clear();
    all.forEach(waiter -> waiter.answer().accept(GroupAnswer.rejected(reason)));
  }
}
