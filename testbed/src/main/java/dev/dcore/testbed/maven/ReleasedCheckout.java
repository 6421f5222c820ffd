package dev.dcore.testbed.maven;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A checkout of an earlier release of this project, extracted from the git history and built.
/// Tests and benchmarks share the build, which is kept in `checks/target/releases`.
public record ReleasedCheckout(Path root) {
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(10);

  /// Returns a checkout of the commit, extracting it and building its `cli` module on first use.
  /// Waits if another process is doing that.
  ///
  /// @param clone the root of this project's git clone
  public static synchronized ReleasedCheckout of(Path clone, String commit)
      throws IOException, TestbedFailed {
    var release = new ReleasedCheckout(clone.resolve("checks/target/releases").resolve(commit));
    Path done = release.root.resolve("built");
    Path lock = Path.of(Files.createDirectories(release.root) + ".lock");
    try (FileChannel channel = FileChannel.open(lock, CREATE, WRITE);
        FileLock _ = channel.lock()) {
      if (Files.notExists(done)) {
        release.extract(clone, commit);
        release.build("cli");
        Files.createFile(done);
      }
    }
    return release;
  }

  private void extract(Path clone, String commit) throws IOException, TestbedFailed {
    String archive = root + ".tar";
    try {
      Child.run(
          STEP_TIMEOUT,
          List.of("git", "-C", clone.toString(), "archive", "--output", archive, commit));
    } catch (TestbedFailed e) {
      throw new TestbedFailed(
          "this clone lacks the released commit %s: get the history with `git fetch --unshallow`"
              .formatted(commit),
          e);
    }
    Child.run(STEP_TIMEOUT, List.of("tar", "-xf", archive, "-C", root.toString()));
    Files.delete(Path.of(archive));
    // Remove Error Prone from the pom, because releases 0.2 and 0.3 have no profile that skips it.
    Path pom = root.resolve("pom.xml");
    Files.writeString(pom, Files.readString(pom).replaceAll("<arg>-Xplugin:ErrorProne.*", ""));
  }

  /// Packages a module and its dependencies. Tests and Error Prone are skipped, because they are
  /// slow and a released commit has already passed them.
  public void build(String module) throws TestbedFailed {
    List<String> maven =
        new ArrayList<>(List.of("env", "JAVA_HOME=" + System.getProperty("java.home")));
    maven.add("MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    maven.addAll(List.of("mvn", "-B", "-q", "-f", root.resolve("pom.xml").toString(), "package"));
    maven.addAll(List.of("-pl", module, "-am", "-Dquick", "-Dmaven.test.skip=true"));
    Child.run(STEP_TIMEOUT, maven);
  }
}
