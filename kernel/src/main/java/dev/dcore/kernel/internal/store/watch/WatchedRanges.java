package dev.dcore.kernel.internal.store.watch;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvOp;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An index from keys to the watchers of those keys. Watchers with the same range and options form
/// one group, and no group is empty. Groups that watch a single key or a prefix are found by a map
/// lookup. Only the groups that watch some other range have to be checked one by one for each
/// changed key.
final class WatchedRanges {
  private static final Comparator<WatcherGroup> BY_RANGE =
      Comparator.<WatcherGroup, byte[]>comparing(each -> each.range.from(), Arrays::compareUnsigned)
          .thenComparing((one, other) -> Arrays.compareUnsigned(one.range.to(), other.range.to()))
          .thenComparing(each -> each.previousValues)
          .thenComparing(each -> each.kind);

  /// Every group. Each is also in exactly one of `byKey`, `byPrefix` and `others`.
  private final TreeMap<WatcherGroup, WatcherGroup> groups = new TreeMap<>(BY_RANGE);

  private final TreeMap<byte[], Set<WatcherGroup>> byKey = new TreeMap<>(Arrays::compareUnsigned);

  /// The groups that watch a prefix, indexed by the prefix's length and then by the prefix.
  private final TreeMap<Integer, TreeMap<byte[], Set<WatcherGroup>>> byPrefix = new TreeMap<>();

  private final Set<WatcherGroup> others = new LinkedHashSet<>();

  /// A range that encloses all watched ranges, or null if there are none. Writes outside it skip
  /// the lookups. Such writes are common, because an agent often watches only a few reserved keys.
  /// The range does not shrink until the last watcher is removed.
  private @Nullable KeyRange enclosingRange;

  /// The watchers with the same range and options. Compared by identity.
  static final class WatcherGroup {
    final KeyRange range;
    final boolean previousValues;
    final Watcher.Kind kind;
    final Set<Watcher> watchers = new LinkedHashSet<>(2);

    private WatcherGroup(Watcher member) {
      this.range = member.range;
      this.previousValues = member.previousValues;
      this.kind = member.kind;
    }
  }

  /// Returns whether any group may watch the key. There are no false negatives.
  boolean mayWatch(byte[] key) {
    return enclosingRange != null && enclosingRange.contains(key);
  }

  WatcherGroup groupOf(Watcher watcher) {
    return Invariant.present(groups.get(new WatcherGroup(watcher)), "the watcher has no group");
  }

  void add(Watcher watcher) {
    WatcherGroup group = groups.computeIfAbsent(new WatcherGroup(watcher), fresh -> fresh);
    group.watchers.add(watcher);
    bucket(group.range).add(group);
    enclosingRange = enclosingRange == null ? group.range : enclose(enclosingRange, group.range);
  }

  private static KeyRange enclose(KeyRange one, KeyRange other) {
    KeyRange lower = Arrays.compareUnsigned(one.from(), other.from()) <= 0 ? one : other;
    boolean endsLater =
        one.to() == null
            || (other.to() != null && Arrays.compareUnsigned(one.to(), other.to()) >= 0);
    return new KeyRange(lower.from(), endsLater ? one.to() : other.to());
  }

  void remove(Watcher watcher) {
    WatcherGroup group = groupOf(watcher);
    group.watchers.remove(watcher);
    if (!group.watchers.isEmpty()) {
      return;
    }
    groups.remove(group);
    enclosingRange = groups.isEmpty() ? null : enclosingRange;
    bucket(group.range).remove(group);
    byte[] from = group.range.from();
    byKey.computeIfPresent(from, (_, remaining) -> remaining.isEmpty() ? null : remaining);
    byPrefix.computeIfPresent(
        from.length,
        (_, prefixes) -> {
          prefixes.computeIfPresent(from, (_, remaining) -> remaining.isEmpty() ? null : remaining);
          return prefixes.isEmpty() ? null : prefixes;
        });
  }

  /// Runs the action for each group whose range contains the key.
  void forEachWith(byte[] key, Consumer<WatcherGroup> action) {
    forEachAt(byKey, key, action);
    byPrefix
        .headMap(key.length, true)
        .forEach((length, prefixes) -> forEachAt(prefixes, Arrays.copyOf(key, length), action));
    for (WatcherGroup each : others) {
      if (each.range.contains(key)) {
        action.accept(each);
      }
    }
  }

  private static void forEachAt(
      SortedMap<byte[], Set<WatcherGroup>> index, byte[] key, Consumer<WatcherGroup> action) {
    Set<WatcherGroup> found = index.get(key);
    if (found != null) {
      found.forEach(action);
    }
  }

  private Set<WatcherGroup> bucket(KeyRange range) {
    byte[] from = range.from();
    if (KvOp.isOnly(range)) {
      // The range consists of a single key.
      return byKey.computeIfAbsent(from, _ -> new LinkedHashSet<>(2));
    }
    if (!Arrays.equals(range.to(), KeyRange.ofPrefix(from).to())) {
      return others;
    }
    return byPrefix
        .computeIfAbsent(from.length, _ -> new TreeMap<>(Arrays::compareUnsigned))
        .computeIfAbsent(from, _ -> new LinkedHashSet<>(2));
  }
}
