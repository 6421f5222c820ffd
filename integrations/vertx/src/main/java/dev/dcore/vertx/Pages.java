package dev.dcore.vertx;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyValues;
import java.util.function.Consumer;

/// Reads all keys with a prefix, page by page.
final class Pages {
  /// The number of keys per page, which is the maximum that the store returns at once.
  static final int KEYS = 1_000;

  private Pages() {}

  /// Passes each item whose key has the prefix to the visitor, all of one revision. Fails if the
  /// store forgets that revision before the last page.
  static void readSnapshot(KeyValues store, byte[] prefix, Consumer<KvItem> visitor)
      throws DcoreException, InterruptedException {
    KvAnswer.Found page = Dcore.await(store.list(prefix, null, KEYS, ReadLevel.LINEARIZABLE));
    long revision = page.revision();
    page.items().forEach(visitor);
    while (page.more()) {
      page = Dcore.await(store.listAt(prefix, page.items().getLast().key(), KEYS, revision));
      page.items().forEach(visitor);
    }
  }

  /// Like [#readSnapshot], but reads each page at the latest revision. It suits a caller that
  /// replays the changes since the first page, or needs no snapshot.
  ///
  /// @return the revision of the first page
  static long read(KeyValues store, byte[] prefix, Consumer<KvItem> visitor)
      throws DcoreException, InterruptedException {
    KvAnswer.Found page = Dcore.await(store.list(prefix, null, KEYS, ReadLevel.LINEARIZABLE));
    long revision = page.revision();
    page.items().forEach(visitor);
    while (page.more()) {
      byte[] last = page.items().getLast().key();
      page = Dcore.await(store.list(prefix, last, KEYS, ReadLevel.LINEARIZABLE));
      page.items().forEach(visitor);
    }
    return revision;
  }
}
