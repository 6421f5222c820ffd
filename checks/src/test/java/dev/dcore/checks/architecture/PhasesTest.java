package dev.dcore.checks.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each test has the tag of the phase that it needs. This reads the source of the test's class, so
/// it misses a node that only a helper class starts.
@Tag("static")
class PhasesTest {
  private static final Pattern REAL_CLOCK =
      Pattern.compile(
          "\\b(LocalCluster|Agent)\\.start\\(|@(Dcore|Etcd)Cluster\\b|Ports\\.free\\("
              + "|Node\\.builder\\(\\)[^;]*\\.start\\(\\)|\\bScheduler\\.SYSTEM[,)]");

  private static final Pattern SIMULATED = Pattern.compile("\\bSimulated\\.|@Seeds\\b|InSimulator");
  private static final Pattern SEEDED = Pattern.compile("(?m)^ *@Seeds\\b");
  private static final Pattern PROGRAM = Pattern.compile("@Needs\\((?!\"(linux|posix)\"\\))");
  private static final Pattern PHASE = Pattern.compile("@Tag\\(\"(static|slow|real-time)\"\\)");

  private static final Pattern UNKNOWN_TAG =
      Pattern.compile("(?m)^ *@Tag\\(\"(?!(static|slow|real-time|soak|soak-only)\")");

  private static final Pattern PRIVATE_PATIENCE = Pattern.compile("\\bPATIENCE\\w* =");

  /// The integration tests of `./dcore test`.
  private static final List<String> QUICK = List.of("ThreeAgentsIT.java", "MetadataIT.java");

  private static final List<Path> SOURCES =
      DocumentationTest.projectFiles(".java").stream()
          .filter(file -> Project.relative(file).contains("/src/test/java/dev/dcore/"))
          .filter(file -> !file.endsWith("PhasesTest.java"))
          .toList();

  @Test
  void everyTestIsInThePhaseThatItNeeds() {
    List<String> wrong =
        SOURCES.stream()
            .filter(file -> file.toString().matches(".*(Test|IT)\\.java"))
            .flatMap(
                file ->
                    complaint(Project.relative(file), Project.text(file)).stream()
                        .map(complaint -> file.getFileName() + " " + complaint))
            .toList();

    assertEquals("", String.join("\n", wrong));
  }

  @Test
  void aMissingOrMisspeltTagIsFound() {
    assertEquals(Optional.empty(), complaint("io/ATest.java", "@Needs(\"linux\")"));
    assertEquals(Optional.empty(), complaint("cli/ATest.java", "@Seeds(1) LocalCluster.start(3)"));
    for (List<String> wrong :
        List.of(
            List.of("node/ATest.java", "@Tag(\"slow\") LocalCluster.start(3)"),
            List.of("io/ATest.java", "@Needs(\"etcd\")"),
            List.of("sim/ATest.java", "@Seeds(5)"),
            List.of("cli/AnIT.java", ""),
            List.of("bench/ATest.java", ""),
            List.of("io/ATest.java", "@Tag(\"realtime\")"))) {
      assertTrue(complaint(wrong.get(0), wrong.get(1)).isPresent(), wrong::toString);
    }
  }

  @Test
  void allTestsShareOnePatience() {
    assertEquals(
        List.of("Patience.java"),
        SOURCES.stream()
            .filter(file -> PRIVATE_PATIENCE.matcher(Project.text(file)).find())
            .map(file -> file.getFileName().toString())
            .toList());
  }

  private static Optional<String> complaint(String file, String source) {
    if (UNKNOWN_TAG.matcher(source).find()) {
      return Optional.of("has a tag that the gate does not know");
    }
    if (SEEDED.matcher(source).find()
        && file.startsWith("sim/")
        && !file.endsWith("/SeedsTest.java") // It tests the annotation, and asserts the seeds.
        && !source.contains("Tag(\"soak\")")) {
      return Optional.of("would never get fresh seeds: tag it soak");
    }
    boolean simulated = file.startsWith("sim/") || SIMULATED.matcher(source).find();
    if (!simulated && REAL_CLOCK.matcher(source).find() && !source.contains("Tag(\"real-time\")")) {
      return Optional.of("uses a real clock: run it in the simulator, or tag it real-time");
    }
    boolean notQuick =
        file.startsWith("bench/")
            || PROGRAM.matcher(source).find()
            || (file.endsWith("IT.java") && QUICK.stream().noneMatch(file::endsWith));
    return notQuick && !PHASE.matcher(source).find()
        ? Optional.of("cannot run in ./dcore test: tag it static, slow or real-time")
        : Optional.empty();
  }
}
