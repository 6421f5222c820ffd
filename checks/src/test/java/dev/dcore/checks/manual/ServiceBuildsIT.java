package dev.dcore.checks.manual;

import static dev.dcore.checks.builds.Projects.forTests;
import static dev.dcore.checks.builds.Projects.library;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.testbed.maven.ManualSection;
import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows the page "Test your service". A build finds the bug under JaCoCo, and the command that
/// it prints replays the same run without JaCoCo. `CoverageIT` and `ReplayCommandTest` are the
/// short forms.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
class ServiceBuildsIT {
  private static final String PAGE = "test-your-service";
  private static final String CLIENT = "redis.clients:jedis:5.2.0";
  private static final String JACOCO = "org.jacoco:jacoco-maven-plugin:0.8.14:";

  private static final String SHADE =
      """
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.1</version>
        <executions><execution><goals><goal>shade</goal></goals></execution></executions>
        <configuration><transformers>
          <transformer
              implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
            <mainClass>Orders</mainClass>
          </transformer>
        </transformers></configuration>
      </plugin>
      """;

  private static final String GRADLE =
      """
      jar {
        manifest { attributes("Main-Class": "Orders") }
        duplicatesStrategy = "exclude"
        from { configurations.runtimeClasspath.collect { zipTree(it) } }
      }
      if (hasProperty("coverage")) {
        apply plugin: "jacoco"
        test.finalizedBy(jacocoTestReport)
        jacocoTestReport.reports.csv.required = true
      }
      """;

  private OutsideProject project;
  private String service;
  private String test;
  private String server;

  @BeforeEach
  void layTheService(@TempDir Path scratch) throws IOException {
    ManualSection section = ManualSection.of(PAGE, "A test under faults");
    test = section.block("Java");
    server = find("test dependency `(.*?)`", section.text());
    service = Files.readString(Path.of("src/test/resources/service/Orders.java"));
    project = OutsideProject.in(scratch);
    project.write("src/main/java/Orders.java", service);
  }

  @Test
  void mavenFindsTheBugAndPassesTheFix() throws Exception {
    project.write("src/test/java/OrdersIT.java", test);
    project.write(
        "pom.xml",
        ManualSection.of(PAGE, "Maven")
            .block("xml")
            .replace("<plugins>", "<plugins>" + SHADE)
            .replace(
                "<dependencies>", "<dependencies>" + library(CLIENT) + forTests(library(server))));

    assertReplays(project.shell("mvn -B " + JACOCO + "prepare-agent verify", 1), "mvn verify");
    project.maven(JACOCO + "report");
    assertCovered("target/site/jacoco/jacoco.csv");

    project.write("src/main/java/Orders.java", service.replace("UUID.randomUUID()", "order"));
    String said = project.maven("verify");
    assertTrue(said.contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0"), said);
  }

  @Test
  @Needs("gradle")
  void gradleFindsTheBug() throws Exception {
    project.write(
        "src/test/java/OrdersIT.java", test.replaceFirst("\".*With Gradle: (.*)", "\"$1\";"));
    project.write("settings.gradle", "rootProject.name = 'orders'");
    project.write(
        "build.gradle",
        ManualSection.of(PAGE, "Gradle").block("groovy")
            + GRADLE
            + "dependencies { implementation('%s'); testImplementation('%s') }"
                .formatted(CLIENT, server));

    assertReplays(project.shell("gradle test -Pcoverage", 1), "gradle :test");
    assertCovered("build/reports/jacoco/test/jacocoTestReport.csv");
  }

  /// The report shows the shrunk run. It has one command for that, and one for the original run.
  private void assertReplays(String found, String build) throws Exception {
    String seed = "(seed \\d+), at \\S+ s, and before that";
    assertEquals(find(seed, found), find(seed, replay(found, "again: ", build)));
    String excerpt = "(seed \\d+, at \\S+ s), and before that";
    assertEquals(find(excerpt, found), find(excerpt, replay(found, "again, shrunk: ", build)));
  }

  private String replay(String found, String label, String build) throws Exception {
    String command = find("(?s)and before that:.*?" + label + "(" + build + " [^\n]*)", found);
    String replayed = project.shell(command, 1);
    assertTrue(replayed.contains("charges of order"), replayed);
    assertFalse(replayed.contains("of 20 runs") || replayed.contains("dcore: warning"), replayed);
    return replayed;
  }

  /// Only the constructor and the line for a refused payment never run.
  private void assertCovered(String report) throws IOException {
    String csv = Files.readString(project.directory().resolve(report));
    assertEquals("2", find(",Orders,(?:\\d+,){4}(\\d+)", csv), csv);
  }

  private static String find(String regex, String text) {
    Matcher match = Pattern.compile(regex).matcher(text);
    assertTrue(match.find(), () -> "no " + regex + " in: " + text);
    return match.group(1);
  }
}
