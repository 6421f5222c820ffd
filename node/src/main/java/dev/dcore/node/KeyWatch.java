package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.store.WatchNotice;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A watch on replicated keys, which reports changes as this node's replica applies them. It
/// delivers every change from the starting revision once and in order, with all changes of one
/// revision together.
///
/// A watcher never misses changes without being notified. If it falls behind, it catches up from
/// the store's history. If the history no longer has the changes, the watcher receives a
/// [WatchNotice.Resync]. It must then reread the keys, and continue after the revision of that
/// read.
///
/// If the watch is cut off, for example because this node stops, open a new watch on any other
/// node. Start it at the last revision that you received, plus one.
@Api
public abstract class KeyWatch implements Watch<WatchNotice> {
  /// Constructor for the implementation and for test fakes.
  protected KeyWatch() {}

  /// Returns this node's revision at the time the watch started. If the requested starting revision
  /// was 0, the watch delivers the changes after the returned revision.
  public abstract long revision();

  /// Waits for the next notice: the changes of one revision, or a gap.
  ///
  /// @return null if the timeout expires or the watch has ended
  @Override
  public abstract @Nullable WatchNotice poll(Duration timeout) throws InterruptedException;

  /// Returns whether the watch was closed or cut off. [#closeReason] tells which.
  @Override
  public abstract boolean isClosed();

  /// Returns why the watch was cut off. Returns an empty string if it is still open, or if the
  /// caller closed it.
  public abstract String closeReason();

  /// Ends the watch, and frees its resources on the node or agent. Closing again has no effect.
  @Override
  public abstract void close();
}
