package dev.dcore.checks.suites;

import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The chosen tests of one library, from a file in `checks/src/test/resources/suites`.
///
/// @param jars Maven coordinates, from the lines that begin with `jar`; the first has the tests
/// @param classes from the other lines
record Suite(String name, List<String> jars, List<String> classes) {
  static List<Suite> all() throws IOException {
    List<Suite> suites = new ArrayList<>();
    Path directory = OutsideProject.checkout().resolve("checks/src/test/resources/suites");
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        List<String> lines = Files.readAllLines(file);
        suites.add(
            new Suite(
                file.getFileName().toString().replace(".txt", ""),
                lines.stream()
                    .filter(line -> line.startsWith("jar "))
                    .map(line -> line.substring("jar ".length()))
                    .toList(),
                lines.stream().filter(line -> line.matches("[\\w.]+")).toList()));
      }
    }
    return suites;
  }

  /// Keeps the classes for which the expression is found in `library/class`.
  Suite only(String regex) {
    String wanted = ".*(" + regex + ").*";
    return new Suite(
        name, jars, classes.stream().filter(each -> (name + "/" + each).matches(wanted)).toList());
  }

  /// The file name of the jar with the tests.
  String testJar() {
    return jars.getFirst().replaceFirst(".*?:", "").replace(':', '-') + ".jar";
  }

  @Override
  public String toString() {
    return name;
  }
}
