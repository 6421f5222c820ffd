package dev.dcore.testbed.maven;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A Maven project outside the checkout, for testing our libraries as a user would. It has a
/// private Maven repository, which holds our libraries as `./dcore install` would install them. All
/// other artifacts are symbolic links into the user's repository, so nothing is downloaded twice.
public final class OutsideProject {
  /// The build timeout. It allows for a first build that downloads a framework.
  private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(8);

  private static final String JVM_FLAGS =
      "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC --sun-misc-unsafe-memory-access=allow";

  private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");
  private static final Pattern ARTIFACT =
      Pattern.compile("<artifactId>(dcore-(?!parent).+?)</artifactId>");
  private static final Pattern VERSION = Pattern.compile("<version>(.+?)</version>");

  private static final String POM =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>com.example</groupId>
        <artifactId>libraries</artifactId>
        <version>1</version>
        <dependencies>%s</dependencies>
      </project>
      """;

  private static final String DEPENDENCY =
      "<dependency><groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version>"
          + "<classifier>$4</classifier></dependency>";

  private final Path scratch;

  private OutsideProject(Path scratch) {
    this.scratch = scratch;
  }

  /// Creates an empty project that can depend on those of our modules whose jars have already been
  /// built.
  ///
  /// @param scratch an empty directory. The caller must delete it afterwards, without following the
  ///   symbolic links into the user's repository
  public static OutsideProject in(Path scratch) throws IOException {
    return in(scratch, checkout());
  }

  /// As [#in(Path)], with the modules of another checkout.
  public static OutsideProject in(Path scratch, Path checkout) throws IOException {
    OutsideProject project = new OutsideProject(scratch.toAbsolutePath());
    Files.createDirectories(project.directory());
    linkUsersRepository(project.repository());
    project.install(checkout);
    return project;
  }

  /// Fills a Maven repository with links to everything in the user's repository except our
  /// libraries.
  public static void linkUsersRepository(Path repository) throws IOException {
    Path users = usersRepository();
    link(users, repository, "dev");
    link(users.resolve("dev"), repository.resolve("dev"), "dcore");
  }

  /// Returns the root of the checkout that contains the working directory.
  public static Path checkout() {
    for (Path each = Path.of("").toAbsolutePath(); each != null; each = each.getParent()) {
      if (Files.exists(each.resolve("bom/pom.xml"))) {
        return each;
      }
    }
    throw new IllegalStateException("the working directory is not in a checkout");
  }

  /// Returns the directory of the project's `pom.xml`.
  public Path directory() {
    return scratch.resolve("project");
  }

  /// Writes a file of the project, and creates the directories above it.
  public Path write(String name, String text) throws IOException {
    Path file = directory().resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  /// Runs Maven in the project on this JDK, and returns all that it printed.
  ///
  /// @throws TestbedFailed if Maven fails; the message contains its output
  public String maven(String... arguments) throws IOException, InterruptedException, TestbedFailed {
    List<String> command = new ArrayList<>(List.of("mvn", "-B", "-ntp", "-Dstyle.color=never"));
    command.add("-Dmaven.repo.local=" + repository());
    command.addAll(List.of(arguments));
    return run(command, 0);
  }

  /// Runs a Maven or Gradle command line in a shell, with the same setup as [#maven]. Gradle leaves
  /// no daemon behind.
  ///
  /// @throws TestbedFailed if the command's exit code differs from `exitCode`
  public String shell(String line, int exitCode)
      throws IOException, InterruptedException, TestbedFailed {
    return run(
        List.of("sh", "-c", line + " \"$0\"", "-Dmaven.repo.local=" + repository()), exitCode);
  }

  /// Runs this JDK's `java` in the project, as [#maven] runs Maven.
  public String java(List<String> arguments)
      throws IOException, InterruptedException, TestbedFailed {
    return run(Stream.concat(Stream.of(Child.ofJdk("java")), arguments.stream()).toList(), 0);
  }

  private String run(List<String> command, int exitCode)
      throws IOException, InterruptedException, TestbedFailed {
    Path output = scratch.resolve("maven.log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory().toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("MAVEN_OPTS", JVM_FLAGS);
    builder.environment().put("GRADLE_OPTS", "-Dorg.gradle.daemon=false");
    Process process = builder.start();
    try {
      if (!process.waitFor(BUILD_TIMEOUT) || process.exitValue() != exitCode) {
        throw new TestbedFailed(
            String.join(" ", command) + " failed:\n" + Files.readString(output));
      }
      return Files.readString(output);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  /// Copies jars and their dependencies into a directory. This overwrites the project's `pom.xml`.
  ///
  /// @param artifacts the jars' coordinates, each in the form `group:artifact:version`, optionally
  ///   followed by `:classifier`
  public void fetch(List<String> artifacts, Path target)
      throws IOException, InterruptedException, TestbedFailed {
    String dependencies =
        artifacts.stream()
            .map(each -> each.replaceFirst("([^:]+):([^:]+):([^:]+):?(.*)", DEPENDENCY))
            .collect(Collectors.joining());
    var _ = write("pom.xml", POM.replace("%s", dependencies));
    var _ =
        maven(
            "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies",
            "-DoutputDirectory=" + target.toAbsolutePath());
  }

  private Path repository() {
    return scratch.resolve("repository");
  }

  private void install(Path checkout) throws IOException {
    String parent = Files.readString(checkout.resolve("pom.xml"));
    String version = find(VERSION, checkout);
    install(checkout, "dcore-parent", version);
    for (Matcher module = MODULE.matcher(parent); module.find(); ) {
      Path directory = checkout.resolve(module.group(1));
      install(directory, find(ARTIFACT, directory), version);
    }
  }

  private static String find(Pattern element, Path module) throws IOException {
    Path pom = module.resolve("pom.xml");
    Matcher found = element.matcher(Files.readString(pom));
    if (!found.find()) {
      throw new IOException(pom + " has no match for " + element);
    }
    return found.group(1);
  }

  private void install(Path module, String artifact, String version) throws IOException {
    Path folder = repository().resolve("dev/dcore").resolve(artifact).resolve(version);
    Files.createDirectories(folder);
    String name = artifact + "-" + version;
    Path published = module.resolve("target/published.pom");
    Files.copy(
        Files.exists(published) ? published : module.resolve("pom.xml"),
        folder.resolve(name + ".pom"));
    // Also look in target/quick, where release 0.4 puts jars that were built without tests.
    for (String target : List.of("target", "target/quick")) {
      Path jar = module.resolve(target).resolve(artifact + ".jar");
      if (Files.exists(jar)) {
        Files.copy(jar, folder.resolve(name + ".jar"));
        return;
      }
    }
  }

  /// Returns the user's local Maven repository. In a test, Surefire passes its path as a property.
  private static Path usersRepository() {
    String defaultPath = Path.of(System.getProperty("user.home"), ".m2", "repository").toString();
    return Path.of(System.getProperty("localRepository", defaultPath));
  }

  private static void link(Path from, Path to, String except) throws IOException {
    Files.createDirectories(to);
    if (!Files.isDirectory(from)) {
      return;
    }
    try (Stream<Path> entries = Files.list(from)) {
      for (Path entry : entries.toList()) {
        if (!entry.endsWith(except)) {
          Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
        }
      }
    }
  }
}
