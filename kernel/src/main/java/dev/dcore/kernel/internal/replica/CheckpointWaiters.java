package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointEffect;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Tracks callers that each wait for a given number of checkpoints to complete.
///
/// Invariant: a checkpoint counts for a caller only if it began after the caller's request, because
/// an earlier checkpoint may lack the caller's writes.
final class CheckpointWaiters {
  /// One waiting caller.
  ///
  /// @param remaining the number of checkpoints that the caller still waits for
  /// @param currentCheckpointCounts whether the checkpoint in progress began after the request, and
  ///   so counts for this caller
  private record Waiter(
      Consumer<GroupAnswer> callback, int remaining, boolean currentCheckpointCounts) {}

  private final List<Waiter> waiters = new ArrayList<>();

  void add(Consumer<GroupAnswer> callback, int count) {
    waiters.add(new Waiter(callback, count, false));
  }

  void onBegin() {
    waiters.replaceAll(waiter -> new Waiter(waiter.callback(), waiter.remaining(), true));
  }

  /// Counts a completed checkpoint, and answers the callers that need no more.
  ///
  /// @return whether any caller needs another checkpoint
  boolean onCompleted(CheckpointEffect.Completed completed) {
    List<Waiter> pending = List.copyOf(waiters);
    waiters.clear();
    for (Waiter waiter : pending) {
      int remaining = waiter.remaining() - (waiter.currentCheckpointCounts() ? 1 : 0);
      if (remaining == 0) {
        waiter.callback().accept(new GroupAnswer.Checkpointed(completed));
      } else {
        waiters.add(new Waiter(waiter.callback(), remaining, false));
      }
    }
    return !waiters.isEmpty();
  }

  void fail(String reason) {
    List<Waiter> pending = List.copyOf(waiters);
    waiters.clear();
    pending.forEach(waiter -> waiter.callback().accept(GroupAnswer.rejected(reason)));
  }
}
