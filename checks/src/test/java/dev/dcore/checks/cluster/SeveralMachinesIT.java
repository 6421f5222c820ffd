package dev.dcore.checks.cluster;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.maven.Manual;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the manual's multi-machine commands verbatim, in network namespaces connected by a bridge.
///
/// `AuthorityDirectoryTest` is the short form.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs("unshare")
class SeveralMachinesIT {
  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
  private static final Pattern BLOCK = Pattern.compile("```sh hosts\n(.*?)```", Pattern.DOTALL);

  private static final List<String> NAMES = List.of("a", "b", "c", "d");

  @TempDir private Path directory;
  private final Map<String, Namespace> machines = new LinkedHashMap<>();

  @Test
  void threeMachinesBecomeAProtectedClusterAndAFourthJoinsWithAToken() throws Exception {
    Optional<String> missing = Namespaces.missing();
    assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());
    Map<String, String> steps = steps();
    try (Namespace bridge = Namespace.make()) {
      bridge.ip("link", "add", "bridge", "type", "bridge");
      bridge.ip("link", "set", "bridge", "up");
      for (String name : NAMES) {
        machines.put(name, Namespace.make());
        home(name);
        connect(machines.get(name), machines.size(), bridge);
      }

      run("a", steps.get("on one machine") + "cp -a ca ../b && cp -a ca ../c");
      for (String name : List.of("c", "a", "b")) {
        run(name, steps.get("on each machine"));
      }
      awaitAlive("c", NAMES.subList(0, 3));

      run("b", steps.get("on a member") + "cp token ../d");
      run("d", steps.get("on the new machine"));
      awaitAlive("d", NAMES);
    } finally {
      machines.values().forEach(Namespace::close);
    }
  }

  private void awaitAlive(String at, List<String> names) throws Exception {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    List<String> seen = List.of();
    while (!seen.equals(names) && System.nanoTime() < deadline) {
      seen =
          run(at, "./dcore members --data-dir d")
              .lines()
              .filter(line -> line.contains(" alive "))
              .map(line -> line.substring(0, line.indexOf(' ')))
              .sorted()
              .toList();
    }
    assertEquals(names, seen, this::log);
  }

  /// The commands, keyed by the start of the comment that says where they run.
  private static Map<String, String> steps() throws IOException {
    Matcher block = BLOCK.matcher(Files.readString(Manual.page("security")));
    Map<String, String> steps = new LinkedHashMap<>();
    while (block.find()) {
      String where = "";
      for (String line : block.group(1).lines().toList()) {
        if (line.startsWith("# ")) {
          where = line.substring(2).replaceFirst(";.*", "");
        } else {
          steps.merge(where, line + "\n", String::concat);
        }
      }
    }
    return steps;
  }

  private void home(String name) throws IOException {
    Path home = Files.createDirectory(directory.resolve(name));
    Files.createSymbolicLink(home.resolve("dcore"), ROOT.resolve("dcore"));
  }

  private static void connect(Namespace machine, int number, Namespace bridge)
      throws TestbedFailed {
    String port = "port" + number;
    machine.ip("link", "add", "eth", "type", "veth", "peer", "name", port, "netns", bridge.name());
    machine.ip("address", "add", "10.0.0." + number + "/24", "dev", "eth");
    machine.ip("link", "set", "eth", "up");
    bridge.ip("link", "set", port, "master", "bridge", "up");
  }

  /// Runs commands in a shell. A command that ends with `&` keeps running in the background.
  private String run(String name, String commands) throws Exception {
    Path home = directory.resolve(name);
    List<String> command = new ArrayList<>(machines.get(name).prefix());
    String script = "exec 2>>said\nhostname " + name + " || exit\n" + commands;
    command.addAll(List.of("unshare", "--uts", "bash", "-c", script));
    Path output = home.resolve("printed");
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(home.toFile()).redirectOutput(output.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("DCORE_NO_BUILD", "1");
    // Machines do not share a user's files.
    builder.environment().put("XDG_CONFIG_HOME", home.toString());
    Process shell = builder.start();
    assertEquals(true, shell.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS), "it ends in time");
    return Files.readString(output);
  }

  private String log() {
    StringBuilder all = new StringBuilder();
    for (String name : NAMES) {
      try {
        all.append(name).append(":\n").append(Files.readString(directory.resolve(name + "/said")));
      } catch (IOException e) {
        all.append(e);
      }
    }
    return all.toString();
  }
}
