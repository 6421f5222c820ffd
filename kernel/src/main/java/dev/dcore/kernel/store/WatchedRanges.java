package dev.dcore.kernel.store;

import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.persistence.state.KeyRange;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Groups watchers that want the same changes, and finds the groups that a key concerns. Groups of
/// one key or one prefix are looked up; only those of other ranges are compared with every key.
final class WatchedRanges {
  private static final Comparator<Audience> BY_RANGE =
      Comparator.<Audience, byte[]>comparing(each -> each.range.from(), Arrays::compareUnsigned)
          .thenComparing((one, other) -> Arrays.compareUnsigned(one.range.to(), other.range.to()))
          .thenComparing(each -> each.previousValues)
          .thenComparing(each -> each.kind);

  private final TreeMap<Audience, Audience> all = new TreeMap<>(BY_RANGE);
  private final TreeMap<byte[], Set<Audience>> byKey = new TreeMap<>(Arrays::compareUnsigned);

  /// By the length of the prefix, and then by the prefix.
  private final TreeMap<Integer, TreeMap<byte[], Set<Audience>>> byPrefix = new TreeMap<>();

  private final Set<Audience> others = new LinkedHashSet<>();

  /// The watchers of one range that agree in their options. Compared by identity.
  static final class Audience {
    final KeyRange range;
    final boolean previousValues;
    final Watcher.Kind kind;
    final Set<Watcher> watchers = new LinkedHashSet<>(2);

    private Audience(Watcher like) {
      this.range = like.range;
      this.previousValues = like.previousValues;
      this.kind = like.kind;
    }
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  Audience of(Watcher watcher) {
    return Invariant.present(all.get(new Audience(watcher)), "a watcher has an audience");
  }

  void add(Watcher watcher) {
    Audience audience = all.computeIfAbsent(new Audience(watcher), fresh -> fresh);
    audience.watchers.add(watcher);
    place(audience.range).add(audience);
  }

  void remove(Watcher watcher) {
    Audience audience = of(watcher);
    audience.watchers.remove(watcher);
    if (!audience.watchers.isEmpty()) {
      return;
    }
    all.remove(audience);
    place(audience.range).remove(audience);
    byte[] from = audience.range.from();
    byKey.computeIfPresent(from, (_, left) -> left.isEmpty() ? null : left);
    byPrefix.computeIfPresent(
        from.length,
        (_, prefixes) -> {
          prefixes.computeIfPresent(from, (_, left) -> left.isEmpty() ? null : left);
          return prefixes.isEmpty() ? null : prefixes;
        });
  }

  void forEachWith(byte[] key, Consumer<Audience> action) {
    forEachAt(byKey, key, action);
    byPrefix
        .headMap(key.length, true)
        .forEach((length, prefixes) -> forEachAt(prefixes, Arrays.copyOf(key, length), action));
    for (Audience each : others) {
      if (each.range.contains(key)) {
        action.accept(each);
      }
    }
  }

  private static void forEachAt(
      SortedMap<byte[], Set<Audience>> index, byte[] key, Consumer<Audience> action) {
    Set<Audience> found = index.get(key);
    if (found != null) {
      found.forEach(action);
    }
  }

  private Set<Audience> place(KeyRange range) {
    byte[] from = range.from();
    if (KvOp.isOnly(range)) {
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
