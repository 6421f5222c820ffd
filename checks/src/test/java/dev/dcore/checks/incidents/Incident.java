package dev.dcore.checks.incidents;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A small service with a mistake from a public report. To add one, put two files into
/// `checks/src/test/resources/incidents`. `NAME.java` has the service and its test, and does not
/// hint at the mistake. `NAME.fix` explains and corrects it:
///
/// ```
/// mistake: what is wrong
/// report:  the URL of the public report
/// symptom: a regular expression to find in the failure or its stack traces
/// found:   only if it misses the goal, which the manual must say: how many of ten campaigns fail
///
///  a line of context
/// -a line to remove
/// +a line to add
/// ```
///
/// An empty line begins each further change.
///
/// @param fix the text of `NAME.fix`
record Incident(String name, String fix) {
  /// What a team can afford for each commit.
  static final int SEEDS_PER_CAMPAIGN = 20;

  private static final int FOUND_OF_TEN_GOAL = 9;

  private static final Path DIRECTORY =
      OutsideProject.checkout().resolve("checks/src/test/resources/incidents");

  static List<Incident> all() throws IOException {
    List<Incident> all = new ArrayList<>();
    for (Path file : files(".fix")) {
      all.add(
          new Incident(file.getFileName().toString().replace(".fix", ""), Files.readString(file)));
    }
    return all;
  }

  Path source() {
    return DIRECTORY.resolve(name + ".java");
  }

  int foundOfTen() {
    return fix.contains("\nfound:") ? Integer.parseInt(field("found")) : FOUND_OF_TEN_GOAL;
  }

  String field(String key) {
    return fix.lines()
        .filter(line -> line.startsWith(key + ":"))
        .map(line -> line.substring(key.length() + 1).strip())
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + ".fix lacks the line \"" + key + ": …\""));
  }

  /// Writes the corrected service into an empty directory, beside the sources that it may use.
  Path writeCorrected(Path directory) throws IOException {
    for (Path file : files(".java")) {
      Files.copy(file, directory.resolve(file.getFileName()));
    }
    String text = Files.readString(source());
    for (String change : Stream.of(fix.split("\n\n", -1)).skip(1).toList()) {
      String before = without("+", change);
      String[] around = text.split(Pattern.quote(before), -1);
      assertEquals(1, around.length - 1, () -> "places in " + name + ".java with" + before);
      text = String.join(without("-", change), around);
    }
    return Files.writeString(directory.resolve(source().getFileName()), text);
  }

  private static String without(String sign, String change) {
    return change
        .lines()
        .filter(line -> !line.startsWith(sign))
        .map(line -> "\n" + line.substring(1))
        .collect(joining());
  }

  private static List<Path> files(String suffix) throws IOException {
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
