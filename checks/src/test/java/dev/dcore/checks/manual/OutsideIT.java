package dev.dcore.checks.manual;

import static dev.dcore.checks.manual.ManualPage.ROOT;
import static dev.dcore.kernel.testing.Patience.BUILD_PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.manual.ManualPage.Kind;
import dev.dcore.checks.released.ModulePath;
import dev.dcore.testbed.maven.ManualSection;
import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that a user who follows only the manual can use the libraries and the archive in an empty
/// directory outside the checkout.
@Tag("real-time")
@Tag("soak")
class OutsideIT {
  /// A temporary Maven repository that links to the user's artifacts, so that the test installs
  /// nothing into the user's repository.
  @TempDir private static Path repository;

  /// The unpacked archive of `./dcore dist`.
  @TempDir private static Path archive;

  @TempDir private Path directory;

  @BeforeAll
  static void unpackTheArchive() throws Exception {
    run("tar -xzf '" + Archive.file() + "' --strip-components 1", archive);
  }

  @Test
  void theArchiveHasTheImagesOfTheManual() throws Exception {
    assertEquals(run("ls docs/images", ROOT), run("ls docs/images", archive));
  }

  @Test
  void theNoticesListExactlyTheArchivesLibraries() throws Exception {
    String withoutClassifier = "sed -E 's/(-linux.*|-stackmaps)?[.]jar$//'";

    assertEquals(
        run(
            "ls lib | grep 'jar$' | grep -v ^dcore- | " + withoutClassifier + " | sort -u",
            archive),
        run("sed -nE 's/^[a-z0-9.-]+:(.+):/\\1-/p' THIRD-PARTY.txt | sort -u", archive));
    assertEquals("1", run("ls lib | grep -c '^picocli-.*-stackmaps.jar$'", archive).strip());
  }

  /// If this fails for a new library, add its licence to `dist/licenses`.
  @Test
  void theArchiveHasTheTextOfEveryLicence() throws Exception {
    List<String> texts = run("ls licenses/*/LICENSE* | cut -d/ -f2", archive).lines().toList();
    List<String> notApache =
        Pattern.compile("(?m)^\\S+:(\\S+):(\\S+)\n(?!.*Apache)")
            .matcher(Files.readString(archive.resolve("THIRD-PARTY.txt")))
            .results()
            .map(library -> library.group(1) + "-" + library.group(2))
            .toList();

    assertFalse(notApache.isEmpty());
    for (String library : notApache) {
      assertTrue(texts.stream().anyMatch(library::startsWith), library);
    }
  }

  @Test
  void theManualOfTheArchiveLinksOnlyToItsFiles() throws Exception {
    List<String> links =
        run("grep -roE --include='*.md' '\\]\\([a-z.-]+/[^)#]*' docs CHANGELOG.md", archive)
            .lines()
            .map(line -> line.replaceFirst("[^/]*:]\\(", ""))
            .toList();

    assertTrue(links.contains("docs/operation/../../deploy/Dockerfile"), links.toString());
    assertTrue(links.contains("docs/operation/../../CHANGELOG.md"), links.toString());
    for (String link : links) {
      assertTrue(Files.exists(archive.resolve(link)), link);
    }
  }

  @Test
  void theArchiveRunsACluster() throws Exception {
    String dcore = "'" + archive.resolve("bin/dcore") + "' ";
    try {
      run(dcore + "up --nodes 1 --detach", directory);
      run(dcore + "kv put greeting hello", directory);
      assertEquals("hello", run(dcore + "kv get greeting", directory).strip());
    } finally {
      run(dcore + "down", directory);
    }
  }

  @Test
  void theArchivePrintsCommandsThatCanBePasted() throws Exception {
    String onThePath = "PATH='" + archive.resolve("bin") + "':$PATH dcore";

    String byPath = run("bin/dcore sim lessons 1 --hint", archive);
    String byName = run(onThePath + " sim lessons 1 --hint", directory);

    assertTrue(byPath.contains("More: bin/dcore sim lessons 1 --"), byPath);
    assertTrue(byName.contains("More: dcore sim lessons 1 --"), byName);
  }

