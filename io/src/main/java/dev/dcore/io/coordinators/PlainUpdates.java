package dev.dcore.io.coordinators;

import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.WatchNotice;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Adapts a basic watch, which delivers [WatchNotice]s, to the interface that delivers [KvUpdate]s.
/// Each notice becomes one update. The updates never include the keys' previous values.
record PlainUpdates(KvStore.Notices notices) implements KvStore.Batches<KvUpdate> {
  @Override
  public long position() {
    return notices.position();
  }

  @Override
  public CompletableFuture<List<KvUpdate>> next() {
    return notices.next().thenApply(batch -> batch.stream().map(PlainUpdates::update).toList());
  }

  @Override
  public void end() {
    notices.end();
  }

  private static KvUpdate update(WatchNotice notice) {
    return switch (notice) {
      case WatchNotice.Events(long revision, List<KvEvent> events) ->
          new KvUpdate.Changes(
              revision,
              events.stream().map(event -> new KvChange(event.item(), Optional.empty())).toList());
      case WatchNotice.Resync(long revision) -> new KvUpdate.Resync(revision);
    };
  }
}
