package dev.dcore.checks.manual;

import static dev.dcore.kernel.testing.Patience.BUILD_PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.Dcore;
import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// What a user gets from `git clone`: the sources of the working tree, without a build. Its
/// `./dcore` builds, and installs into a Maven repository of its own.
///
/// @param scratch has the sources, the repository and the output of commands
record Clone(Path scratch) {
  /// Leaves out the files that git tracks and that are deleted.
  private static final String COPY =
      "git -C \"$0\" ls-files -z --cached --others --exclude-standard"
          + " | tar -C \"$0\" -c --null --ignore-failed-read -T - | tar -x";

  /// @param scratch an empty directory
  static Clone in(Path scratch) throws IOException, InterruptedException {
    Clone clone = new Clone(scratch);
    Files.createDirectory(clone.root());
    OutsideProject.linkUsersRepository(clone.repository());
    var _ = clone.run(COPY);
    return clone;
  }

  Path root() {
    return scratch.resolve("checkout");
  }

  Path repository() {
    return scratch.resolve("repository");
  }

  /// Any program in the root, without the variables that make `./dcore` cheaper in other tests.
  ProcessBuilder process(List<String> command) throws IOException {
    ProcessBuilder builder = new Dcore(root()).process(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("DCORE_"));
    builder.environment().put("MAVEN_OPTS", "-Dmaven.repo.local=" + repository());
    return builder;
  }

  /// Runs a line of bash in the root, which must succeed. `$0` is the root of the original.
  ///
  /// @return its standard output and error
  String run(String line) throws IOException, InterruptedException {
    Path output = Files.createTempFile(scratch, "output", ".txt");
    Process shell =
        process(List.of("bash", "-eo", "pipefail", "-c", line, ManualPage.ROOT.toString()))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    if (!shell.waitFor(BUILD_PATIENCE)) {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly().waitFor();
    }
    String said = Files.readString(output);
    assertEquals(0, shell.exitValue(), line + ": " + said);
    return said;
  }
}
