package dev.dcore.node;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.node.context.Scheduler;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A [KeyWatch] that also reports previous values and progress, as its [WatchOptions] ask.
public final class UpdateWatch implements Watch<KvUpdate> {
  private final BatchedWatch<KvUpdate> updates;

  UpdateWatch(KvStore.Batches<KvUpdate> updates, Scheduler scheduler) {
    this.updates = new BatchedWatch<>(updates, scheduler);
  }

  /// As [KeyWatch#position].
  public long position() {
    return updates.position();
  }

  @Override
  public @Nullable KvUpdate poll(Duration timeout) throws InterruptedException {
    return updates.poll(timeout);
  }

  @Override
  public boolean isClosed() {
    return updates.isClosed();
  }

  /// As [KeyWatch#closeReason].
  public String closeReason() {
    return updates.closeReason();
  }

  @Override
  public void close() {
    updates.close();
  }
}
