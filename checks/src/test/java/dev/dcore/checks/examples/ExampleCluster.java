package dev.dcore.checks.examples;

import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.testbed.process.Child;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Three real agents, each with all examples that are applications. The tests of the examples share
/// them, one after the other; the agents end with the JVM.
final class ExampleCluster {
  private static final Path EXAMPLES = Path.of("").toAbsolutePath().resolveSibling("examples");
  private static final Duration COMMAND_MAX = Duration.ofMinutes(3);

  /// The longest wait is for a program that compiles itself, sees a death and starts an agent.
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private static final Duration POLL = Duration.ofMillis(50);

  private static ExampleCluster running;

  private final Path directory;

  private ExampleCluster(Path directory) {
    this.directory = directory;
  }

  /// The agents; starts those that are missing.
  static synchronized ExampleCluster running() throws Exception {
    if (running == null) {
      ExampleCluster fresh = new ExampleCluster(Files.createTempDirectory("dcore-examples"));
      Runtime.getRuntime().addShutdownHook(new Thread(fresh::end));
      running = fresh;
    }
    List<String> up = new ArrayList<>(List.of("up", "--nodes", "3", "--detach"));
    for (String each : names()) {
      up.addAll(List.of("--app", EXAMPLES.resolve(each).toString()));
    }
    running.run(up.toArray(new String[0]));
    return running;
  }

  /// The examples that have an application; others have a program `run`.
  private static List<String> names() throws IOException {
    try (Stream<Path> all = Files.list(EXAMPLES)) {
      return all.filter(Files::isDirectory)
          .filter(each -> Files.notExists(each.resolve("run")))
          .map(each -> each.getFileName().toString())
          .sorted()
          .toList();
    }
  }

  Path directory() {
    return directory;
  }

  /// Runs a command of `dcore`.
  ///
  /// @return what it printed
  String run(String... arguments) throws Exception {
    String classPath = System.getProperty("java.class.path");
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Ddcore.classpath=" + classPath,
                "-cp",
                classPath,
                "dev.dcore.cli.Main"));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--data-dir", directory.toString()));
    return Child.run(COMMAND_MAX, command).out();
  }

  /// Addresses at which the agents run an application, by the agent's name.
  Map<String, URI> addresses(String application) throws Exception {
    Map<String, URI> found = new TreeMap<>();
    await(
        application + " runs on three agents",
        () -> {
          for (JsonObject each :
              JsonObject.parse(run("app", "list", "--json")).list("applications")) {
            if (each.text("name").equals(application) && each.text("state").equals("running")) {
              found.put(each.text("node"), URI.create("http://" + each.text("address")));
            }
          }
          return found.size() == 3;
        });
    return found;
  }

  /// The agent that leads the store, when there is one.
  String leader() throws Exception {
    String[] leader = {null};
    await(
        "a leader",
        () -> {
          leader[0] = JsonObject.parse(run("status", "--json")).textOrNull("leader");
          return leader[0] != null;
        });
    return leader[0];
  }

  /// With SIGKILL.
  void kill(String agent) throws IOException {
    AgentFacts facts = AgentFacts.read(directory.resolve(agent)).orElseThrow();
    ProcessHandle process = ProcessHandle.of(facts.pid()).orElseThrow();
    process.destroyForcibly();
    // Where nothing asks for its exit code it never ends, though nothing of it runs.
    process.onExit().completeOnTimeout(process, 2, TimeUnit.SECONDS).join();
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("not within " + PATIENCE.toSeconds() + " s: " + what);
      }
      Thread.sleep(POLL);
    }
  }

  private void end() {
    try {
      run("down");
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(each);
        }
      }
    } catch (Exception e) {
      System.err.println("the agents in " + directory + " may still run: " + e);
    }
  }
}
