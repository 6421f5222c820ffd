package dev.dcore.node.internal.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.internal.protocols.crdt.Entry;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.Sibling;
import dev.dcore.node.internal.base.Texts;
import java.util.Comparator;
import java.util.List;

/// The result of reading one key of a CRDT, interpreted according to the CRDT's type. A *dot* is
/// the unique id of one write.
///
/// @param key the map's key or the set's element, or an empty string for other types
/// @param count the counter's value, or 0 for other types
/// @param values the concurrent values, newest first. A last-writer-wins type has only the newest
/// @param dots the causal context, which lists all writes that this read saw. An update based on
///   this read replaces those writes. The list is empty if the key is absent
/// @param valueDots the dot of each value, or an empty list. An agent sends them only for a custom
///   CRDT with several values
public record Item(
    String key, long count, List<byte[]> values, List<Dot> dots, List<Dot> valueDots) {
  private static final Comparator<Sibling> LATEST_FIRST =
      Comparator.comparingLong(Sibling::timestamp).thenComparing(Sibling::dot).reversed();

  static Item absent(String key) {
    return new Item(key, 0, List.of(), List.of(), List.of());
  }

  static Item of(Kind kind, Entry entry) {
    List<Sibling> visibleSiblings =
        switch (kind) {
          case COUNTER, FLAG, SET -> List.of();
          case REGISTER, MAP -> entry.latest().stream().toList();
          case MULTI_REGISTER, MULTI_MAP, CUSTOM ->
              entry.siblings().stream().sorted(LATEST_FIRST).toList();
        };
    return new Item(
        Texts.of(entry.key()),
        kind == Kind.COUNTER ? entry.count() : 0,
        visibleSiblings.stream().map(each -> each.value().clone()).toList(),
        entry.dots(),
        visibleSiblings.stream().map(Sibling::dot).toList());
  }

  /// Returns the dot of the value at this index. An update needs it to leave a value with unknown
  /// fields in place.
  Dot dotOf(int index) {
    return dots.size() == 1 ? dots.getFirst() : valueDots.get(index);
  }

  public boolean exists() {
    return !dots.isEmpty();
  }
}
