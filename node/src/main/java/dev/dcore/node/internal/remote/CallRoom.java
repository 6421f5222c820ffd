package dev.dcore.node.internal.remote;

import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.io.internal.retry.Uninterruptibly;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/// A memory budget for large client calls and their replies. All [CallStream]s of a server share
/// it. Reservations also count against [ClientMemory], the overall limit on memory used for
/// clients. Thread-safe.
final class CallRoom {
  /// The size of the budget. It equals the HTTP server's budget for large requests.
  private static final int BYTES_MAX = 32 << 20;

  /// The number of copies of a call or reply that can be in memory at once. [ClientMemory] is
  /// charged for all of them. For example, a reply is copied into a frame, and then into a batch of
  /// frames.
  private static final int COPIES = 3;

  private final Semaphore free = new Semaphore(BYTES_MAX, true);
  private final ClientMemory.Claim memory = ClientMemory.current().claim(ClientMemory.Use.CALLS);

  /// Blocks until the bytes are available. Every reservation is eventually released, because its
  /// call times out or its stalled client is disconnected.
  void acquire(int bytes) {
    free.acquireUninterruptibly(bytes);
    while (!Uninterruptibly.await(() -> memory.tryAdd((long) COPIES * bytes, Duration.ofDays(1)))) {
      // Keep waiting.
    }
  }

  boolean tryAcquire(int bytes) {
    if (!free.tryAcquire(bytes)) {
      return false;
    }
    boolean fits = memory.tryAdd((long) COPIES * bytes);
    if (!fits) {
      free.release(bytes);
    }
    return fits;
  }

  void release(int bytes) {
    if (bytes > 0) {
      memory.add((long) -COPIES * bytes);
      free.release(bytes);
    }
  }
}
