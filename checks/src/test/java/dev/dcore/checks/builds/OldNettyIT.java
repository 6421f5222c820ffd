package dev.dcore.checks.builds;

import static dev.dcore.checks.builds.Projects.BOOT_PARENT;
import static dev.dcore.checks.builds.Projects.S3;
import static dev.dcore.checks.builds.Projects.WEBFLUX;
import static dev.dcore.checks.builds.Projects.forTests;
import static dev.dcore.checks.builds.Projects.library;
import static dev.dcore.checks.builds.Projects.ours;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.testbed.maven.ManualSection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A member in a project whose other dependencies bring Netty 4.1.
@Tag("real-time")
@Tag("soak")
class OldNettyIT {
  private static final String SENTENCE =
      "a member needs Netty 4.2, but the class path has 4.1.\\S+: import .*netty-bom";

  private static Projects projects;

  @BeforeAll
  static void resolve(@TempDir Path scratch) throws Exception {
    String bom = ManualSection.of("embedding", "Beside Netty 4.1").block("xml");
    String property =
        bom.replaceFirst(
            "(?s).*<version>(.*)</version>.*",
            "<properties><netty.version>$1</netty.version></properties>");
    String node = ours("node");
    projects = new Projects(scratch);
    projects.add("s3", S3 + node);
    projects.add("s3-bom", bom, S3 + node);
    projects.add("s3-client", ours("client") + S3);
    projects.add("s3-alone", S3);
    projects.add("mixed", node + S3 + library("org.slf4j:slf4j-simple:2.0.17"));
    projects.add("boot", BOOT_PARENT, WEBFLUX + node + forTests(ours("sim-core")));
    projects.add("boot-bom", BOOT_PARENT + bom, WEBFLUX + node);
    projects.add("boot-property", BOOT_PARENT + property, WEBFLUX + node);
    projects.resolve("test");
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3", "boot"})
  void theStartFailsWithTheRemedy(String name) throws Exception {
    assertFinds("refused: " + SENTENCE, projects.run(name, "Member"));
  }

  @Test
  void withTheRemedyTheMemberAndS3Work() throws Exception {
    assertBothWork("s3-bom", "Bucket");
  }

  @Test
  @Tag("soak-only")
  void withTheRemedyTheMemberAndWebFluxWork() throws Exception {
    assertBothWork("boot-bom", "Web");
  }

  private static void assertBothWork(String name, String program) throws Exception {
    String said = projects.run(name, program);

    assertFinds("(?s)read hello.*the library answers", said);
    assertFalse(said.contains("needs Netty"), said);
  }

  @Test
  void springBootsPropertyHasTheEffectOfTheBom() throws IOException {
    assertEquals(netty("boot-bom"), netty("boot-property"));
  }

  @Test
  void aMixtureThatWorksGetsOnlyAWarning() throws Exception {
    assertFinds("(?s)WARN.*" + SENTENCE + ".*read hello", projects.run("mixed", "Member"));
  }

  @Test
  @Tag("soak-only")
  void aSimulatedClusterNeedsNoRemedy() throws Exception {
    assertFinds("read hello", projects.run("boot", "Cluster"));
  }

  @Test
  void aClientLeavesNettyAlone() throws IOException {
    assertEquals(netty("s3-alone"), netty("s3-client"));
  }

  private static List<Path> netty(String name) throws IOException {
    List<Path> jars =
        projects.jars(name, "test").stream()
            .filter(jar -> jar.getFileName().toString().startsWith("netty-"))
            .toList();
    assertFalse(jars.isEmpty(), name);
    return jars;
  }

  private static void assertFinds(String regex, String text) {
    assertTrue(Pattern.compile(regex).matcher(text).find(), text);
  }
}
