package dev.dcore.checks.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Builds one small service with each framework, and starts it from the framework's own package:
/// Quarkus's fast-jar and Dropwizard's shaded jar.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PackagedFrameworksIT {
  private static final String JVM_FLAGS = "-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=1g";

  @TempDir private Path scratch;

  @ParameterizedTest
  @CsvSource({
    "quarkus.xml, Seats.java, target/quarkus-app/quarkus-run.jar",
    "dropwizard.xml, Seats.java Theatre.java, target/seats-1.jar"
  })
  void theServiceSurvivesFaultsRepeatablyAndItsRaceIsFound(String pom, String sources, String jar)
      throws Exception {
    OutsideProject project = OutsideProject.in(scratch);
    var _ = project.write("pom.xml", resource(pom));
    for (String source : sources.split(" ", -1)) {
      var _ = project.write("src/main/java/seats/" + source, resource(source));
    }
    var _ = project.maven("package");

    Dcore.Ended atomic = simulate(project, jar, "atomic", "--verify");
    assertEquals(0, atomic.exitCode(), atomic::toString);
    assertTrue(atomic.out().contains("  verified: "), atomic::toString);
    assertTrue(
        atomic.out().matches("(?s).*  faults: [^\n]*(crash|power-loss).*"), atomic::toString);
    assertFalse(atomic.err().contains("dcore: warning"), atomic::toString);

    Dcore.Ended racy = simulate(project, jar, "racy", "--faults=none");
    assertEquals(1, racy.exitCode(), racy::toString);
    assertTrue(racy.out().contains(" is sold twice"), racy::toString);
  }

  private static String resource(String name) throws IOException {
    return Files.readString(
        OutsideProject.checkout().resolve("checks/src/test/resources/packaged", name));
  }

  private static Dcore.Ended simulate(
      OutsideProject project, String jar, String route, String option) throws Exception {
    var _ =
        project.write(
            "Buyers.java", resource("Buyers.java").replace("JAR", jar).replace("ROUTE", route));
    Dcore dcore = new Dcore(project.directory(), Map.of("DCORE_JVM_FLAGS", JVM_FLAGS));
    Dcore.Running running =
        dcore.start("sim", "run", "Buyers.java", "--runs=4", "--timeout=10m", option);
    try {
      var _ = running.process().waitFor(); // Longer than `await` does.
      return running.await();
    } finally {
      running.process().destroyForcibly();
    }
  }
}
