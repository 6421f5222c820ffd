package dev.dcore.vertx;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.testbed.maven.ManualSection;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.process.Child;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Builds and runs the manual's example under Vert.x's BOM, which overrides our versions of Netty
/// and Jackson. For another release, pass `-Ddcore.vertx.versions=VERTX,NETTY,JACKSON`.
///
/// [ClusterManagerTest] is the short form.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
class OutsideProjectIT {
  /// The Vert.x version, followed by the Netty and Jackson versions in its BOM.
  private static final String VERSIONS = "5.2.3,4.2.20.Final,2.21.8";

  private static final String POM =
      """
      <project xmlns="http://maven.apache.org/POM/4.0.0">
        <modelVersion>4.0.0</modelVersion>
        <groupId>org.example</groupId>
        <artifactId>greeter</artifactId>
        <version>1</version>
        <properties>
          <maven.compiler.release>25</maven.compiler.release>
          <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        </properties>
        DEPENDENCIES
      </project>
      """;

  /// A second program that exercises Jackson, which the example never loads because it encodes no
  /// records.
  private static final String ROUND_TRIP =
      """
      import dev.dcore.node.Codec;

      record Mail(String to, double weight) {}

      void main() throws Exception {
        byte[] json = Codec.JSON_RECORDS.encode(new Mail("ann", 1.5));
        System.out.println(Codec.JSON_RECORDS.decode(json, Mail.class));
      }
      """;

  @Test
  void theExampleRunsWithTheLibrariesOfVertx(@TempDir Path scratch) throws Exception {
    List<String> versions =
        List.of(System.getProperty("dcore.vertx.versions", VERSIONS).split(",", -1));
    ManualSection manual = ManualSection.of("vertx", "Set up");
    String program = manual.block("Java");
    OutsideProject project = OutsideProject.in(scratch);
    String dependencies = manual.block("xml").replace(VERSIONS.split(",", -1)[0], versions.get(0));
    project.write("pom.xml", POM.replace("DEPENDENCIES", dependencies));
    project.write("src/main/java/Main.java", program);
    project.write("src/main/java/RoundTrip.java", ROUND_TRIP);
    project.maven(
        "org.apache.maven.plugins:maven-compiler-plugin:3.16.0:compile",
        "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies");

    List<String> printed = run(project.directory(), "Main");

    assertEquals(found("println.*; // (.*)", program), printed);
    assertEquals(List.of("Mail[to=ann, weight=1.5]"), run(project.directory(), "RoundTrip"));
    String loaded =
        Files.readString(project.directory().resolve("Main.log"))
            + Files.readString(project.directory().resolve("RoundTrip.log"));
    assertEquals(Set.of(versions.get(0)), versionsOf("vertx", loaded));
    assertEquals(Set.of(versions.get(1)), versionsOf("netty", loaded));
    assertEquals(Set.of(versions.get(2)), versionsOf("jackson", loaded));
  }

  private static List<String> run(Path directory, String main) throws Exception {
    Path out = directory.resolve("out.log");
    Path errors = directory.resolve("errors.log");
    Process process =
        new ProcessBuilder(
                Child.ofJdk("java"),
                "-XX:TieredStopAtLevel=1",
                "-Xlog:class+load:file=" + main + ".log",
                "-cp",
                "target/classes:target/dependency/*",
                main)
            .directory(directory.toFile())
            .redirectOutput(out.toFile())
            .redirectError(errors.toFile())
            .start();
    try {
      boolean ended = process.waitFor(PATIENCE);
      assertTrue(ended && process.exitValue() == 0, Files.readString(errors));
      return Files.readAllLines(out);
    } finally {
      process.destroyForcibly();
    }
  }

  /// Returns the versions of the jars that a library's classes were loaded from.
  private static Set<String> versionsOf(String library, String loaded) {
    return found("/" + library + "-[a-z0-9-]+?-(\\d+\\.[\\w.]+?)(-linux.*)?\\.jar", loaded).stream()
        .collect(Collectors.toSet());
  }

  private static List<String> found(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(each -> each.group(1)).toList();
  }
}
