package dev.dcore.checks.bugs;

import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// One entry in the header of a workload in `checks/src/test/resources/bugs`. An entry begins with
/// `issue`, `finding` or `passes`. Lines before the first entry set defaults for all entries.
///
/// ```
/// // release: group:artifact:version, and any further libraries
/// // needs:   optional: programs from programs.txt
/// // options: optional: extra options for `sim run`
/// //
/// // issue:   ZOOKEEPER-2332
/// // fixed:   like `release`, but the version with the fix
/// // seed:    the first seed that fails
/// // fails:   a regular expression to find in the failure message or its stack traces
/// //
/// // finding: zookeeper-1, followed by `seed` and `fails`
/// // real:    optional: the `java` arguments that reproduce it without the simulator
/// // prints:  a regular expression to find in the output of `real`
/// //
/// // passes:  how many seeds to run, starting at 1
/// ```
///
/// In `real`, the word `JDBC_URL` stands for the URL of an empty, ordinary PostgreSQL server.
record Replay(Path source, Kind kind, Map<String, String> fields) {
  enum Kind {
    /// A published bug, with a release that fixes it.
    ISSUE,
    /// A bug in a recent release.
    FINDING,
    /// A workload that has found no bug.
    PASSES;

    String field() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final Pattern FIELD =
      Pattern.compile(
          "// (issue|finding|passes|release|needs|options|fixed|seed|fails|real|prints):(.*)");

  static List<Replay> all(Kind kind) throws IOException {
    List<Replay> replays = new ArrayList<>();
    Path directory = OutsideProject.checkout().resolve("checks/src/test/resources/bugs");
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).sorted().toList()) {
        replays.addAll(parse(file, Files.readString(file)));
      }
    }
    return replays.stream().filter(replay -> replay.kind == kind).toList();
  }

  /// The entries whose names contain a match for `-Ddcore.issues=REGEX`.
  static List<Replay> selected(Kind kind) throws IOException {
    Pattern wanted =
        Pattern.compile(System.getProperty("dcore.issues", ""), Pattern.CASE_INSENSITIVE);
    return all(kind).stream().filter(replay -> wanted.matcher(replay.name()).find()).toList();
  }

  /// Returns no entries for reproductions and shared sources, which have no header.
  static List<Replay> parse(Path file, String text) {
    List<Replay> replays = new ArrayList<>();
    Map<String, String> defaults = new TreeMap<>(Map.of("needs", "", "options", "", "real", ""));
    Map<String, String> fields = defaults;
    for (String line : text.lines().takeWhile(each -> each.matches("(//( .*)?)?")).toList()) {
      Matcher field = FIELD.matcher(line);
      if (field.matches()) {
        for (Kind kind : Kind.values()) {
          if (kind.field().equals(field.group(1))) {
            fields = new TreeMap<>(defaults);
            replays.add(new Replay(file, kind, fields));
          }
        }
        fields.put(field.group(1), field.group(2).strip());
      } else if (line.matches("// [a-z]+:.*")) {
        throw new AssertionError(file.getFileName() + " has an unknown field: " + line);
      }
    }
    return replays;
  }

  String name() {
    return kind == Kind.PASSES
        ? source.getFileName().toString().replace(".java", "")
        : text(kind.field());
  }

  /// The version of the first library in a field.
  String version(String field) {
    return words(field).getFirst().split(":", -1)[2];
  }

  List<String> words(String field) {
    return Stream.of(text(field).split(" ", -1)).filter(word -> !word.isEmpty()).toList();
  }

  int number(String field) {
    return Integer.parseInt(text(field));
  }

  Pattern pattern(String field) {
    return Pattern.compile(text(field), Pattern.DOTALL);
  }

  String text(String field) {
    String text = fields.get(field);
    if (text == null) {
      throw new AssertionError(source.getFileName() + " lacks the line \"// " + field + ": …\"");
    }
    return text;
  }

  @Override
  public String toString() {
    return name();
  }
}
