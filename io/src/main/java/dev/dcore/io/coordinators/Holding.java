package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.Fence;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One grant as [Holders] sees it, with the writes that are in flight under it. The grant must not
/// be released before those have ended, or the store would refuse them. Thread-safe.
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class Holding {
  private final Holders holders;
  private final String lock;
  private final Supplier<Fence> fence;
  private final Supplier<@Nullable String> loss;
  private volatile boolean closed;

  /// The loop whose session has the grant, or null if it is not known. Set before first use.
  @Nullable SessionLoop loop;

  // The writes that may be in flight, oldest first. Guarded by this.
  private final Deque<CompletableFuture<?>> writes = new ArrayDeque<>(1);

  /// Whether a write has ended without a known outcome, and may still reach the store.
  private boolean inDoubt;

  /// @param lock an id that all grants of the same lock share
  /// @param loss returns what was lost and why, as a clause, or null while the grant may be held
  public Holding(
      Holders holders, String lock, Supplier<Fence> fence, Supplier<@Nullable String> loss) {
    this.holders = holders;
    this.lock = lock;
    this.fence = fence;
    this.loss = loss;
  }

  /// Puts the calling thread under grants that another process holds, until [#exit].
  public static Holding inherit(KvStore store, Supplier<Fence> fence) {
    Holding holding = new Holding(FencedStore.of(store).holders(), "", fence, () -> null);
    holding.enter();
    return holding;
  }

  /// Runs a callback on this thread as the holder.
  public <T extends @Nullable Object, X extends Throwable> T call(ScopedValue.CallableOp<T, X> work)
      throws X {
    enter();
    try {
      return work.call();
    } finally {
      exit();
    }
  }

  /// Returns a future that completes when the writes so far have ended. It never fails.
  public CompletableFuture<?> writesEnded() {
    CompletableFuture<?>[] inFlight;
    synchronized (this) {
      inFlight = writes.stream().filter(it -> !it.isDone()).toArray(CompletableFuture<?>[]::new);
    }
    return CompletableFuture.allOf(inFlight).handle((_, _) -> true);
  }

  /// Whether no write can reach the store any more.
  synchronized boolean isSettled() {
    dropEnded();
    return writes.isEmpty() && !inDoubt;
  }

  void enter() {
    holders.add(this);
  }

  /// Frees the calling thread.
  public void exit() {
    holders.remove(this);
  }

  /// Frees every thread that runs under the grant.
  void close() {
    closed = true;
    exit();
  }

  boolean isClosed() {
    return closed;
  }

  boolean isLike(Holding other) {
    return lock.equals(other.lock);
  }

  @Nullable String loss() {
    return loss.get();
  }

  Fence fence() {
    return fence.get();
  }

  /// Counts a write as in flight until its future completes. Returns false if the grant is closed.
  synchronized boolean admits(CompletableFuture<?> write) {
    dropEnded();
    return !closed && writes.add(write);
  }

  private void dropEnded() {
    while (!writes.isEmpty() && writes.element().isDone()) {
      CompletableFuture<?> write = writes.remove();
      inDoubt |=
          write.isCancelled()
              || (write.isCompletedExceptionally()
                  && ErrorCode.of(write.exceptionNow()).indeterminate());
    }
  }
}
