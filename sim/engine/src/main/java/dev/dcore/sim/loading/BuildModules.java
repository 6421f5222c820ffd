package dev.dcore.sim.loading;

import dev.dcore.sim.threads.Carrier;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Knows which classes the surrounding Maven or Gradle build has compiled, so that they count as
/// the user's in whatever jar they arrive. Thread-safe.
final class BuildModules {
  private static final List<String> BUILD_FILES =
      List.of(
          "pom.xml", "build.gradle", "build.gradle.kts", "settings.gradle", "settings.gradle.kts");

  private static final List<String> OUTPUTS =
      List.of("target/classes", "build/classes/java/main", "build/classes/kotlin/main");

  /// A module lies at most this many directories below the one that contains it.
  private static final int NESTING_MAX = 3;

  private static final List<String> NOT_MODULES = List.of("src", "target", "build", "node_modules");

  private static @Nullable BuildModules ofJvm;

  private final List<File> outputs = new ArrayList<>();

  /// The directories of each package that was asked for.
  private final Map<String, List<File>> packages = new TreeMap<>();

  /// @param directory any directory of the build
  BuildModules(File directory) {
    File root = null;
    for (File each = directory; each != null; each = each.getParentFile()) {
      root = isModule(each) ? each : root;
      if (new File(each, ".git").exists()) {
        break;
      }
    }
    if (root != null) {
      collect(root, NESTING_MAX);
    }
  }

  /// Whether the build around the working directory has compiled the class.
  static boolean include(String className) {
    return Carrier.outside(() -> ofJvm().hasCompiled(className));
  }

  private static synchronized BuildModules ofJvm() {
    if (ofJvm == null) {
      ofJvm = new BuildModules(new File("").getAbsoluteFile());
    }
    return ofJvm;
  }

  synchronized boolean hasCompiled(String className) {
    int dot = className.lastIndexOf('.');
    return packages
        .computeIfAbsent(
            className.substring(0, dot + 1).replace('.', '/'),
            path ->
                outputs.stream().map(it -> new File(it, path)).filter(File::isDirectory).toList())
        .stream()
        .anyMatch(each -> new File(each, className.substring(dot + 1) + ".class").isFile());
  }

  private void collect(File directory, int levelsLeft) {
    OUTPUTS.stream()
        .map(it -> new File(directory, it))
        .filter(File::isDirectory)
        .forEach(outputs::add);
    File[] children = levelsLeft == 0 ? null : directory.listFiles(BuildModules::mayHoldModules);
    for (File child : children == null ? new File[0] : children) {
      collect(child, isModule(child) ? NESTING_MAX : levelsLeft - 1);
    }
  }

  private static boolean mayHoldModules(File file) {
    return !file.getName().startsWith(".")
        && !NOT_MODULES.contains(file.getName())
        && Files.isDirectory(file.toPath(), LinkOption.NOFOLLOW_LINKS);
  }

  private static boolean isModule(File directory) {
    return BUILD_FILES.stream().anyMatch(name -> new File(directory, name).isFile());
  }
}
