package dev.dcore.node.internal.store;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.GroupFailed;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds the memory of a member's or a client's unanswered calls. Thread-safe.
public final class QueuedBytes {
  /// Smaller calls are bounded by their number alone, and need no accounting.
  private static final int COUNTED_BYTES_MIN = 512;

  private final long bytesMax = Platform.current().memoryBudget().queuedCallsBytesMax();
  private final AtomicLong used = new AtomicLong();

  /// Reserves memory for a call, if it fits. The caller must then call [#releaseAfter].
  public boolean tryAdd(int bytes) {
    if (bytes < COUNTED_BYTES_MIN || used.addAndGet(bytes) <= bytesMax) {
      return true;
    }
    used.addAndGet(-bytes);
    return false;
  }

  public void releaseAfter(CompletableFuture<?> answer, int bytes) {
    if (bytes >= COUNTED_BYTES_MIN) {
      var _ = answer.whenComplete((_, _) -> used.addAndGet(-bytes));
    }
  }

  public GroupFailed refusal() {
    return new GroupFailed(
        ErrorCode.OVERLOADED,
        "calls of "
            + (bytesMax >> 20)
            + " MiB are waiting for the store, which is the limit for this heap: retry when some have completed");
  }
}
