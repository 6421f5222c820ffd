package dev.dcore.checks.manual;

import static dev.dcore.checks.manual.ManualPage.ROOT;
import static dev.dcore.kernel.testing.Patience.BUILD_PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Checks that agents and commands run without a JDK. `OutsideIT` is the quick counterpart of the
/// soak-only tests here.
@Tag("real-time")
class JreIT {
  /// A JRE has neither `jdk.compiler` nor `jdk.attach`.
  private static final String JRE =
      "java.se,jdk.charsets,jdk.crypto.cryptoki,jdk.httpserver,jdk.localedata,jdk.management.agent,"
          + "jdk.management.jfr,jdk.naming.dns,jdk.net,jdk.security.auth,jdk.unsupported,jdk.zipfs";

  @TempDir private Path directory;

  @Test
  void aCommandThatCompilesAsksForAJdk() throws Exception {
    String jars = ROOT.resolve("cli/target/lib") + File.separator + "*";
    String java = Child.ofJdk("java");

    assertAsksForAJdk(
        List.of(
            java,
            "-XX:TieredStopAtLevel=1",
            "--limit-modules=" + JRE,
            "-cp",
            jars,
            "dev.dcore.cli.Main"));
  }

  @Test
  @Tag("soak")
  @Tag("soak-only")
  @EnabledOnOs(OS.LINUX)
  void theArchiveRunsOnAJre() throws Exception {
    Path jre = directory.resolve("jre");
    run(List.of(Child.ofJdk("jlink")), "--add-modules", JRE, "--output", jre.toString());
    List<String> dcore = unpack(Archive.file(), "JAVA_HOME=" + jre);

    assertRunsAClusterAndTheSimulator(dcore, jre);
    assertAsksForAJdk(dcore);
  }

  @Test
  @Tag("soak")
  @Tag("soak-only")
  @EnabledOnOs(OS.LINUX)
  void theArchiveWithARuntimeNeedsNoOtherJava() throws Exception {
    List<String> dcore = unpack(Archive.withRuntime(), "JAVA_HOME=");

    assertRunsAClusterAndTheSimulator(dcore, directory.resolve("runtime"));
    String said = run(dcore, "sim", "run", program().toString(), "--runs", "1");
    assertTrue(said.contains("seed 1: pass"), said);
  }

  private void assertRunsAClusterAndTheSimulator(List<String> dcore, Path javaHome)
      throws Exception {
    try {
      run(dcore, "up", "--nodes", "2", "--detach");
      run(dcore, "kv", "put", "greeting", "hello");
      assertEquals("hello", run(dcore, "kv", "get", "greeting").strip());
      String findings = Child.run(BUILD_PATIENCE, with(dcore, "doctor"), 1, "").out();
      assertTrue(findings.contains(" in " + javaHome.toRealPath()), findings);
      run(dcore, "backup", "all.dcb");
      run(dcore, "dump", "dump.zip");
    } finally {
      run(dcore, "down");
    }
    run(dcore, "sim", "raft");
    run(dcore, "sim", "cluster");
  }

  private void assertAsksForAJdk(List<String> dcore) throws Exception {
    String source = program().toString();

    String said =
        assertThrows(TestbedFailed.class, () -> run(dcore, "sim", "run", source)).getMessage();

    assertTrue(said.matches(".* failed: compiling Java sources needs a JDK, .*JAVA_HOME.*"), said);
  }

  private Path program() throws Exception {
    return Files.writeString(
        directory.resolve("Nap.java"), "void main() throws Exception { Thread.sleep(1000); }");
  }

  /// @return the command that runs the archive's launcher in a minimal environment, with the
  ///   system's programs on the path and the given variable set
  private List<String> unpack(Path archive, String variable) throws TestbedFailed {
    String home = directory.toString();
    run(List.of("tar", "-C", home), "--strip-components=1", "-xzf", archive.toString());
    return List.of(
        "env", "-i", "-C", home, "PATH=/usr/bin:/bin", "DCORE_NO_BUILD=1", variable, "bin/dcore");
  }

  private static String run(List<String> command, String... arguments) throws TestbedFailed {
    return Child.run(BUILD_PATIENCE, with(command, arguments)).out();
  }

  private static List<String> with(List<String> command, String... arguments) {
    List<String> all = new ArrayList<>(command);
    all.addAll(List.of(arguments));
    return all;
  }
}
