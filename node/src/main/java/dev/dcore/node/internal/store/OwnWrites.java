package dev.dcore.node.internal.store;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Tracks when keys were written and deleted in this member's standalone (unreplicated) store. The
/// `reconcile` command needs these times to merge the store with those of other members. A deletion
/// is acknowledged only after a tombstone, which holds the deleted range and the time, is durable.
/// Thread-safe.
public final class OwnWrites {
  private final Scheduler scheduler;
  private final KeyTimes times;
  private final DeletedRanges deletions;

  OwnWrites(NodeContext context) {
    this.scheduler = context.scheduler();
    this.times = new KeyTimes(context.dataDirectory());
    this.deletions = new DeletedRanges(context.dataDirectory(), DeletedRanges.BYTES_MAX);
  }

  public KeyTimes times() {
    return times;
  }

  public DeletedRanges deletions() {
    return deletions;
  }

  /// Notes the current time as the time at which `revision` was written.
  void written(long revision) {
    times.written(revision, scheduler.currentMillis());
  }

  /// Saves tombstones for the keys that a command deletes.
  ///
  /// @param pending the store's answer to the command
  /// @return the same answer, delayed until the tombstones are durable
  CompletableFuture<KvAnswer> recorded(KvMutation command, CompletableFuture<KvAnswer> pending) {
    if (command instanceof KvOp.Put) {
      return pending;
    }
    CompletableFuture<KvAnswer> recorded = new CompletableFuture<>();
    var _ =
        pending.whenComplete(
            (answer, failure) -> {
              if (failure == null) {
                record(DeletedRanges.of(command, answer), answer, recorded);
              } else {
                recorded.completeExceptionally(failure);
              }
            });
    return recorded;
  }

  /// Saves tombstones for the deleted ranges in the background, and then completes `done`.
  private void record(List<KeyRange> ranges, KvAnswer answer, CompletableFuture<KvAnswer> done) {
    if (ranges.isEmpty()) {
      done.complete(answer);
      return;
    }
    long millis = scheduler.currentMillis();
    scheduler.execute(
        () -> {
          try {
            deletions.add(millis, ranges);
            done.complete(answer);
          } catch (IOException | RuntimeException e) {
            String message =
                "the keys were deleted, but their tombstones could not be saved, so"
                    + " reconcile may bring them back: ";
            done.completeExceptionally(
                new KvStoreFailed(ErrorCode.INDETERMINATE, message + Failures.lineOf(e)));
          }
        });
  }
}
