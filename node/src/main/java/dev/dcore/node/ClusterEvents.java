package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A watch on user events, which delivers them in the order in which this node received them.
/// Thread-safe, but only one thread should poll at a time.
///
/// A watcher that falls 1,024 events behind loses the events that it missed, and [#lost] then
/// returns true.
@Api
public abstract class ClusterEvents implements Watch<ClusterEvent>, AutoCloseable {
  /// Constructor for the implementation and for test fakes.
  protected ClusterEvents() {}

  /// Waits for the next event and returns it.
  ///
  /// @return null if the timeout expires, or the watch or the node is closed
  @Override
  public abstract @Nullable ClusterEvent poll(Duration timeout) throws InterruptedException;

  /// Like [#poll], but returns empty instead of null.
  @Override
  public Optional<ClusterEvent> next(Duration timeout) throws InterruptedException {
    return Optional.ofNullable(poll(timeout));
  }

  /// Returns whether this watcher has fallen so far behind that it missed events.
  public abstract boolean lost();

  @Override
  public abstract boolean isClosed();

  @Override
  public abstract void close();
}
