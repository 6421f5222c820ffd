package dev.dcore.vertx;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.vertx.LockHolders.Held;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.shareddata.Lock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Acquires and releases cluster-wide locks for one Vert.x instance. These operations block, so
/// each runs on its own virtual thread. Thread-safe.
final class ClusterLocks {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterLocks.class);

  /// Maximum number of pending lock requests. Each has a thread, with a stack of a few KiB.
  private static final int WAITERS_MAX = 50_000;

  private final LinearizableStore session;
  private final Threads threads;
  private final LockHolders holders;
  private final Semaphore waiterPermits = new Semaphore(WAITERS_MAX);

  /// The releases still in progress, by lock name. A new request for the same lock waits for the
  /// release first. Otherwise a caller could time out on a lock that it has just released itself.
  private final Map<String, CompletableFuture<Void>> releases = new ConcurrentHashMap<>();

  ClusterLocks(LinearizableStore session, Threads threads, LockHolders holders) {
    this.holders = holders;
    this.session = session;
    this.threads = threads;
  }

  /// Starts acquiring a lock, and completes `result` with the lock or the failure.
  ///
  /// @param name the lock's name in the store
  void acquire(String name, Duration timeout, Context context, Completable<Lock> result) {
    if (!waiterPermits.tryAcquire()) {
      result.fail(
          new DcoreException(
              ErrorCode.OVERLOADED, WAITERS_MAX + " requests are already waiting for locks"));
      return;
    }
    Object caller = LockHolders.caller();
    CompletableFuture<Held> granted = new CompletableFuture<>();
    var _ = granted.thenAccept(lock -> holders.add(caller, lock));
    if (caller instanceof Thread && result instanceof Promise<Lock> promise) {
      // Vert.x has made a new context for the thread's handlers, which are added after this one.
      var _ = promise.future().onSuccess(_ -> holders.add(LockHolders.caller(), granted.join()));
    }
    Thread _ = threads.start("lock", () -> await(name, timeout, context, granted, result));
  }

  private void await(
      String name,
      Duration timeout,
      Context context,
      CompletableFuture<Held> granted,
      Completable<Lock> result) {
    Grant grant;
    try {
      CompletableFuture<Void> release = releases.get(name);
      if (release != null) {
        release.join();
      }
      grant = session.lock(name).acquire(timeout);
    } catch (DcoreException | InterruptedException | RuntimeException e) {
      result.fail(e);
      return;
    } finally {
      waiterPermits.release();
    }
    CompletableFuture<Void> lost = new CompletableFuture<>();
    grant.onLoss(
        () -> {
          if (!session.isClosed()) {
            LOG.warn("the lock {} was lost before it was released", name);
          }
          lost.complete(null);
        });
    grant.disown();
    Held lock = new Held(name, grant);
    granted.complete(lock);
    result.succeed(
        new DcoreLock(
            grant,
            Future.fromCompletionStage(lost, context),
            () -> release(name, grant, holders.remove(lock))));
  }

  private void release(String name, Grant grant, CompletableFuture<?> earlierCalls) {
    CompletableFuture<Void> release = new CompletableFuture<>();
    releases.put(name, release);
    Thread _ =
        threads.start(
            "unlock",
            () -> {
              try {
                var _ = earlierCalls.join();
                grant.close();
              } finally {
                releases.remove(name, release);
                release.complete(null);
              }
            });
  }
}