  @Test
  void theTutorialsProjectRunsOnTheJarsOfTheArchive() throws Exception {
    runOnTheJars(hello());
  }

  @Test
  @Tag("soak-only")
  void theManualsJavaLockRunsOnTheJarsOfTheArchive() throws Exception {
    runOnTheJars(
        ManualPage.named("locks").blocks(Kind.JAVA).stream()
            .filter(block -> block.code().contains("asJavaLock()"))
            .findFirst()
            .orElseThrow());
  }

  private void runOnTheJars(ManualPage.Block program) throws Exception {
    Files.writeString(directory.resolve("Hello.java"), program.code());
    String java = "\"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    program.compare(run(java + " -cp '" + archive.resolve("lib") + "/*' Hello.java", directory));
  }

  @Test
  void aModularProgramCompilesAgainstTheJars() throws Exception {
    Path sources = layModule();

    PagePrograms.javac(
        List.of(
            "--module-path",
            ModulePath.of("dev.dcore.node", archive.resolve("lib")),
            "-d",
            directory.resolve("classes").toString(),
            sources.resolve("module-info.java").toString(),
            sources.resolve("hello/Hello.java").toString()));
  }

  /// Uses the libraries that `./dcore install` puts into a Maven repository.
  @Nested
  @Tag("soak-only")
  class WithMaven {
    @BeforeAll
    static void installTheLibraries() throws Exception {
      OutsideProject.linkUsersRepository(repository);
      // Javadoc is the slowest step, and the tests below do not need it installed.
      String printed = run("./dcore install -Dmaven.javadoc.skip=true", ROOT);

      assertTrue(tutorial().text().contains(dependencyIn(printed)), printed);
    }

    @Test
    void aReleaseHasTheFilesThatMavenCentralRequires() throws Exception {
      String deploy = "mvn -B -q deploy -Pbuilt,release -DskipTests";
      run(deploy + " -DaltDeploymentRepository=staging::" + directory.toUri(), ROOT);

      String bom = Files.readString(ROOT.resolve("bom/pom.xml"));
      List<String> named =
          Pattern.compile("dcore-[a-z-]+").matcher(bom).results().map(MatchResult::group).toList();
      assertEquals(
          named.stream().sorted().toList(),
          run("ls", directory.resolve("dev/dcore")).lines().sorted().toList());
      for (String artifact : named) {
        Path versions = directory.resolve("dev/dcore").resolve(artifact);
        String pom = run("cat */*.pom", versions);
        assertTrue(pom.contains("<name>") && pom.contains("<description>"), artifact);
        assertTrue(pom.contains("<licenses>") != pom.contains("<parent>"), artifact);
        run("ls */*.pom.md5 */*.pom.sha1", versions);
        if (!pom.contains("<packaging>pom")) {
          run("ls */*[0-9].jar.sha1 */*-sources.jar.sha1 */*-javadoc.jar.sha1", versions);
        }
      }
      assertFalse(run("ls cli/target/lib", ROOT).contains("javadoc"));
      assertFalse(run("cat dev/dcore/dcore-bom/*/*.pom", directory).contains("netty"));
    }

    @Test
    void theTutorialsProjectRuns() throws Exception {
      Files.writeString(layProject().resolve("Hello.java"), hello().code());

      String said = run(tutorial().find("(?m)^(mvn .*exec:java.*)$"), directory);

      // Maven's output ends with a terminal escape sequence.
      hello().compare(said.lines().findFirst().orElse(""));
    }

