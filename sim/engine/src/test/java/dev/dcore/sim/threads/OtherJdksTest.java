package dev.dcore.sim.threads;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Programs;
import dev.dcore.sim.threads.patching.TestedJdks;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the engine's contracts on other builds of the JDK. The project's own tests run on the
/// newest tested build, and `soak` adds the older ones. `-Ddcore.jdk=HOME` tries any other.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
final class OtherJdksTest {
  private static final String HOME = System.getProperty("dcore.jdk");

  private static final List<String> CONTRACTS =
      List.of(
          "threads.patching.FacilityTest",
          "threads.NativeThreadTest",
          "processes.ContractsTest",
          "processes.PoolsTest",
          "program.BlockingJavaTest",
          "program.DeadlocksTest",
          "processes.EscapesTest",
          "processes.IsolationTest",
          "processes.MonitorsTest",
          "processes.OwnLoadersTest",
          "processes.PreemptionTest",
          "processes.ProcessesTest",
          "processes.ReusedClassesTest");

  static List<String> builds() {
    return HOME != null
        ? List.of(HOME)
        : TestedJdks.BUILDS.subList(0, TestedJdks.BUILDS.size() - 1);
  }

  @ParameterizedTest
  @MethodSource("builds")
  void contractsHold(String build, @TempDir Path directory) throws Exception {
    assertPass(CONTRACTS, build, directory);
  }

  static void assertPass(List<String> tests, String build, Path directory) throws Exception {
    Path java = HOME != null ? Path.of(HOME, "bin", "java") : Programs.path("java-" + build);

    String said = new NewJvm(java).test(directory, tests);

    assertTrue(said.contains(NewJvm.PASSED), said);
  }
}
