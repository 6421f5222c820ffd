package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `dcore sim run` with JUnit tests.
@Tag("slow")
final class SimJUnitTest {
  // Each list has a class of each jar for `--class-path`.
  private static final List<String> API = List.of("org.junit.jupiter.api.Test");
  private static final List<String> JUNIT =
      List.of(
          API.getFirst(),
          "org.junit.jupiter.engine.JupiterTestEngine",
          "org.junit.platform.launcher.Launcher");

  @TempDir private Path directory;

  @Test
  void aSeedsMethodGetsItsLifecycleOrAWarning() throws Exception {
    String test =
        """
        long seen;
        @Seeds(3) void sells(long seed) { seen = seed; }
        @org.junit.jupiter.api.AfterEach void audit() { assert seen != 2 : "audit fails"; }
        """;

    assertSays(1, "1 of 20 runs fail.*audit fails.*--seed 2", run(test, "", JUNIT));
    assertSays(0, "@AfterEach and extensions are skipped", run(test, "", API));
  }

  @Test
  void theClockTicksInASimulatedTestButNotInASeedsMethod() throws Exception {
    String test =
        """
        @SimulatedTest void ticks() { exact(0); }
        @Seeds(3) void exact(long seed) { assert new java.util.Date().equals(new java.util.Date()); }
        """;

    assertSays(1, "runs fail.*until the clock ticks", run(test, "#ticks", JUNIT));
    assertSays(0, "all 20 runs pass", run(test, "#exact", JUNIT));
  }

  @Test
  void aRaceFailsASimulatedTestButOnlyWarnsInASeedsMethod() throws Exception {
    String test =
        """
        int sold;
        @org.junit.jupiter.api.BeforeEach void sell() throws Exception {
          Thread other = Thread.ofPlatform().start(() -> sold++);
          sold++;
          other.join();
        }
        @SimulatedTest void fails() {}
        @Seeds(3) void warns(long seed) {}
        """;

    assertSays(1, "runs fail.*race.*Shop.sold", run(test, "#fails", JUNIT));
    assertSays(0, "warning: .*race.*Shop.sold", run(test, "#warns", JUNIT));
  }

  @Test
  void oneOfSeveralTestsIsChosenByName() throws Exception {
    String test =
        """
        @SimulatedTest void opens() {}
        @SimulatedTest void opens(org.junit.jupiter.api.TestInfo overload) {}
        @SimulatedTest @org.junit.jupiter.api.RepeatedTest(2)
        void sells(org.junit.jupiter.api.RepetitionInfo it) { assert it.getCurrentRepetition() == 1; }
        """;

    assertSays(
        2,
        "#NAME: Shop.opens.., Shop.opens.*TestInfo., Shop.sells.1., Shop.sells.2.",
        run(test, "", JUNIT));
    assertSays(1, "20 of 20 runs fail.*again: .*Shop.java#sells", run(test, "#sells[2]", JUNIT));
    assertSays(1, "needs both .* junit-platform-launcher", run(test, "#opens", API));
  }

  @Test
  void aSeedHasTheSameRunWithAndWithoutJUnit() throws Exception {
    String test =
        """
        volatile int sold;
        @SimulatedTest void sells() throws Exception {
          Thread other = Thread.ofPlatform().start(() -> sold++);
          sold++;
          other.join();
          assert false : "sold " + sold + " " + System.nanoTime() + " " + Math.random()
              + " " + new Object().hashCode() + " " + other.threadId();
        }
        """;

    List<String> plain = sales(run(test, "", List.of()));

    assertEquals(plain, sales(run(test, "", JUNIT)));
  }

  private static List<String> sales(Ended ended) {
    assertSays(1, "sold \\d", ended);
    return ended.out().lines().filter(line -> line.contains("sold ")).toList();
  }

  private static void assertSays(int exitCode, String pattern, Ended ended) {
    String said = ended.out() + ended.err();
    assertEquals(exitCode, ended.exitCode(), said);
    assertTrue(said.matches("(?s).*" + pattern + ".*"), said);
  }

  private Ended run(String members, String selection, List<String> libraries) throws Exception {
    Path file = directory.resolve("Shop.java");
    Files.writeString(file, "import dev.dcore.sim.junit.*; class Shop {" + members + "}");
    List<String> path = new ArrayList<>(List.of(directory.toString()));
    for (String type : libraries) {
      var jar = Class.forName(type).getProtectionDomain().getCodeSource().getLocation();
      path.add(Path.of(jar.toURI()).toString());
    }
    return sim(
        "run",
        file + selection,
        "--runs=20",
        "--class-path",
        String.join(File.pathSeparator, path));
  }
}
