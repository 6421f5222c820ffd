package dev.dcore.node.members;

import dev.dcore.node.ClusterEvent;
import dev.dcore.node.ClusterEvents;
import dev.dcore.node.MemberChange;
import dev.dcore.node.Watch;
import dev.dcore.node.context.Scheduler;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Delivers the events that applications broadcast. They arrive on the same watch as membership
/// changes, which this class skips.
public final class UserEvents extends ClusterEvents {
  private final Watch<MemberChange> changes;
  private final Scheduler scheduler;

  /// Whether events may have been missed, because the watch fell behind and had to resynchronize.
  private volatile boolean lost;

  UserEvents(Watch<MemberChange> changes, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.changes = changes;
  }

  @Override
  public @Nullable ClusterEvent poll(Duration timeout) throws InterruptedException {
    long deadline = scheduler.nanoTime() + timeout.toNanos();
    while (true) {
      switch (changes.poll(Duration.ofNanos(Math.max(0, deadline - scheduler.nanoTime())))) {
        case null -> {
          return null;
        }
        // A `Told` change carries an application's event.
        case MemberChange.Told(var _, ClusterEvent event) -> {
          return event;
        }
        case MemberChange.Resync _ -> lost = true;
        case MemberChange.Changed _, MemberChange.JoinRefused _ -> {}
      }
    }
  }

  @Override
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
