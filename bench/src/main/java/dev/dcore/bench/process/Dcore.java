package dev.dcore.bench.process;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A build of the product, from which benchmarks launch commands and JVMs. A "peer" is another
/// system that it is compared with.
///
/// @param root the root of the checkout
/// @param java the path of the `java` executable
/// @param classPath the product's class path
/// @param scratch the benchmark's temporary directory, for all files
public record Dcore(Path root, String java, String classPath, Path scratch) {
  private static final Duration CACHE_BUILD_TIMEOUT = Duration.ofMinutes(5);

  /// Returns the build whose launcher started this process.
  public static Dcore ofThisProcess(Path scratch) throws CommandFailed {
    String home = System.getProperty("dcore.home");
    String java = System.getProperty("dcore.java");
    if (home == null || java == null) {
      throw new CommandFailed("benchmarks need the launcher: run ./dcore bench");
    }
    return new Dcore(Path.of(home), java, System.getProperty("dcore.classpath", ""), scratch);
  }

  /// Builds the JVM startup caches unless they are up to date. The CLI normally builds them on
  /// first use, but not when a benchmark runs it.
  public void makeStartUpCaches() throws TestbedFailed {
    var _ = run(CACHE_BUILD_TIMEOUT, "caches");
  }

  public Child.Ended run(Duration limit, String... arguments) throws TestbedFailed {
    return Child.run(limit, command(arguments));
  }

  public List<String> command(String... arguments) {
    List<String> command = new ArrayList<>(List.of(root.resolve("dcore").toString()));
    command.addAll(List.of(arguments));
    return command;
  }

  /// Returns the command that runs a main class in a new JVM.
  public List<String> jvm(
      List<String> flags, String classPath, String main, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of(java));
    command.addAll(flags);
    command.addAll(List.of("-cp", classPath, main));
    command.addAll(arguments);
    return command;
  }

  /// Returns the peers' class path. It includes `target/lib`, because the peers need some of those
  /// libraries too.
  public String peersClassPath() throws TestbedFailed {
    return String.join(":", jars());
  }

  private List<String> jars() throws TestbedFailed {
    List<String> jars = new ArrayList<>(List.of(benchClasses()));
    for (String folder : List.of("peers", "lib")) {
      jars.addAll(jarsIn(root.resolve("bench/target").resolve(folder)));
    }
    return jars;
  }

  private static List<String> jarsIn(Path directory) throws TestbedFailed {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(Path::toString).filter(jar -> jar.endsWith(".jar")).sorted().toList();
    } catch (IOException e) {
      throw new TestbedFailed(directory + " cannot be read: build the benchmarks again", e);
    }
  }

  /// The version of a peer's library, from the name of its jar.
  public String versionOf(String library) throws TestbedFailed {
    Pattern jar = Pattern.compile(".*/" + Pattern.quote(library) + "-(\\d[^/]*)\\.jar");
    return jars().stream()
        .map(jar::matcher)
        .filter(Matcher::matches)
        .map(match -> match.group(1))
        .findFirst()
        .orElseThrow(() -> new TestbedFailed("there is no " + library + " in bench/target/peers"));
  }

  /// Returns a copy of this record with a different scratch directory.
  public Dcore in(Path directory) {
    return new Dcore(root, java, classPath, directory);
  }

  /// Returns the class path entry that contains the benchmark classes.
  private static String benchClasses() {
    return Path.of(
            URI.create(Dcore.class.getProtectionDomain().getCodeSource().getLocation().toString()))
        .toString();
  }
}
