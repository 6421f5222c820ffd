package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.store.KvUpdate;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A watch on replicated keys, like [KeyWatch]. Depending on its
/// [dev.dcore.kernel.store.WatchOptions], it also delivers the previous value of each changed key,
/// and progress reports.
@Api
public abstract class UpdateWatch implements Watch<KvUpdate> {
  /// Constructor for the implementation and for test fakes.
  protected UpdateWatch() {}

  /// Returns this node's revision at the time the watch started. If the requested starting revision
  /// was 0, the watch delivers the changes after the returned revision.
  public abstract long revision();

  /// Waits for the next update: the changes of one revision, a progress report, or a gap.
  ///
  /// @return null if the timeout expires or the watch has ended
  @Override
  public abstract @Nullable KvUpdate poll(Duration timeout) throws InterruptedException;

  /// Returns whether the watch has ended, either because it was closed or because it failed.
  /// [#closeReason] distinguishes the two cases.
  @Override
  public abstract boolean isClosed();

  /// Returns why the watch failed. Returns an empty string if it is still open or was closed by the
  /// caller.
  public abstract String closeReason();

  /// Ends the watch, and frees its resources on the node or agent. Closing again has no effect.
  @Override
  public abstract void close();
}
