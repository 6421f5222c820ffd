package dev.dcore.node.internal.audit;

import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Awaits the keys of a lease before it is revoked, so that the audit log can list them. The
/// revocation itself returns only the number of deleted keys.
public final class LeaseKeys {
  /// Timeout of the read. It is short because the read delays the revocation, and all later calls
  /// on the same client connection.
  public static final Duration TIMEOUT = Duration.ofSeconds(1);

  private LeaseKeys() {}

  /// Returns the keys attached to the lease, or null if the read fails or times out. Blocks the
  /// calling thread.
  public static @Nullable List<byte[]> await(
      CompletableFuture<List<byte[]>> read, Scheduler scheduler) {
    try {
      return scheduler.timeout(read.copy(), TIMEOUT).join();
    } catch (CompletionException _) {
      return null;
    }
  }
}
