package dev.dcore.checks.released;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.process.Child;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A differential test. One program, with generated classes, values and calls, runs on the jars of
/// 0.4, of the latest release and of this build; in `soak`, also on the releases in between. Each
/// version also opens what the earlier ones stored.
@Tag("real-time")
@Tag("soak")
@Needs("git")
class SameResultsIT {
  private static final String FIRST = "0.4";
  private static final String CURRENT = "current";
  private static final List<String> VERSIONS =
      Soak.ON ? List.of(FIRST, "0.5", "0.6", "0.7", CURRENT) : List.of(FIRST, "0.7", CURRENT);
  private static final Path SOURCES = Path.of("src/test/resources/released/differential");
  private static final int ROUNDS = Soak.size("dcore.results.rounds", 1, 6);
  private static final int CALLS_PER_ROUND = 150;
  private static final String REPLAY =
      "replay with -Ddcore.seeds.fresh=" + Soak.FRESH_SEED + " -Ddcore.results.rounds=" + ROUNDS;

  /// The results of each version, as `Program` records them.
  private static final Map<String, Properties> RESULTS = new HashMap<>();

  /// The result of a step that `version` took on the data directory of `writer`.
  private record Result(String version, String writer, String step, String subject) {
    String text() {
      return RESULTS.get(version).getProperty(writer + " " + step + " " + subject);
    }

    Result in(String release) {
      return new Result(release, release, step, subject);
    }

    String writersResultOf(String otherStep) {
      return new Result(writer, writer, otherStep, subject).text();
    }

    boolean is(String stepsAndKinds) {
      return (step + " " + subject).matches(stepsAndKinds + "\\.\\d+");
    }

    boolean refused() {
      return text().startsWith("refused");
    }
  }

  /// An intended difference from 0.4, which the changelog names.
  ///
  /// @param where a pattern for the steps and the kinds of samples
  /// @param right what the result must be instead
  private record Correction(String where, Predicate<Result> right) {}

  private static final List<Correction> CORRECTIONS =
      List.of(
          new Correction("(put|enqueue) write-only", Result::refused),
          new Correction("(get|take|rewrite) (other|newer|similar)-variant.*", Result::refused),
          new Correction(
              "(put|enqueue) ((scaling|upper-case|sorting)-getter|normalizing-accessor)",
              Result::refused),
          new Correction("(put|enqueue) (lazy-.*|memoized|injected-clock)", Result::refused),
          new Correction(
              "(get|take) read-only-id", it -> it.text().equals(it.writersResultOf("show"))),
          new Correction(
              "rewrite (read-only-id|unknown-constant)",
              it -> unescaped(it.text()).equals(unescaped(it.writersResultOf("put")))),
          new Correction(
              "enqueue lone-variant",
              it -> it.text().contains("@type") && untagged(it).equals(untagged(it.in(FIRST)))));

  @BeforeAll
  @Timeout(value = 20, unit = TimeUnit.MINUTES) // It first builds the releases.
  static void runOnEachVersion(@TempDir Path directory) throws Exception {
    String templates = Files.readString(SOURCES.resolve("classes.txt"));
    Files.writeString(
        directory.resolve("Samples.java"),
        GeneratedSamples.source(templates, Soak.FRESH_SEED, ROUNDS));
    Path program = directory.resolve("program");
    for (String version : VERSIONS) {
      String classPath = classPath(version, directory.resolve("codec-" + version));
      if (version.equals(FIRST)) {
        Javac.compile(List.of(SOURCES, directory), program, List.of("-cp", classPath));
      }
      List<String> command = new ArrayList<>(List.of(Child.ofJdk("java"), "-XX:+UseSerialGC"));
      command.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp", program + ":" + classPath));
      command.addAll(List.of("Program", directory.toString(), String.valueOf(Soak.FRESH_SEED)));
      command.add(String.valueOf(ROUNDS * CALLS_PER_ROUND));
      command.addAll(VERSIONS.subList(0, VERSIONS.indexOf(version) + 1));
      var _ = Child.run(Duration.ofMinutes(8), command);
      try (Reader results = Files.newBufferedReader(directory.resolve(version + ".properties"))) {
        RESULTS.computeIfAbsent(version, _ -> new Properties()).load(results);
      }
    }
  }

  /// Returns a version's jars, and its Jackson codec. The codec does not ship with the command, so
  /// it is compiled from that version's sources.
  private static String classPath(String version, Path codec) throws Exception {
    Release release =
        version.equals(CURRENT) ? new Release(OutsideProject.checkout()) : Release.of(version);
    String jars = jarsIn(release.lib()) + ":" + jarsIn(Path.of("target/jackson").toAbsolutePath());
    Path sources = release.root().resolve("integrations/jackson/src/main/java/dev/dcore/jackson");
    Javac.compile(List.of(sources), codec, List.of("-cp", jars));
    return codec + ":" + jars;
  }

  private static String jarsIn(Path directory) throws IOException {
    return ModulePath.jarsIn(directory).stream().map(Path::toString).collect(joining(":"));
  }

  @Test
  void thisBuildGivesTheReleasedResults() {
    assertEquals("", describe(resultsOf(CURRENT).filter(each -> !isRight(each))), REPLAY);
  }

  @Test
  @Tag("soak-only")
  void itFindsWhatRelease05Broke() {
    List<Result> wrong = resultsOf("0.5").filter(each -> !isRight(each)).toList();
    for (String fault : List.of("put omitted-empty-list", "get read-only-total")) {
      assertTrue(wrong.stream().anyMatch(each -> each.is(fault)), fault + "; " + REPLAY);
    }
  }

  @Test
  void eachCorrectionIsNeeded() {
    for (Correction each : CORRECTIONS) {
      assertFalse(
          resultsOf(FIRST).filter(it -> it.is(each.where)).allMatch(each.right), each.where);
    }
  }

  /// Versions that refuse everything would agree too.
  @Test
  void everyValueAndEveryKindOfCallWorksOnTheFirstRelease() {
    Map<String, Boolean> works = new HashMap<>();
    resultsOf(FIRST)
        .forEach(
            each -> {
              boolean worked = !each.refused() && !each.text().equals("absent");
              String what =
                  each.is(".*")
                      ? each.step + " " + each.subject
                      : each.subject.replaceAll(".*-|\\(.*", "");
              works.merge(what, worked, Boolean::logicalOr);
            });
    works.values().removeIf(worked -> worked);
    assertEquals(Map.of(), works, REPLAY);
  }

  private static boolean isRight(Result result) {
    if (result.is("(get|take|rewrite) .*") && result.writersResultOf("put").startsWith("refused")) {
      return result.text().equals("absent");
    }
    return CORRECTIONS.stream()
        .filter(each -> result.is(each.where))
        .findFirst()
        .map(each -> each.right.test(result))
        .orElseGet(() -> result.text().equals(result.in(FIRST).text()));
  }

  /// JSON has two spellings for an emoji.
  private static String unescaped(String json) {
    return json.replace("\\uD83D\\uDE00", "😀");
  }

  private static String untagged(Result result) {
    return result.text().replaceFirst("\"@type\":\"\\w+\",?", "");
  }

  private static Stream<Result> resultsOf(String version) {
    return RESULTS.get(version).stringPropertyNames().stream()
        .sorted()
        .map(key -> key.split(" ", 3))
        .map(key -> new Result(version, key[0], key[1], key[2]));
  }

  private static String describe(Stream<Result> results) {
    return results
        .limit(20)
        .map(it -> "%s%n  gives %s%n  0.4:  %s%n".formatted(it, it.text(), it.in(FIRST).text()))
        .collect(joining());
  }
}
