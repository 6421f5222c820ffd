package dev.dcore.node.internal.store;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.WatchNotice;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Adapts a watch that delivers [KvUpdate]s, the type used inside the store, to the simpler
/// [WatchNotice]s that locks and elections consume. The underlying watch must have been opened
/// without progress reports.
public record PlainNotices(KvStore.Batches<KvUpdate> updates) implements KvStore.Notices {
  @Override
  public long position() {
    return updates.position();
  }

  @Override
  public CompletableFuture<List<WatchNotice>> next() {
    return updates.next().thenApply(batch -> batch.stream().map(PlainNotices::notice).toList());
  }

  @Override
  public void end() {
    updates.end();
  }

  static WatchNotice notice(KvUpdate update) {
    return switch (update) {
      case KvUpdate.Changes(long revision, List<KvChange> changes) ->
          new WatchNotice.Events(
              revision, changes.stream().map(each -> new KvEvent(each.item())).toList());
      case KvUpdate.Resync(long revision) -> new WatchNotice.Resync(revision);
      case KvUpdate.Progress _ ->
          throw new IllegalStateException("unexpected progress report in a watch without options");
    };
  }
}
