package dev.dcore.checks.examples;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.cli.Dcore;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/// Three real agents that run example applications. They stop when the JVM exits, at the latest.
final class ExampleCluster {
  private static final Path EXAMPLES = Path.of("").toAbsolutePath().resolveSibling("examples");

  private static ExampleCluster running;

  private final Dcore dcore;

  private ExampleCluster() throws IOException {
    this.dcore = new Dcore(Files.createTempDirectory("dcore-examples"));
    Runtime.getRuntime().addShutdownHook(new Thread(this::end));
  }

  /// Starts a cluster with one example, for a test class that ends it.
  static ExampleCluster of(String name) throws Exception {
    ExampleCluster cluster = new ExampleCluster();
    cluster.up(List.of(name));
    return cluster;
  }

  /// Returns the shared cluster with all examples, after starting any agents that are not running.
  static synchronized ExampleCluster running() throws Exception {
    if (running == null) {
      running = new ExampleCluster();
      running.up(names());
    } else {
      running.restart();
    }
    return running;
  }

  /// Starts any agents that are not running, without recompiling their applications.
  void restart() throws Exception {
    up(List.of());
  }

  private void up(List<String> examples) throws Exception {
    List<String> up = new ArrayList<>(List.of("up", "--nodes", "3", "--detach"));
    for (String each : examples) {
      up.addAll(List.of("--app", EXAMPLES.resolve(each).toString()));
    }
    run(up.toArray(new String[0]));
  }

  /// The examples that are applications. The others have a `run` script instead.
  private static List<String> names() throws IOException {
    try (Stream<Path> all = Files.list(EXAMPLES)) {
      return all.filter(each -> Files.exists(each.resolve("README.md")))
          .filter(each -> Files.notExists(each.resolve("run")))
          .map(each -> each.getFileName().toString())
          .sorted()
          .toList();
    }
  }

  Path directory() {
    return dcore.workDirectory().resolve(".dcore");
  }

  private String run(String... arguments) throws Exception {
    return dcore.run(arguments).succeeded().out();
  }

  /// The application's address on each agent, keyed by agent name.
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

  /// Waits until the store has a leader, and returns its name.
  String leader() throws Exception {
    return dcore.leader();
  }

  /// Kills the agent with SIGKILL.
  void kill(String agent) throws Exception {
    Dcore.signal("KILL", dcore.pid(agent));
  }

  /// Freezes the agent with SIGSTOP, until the result is closed.
  AutoCloseable freeze(String agent) throws Exception {
    long pid = dcore.pid(agent);
    Dcore.signal("STOP", pid);
    return () -> Dcore.signal("CONT", pid);
  }

  static void await(String what, Callable<Boolean> condition) throws Exception {
    Dcore.await(what, PATIENCE, condition);
  }

  /// Stops the agents, and deletes their files.
  void end() {
    if (Files.notExists(dcore.workDirectory())) {
      return;
    }
    try {
      dcore.runProcess("down").succeeded();
      try (Stream<Path> files = Files.walk(dcore.workDirectory())) {
        for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(each);
        }
      }
    } catch (Exception e) {
      System.err.println("the agents in " + directory() + " may still run: " + e);
    }
  }
}
