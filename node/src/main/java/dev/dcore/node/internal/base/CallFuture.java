package dev.dcore.node.internal.base;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The future of a call that can be withdrawn until it is sent, or a stage that depends on it.
///
/// Cancelling a stage normally leaves its source running, because others may wait for that too. So
/// only the stage that the API [hands to the caller][#handedOut] withdraws the call.
public class CallFuture<T extends @Nullable Object> extends CompletableFuture<T> {
  private final Runnable withdraw;
  private volatile boolean handedOut;

  /// @param withdraw drops the call if it is still queued, and does nothing once it is answered
  public CallFuture(Runnable withdraw) {
    this.withdraw = withdraw;
  }

  /// Returns the same future, which now withdraws its call when it is cancelled, or completed from
  /// outside as by `orTimeout`.
  public static <T extends @Nullable Object> CompletableFuture<T> handedOut(
      CompletableFuture<T> future) {
    if (future instanceof CallFuture<T> call) {
      call.handedOut = true;
    }
    return future;
  }

  /// Whether cancelling this future withdraws a call.
  public static boolean isHandedOut(CompletableFuture<?> future) {
    return future instanceof CallFuture<?> call && call.handedOut;
  }

  @Override
  public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
    return new CallFuture<>(withdraw);
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    return withdrawIf(super.cancel(mayInterrupt));
  }

  @Override
  public boolean complete(T value) {
    return withdrawIf(super.complete(value));
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    return withdrawIf(super.completeExceptionally(failure));
  }

  private boolean withdrawIf(boolean ended) {
    if (ended && handedOut) {
      withdraw.run();
    }
    return ended;
  }
}
