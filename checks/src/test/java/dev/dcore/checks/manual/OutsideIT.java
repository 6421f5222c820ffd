package dev.dcore.checks.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.manual.ManualPage.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The libraries and the archive serve in an empty directory outside the checkout, by what the
/// README says and nothing else.
@Tag("slow")
class OutsideIT {
  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
  private static final int MINUTES = 10;

  /// A Maven repository of the test's own, with what the user's has: nothing of it stays there.
  @TempDir private static Path repository;

  @TempDir private Path directory;

  @BeforeAll
  static void installTheLibraries() throws Exception {
    Path users = Path.of(System.getProperty("user.home"), ".m2", "repository");
    if (Files.isDirectory(users)) {
      // Links instead of copies where both are on one disk.
      run("cp -al " + users + "/. . 2>/dev/null || cp -R " + users + "/. .", repository);
      // What is installed here would be written through a link to the user's own.
      run("rm -rf dev/dcore", repository);
    }
    // Documentation takes longer than all else here, and nothing below needs it.
    String printed = run("./dcore install -Dmaven.javadoc.skip=true", ROOT);

    assertTrue(readme().text().contains(dependencyIn(printed)), printed);
  }

  /// The snippet to paste, as both the command and the README show it.
  private static String dependencyIn(String text) {
    Matcher version =
        Pattern.compile("<artifactId>dcore-node</artifactId>\\s*<version>.*?<").matcher(text);
    assertTrue(version.find(), text);
    return version.group().replaceAll("\n *", "\n      ");
  }

  @Test
  void theFirstProgramOfTheReadmeRuns() throws Exception {
    layProject();

    String said = run(command("mvn .*exec:java.*"), directory);

    // Maven ends with a code for the terminal.
    assertEquals("hello ALIVE", said.lines().findFirst().orElse(""));
  }

  @Test
  void aModularProgramCompiles() throws Exception {
    layProject();
    Files.writeString(
        directory.resolve("src/main/java/module-info.java"),
        "module hello { requires dev.dcore.node; }");
    // A module needs its classes in packages.
    Path source = directory.resolve("src/main/java/Hello.java");
    Files.createDirectories(directory.resolve("src/main/java/hello"));
    Files.writeString(
        directory.resolve("src/main/java/hello/Hello.java"),
        "package hello;\n" + Files.readString(source));
    Files.delete(source);

    // The compiler plugin that older Mavens bring knows no modules.
    run("mvn -q org.apache.maven.plugins:maven-compiler-plugin:3.16.0:compile", directory);

    assertTrue(Files.exists(directory.resolve("target/classes/module-info.class")));
  }

  @Test
  void theArchiveRunsACluster() throws Exception {
    String made = run("./dcore dist", ROOT);
    Matcher archive = Pattern.compile("made (\\S+)\\.tar\\.gz").matcher(made);
    assertTrue(archive.find(), made);

    run("tar -xzf " + ROOT.resolve(archive.group(1)) + ".tar.gz --strip-components 1", directory);
    run("bin/dcore up --nodes 1 --detach", directory);
    try {
      run("bin/dcore kv put greeting hello", directory);
      assertEquals("hello", run("bin/dcore kv get greeting", directory).strip());
    } finally {
      run("bin/dcore down", directory);
    }
  }

  /// What the README says to write.
  private void layProject() throws IOException {
    Matcher pom = Pattern.compile("```xml\n(.*?)```", Pattern.DOTALL).matcher(readme().text());
    assertTrue(pom.find(), "the README has a pom.xml");
    Files.writeString(directory.resolve("pom.xml"), pom.group(1));
    Files.createDirectories(directory.resolve("src/main/java"));
    List<String> programs =
        readme().blocks().stream()
            .filter(block -> block.kind() == Kind.JAVA)
            .map(ManualPage.Block::code)
            .toList();
    Files.writeString(directory.resolve("src/main/java/Hello.java"), programs.getFirst());
  }

  private static String command(String pattern) throws IOException {
    Matcher command =
        Pattern.compile("^" + pattern + "$", Pattern.MULTILINE).matcher(readme().text());
    assertTrue(command.find(), "the README has the command " + pattern);
    return command.group();
  }

  private static ManualPage readme() throws IOException {
    return ManualPage.read(ROOT.resolve("README.md"));
  }

  /// Runs it as a shell does.
  ///
  /// @return what it printed, without errors and warnings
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
    if (!process.waitFor(MINUTES, TimeUnit.MINUTES)) {
      process.destroyForcibly().waitFor();
    }
    String said = Files.readString(err) + Files.readString(out);
    assertEquals(0, process.exitValue(), command + ": " + said);
    return Files.readString(out);
  }
}
