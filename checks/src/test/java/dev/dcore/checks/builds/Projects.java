package dev.dcore.checks.builds;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.checks.released.Javac;
import dev.dcore.testbed.maven.ManualSection;
import dev.dcore.testbed.maven.OutsideProject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Small Maven projects whose class paths one run of Maven resolves together.
public final class Projects {
  static final String S3 = library("software.amazon.awssdk:s3:2.59.7");

  static final String BOOT_PARENT =
      library("org.springframework.boot:spring-boot-starter-parent:3.5.16")
          .replace("<dependency>", "<parent><relativePath/>")
          .replace("</dependency>", "</parent>");

  static final String WEBFLUX =
      library("org.springframework.boot:spring-boot-starter-webflux:3.5.16");

  private static final String CLASS_PATH =
      "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath";

  private static final Path PROGRAMS = Path.of("src/test/resources/builds").toAbsolutePath();

  private final OutsideProject root;
  private final StringBuilder modules = new StringBuilder();

  public Projects(Path scratch) throws IOException {
    root = OutsideProject.in(scratch);
  }

  /// @param coordinates `group:artifact:version`
  public static String library(String coordinates) {
    return coordinates.replaceFirst(
        "(.*):(.*):(.*)",
        "<dependency><groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version>"
            + "</dependency>");
  }

  /// Returns a dependency on `dcore-MODULE`, in the version that the manual names.
  public static String ours(String module) throws IOException {
    String client = ManualSection.of("embedding", "Dependency").blocks("xml").getLast();
    return client.replace("dcore-client", "dcore-" + module);
  }

  public static String forTests(String dependencies) {
    return dependencies.replace("</dependency>", "<scope>test</scope></dependency>");
  }

  /// Returns the first match in a build's output, and fails the test if there is none.
  static String find(String regex, String text) {
    Matcher match = Pattern.compile(regex).matcher(text);
    assertTrue(match.find(), () -> "no " + regex + " in: " + text);
    return match.group();
  }

  public void add(String name, String dependencies) throws IOException {
    add(name, "", dependencies);
  }

  /// @param elements further elements of the project, such as its parent
  void add(String name, String elements, String dependencies) throws IOException {
    root.write(
        name + "/pom.xml",
        pom(name, elements + "<dependencies>" + dependencies + "</dependencies>"));
    modules.append("<module>").append(name).append("</module>");
  }

  /// Resolves each project's class path of this scope, which is `runtime` or `test`.
  public void resolve(String scope) throws Exception {
    root.write(
        "pom.xml", pom("all", "<packaging>pom</packaging><modules>" + modules + "</modules>"));
    root.maven(CLASS_PATH, "-Dmdep.outputFile=" + scope, "-DincludeScope=" + scope);
  }

  public String classPath(String name, String scope) throws IOException {
    return Files.readString(root.directory().resolve(name).resolve(scope));
  }

  public List<Path> jars(String name, String scope) throws IOException {
    return Stream.of(classPath(name, scope).split(File.pathSeparator, -1)).map(Path::of).toList();
  }

  /// Compiles and runs a program of the resources in `builds` on a project's test class path, and
  /// returns its output. Its argument is an empty directory.
  String run(String name, String program) throws Exception {
    Path classes = Files.createTempDirectory(root.directory(), "classes");
    String path = classes + File.pathSeparator + classPath(name, "test");
    Javac.compile(
        List.of(PROGRAMS.resolve(program + ".java")),
        classes,
        List.of("-cp", path, "-sourcepath", PROGRAMS.toString()));
    List<String> java = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    java.addAll(List.of("-ea", "-Djdk.attach.allowAttachSelf=true", "-cp", path, program));
    java.add(Files.createTempDirectory(root.directory(), "data").toString());
    return root.java(java);
  }

  private static String pom(String name, String elements) {
    return """
    <project>
      <modelVersion>4.0.0</modelVersion>
      <groupId>com.example</groupId>
      <artifactId>%s</artifactId>
      <version>1</version>
      %s
    </project>
    """
        .formatted(name, elements);
  }
}
