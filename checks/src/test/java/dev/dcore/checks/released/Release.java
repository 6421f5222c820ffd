package dev.dcore.checks.released;

import static dev.dcore.kernel.testing.Patience.BUILD_PATIENCE;
import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.kernel.testing.Programs;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// A released commit, built from the git history. The build is kept in `target/releases`.
///
/// @param root of its checkout
public record Release(Path root) {
  /// The commit of each release that can run in one cluster with this build, oldest first.
  private static final SortedMap<String, String> COMMITS =
      new TreeMap<>(Map.of("0.2", "140ee2b6", "0.3", "56d26a76", "0.4", "c7e1ce69"));

  /// The versions that tests build: all in `soak`, and otherwise only the latest.
  public static List<String> versions() {
    return Soak.ON ? List.copyOf(COMMITS.keySet()) : List.of(COMMITS.lastKey());
  }

  public static Release of(String version) throws IOException, TestbedFailed {
    return built(Objects.requireNonNull(COMMITS.get(version), version));
  }

  /// Tests that run concurrently share one build.
  static synchronized Release built(String commit) throws IOException, TestbedFailed {
    Release release = new Release(Path.of("target", "releases", commit).toAbsolutePath());
    Path done = release.root.resolve("built");
    if (Files.notExists(done)) {
      release.extract(commit);
      release.build();
      Files.createFile(done);
    }
    return release;
  }

  /// The directory of its jars and their dependencies.
  Path lib() {
    return root.resolve("cli/target/lib");
  }

  private void extract(String commit) throws IOException, TestbedFailed {
    String git = Programs.path("git").toString();
    String archive = Files.createDirectories(root) + ".tar";
    try {
      Child.run(PATIENCE, List.of(git, "-C", "..", "archive", "--output", archive, commit));
    } catch (TestbedFailed e) {
      throw new AssertionError(
          "this clone lacks the released commit %s: get the history with `git fetch --unshallow`"
              .formatted(commit),
          e);
    }
    Child.run(PATIENCE, List.of("tar", "-xf", archive, "-C", root.toString()));
    Files.delete(Path.of(archive));
  }

  /// The commit has passed its tests and Error Prone, which takes most of the compiler's time.
  /// `-Dquick` skips both. The poms of 0.2 and 0.3 lack that profile, so Error Prone is cut out.
  private void build() throws IOException, TestbedFailed {
    Path pom = root.resolve("pom.xml");
    Files.writeString(pom, Files.readString(pom).replaceAll("<arg>-Xplugin:ErrorProne.*", ""));
    List<String> maven = environment("MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    maven.addAll(List.of("mvn", "-B", "-q", "-f", pom.toString(), "package", "-pl", "cli", "-am"));
    maven.addAll(List.of("-Dquick", "-Dmaven.test.skip=true"));
    Child.run(BUILD_PATIENCE, maven);
  }

  /// Runs a command of the release on the data directory `.dcore` in a work directory.
  void run(Path workDirectory, String... arguments) throws TestbedFailed {
    List<String> command = environment("DCORE_NO_BUILD=1");
    command.add(root.resolve("dcore").toString());
    command.addAll(List.of(arguments));
    command.addAll(List.of("--data-dir", workDirectory.resolve(".dcore").toString()));
    Child.run(PATIENCE, command);
  }

  private static List<String> environment(String variable) {
    return new ArrayList<>(
        List.of("env", "JAVA_HOME=" + System.getProperty("java.home"), variable));
  }
}
