package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.base.BuildProperty;
import dev.dcore.sim.campaign.seeds.ShellWords;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Builds the Maven or Gradle command that reruns one test method. The command is meant for the
/// root directory of the build that started this JVM.
public final class ReplayCommand {
  private static final String WORKER_DIRECTORY = "org.gradle.internal.worker.tmpdir";

  /// Extracts the Gradle task name from the path of the worker's temporary directory.
  private static final Pattern TASK = Pattern.compile(".*[/\\\\]tmp[/\\\\]([^/\\\\]+)[/\\\\]work");

  /// Matches the command line of a Surefire or Failsafe fork, and captures the directory and the
  /// name of its settings file.
  private static final Pattern FORK =
      Pattern.compile("(?:surefirebooter\\S*\\.jar|ForkedBooter) (.+?) \\S+ (surefire\\S*tmp)");

  /// The classes that Failsafe runs by default.
  private static final Pattern INTEGRATION = Pattern.compile("IT.*|[^$]*IT(Case)?(\\$.*)?");

  private final Properties properties;
  private final Path module;

  public ReplayCommand(Properties properties) {
    this.properties = properties;
    this.module = moduleOf(properties);
  }

  /// Returns the module's directory. Under Gradle it is derived from the worker's temporary
  /// directory, because tests may run in a different working directory.
  private static Path moduleOf(Properties properties) {
    return ancestors(Path.of(properties.getProperty(WORKER_DIRECTORY, "")))
        .filter(
            it -> it.endsWith("build") && has(it.resolveSibling(""), "src") && has(it, "classes"))
        .findFirst()
        .map(it -> it.resolveSibling(""))
        .orElse(Path.of(properties.getProperty("user.dir", "")));
  }

  /// Returns the command that reruns a test method.
  ///
  /// @param type the binary name of the test class
  public String of(String type, String method) {
    List<String> words = new ArrayList<>(isGradle() ? gradle(type, method) : maven(type, method));
    words.addAll(raceOptions(properties));
    for (String name : List.of(BuildProperty.SIMULATE, BuildProperty.DELAYS)) {
      if (properties.containsKey(name)) {
        words.add(("-D" + name + "=" + properties.getProperty(name)).replaceFirst("=(true)?$", ""));
      }
    }
    return ShellWords.join(words);
  }

  /// Returns the words that precede a `dcore` command to give it the race detector's properties.
  /// They keep the flags that the shell has exported.
  static List<String> environment(Properties properties) {
    String options = String.join(" ", raceOptions(properties)).replaceAll("[$`\"\\\\]", "\\\\$0");
    return options.isEmpty()
        ? List.of()
        : List.of("DCORE_JVM_FLAGS=\"$DCORE_JVM_FLAGS " + options + "\"");
  }

  /// These decide whether a run fails. Spaces in a list are dropped, since the launcher would split
  /// the option there.
  private static List<String> raceOptions(Properties properties) {
    return properties.stringPropertyNames().stream()
        .filter(name -> name.startsWith("dcore.races"))
        .sorted()
        .map(
            name ->
                "-D"
                    + name
                    + "="
                    + properties.getProperty(name).replaceAll("\\s*,\\s*", ",").strip())
        .toList();
  }

  public Path module() {
    return module;
  }

  public Path reportDirectory() {
    return buildDirectory().toAbsolutePath().resolve("dcore-reports");
  }

  /// Returns the directory for the build's output: Gradle's `build`, or Maven's `target`. If the
  /// build has moved it, the temporary files of this JVM show where to.
  Path buildDirectory() {
    String worker = properties.getProperty(WORKER_DIRECTORY, "");
    Matcher fork = FORK.matcher(properties.getProperty("sun.java.command", ""));
    if (TASK.matcher(worker).matches()) {
      return Path.of(worker, "..", "..", "..").normalize();
    } else if (fork.find() && Path.of(fork.group(1)).endsWith("surefire")) {
      return Path.of(fork.group(1)).resolveSibling("");
    }
    return module.resolve(isGradle() ? "build" : "target");
  }

  private boolean isGradle() {
    return properties.containsKey("org.gradle.test.worker")
        || (!has(module, "pom.xml") && has(module, "build.gradle", "build.gradle.kts"));
  }

  private List<String> gradle(String type, String method) {
    Path root =
        ancestors(module)
            .filter(each -> has(each, "settings.gradle", "settings.gradle.kts"))
            .findFirst()
            .orElse(module);
    List<String> words = new ArrayList<>(List.of(has(root, "gradlew") ? "./gradlew" : "gradle"));
    if (!root.equals(module)) {
      words.addAll(List.of("-p", root.relativize(module).toString()));
    }
    Matcher worker = TASK.matcher(properties.getProperty(WORKER_DIRECTORY, ""));
    String task = worker.matches() ? worker.group(1) : "test";
    // The colon restricts the task to the root project. Otherwise Gradle would also run it in the
    // subprojects, which would fail because they do not have this test.
    words.addAll(List.of(root.equals(module) ? ":" + task : task, "--tests", type + "." + method));
    return words;
  }

  private List<String> maven(String type, String method) {
    String name = type.substring(type.lastIndexOf('.') + 1);
    boolean failsafe = isFailsafe().orElse(INTEGRATION.matcher(name).matches());
    String selection = (failsafe ? "-Dit.test=" : "-Dtest=") + name + "#" + method;
    if (type.startsWith("dev.dcore.")) {
      return List.of("./dcore", "test", selection);
    }
    Path root = mavenRoot();
    List<String> words = new ArrayList<>(List.of(has(root, "mvnw") ? "./mvnw" : "mvn"));
    words.addAll(
        failsafe ? List.of("verify", selection, "-Dtest=none") : List.of("test", selection));
    if (failsafe || !root.equals(module)) {
      words.add("-Dsurefire.failIfNoSpecifiedTests=false");
    }
    if (failsafe && !root.equals(module)) {
      words.add("-Dfailsafe.failIfNoSpecifiedTests=false");
    }
    return words;
  }

  /// Returns the root of the Maven build. This is the nearest enclosing project that has `.mvn` or
  /// `mvnw`. The outermost project is only a fallback, because a build may be nested in an
  /// unrelated project.
  private Path mavenRoot() {
    List<Path> projects = ancestors(module).filter(it -> has(it, "pom.xml")).toList();
    return projects.stream()
        .filter(it -> has(it, ".mvn", "mvnw"))
        .findFirst()
        .orElse(projects.isEmpty() ? module : projects.getLast());
  }

  /// Returns whether Failsafe rather than Surefire started this JVM, judging by the name of the
  /// reports directory. Returns empty outside Maven, or if the build has renamed that directory.
  private Optional<Boolean> isFailsafe() {
    Matcher fork = FORK.matcher(properties.getProperty("sun.java.command", ""));
    if (!fork.find()) {
      return Optional.empty();
    }
    Properties settings = new Properties();
    try (InputStream file = Files.newInputStream(Path.of(fork.group(1), fork.group(2)))) {
      settings.load(file);
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty();
    }
    return Optional.ofNullable(settings.getProperty("reportsDirectory"))
        .filter(reports -> reports.matches(".*(surefire|failsafe)-reports"))
        .map(reports -> reports.endsWith("failsafe-reports"));
  }

  private static Stream<Path> ancestors(Path start) {
    return Stream.iterate(start, each -> each != null, Path::getParent);
  }

  private static boolean has(Path directory, String... anyOf) {
    return Stream.of(anyOf).anyMatch(name -> Files.exists(directory.resolve(name)));
  }
}