    /// `LightClientIT` is the quick version of this test.
    @Test
    void aClientProjectHasALightTreeAndTestsWithMembers() throws Exception {
      layPom(ManualPage.named("test-your-service"));
      String client = ManualSection.of("embedding", "Dependency").blocks("xml").getLast();
      Path pom = directory.resolve("pom.xml");
      Files.writeString(
          pom,
          Files.readString(pom)
              .replace("dcore-sim-core", "dcore-sim")
              .replace("<dependencies>", "<dependencies>" + client));
      Files.writeString(
          Files.createDirectories(directory.resolve("src/main/java")).resolve("Program.java"),
          ManualSection.of("messaging", "Publish and subscribe").blocks("java").getLast());
      Files.writeString(
          Files.createDirectories(directory.resolve("src/test/java")).resolve("OrdersTest.java"),
          ManualSection.of("testing", "A cluster in a test").block("java"));

      String tree =
          run("mvn -B org.apache.maven.plugins:maven-dependency-plugin:3.11.0:tree", directory);
      String said = run("mvn -B test", directory);

      assertTrue(tree.contains("dcore-kernel"), tree);
      assertFalse(
          Pattern.compile("(netty|bouncycastle|protobuf|micrometer).*:(compile|runtime)")
              .matcher(tree)
              .find(),
          tree);
      assertTrue(said.contains("Tests run: 1, Failures: 0"), said);
    }

    @Test
    void theManualsSimulatedTestRuns() throws Exception {
      ManualPage page = ManualPage.named("simulated-programs");
      layPom(ManualPage.named("test-your-service"));
      Path sources = Files.createDirectories(directory.resolve("src/test/java"));
      Files.writeString(
          sources.resolve("TicketsTest.java"), page.blocks(Kind.JAVA).getFirst().code());

      String said = run("mvn -B test", directory);

      assertTrue(Pattern.compile("Tests run: [1-9]\\d*, Failures: 0").matcher(said).find(), said);
    }

    @Test
    void aModularProgramCompiles() throws Exception {
      layModule();

      // The default compiler plugin of older Maven versions does not support modules.
      run("mvn -q org.apache.maven.plugins:maven-compiler-plugin:3.16.0:compile", directory);

      assertTrue(Files.exists(directory.resolve("target/classes/module-info.class")));
    }
  }

  /// Writes the tutorial's `pom.xml`.
  ///
  /// @return the directory of the sources
  private Path layProject() throws IOException {
    layPom(tutorial());
    return Files.createDirectories(directory.resolve("src/main/java"));
  }

  private void layPom(ManualPage page) throws IOException {
    Files.writeString(directory.resolve("pom.xml"), page.find("(?s)```xml\n(.*?)```"));
  }

  /// Writes the tutorial's project as a module. A module's classes must be in a named package.
  private Path layModule() throws IOException {
    Path sources = layProject();
    Files.writeString(
        sources.resolve("module-info.java"), "module hello { requires dev.dcore.node; }");
    Files.writeString(
        Files.createDirectory(sources.resolve("hello")).resolve("Hello.java"),
        "package hello;\n" + hello().code());
    return sources;
  }

  private static ManualPage.Block hello() throws IOException {
    return tutorial().blocks(Kind.JAVA).stream()
        .filter(block -> block.code().contains("class Hello"))
        .findFirst()
        .orElseThrow();
  }

  private static ManualPage tutorial() throws IOException {
    return ManualPage.named("tutorial");
  }

  /// Extracts the dependency snippet that both `./dcore install` and the tutorial show.
  private static String dependencyIn(String text) {
    Matcher version =
        Pattern.compile("<artifactId>dcore-node</artifactId>\\s*<version>.*?<").matcher(text);
    assertTrue(version.find(), text);
    return version.group().replaceAll("\n *", "\n      ");
  }

  /// Runs the command in Bash.
  ///
  /// @return its standard output
  private static String run(String command, Path directory) throws Exception {
    Path out = Files.createTempFile(repository, "out", ".txt");
    Path err = Files.createTempFile(repository, "err", ".txt");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", command)
            .directory(directory.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("MAVEN_OPTS", "-Dmaven.repo.local=" + repository);
    builder.environment().put("DCORE_NO_BUILD", "1");
    Process process = builder.start();
    if (!process.waitFor(BUILD_PATIENCE)) {
      process.destroyForcibly().waitFor();
    }
    String said = Files.readString(err) + Files.readString(out);
    assertEquals(0, process.exitValue(), command + ": " + said);
    return Files.readString(out);
  }
}
