package dev.dcore.checks.builds;

import static dev.dcore.checks.builds.Projects.find;
import static dev.dcore.checks.builds.Projects.forTests;
import static dev.dcore.checks.builds.Projects.library;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.testbed.maven.ManualSection;
import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows the manual with `-Ddcore.simulate` in builds that have JUnit 4 or TestNG, but no
/// Jupiter.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
class OtherEnginesIT {
  private static final String PAGE = "test-your-service";
  private static final String JUNIT = "junit:junit:4.13.2";
  private static final String TESTNG = "org.testng:testng:7.11.0";

  private OutsideProject project;

  @BeforeEach
  void createProject(@TempDir Path scratch) throws IOException {
    project = OutsideProject.in(scratch);
  }

  private void writeRace(String name, String framework) throws IOException {
    project.write(
        "src/test/java/" + name + ".java",
        """
        public class %s {
          int visits;

          @%s.Test public void races() throws Exception {
            Thread guest = new Thread(() -> visits++);
            guest.start();
            visits++;
            guest.join();
          }
        }
        """
            .formatted(name, framework));
  }

  private void writePom(String surefire, String dependencies) throws IOException {
    project.write(
        "pom.xml",
        ManualSection.of(PAGE, "Maven")
            .block("xml")
            .replaceFirst(
                "(?s)<dependency>\\s*<groupId>org.junit.jupiter.*?</dependency>",
                forTests(dependencies))
            .replace("3.6.1", surefire)
            .replace(">25<", ">11<")
            .replace("<argLine>", "<argLine>-XX:TieredStopAtLevel=1 "));
  }

  @Test
  void surefireAndFailsafeNeedNoEdit() throws Exception {
    writePom("3.6.1", library(JUNIT) + library(TESTNG));
    writeRace("FourTest", "org.junit");
    writeRace("NgIT", "org.testng.annotations");

    String said = project.shell("mvn -B verify -Ddcore.simulate -Dmaven.test.failure.ignore", 0);

    var _ = find("race on FourTest.visits", said);
    var _ = find("race on NgIT", project.shell(find("(?<=again: )mvn .*NgIT#.*", said), 1));
  }

  @Test
  void surefire2FailsAndSaysWhy() throws Exception {
    writePom("2.22.2", library(JUNIT) + library("org.junit.vintage:junit-vintage-engine:5.10.5"));
    writeRace("FourTest", "org.junit");

    var _ = find("needs .* Surefire 3", project.shell("mvn -B test -Ddcore.simulate", 1));
  }

  @Test
  void testNgWithoutThePlatformFailsAndSaysWhy() throws Exception {
    writePom("3.2.5", library(TESTNG));
    writeRace("NgTest", "org.testng.annotations");

    var _ = find("use Surefire 3.6", project.shell("mvn -B test -Ddcore.simulate", 1));
  }

  @Test
  void anOlderJdkCompilesButDoesNotSimulate() throws Exception {
    Path older = Path.of("/usr/lib/jvm/default-java");
    Path newer = Path.of(System.getProperty("java.home"));
    assumeTrue(
        Files.exists(older) && !older.toRealPath().equals(newer), "the system has no other JDK");
    writePom("3.6.1", library(JUNIT));
    writeRace("FirstTest", "org.junit");
    writeRace("SecondTest", "org.junit");
    String jdks = "export JAVA_HOME=%s JDK25=%s MAVEN_OPTS=; ".formatted(older, newer);
    String recipe = ManualSection.of(PAGE, "An older JDK").block("shell").strip();

    var _ = find("needs JDK 25", project.shell(jdks + "mvn -B test -Ddcore.simulate", 1));
    String said = project.shell(jdks + recipe, 1);

    var _ = find("dcore: 2 data races", said);
    assertEquals(1, Pattern.compile("dcore: \\d tests?:").matcher(said).results().count(), said);
  }

  @Test
  @Needs("gradle")
  void gradleNeedsTheEngines() throws Exception {
    project.write("settings.gradle", "rootProject.name = 'shop'");
    project.write(
        "build.gradle",
        ManualSection.of(PAGE, "Gradle")
                .block("groovy")
                .replaceFirst("org.junit.jupiter:[^\"]*", JUNIT + "\", \"" + TESTNG)
            + ManualSection.of(PAGE, "JUnit 4 and TestNG").block("groovy")
            + ManualSection.of(PAGE, "An older JDK").block("groovy"));
    writeRace("FourTest", "org.junit");
    writeRace("NgTest", "org.testng.annotations");

    String said = project.shell("gradle test -Ddcore.simulate", 1);

    var _ = find("2 tests completed, 2 failed", said);
    var _ = find("race on NgTest", project.shell(find("(?<=again: )gradle .*NgTest.*", said), 1));
  }

  @Test
  @Needs("gradle")
  void gradleSaysWhyItCannotSimulate() throws Exception {
    project.write("settings.gradle", "rootProject.name = 'shop'");
    project.write(
        "build.gradle",
        ManualSection.of(PAGE, "Gradle")
            .block("groovy")
            .replaceFirst("(?<=junit-jupiter:)[^\"]*", "5.9.0"));
    writeRace("OldTest", "org.junit.jupiter.api");

    var _ = find("needs JUnit 5.10", project.shell("gradle test -Ddcore.simulate", 1));
  }
}
