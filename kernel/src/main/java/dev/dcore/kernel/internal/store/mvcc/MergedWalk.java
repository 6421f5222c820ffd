package dev.dcore.kernel.internal.store.mvcc;

import dev.dcore.kernel.persistence.state.Entry;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Merges a command's uncommitted writes into a scan of the state, so that the command reads its
/// own writes. The visitor sees each key once, in order: a write replaces the stored entry, and a
/// tombstone hides it.
public final class MergedWalk {
  private final NavigableMap<byte[], Entry> pendingWrites;
  private final Comparator<? super byte[]> order;
  private final Predicate<Entry> visitor;

  /// The first write that has not been visited, or null.
  private @Nullable Entry nextWrite;

  private boolean visitorWantsMore = true;

  /// Starts a merge.
  ///
  /// @param pendingWrites the uncommitted writes, sorted in the order of the scan
  /// @param visitor a callback that receives each entry, and returns whether to continue
  public MergedWalk(NavigableMap<byte[], Entry> pendingWrites, Predicate<Entry> visitor) {
    this.pendingWrites = pendingWrites;
    this.order = pendingWrites.comparator();
    this.visitor = visitor;
    this.nextWrite = pendingWrites.isEmpty() ? null : pendingWrites.firstEntry().getValue();
  }

  /// Handles the scan's next stored entry. First visits the uncommitted writes that sort before it.
  /// Then visits the entry itself, unless a write replaces it.
  ///
  /// @return whether the scan should continue
  public boolean onBase(Entry entry) {
    Entry first = nextWrite;
    while (visitorWantsMore && first != null && order.compare(first.key(), entry.key()) < 0) {
      first = visitNext(first);
    }
    boolean replaced = first != null && order.compare(first.key(), entry.key()) == 0;
    if (visitorWantsMore && !replaced) {
      visitorWantsMore = visitor.test(entry);
    }
    return visitorWantsMore;
  }

  /// Visits the writes that follow the last stored entry.
  public void onEnd() {
    Entry first = nextWrite;
    while (visitorWantsMore && first != null) {
      first = visitNext(first);
    }
  }

  /// Visits one write, unless it is a tombstone, and advances past it.
  ///
  /// @return the following write, or null if there is none
  private @Nullable Entry visitNext(Entry entry) {
    visitorWantsMore = entry.tombstone() || visitor.test(entry);
    var after = pendingWrites.higherEntry(entry.key());
    nextWrite = after == null ? null : after.getValue();
    return nextWrite;
  }
}
