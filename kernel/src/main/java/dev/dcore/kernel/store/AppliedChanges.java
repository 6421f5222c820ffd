package dev.dcore.kernel.store;

import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.store.WatchedRanges.Audience;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Sorts the entries of the revision that was just applied by audience. Each entry is decoded at
/// most twice, with and without its previous value, however many watch it.
final class AppliedChanges {
  private final Map<Audience, SharedChanges> byAudience = new LinkedHashMap<>();
  private final StateHistory state;
  private final boolean inHistory;

  /// Negative if previous values are not available here.
  private long previousBytesLeft;

  private @Nullable Entry last;
  private @Nullable KvChange plain;
  private @Nullable KvChange withPrevious;

  /// @param previousBytesMax the maximum size of all previous values
  AppliedChanges(StateHistory state, long previousBytesMax) {
    this.state = state;
    this.inHistory = state.horizon() < state.position();
    this.previousBytesLeft = inHistory ? previousBytesMax : -1;
  }

  /// @param entry is given to all its audiences before the next entry
  @SuppressWarnings("ReferenceEquality") // Entries have arrays, so they are never compared.
  void add(Audience audience, Entry entry) {
    if (entry != last) {
      last = entry;
      plain = null;
      withPrevious = null;
    }
    SharedChanges changes =
        byAudience.computeIfAbsent(audience, _ -> new SharedChanges(state.position()));
    if (!needsPrevious(audience)) {
      changes.add(plain(entry));
    } else if (previousBytesLeft >= 0) {
      changes.add(withPrevious(entry));
    }
  }

  /// @param action gets null for an audience whose previous values are not available here
  void forEach(BiConsumer<Audience, @Nullable SharedChanges> action) {
    byAudience.forEach(
        (audience, changes) ->
            action.accept(
                audience, needsPrevious(audience) && previousBytesLeft < 0 ? null : changes));
  }

  /// Whether a watcher of etcd's API gets these changes now or never, because the history does not
  /// have them.
  boolean isOnlyChanceOf(Audience audience) {
    return !inHistory && audience.kind != Watcher.Kind.NATIVE;
  }

  private boolean needsPrevious(Audience audience) {
    return audience.previousValues && !isOnlyChanceOf(audience);
  }

  private KvChange plain(Entry entry) {
    if (plain == null) {
      plain = HistoryPages.change(entry, null);
    }
    return plain;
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
