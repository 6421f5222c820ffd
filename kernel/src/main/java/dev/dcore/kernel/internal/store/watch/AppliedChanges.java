package dev.dcore.kernel.internal.store.watch;

import dev.dcore.kernel.internal.store.watch.WatchedRanges.WatcherGroup;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.KvChange;
import dev.dcore.kernel.store.StateHistory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Prepares the watch events of the store's latest revision. Watchers with the same key range and
/// options form a group, which shares one [SharedChanges]. Regardless of the number of watchers,
/// each written entry is decoded at most twice: with and without the key's previous value. A group
/// gets either all of its changes in the revision or none.
final class AppliedChanges {
  private final Map<WatcherGroup, SharedChanges> byGroup = new LinkedHashMap<>();
  private final StateHistory state;

  /// Whether the history retains this revision, so that a watcher can also read it later.
  private final boolean inHistory;

  /// The remaining byte budget for previous values. A negative value means that previous values are
  /// unavailable, because the budget is exceeded or the history no longer has them.
  private long previousBytesLeft;

  /// The most recently added entry. The next two fields cache the result of decoding it, without
  /// and with the key's previous value.
  private @Nullable Entry lastEntry;

  private @Nullable KvChange withoutPrevious;
  private @Nullable KvChange withPrevious;

  /// Starts with no changes, at the latest revision of `state`.
  ///
  /// @param previousBytesMax the maximum total size of the previous values
  AppliedChanges(StateHistory state, long previousBytesMax) {
    this.state = state;
    this.inHistory = state.horizon() < state.position();
    this.previousBytesLeft = inHistory ? previousBytesMax : -1;
  }

  /// Adds a written entry to a group's changes. Only one entry is cached, so the caller must add an
  /// entry to all interested groups before it adds the next entry.
  @SuppressWarnings("ReferenceEquality") // The cache matches an entry by identity.
  void add(WatcherGroup group, Entry entry) {
    if (entry != lastEntry) {
      lastEntry = entry;
      withoutPrevious = null;
      withPrevious = null;
    }
    SharedChanges changes =
        byGroup.computeIfAbsent(group, _ -> new SharedChanges(state.position()));
    if (!needsPrevious(group)) {
      changes.add(withoutPrevious(entry));
    } else if (previousBytesLeft >= 0) {
      changes.add(withPrevious(entry));
    }
  }

  /// Passes each group and its changes to `action`. The changes are null if the group needs
  /// previous values that are unavailable.
  void forEach(BiConsumer<WatcherGroup, @Nullable SharedChanges> action) {
    byGroup.forEach(
        (group, changes) ->
            action.accept(group, needsPrevious(group) && previousBytesLeft < 0 ? null : changes));
  }

  /// Returns whether the group must get its changes now, even though previous values are
  /// unavailable. This applies to watchers of etcd's API when the history does not retain this
  /// revision. They could not read the changes later, so they get them without previous values.
  boolean mustDeliverNow(WatcherGroup group) {
    return !inHistory && group.kind != Watcher.Kind.NATIVE;
  }

  private boolean needsPrevious(WatcherGroup group) {
    return group.previousValues && !mustDeliverNow(group);
  }

  private KvChange withoutPrevious(Entry entry) {
    if (withoutPrevious == null) {
      withoutPrevious = HistoryPages.change(entry, null);
    }
    return withoutPrevious;
  }

  private KvChange withPrevious(Entry entry) {
    if (withPrevious == null) {
      Entry previous = state.entry(entry.key(), entry.position() - 1);
      previousBytesLeft -= previous == null ? 0 : previous.value().length;
      withPrevious = HistoryPages.change(entry, previous);
    }
    return withPrevious;
  }
}
