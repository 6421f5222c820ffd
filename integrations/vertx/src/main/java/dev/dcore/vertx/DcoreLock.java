package dev.dcore.vertx;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.annotations.Api;
import io.vertx.core.Future;
import io.vertx.core.shareddata.Lock;
import java.util.concurrent.atomic.AtomicBoolean;

/// The lock that `SharedData.getLock` returns when Vert.x uses a [DcoreClusterManager]. A Vert.x
/// instance loses its locks if it is paused or cut off for longer than its lease. Vert.x's [Lock]
/// interface cannot report such a loss. Cast the lock to this class to detect the loss, or to get a
/// fencing token. Thread-safe; no method blocks.
///
/// Until the release, the context or thread that requested the lock writes to Vert.x's maps and
/// counters as its holder. Those writes fail if the lock is lost.
@Api
public final class DcoreLock implements Lock {
  private final Grant grant;
  private final Future<Void> lost;
  private final Runnable releaser;
  private final AtomicBoolean released = new AtomicBoolean();

  DcoreLock(Grant grant, Future<Void> lost, Runnable releaser) {
    this.grant = grant;
    this.lost = lost;
    this.releaser = releaser;
  }

  /// Returns the fencing token, a number that increases with each new holder of the lock. Pass it
  /// to the resource that the lock protects. The resource should reject any token that is lower
  /// than the highest it has seen.
  public long fencingToken() {
    return grant.fencingToken();
  }

  /// Returns whether the lock is still held. Check it before each step that only the holder may
  /// take.
  public boolean held() {
    return !released.get() && grant.held();
  }

  /// Returns a future that succeeds if the lock is lost before it is released, and otherwise never
  /// completes. Its handlers run on the Vert.x context that requested the lock.
  public Future<Void> lost() {
    return lost;
  }

  /// Releases the lock, after its holder's earlier calls. A lost lock must be released too.
  @Override
  public void release() {
    if (released.compareAndSet(false, true)) {
      releaser.run();
    }
  }
}
