package dev.dcore.adapters.coordinators;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer.Found;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.WatchNotice;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/// A copy of a range's keys and revisions that a watch keeps up to date. It rereads the range after
/// a [WatchNotice.Resync].
final class Follower {
  private final Connection store;
  private final KeyRange range;
  private final KvStore.Notices changes;
  private Map<String, Long> copy = new TreeMap<>();
  private long revision;

  /// @param range a range that is still empty
  Follower(Connection store, KeyRange range) throws ExecutionException {
    this.store = store;
    this.range = range;
    this.changes = store.watch(range, 0);
  }

  /// Applies notices up to revision `lastWrite`, then asserts that the copy matches the store.
  void assertFollows(long lastWrite) throws ExecutionException {
    while (revision < lastWrite) {
      for (WatchNotice notice : Connection.await(changes.next())) {
        if (notice.revision() > revision) {
          follow(notice);
        }
      }
    }
    assertEquals(revisions(store.scan(range, 1_000, false)), copy);
  }

  private void follow(WatchNotice notice) throws ExecutionException {
    switch (notice) {
      case WatchNotice.Resync _ -> {
        Found found = store.scan(range, 1_000, false);
        copy = revisions(found);
        revision = found.revision();
      }
      case WatchNotice.Events events -> {
        for (KvEvent event : events.events()) {
          if (event.deleted()) {
            copy.remove(store.name(event.item()));
          } else {
            copy.put(store.name(event.item()), event.item().revision());
          }
        }
        revision = events.revision();
      }
    }
  }

  private Map<String, Long> revisions(Found found) {
    Map<String, Long> revisions = new TreeMap<>();
    for (KvItem item : found.items()) {
      revisions.put(store.name(item), item.revision());
    }
    return revisions;
  }
}
