package dev.dcore.checks.released;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.testbed.process.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks binary compatibility: programs compiled against a release's jars run on the current jars
/// without recompilation. [ReleasedApiTest] is the quick counterpart.
@Tag("real-time")
@Tag("soak")
@Needs("git")
@Timeout(value = 15, unit = TimeUnit.MINUTES) // It first builds the release.
class ReleasedBinariesIT {
  private static final Path SOURCES = Path.of("src/test/resources/released/binaries");
  private static final Path LIB = Path.of("../cli/target/lib").toAbsolutePath().normalize();
  private static final String NODE = "dev.dcore.node";
  private static final String SIM = "dev.dcore.sim";
  private static final String PASSED = "passed";
  private static final Duration RUN_MAX = Duration.ofMinutes(4);

  @TempDir private Path directory;

  /// Each release's program also uses the sources written for earlier releases.
  @ParameterizedTest
  @MethodSource("dev.dcore.checks.released.Release#versions")
  void aProgramRunsOnTheClassPathAndAsAModule(String version) throws Exception {
    String main = "old.Of" + version.replace(".", "");
    Path classes = directory.resolve("classes");
    Javac.compile(
        sourcesUpTo(version),
        classes,
        List.of("--module-path", ModulePath.of(NODE, Release.of(version).lib())));

    String modules = classes + ":" + ModulePath.of(NODE, LIB);
    String others = othersThan(modules);

    String plain = run("-cp", modules + ":" + others, main);
    assertTrue(plain.lines().anyMatch(PASSED::equals), "class path: " + plain);
    String modular = run("-p", modules, "-cp", others, "-m", "old/" + main);
    assertTrue(modular.lines().anyMatch(PASSED::equals), "module: " + modular);
  }

  /// In 0.6 the simulator was one module, to which a project could open its packages.
  @Test
  void aModuleThatRequiresTheSimulatorRuns() throws Exception {
    Path classes = directory.resolve("classes");
    Javac.compile(
        List.of(SOURCES.resolveSibling("simulating")),
        classes,
        List.of("--module-path", ModulePath.of(SIM, Release.of("0.6").lib())));
    String modules = classes + ":" + ModulePath.of(SIM, LIB);

    String said =
        run("-p", modules, "-cp", othersThan(modules), "-m", "simulating/simulating.Main");

    assertEquals(List.of("drawn: true", "raft: true", "stored"), said.lines().toList());
  }

  /// As in Maven, the dependencies of automatic modules go on the class path.
  private static String othersThan(String modules) throws IOException {
    return ModulePath.jarsIn(LIB).stream()
        .map(Path::toString)
        .filter(jar -> !modules.contains(jar))
        .collect(joining(":"));
  }

  /// Covers the members that the programs do not call, in every module that ships with the CLI.
  @ParameterizedTest
  @MethodSource("dev.dcore.checks.released.Release#versions")
  void everyPublicMemberLinks(String version) throws Exception {
    Linkage linkage = Linkage.of(Release.of(version).lib());

    assertEquals("", String.join("\n", linkage.failures()));
    assertTrue(linkage.linked() > 5_000, () -> "only " + linkage.linked() + " members were found");
  }

  private static List<Path> sourcesUpTo(String version) throws IOException {
    try (Stream<Path> folders = Files.list(SOURCES)) {
      return folders.filter(each -> each.compareTo(SOURCES.resolve(version)) <= 0).toList();
    }
  }

  private String run(String... launch) throws Exception {
    List<String> command = new ArrayList<>(List.of(Child.ofJdk("java")));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m"));
    command.addAll(List.of(launch));
    command.add(Files.createTempDirectory(directory, "data").toString());
    return Child.run(RUN_MAX, command, /* allowedCode= */ 1, "").out();
  }
}
