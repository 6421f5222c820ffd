package dev.dcore.checks.architecture;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds cycles of dependencies between packages. The classes of a package count as one, except
/// where they are added as single classes: these may be in a cycle with one package, to which they
/// then belong.
final class Cycles {
  /// For each vertex the ones that it uses, each with a use that shows it.
  private final SortedMap<String, SortedMap<String, String>> uses = new TreeMap<>();

  private final SortedSet<String> packages = new TreeSet<>();
  private final Set<String> split;

  /// @param split the packages whose classes count one by one
  Cycles(Set<String> split) {
    this.split = split;
  }

  /// Says that one class names another.
  void add(String user, String used) {
    uses.computeIfAbsent(vertex(user), _ -> new TreeMap<>())
        .putIfAbsent(vertex(used), simple(user) + " > " + simple(used));
  }

  /// One sentence for each two packages that reach each other.
  List<String> found() {
    List<String> found = new ArrayList<>();
    for (String one : packages) {
      for (String other : packages.tailSet(one + " ")) {
        path(one, other)
            .flatMap(there -> path(other, one).map(back -> there + "; and back by " + back))
            .ifPresent(both -> found.add(one + " and " + other + " use each other: " + both));
      }
    }
    return found;
  }

  /// The shortest way from one vertex to another.
  Optional<String> path(String from, String to) {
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
    return Optional.ofNullable(paths.get(to));
  }

  SortedSet<String> packages() {
    return packages;
  }

  private String vertex(String type) {
    String name = ClassFacts.packageOf(type);
    if (split.contains(name)) {
      return ClassFacts.outermost(type);
    }
    packages.add(name);
    return name;
  }

  private static String simple(String type) {
    return type.substring(type.lastIndexOf('.') + 1);
  }
}
