package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.store.Fence;
import java.time.Duration;

/// Represents the ownership of a lock, a semaphore permit or a leadership. The program holds the
/// grant until it closes the grant or loses contact with the store. After a loss of contact, the
/// holder is notified before the store admits the next holder. However, if the grant's key is
/// deleted or its store is closed, the next holder may be admitted before the notification.
/// Thread-safe.
///
/// Until the grant is closed, the thread that acquired it writes as its holder, and so do the
/// stages of its reads and writes. Their writes through the same node or client take effect only
/// while the store has the grant. Otherwise they fail with
/// [dev.dcore.kernel.errors.ErrorCode#LOCK_LOST].
///
/// No other system knows of the grant, and a paused program cannot be notified in time. So pass the
/// [#fencingToken] to such a system, and have it reject older tokens (see [FencedResource]).
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public abstract class Grant implements AutoCloseable {
  /// Constructor for subclasses: the library's implementation, and fakes in tests.
  protected Grant() {}

  /// Returns the fencing token, which increases with each grant of the same lock. Concurrent
  /// holders, such as those of a semaphore, each have a different token, so their tokens cannot
  /// decide who may write.
  public abstract long fencingToken();

  /// Returns whether the grant is still held. Check it before each step that only the holder may
  /// take.
  public abstract boolean held();

  /// Returns how long the grant is certain to remain held, even if the store stops responding.
  public abstract Duration remaining();

  /// Registers a listener that is called if the grant is lost without being closed. Closing the
  /// node or store that issued the grant also counts as a loss. The listener runs on its own
  /// thread, and its exceptions are logged.
  public abstract void onLoss(Runnable listener);

  /// Returns what the store must have for the holder's writes to take effect.
  ///
  /// @hidden
  @Internal
  public Fence fence() {
    return Fence.NONE;
  }

  /// Frees the calling thread, whose writes no longer count as the holder's.
  ///
  /// @hidden
  @Internal
  public void disown() {}

  /// Makes the calling thread's writes count as the holder's, until [#disown].
  ///
  /// @hidden
  @Internal
  public void own() {}

  /// Releases the grant, once the holder's writes in flight have ended. Any thread may call this,
  /// and a lost grant must be closed too. Never fails: if the store does not respond, the grant is
  /// released later.
  @Override
  public abstract void close();
}
