package dev.dcore.node.crdt;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.leaderless.Entry;
import dev.dcore.kernel.leaderless.Kind;
import dev.dcore.kernel.leaderless.Sibling;
import dev.dcore.node.base.Texts;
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
/// @param valueDots the dot of each value, or an empty list if the agent did not send them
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
  /// fields in place. Older agents do not send a dot for each value.
  Dot dotOf(int index) throws DcoreException {
    if (dots.size() == 1) {
      return dots.getFirst();
    } else if (valueDots.isEmpty()) {
      throw new DcoreException(
          ErrorCode.UNSUPPORTED,
          "the stored state has fields that this program's class lacks, and the agent is too old"
              + " to preserve them: upgrade the agent");
    }
    return valueDots.get(index);
  }

  public boolean exists() {
    return !dots.isEmpty();
  }
}
