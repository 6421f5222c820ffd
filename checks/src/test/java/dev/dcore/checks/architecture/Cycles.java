package dev.dcore.checks.architecture;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Finds dependency cycles between packages.
final class Cycles {
  /// Maps each package to the packages that it uses, with one example of each use.
  private final SortedMap<String, SortedMap<String, String>> uses = new TreeMap<>();

  /// Records that one class refers to another.
  void add(String user, String used) {
    uses.computeIfAbsent(ClassFacts.packageOf(user), _ -> new TreeMap<>())
        .putIfAbsent(ClassFacts.packageOf(used), simple(user) + " > " + simple(used));
  }

  /// Returns one message for each pair of packages that depend on each other, even indirectly.
  List<String> found() {
    List<String> found = new ArrayList<>();
    Map<String, Map<String, String>> paths = new HashMap<>();
    uses.keySet().forEach(from -> paths.put(from, pathsFrom(from)));
    for (String one : uses.keySet()) {
      for (String other : uses.tailMap(one + " ").keySet()) {
        String there = paths.get(one).get(other);
        String back = paths.get(other).get(one);
        if (there != null && back != null) {
          found.add(one + " and " + other + " use each other: " + there + "; and back by " + back);
        }
      }
    }
    return found;
  }

  /// The shortest path to each package that is reachable from `from`.
  private Map<String, String> pathsFrom(String from) {
    Map<String, String> paths = new HashMap<>(Map.of(from, ""));
    Deque<String> next = new ArrayDeque<>(List.of(from));
    while (!next.isEmpty()) {
      String at = next.remove();
      String before = paths.get(at).isEmpty() ? "" : paths.get(at) + ", ";
      uses.getOrDefault(at, new TreeMap<>())
          .forEach(
              (used, use) -> {
                if (paths.putIfAbsent(used, before + use) == null) {
                  next.add(used);
                }
              });
    }
    return paths;
  }

  private static String simple(String type) {
    return type.substring(type.lastIndexOf('.') + 1);
  }
}
