package dev.dcore.checks.released;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.kernel.testing.Programs;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.maven.ReleasedCheckout;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A released commit, built from the git history and cached in `target/releases`.
///
/// @param root the root directory of its checkout
public record Release(Path root) {
  /// The release whose manual must still work, and whose agents can be replaced one at a time.
  private static final String LATEST = "0.7";

  private static final String OLDEST = "0.4";

  /// The commit of each release that a test runs.
  private static final Map<String, String> COMMITS =
      Map.of("0.4", "c7e1ce69", "0.5", "85863692", "0.6", "6228418b", "0.7", "6a329db35");

  /// Builds the releases that the tests of `check` run, so that they need not wait for that.
  ///
  /// @param arguments the root of the clone
  public static void main(String[] arguments) throws IOException, TestbedFailed {
    for (String version : List.of(LATEST, OLDEST)) {
      var _ = ReleasedCheckout.of(Path.of(arguments[0]), COMMITS.get(version));
    }
  }

  public static Release latest() throws IOException, TestbedFailed {
    return of(LATEST);
  }

  public static Release of(String version) throws IOException, TestbedFailed {
    return built(Objects.requireNonNull(COMMITS.get(version), version));
  }

  static Release built(String commit) throws IOException, TestbedFailed {
    Programs.assume("git");
    return new Release(ReleasedCheckout.of(OutsideProject.checkout(), commit).root());
  }

  /// Returns the directory with the release's jars and their dependencies.
  public Path lib() {
    return root.resolve("cli/target/lib");
  }

  /// Runs a command of the release on the data directory `.dcore` in a work directory.
  void run(Path workDirectory, String... arguments) throws TestbedFailed {
    List<String> command = command(arguments);
    command.addAll(List.of("--data-dir", workDirectory.resolve(".dcore").toString()));
    Child.run(PATIENCE, command);
  }

  List<String> command(String... arguments) {
    List<String> command = new ArrayList<>(List.of("env", "DCORE_NO_BUILD=1"));
    command.add("JAVA_HOME=" + System.getProperty("java.home"));
    command.add(root.resolve("dcore").toString());
    command.addAll(List.of(arguments));
    return command;
  }
}
