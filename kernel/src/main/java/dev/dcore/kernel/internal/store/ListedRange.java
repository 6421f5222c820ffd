package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.watch.KvItems;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StateHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// A summary of a range that a transaction has listed. The transaction commits only if the range
/// still has the same summary.
///
/// Any insertion or update raises `revision`, and deletions alone lower `keys`, so within one store
/// these two decide exactly. The `checksum` covers a commit that reaches a restored or different
/// store, where equal revisions prove nothing.
///
/// @param revision the highest revision of a key in the range, or 0 if it is empty
public record ListedRange(KeyRange range, int keys, long revision, long checksum) {
  /// The most keys that one transaction may list. Every replica reads them again at the commit,
  /// which takes about a millisecond. Both limits affect results, so they must never change.
  public static final int KEYS_MAX = 1_000;

  public static final int BYTES_MAX = 1 << 20;

  /// Counts what one transaction has listed.
  public static final class Budget {
    private int keys;
    private long bytes;

    /// Counts a key, and returns whether the total is within the limits.
    public boolean add(KvItem item) {
      keys++;
      bytes += (long) item.key().length + item.value().length;
      return !isExceeded();
    }

    public boolean isExceeded() {
      return keys > KEYS_MAX || bytes > BYTES_MAX;
    }
  }

  public ListedRange {
    KvOp.checkRange(range);
  }

  /// @param items all keys of the range, in order
  public static ListedRange of(KeyRange range, List<KvItem> items) {
    long revision = 0;
    CRC32C checksum = new CRC32C();
    for (KvItem item : items) {
      revision = Math.max(revision, item.revision());
      checksum.update(Bytes.ofLong((long) item.key().length << Integer.SIZE | item.value().length));
      checksum.update(item.key());
      checksum.update(item.value());
    }
    return new ListedRange(range, items.size(), revision, checksum.getValue());
  }

  static boolean areUnchanged(List<ListedRange> ranges, StateHistory state) {
    Budget budget = new Budget();
    for (ListedRange listed : ranges) {
      List<KvItem> items = new ArrayList<>();
      state.walk(
          KvLayout.data(listed.range),
          Order.ASCENDING,
          Integer.MAX_VALUE,
          entry -> items.add(KvItems.of(entry)) && budget.add(items.getLast()));
      if (budget.isExceeded() || !listed.matches(of(listed.range, items))) {
        return false;
      }
    }
    return true;
  }

  private boolean matches(ListedRange now) {
    return keys == now.keys && revision == now.revision && checksum == now.checksum;
  }
}
