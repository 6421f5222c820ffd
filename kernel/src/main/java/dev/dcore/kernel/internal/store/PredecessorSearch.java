package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.StateHistory;
import org.jspecify.annotations.Nullable;

/// Answers a [KvQuery.Predecessor]: scans a range for the newest key that was created before a
/// given revision. A client that is queued for a lock uses this to find the key just ahead of its
/// own, and waits for that key's deletion. If the range is too large, the search fails rather than
/// return a wrong key.
final class PredecessorSearch {
  private final long revision;
  private int scanned;

  /// The best candidate so far. Its value may be incomplete, because the scan reads only the first
  /// bytes of each value.
  private @Nullable Entry predecessor;

  PredecessorSearch(long revision) {
    this.revision = revision;
  }

  KvAnswer run(KvQuery.Predecessor query, StateHistory state) {
    state.walk(
        KvLayout.data(query.range()), Order.ASCENDING, KvLayout.LEASE_BYTES, entry -> visit(entry));
    if (scanned > KvQuery.Predecessor.KEYS_MAX) {
      return new KvAnswer.Failed(
          state.position(), KvFailure.TOO_MANY_WAIT, KvQuery.Predecessor.KEYS_MAX);
    }
    Entry found = predecessor;
    return KvState.found(
        state.position(),
        found == null ? null : KvState.item(state, KvLayout.keyOfData(found.key())));
  }

  /// Considers one entry as a candidate, and returns whether to continue the scan.
  private boolean visit(Entry entry) {
    Entry best = predecessor;
    if (entry.createdPosition() < revision
        && (best == null || entry.createdPosition() > best.createdPosition())) {
      predecessor = entry;
    }
    return ++scanned <= KvQuery.Predecessor.KEYS_MAX;
  }
}
