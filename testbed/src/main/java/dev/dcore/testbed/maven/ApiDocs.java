package dev.dcore.testbed.maven;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/// Writes the Javadoc of the API and the extension points, which Maven's Javadoc plugin cannot
/// select. Internal types are not passed to the doclet, and internal members have the tag
/// `@hidden`.
///
/// Maven's profile `release` runs this file from its source for each library, before this module is
/// compiled, so it may use only the JDK. The class path of its JVM is that of the documented code.
public final class ApiDocs {
  private static final List<String> MARKS = List.of("@Api", "@ExtensionPoint");

  /// Maven Central requires a Javadoc jar of every library.
  private static final String NO_API =
      """
      <!DOCTYPE html>
      <html lang="en">
      <title>distributed-core</title>
      <p>This library has no API of its own. See the Javadoc of dcore-node.</p>
      </html>
      """;

  private ApiDocs() {}

  /// Takes the output directory, which it empties, and then the directory of each module.
  public static void main(String[] arguments) throws IOException {
    List<Path> modules = Stream.of(arguments).skip(1).map(Path::of).toList();
    System.exit(write(Path.of(arguments[0]), modules));
  }

  private static int write(Path output, List<Path> modules) throws IOException {
    for (Path old : below(output).reversed()) {
      Files.delete(old);
    }
    SortedSet<Path> sources = markedSources(modules);
    if (sources.isEmpty()) {
      Files.writeString(Files.createDirectories(output).resolve("index.html"), NO_API);
      return 0;
    }
    List<String> options = new ArrayList<>(List.of("-quiet", "-notimestamp", "--no-fonts"));
    options.addAll(List.of("-encoding", "UTF-8", "-windowtitle", "distributed-core"));
    // Doclint's group `missing` would demand a tag for each parameter. ApiMarksTest checks that.
    options.addAll(List.of("-Xdoclint:reference,syntax", "-Werror"));
    options.addAll(List.of("-d", output.toString()));
    options.addAll(List.of("-classpath", System.getProperty("java.class.path")));
    if (modules.size() > 1) {
      options.addAll(frontPage(modules.getFirst().resolveSibling("scripts/overview.md")));
    }
    sources.forEach(source -> options.add(source.toString()));
    return ToolProvider.findFirst("javadoc")
        .orElseThrow()
        .run(System.out, System.err, options.toArray(String[]::new));
  }

  private static List<String> frontPage(Path overview) {
    return Stream.of(
            List.of("-doctitle", "distributed-core", "-overview", overview.toString()),
            List.of("-group", "Members and clients", "dev.dcore.node*"),
            List.of("-group", "Simulator", "dev.dcore.sim.*:dev.dcore.postgres"),
            List.of(
                "-group",
                "Integrations",
                "dev.dcore.etcd*:dev.dcore.jackson:dev.dcore.spring:dev.dcore.vertx"),
            List.of("-group", "Locks, logs and HTTP", "dev.dcore.io.*"),
            List.of("-group", "Kernel", "dev.dcore.kernel.*"))
        .flatMap(List::stream)
        .toList();
  }

  /// The marked types, and the descriptions of their packages.
  private static SortedSet<Path> markedSources(List<Path> modules) throws IOException {
    SortedSet<Path> sources = new TreeSet<>();
    for (Path module : modules) {
      for (Path file : below(module.resolve("src/main/java"))) {
        if (file.toString().endsWith(".java")
            && Files.readAllLines(file).stream().anyMatch(MARKS::contains)) {
          sources.add(file);
          sources.add(file.resolveSibling("package-info.java"));
        }
      }
    }
    sources.removeIf(Files::notExists);
    return sources;
  }

  /// The directory and all that it contains, parents first.
  private static List<Path> below(Path directory) throws IOException {
    if (Files.notExists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(directory)) {
      return files.sorted(Comparator.naturalOrder()).toList();
    }
  }
}
