package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.ListedRange;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyValues;
import dev.dcore.node.internal.base.Texts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// The prefixes that one attempt of a transaction has listed, with the stored keys that it saw.
final class ListedPrefixes {
  private final Map<String, SortedMap<String, byte[]>> byPrefix = new LinkedHashMap<>();
  private final List<ListedRange> ranges = new ArrayList<>();
  private final ListedRange.Budget budget = new ListedRange.Budget();

  /// Returns the stored keys with a prefix. Only the first call for a prefix reads them.
  SortedMap<String, byte[]> list(KeyValues store, String prefix)
      throws GroupFailed, InterruptedException {
    SortedMap<String, byte[]> known = byPrefix.get(prefix);
    if (known != null) {
      return known;
    }
    List<KvItem> items = new ArrayList<>();
    try {
      // A stale read could exceed the limit when the prefix no longer does.
      long _ =
          Listing.visitWhile(
              store,
              Texts.utf8(prefix),
              ReadLevel.LINEARIZABLE,
              item -> budget.add(item) && items.add(item));
    } catch (ExecutionException e) {
      throw Utf8KeyValues.failure(e);
    }
    if (budget.isExceeded()) {
      throw new GroupFailed(
          ErrorCode.LIMIT_EXCEEDED,
          "a transaction can list at most %d keys and %d MiB, which \"%s\" exceeds: use a longer prefix, or forEach outside the transaction"
              .formatted(ListedRange.KEYS_MAX, ListedRange.BYTES_MAX >> 20, prefix));
    }
    for (KeyRange part : parts(prefix)) {
      ranges.add(
          ListedRange.of(part, items.stream().filter(it -> part.contains(it.key())).toList()));
    }
    SortedMap<String, byte[]> keys = new TreeMap<>();
    items.forEach(item -> keys.put(Texts.of(item.key()), item.value()));
    byPrefix.put(prefix, keys);
    return keys;
  }

  /// Returns the first prefix whose listing would contain this key, or null if there is none.
  @Nullable String prefixOf(String key) {
    return prefixes().stream().filter(prefix -> covers(prefix, key)).findFirst().orElse(null);
  }

  static boolean covers(String prefix, String key) {
    return key.startsWith(prefix)
        && parts(prefix).stream().anyMatch(part -> part.contains(Texts.utf8(key)));
  }

  private static List<KeyRange> parts(String prefix) {
    return UserKeys.parts(KeyRange.ofPrefix(Texts.utf8(prefix)));
  }

  Set<String> prefixes() {
    return byPrefix.keySet();
  }

  /// Returns what the commit must find unchanged.
  List<ListedRange> ranges() {
    return ranges;
  }
}
