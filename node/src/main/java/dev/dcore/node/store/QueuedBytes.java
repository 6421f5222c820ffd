package dev.dcore.node.store;

import dev.dcore.io.platform.Platform;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.GroupFailed;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds the memory of a member's or a client's unanswered calls. Thread-safe.
public final class QueuedBytes {
  /// Smaller calls are bounded by their number alone, and need no accounting.
  public static final int COUNTED_BYTES_MIN = 512;

  private final long bytesMax = Platform.current().memoryBudget().queuedCallsBytesMax();
  private final AtomicLong used = new AtomicLong();

  public boolean tryAdd(int bytes) {
    boolean fits = used.addAndGet(bytes) <= bytesMax;
    if (!fits) {
      release(bytes);
    }
    return fits;
  }

  public void release(int bytes) {
    used.addAndGet(-bytes);
  }

  public GroupFailed refusal() {
    return new GroupFailed(
        ErrorCode.OVERLOADED,
        "calls of "
            + (bytesMax >> 20)
            + " MiB are waiting for the store, which is the limit for this heap: retry when some have completed");
  }
}
