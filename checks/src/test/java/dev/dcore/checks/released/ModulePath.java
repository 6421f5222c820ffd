package dev.dcore.checks.released;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Selects jars from a `lib` directory. The whole directory is not a valid module path: the clients
/// of etcd and ZooKeeper split packages between their jars.
public final class ModulePath {
  private ModulePath() {}

  /// Returns a module path with the module's jar and its transitive dependencies.
  public static String of(String root, Path lib) throws IOException {
    ModuleFinder jars = ModuleFinder.of(jarsIn(lib).toArray(Path[]::new));
    Set<String> found = new TreeSet<>();
    Deque<String> wanted = new ArrayDeque<>(List.of(root));
    while (!wanted.isEmpty()) {
      jars.find(wanted.remove())
          .filter(module -> found.add(Path.of(module.location().orElseThrow()).toString()))
          .ifPresent(
              module -> module.descriptor().requires().forEach(each -> wanted.add(each.name())));
    }
    return String.join(":", found);
  }

  static List<Path> jarsIn(Path lib) throws IOException {
    try (Stream<Path> files = Files.list(lib)) {
      return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
    }
  }
}
