package dev.dcore.checks.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Locates files in the working tree.
final class Project {
  static final Path ROOT = root();

  /// The directory of each module, relative to the root.
  private static final List<Path> DIRECTORIES = directories();

  static final List<String> MODULES = DIRECTORIES.stream().map(Project::nameOf).distinct().toList();

  private Project() {}

  /// The rows of a table in `checks/src/test/resources/architecture`, split into words.
  static List<List<String>> table(String name) {
    return lines(ROOT.resolve("checks/src/test/resources/architecture").resolve(name)).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .map(line -> List.of(line.strip().split(" +", -1)))
        .toList();
  }

  /// All classes of the modules' main code, as last compiled.
  static List<ClassFacts> mainClasses() {
    return MODULES.stream().flatMap(module -> classesOf(module).stream()).toList();
  }

  static List<ClassFacts> classesOf(String module) {
    return classFiles(module).stream().map(file -> ClassFacts.read(module, file)).toList();
  }

  static List<Path> classFiles(String module) {
    List<Path> found = new ArrayList<>();
    for (Path directory : directories(module)) {
      Path classes = directory.resolve("target/classes/dev");
      if (Files.isDirectory(directory.resolve("src/main/java")) && !Files.isDirectory(classes)) {
        throw new AssertionError(module + " is not compiled; run the test by ./dcore check");
      }
      found.addAll(files(classes, ".class"));
    }
    return found;
  }

  /// The directories of a module's main sources.
  static List<Path> sourceRoots(String module) {
    return directories(module).stream().map(each -> each.resolve("src/main/java")).toList();
  }

  /// Main sources of all modules.
  static List<Path> mainSources() {
    return MODULES.stream()
        .flatMap(module -> sourceRoots(module).stream())
        .flatMap(root -> files(root, ".java").stream())
        .toList();
  }

  /// The sorted files under a directory, or an empty list if it does not exist.
  static List<Path> files(Path directory, String suffix) {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> walk = Files.walk(directory)) {
      return walk.filter(Files::isRegularFile)
          .filter(file -> file.toString().endsWith(suffix))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static List<String> lines(Path file) {
    return text(file).lines().toList();
  }

  static String text(Path file) {
    try {
      return Files.readString(file, StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The path relative to the root, for use in messages.
  static String relative(Path file) {
    return ROOT.relativize(file).toString();
  }

  private static Path root() {
    Path directory = Path.of(System.getProperty("basedir", "")).toAbsolutePath();
    while (!Files.exists(directory.resolve("dcore"))
        || !Files.exists(directory.resolve("kernel"))) {
      directory = directory.getParent();
      if (directory == null) {
        throw new AssertionError("run this test in the project's directory");
      }
    }
    return directory;
  }

  private static List<Path> directories(String module) {
    return DIRECTORIES.stream()
        .filter(each -> nameOf(each).equals(module))
        .map(ROOT::resolve)
        .toList();
  }

  /// A module is named after its package, which is the first word of its directory's name. The two
  /// directories below `sim` share that package.
  private static String nameOf(Path directory) {
    return directory.startsWith("sim")
        ? "sim"
        : directory.getFileName().toString().replaceFirst("-.*", "");
  }

  private static List<Path> directories() {
    return Pattern.compile("<module>([a-z/-]+)</module>")
        .matcher(text(ROOT.resolve("pom.xml")))
        .results()
        .map((MatchResult module) -> Path.of(module.group(1)))
        // Some artifacts have no code, and the examples are not part of the product.
        .filter(module -> !files(ROOT.resolve(module).resolve("src"), ".java").isEmpty())
        .toList();
  }
}
