package dev.dcore.sim.campaign.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `ServiceBuildsIT` pastes such commands into real builds.
class ReplayCommandTest {
  private static final String LENIENT = " -Dsurefire.failIfNoSpecifiedTests=false";

  private final Properties system = new Properties();

  @TempDir private Path root;

  @Test
  void outsideABuildTheFilesAndTheNameDecide() throws IOException {
    assertEquals("mvn test -Dtest=ATest#m", in("", "a.ATest"));
    assertEquals("mvn verify -Dit.test=AIT#m -Dtest=none" + LENIENT, in("", "a.AIT"));
    assertEquals("./dcore test -Dit.test=AIT#m", in("", "dev.dcore.AIT"));
    assertEquals("gradle :test --tests a.AIT.m", in("", "a.AIT", "build.gradle"));
  }

  @Test
  void mavensForkTellsItsPlugin() throws IOException {
    Path settings = Files.createDirectory(root.resolve("my target")).resolve("surefire-1tmp");
    system.setProperty(
        "sun.java.command",
        "/a b/surefirebooter-3.jar "
            + settings.getParent()
            + " jvmRun1 surefire-1tmp surefire_2tmp");

    Files.writeString(settings, "reportsDirectory=/a/failsafe-reports");
    assertEquals("mvn verify -Dit.test=ATest#m -Dtest=none" + LENIENT, in("", "ATest"));
    Files.writeString(settings, "reportsDirectory=/a/surefire-reports");
    assertEquals("mvn test -Dtest=AIT#m", in("", "AIT"));
  }

  @Test
  void mavensOtherModulesMayLackTheTest() throws IOException {
    assertEquals(
        "./mvnw test '-Dtest=ATest$Inner#m'" + LENIENT,
        in("orders", "a.ATest$Inner", "pom.xml", "mvnw"));
  }

  @Test
  void gradleGetsItsProjectAndTask() throws IOException {
    system.setProperty("org.gradle.test.worker", "1");
    system.setProperty("org.gradle.internal.worker.tmpdir", "/tmp/a/build/tmp/simTest/work");

    assertEquals(
        "./gradlew -p orders simTest --tests 'a.ATest$Inner.m'",
        in("orders", "a.ATest$Inner", "settings.gradle.kts", "gradlew"));
  }

  @Test
  void gradlesWorkingDirectoryIsNotItsProject() throws IOException {
    Files.createDirectories(root.resolve("orders/src"));
    Files.createDirectories(root.resolve("orders/build/classes"));
    system.setProperty("org.gradle.test.worker", "1");
    system.setProperty(
        "org.gradle.internal.worker.tmpdir", root.resolve("orders/build/tmp/test/work").toString());

    assertEquals("gradle -p orders test --tests ATest.m", in("run", "ATest", "settings.gradle"));
  }

  @Test
  void aProjectInsideAnotherUsesItsOwnWrapper() throws IOException {
    Files.createDirectory(root.resolve("shop"));

    assertEquals(
        "./mvnw test -Dtest=ATest#m", in("shop", "ATest", "pom.xml", "shop/pom.xml", "shop/mvnw"));
  }

  @Test
  void theRaceDetectorsPropertiesAreRepeated() throws IOException {
    assertEquals(List.of(), ReplayCommand.environment(system));
    system.setProperty("dcore.races", "fail");
    system.setProperty("dcore.races.accept", "A$B.c, D.e");
    String options = " -Ddcore.races=fail '-Ddcore.races.accept=A$B.c,D.e'";

    assertEquals("mvn test -Dtest=ATest#m" + options, in("", "ATest"));
    assertEquals("gradle :test --tests ATest.m" + options, in("", "ATest", "build.gradle"));
    assertEquals(
        List.of(
            "DCORE_JVM_FLAGS=\"$DCORE_JVM_FLAGS -Ddcore.races=fail"
                + " -Ddcore.races.accept=A\\$B.c,D.e\""),
        ReplayCommand.environment(system));
  }

  private String in(String module, String type, String... filesOfRoot) throws IOException {
    for (String name : filesOfRoot) {
      Files.createFile(root.resolve(name));
    }
    system.setProperty("user.dir", root.resolve(module).toString());
    return new ReplayCommand(system).of(type, "m");
  }
}
