package dev.dcore.node.internal.base.evolution;

import dev.dcore.node.internal.base.evolution.Trees.Fields;
import dev.dcore.node.internal.base.evolution.Trees.Items;
import dev.dcore.node.internal.base.evolution.Trees.Tree;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Pairs each element of a stored JSON list with its counterpart in a re-encoded copy of the list.
/// The copy comes from a round trip: the list is decoded into the program's class, and encoded
/// again ([Reencoding]). The round trip may drop fields and reorder elements.
///
/// Comparing all pairs would take seconds for a long list, so elements are indexed by the fields
/// that the round trip preserves.
final class Counterparts {
  /// The paths of the fields that the round trip preserves. Such a field has the same values,
  /// equally often, in the stored list and in the re-encoded list.
  private final Set<String> preserved = new HashSet<>();

  /// The re-encoded elements that are still unmatched, grouped by the values of their preserved
  /// fields. Each group maps an element to its number of occurrences, and is never empty.
  private final Map<Map<String, Tree>, Map<Tree, Integer>> groups = new LinkedHashMap<>();

  private int size;

  Counterparts(List<Tree> stored, List<Tree> reencoded) {
    var storedCounts = countValues(stored);
    countValues(reencoded)
        .forEach(
            (path, values) -> {
              if (values.equals(storedCounts.get(path))) {
                preserved.add(path);
              }
            });
    for (Tree each : reencoded) {
      groups.computeIfAbsent(keyOf(each), _ -> new LinkedHashMap<>()).merge(each, 1, Integer::sum);
    }
    size = reencoded.size();
  }

  int size() {
    return size;
  }

  /// Removes and returns the re-encoded element that corresponds to a stored element.
  Tree take(Tree stored) {
    Map<Tree, Integer> matchingGroup = groups.get(keyOf(stored));
    List<Tree> candidates =
        matchingGroup != null
            ? List.copyOf(matchingGroup.keySet())
            : groups.values().stream().flatMap(each -> each.keySet().stream()).toList();
    Tree match = candidates.get(counterpart(stored, candidates));
    Map<String, Tree> key = keyOf(match);
    Map<Tree, Integer> group = Objects.requireNonNull(groups.get(key));
    group.computeIfPresent(match, (_, count) -> count == 1 ? null : count - 1);
    if (group.isEmpty()) {
      groups.remove(key);
    }
    size--;
    return match;
  }

  private Map<String, Tree> keyOf(Tree element) {
    Map<String, Tree> key = flatten(element, "", new HashMap<>());
    key.keySet().retainAll(preserved);
    return key;
  }

  private static Map<String, Map<Tree, Integer>> countValues(List<Tree> elements) {
    Map<String, Map<Tree, Integer>> counts = new HashMap<>();
    for (Tree each : elements) {
      flatten(each, "", new HashMap<>())
          .forEach(
              (path, value) ->
                  counts.computeIfAbsent(path, _ -> new HashMap<>()).merge(value, 1, Integer::sum));
    }
    return counts;
  }

  private static Map<String, Tree> flatten(Tree tree, String path, Map<String, Tree> byPath) {
    if (tree instanceof Fields(Map<String, Tree> fields)) {
      fields.forEach((name, value) -> flatten(value, path + "/" + name, byPath));
    } else {
      byPath.put(path, tree);
    }
    return byPath;
  }

  /// Returns the index of the first candidate that agrees with the stored element. If none agrees,
  /// the round trip has changed a value, and this method picks the candidate that has the most
  /// fields in common with the element.
  private static int counterpart(Tree stored, List<Tree> candidates) {
    for (int i = 0; i < candidates.size(); i++) {
      if (agree(stored, candidates.get(i))) {
        return i;
      }
    }
    int best = 0;
    for (int i = 1; i < candidates.size(); i++) {
      if (countEqualFields(stored, candidates.get(i))
          > countEqualFields(stored, candidates.get(best))) {
        best = i;
      }
    }
    return best;
  }

  private static long countEqualFields(Tree left, Tree right) {
    return left instanceof Fields(Map<String, Tree> a)
            && right instanceof Fields(Map<String, Tree> b)
        ? a.entrySet().stream().filter(b.entrySet()::contains).count()
        : 0;
  }

  /// Returns whether two trees are equal, ignoring list order and fields that only one of them has.
  private static boolean agree(Tree left, Tree right) {
    if (left instanceof Fields(Map<String, Tree> a)
        && right instanceof Fields(Map<String, Tree> b)) {
      return a.entrySet().stream()
          .allMatch(each -> agree(each.getValue(), b.getOrDefault(each.getKey(), each.getValue())));
    } else if (left instanceof Items(List<Tree> a) && right instanceof Items(List<Tree> b)) {
      return a.equals(b)
          || (a.size() == b.size()
              && a.stream().allMatch(each -> b.stream().anyMatch(it -> agree(each, it))));
    }
    return left.equals(right);
  }
}
