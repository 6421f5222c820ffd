package dev.dcore.node;

import dev.dcore.node.context.Scheduler;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The events that members send, for one watcher, in the order in which this node heard them.
/// Thread-safe; one thread at a time should poll.
///
/// A watcher that falls behind by a thousand events loses those that it misses: [#lost] says so.
public final class ClusterEvents implements Watch<ClusterEvent>, AutoCloseable {
  private final Watch<MemberChange> changes;
  private final Scheduler scheduler;
  private volatile boolean lost;

  ClusterEvents(Watch<MemberChange> changes, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.changes = changes;
  }

  /// The next event; waits for it.
  ///
  /// @return null when the time is over, or when this or the node is closed
  @Override
  public @Nullable ClusterEvent poll(Duration timeout) throws InterruptedException {
    long deadline = scheduler.nanoTime() + timeout.toNanos();
    while (true) {
      switch (changes.poll(Duration.ofNanos(Math.max(0, deadline - scheduler.nanoTime())))) {
        case null -> {
          return null;
        }
        case MemberChange.Told(var _, ClusterEvent event) -> {
          return event;
        }
        case MemberChange.Resync _ -> lost = true;
        case MemberChange.Changed _, MemberChange.JoinRefused _ -> {}
      }
    }
  }

  /// As [#poll]: empty when the time is over, or when this or the node is closed.
  @Override
  public Optional<ClusterEvent> next(Duration timeout) throws InterruptedException {
    return Optional.ofNullable(poll(timeout));
  }

  /// Whether this watcher fell so far behind that it missed something.
  public boolean lost() {
    return lost;
  }

  @Override
  public boolean isClosed() {
    return changes.isClosed();
  }

  @Override
  public void close() {
    changes.close();
  }
}
