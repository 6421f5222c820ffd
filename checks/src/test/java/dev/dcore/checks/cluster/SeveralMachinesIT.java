package dev.dcore.checks.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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

/// The manual's commands for several machines, as they stand there, on network namespaces that are
/// connected by a bridge.
@Tag("slow")
@Tag("soak")
@Tag("turn-8")
class SeveralMachinesIT {
  private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
  private static final Pattern BLOCK = Pattern.compile("```sh hosts\n(.*?)```", Pattern.DOTALL);

  /// Agents that start at once on few cores, and then find each other.
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private static final String EACH = "on each of them";

  @TempDir private Path directory;

  @Test
  void threeMachinesBecomeAProtectedCluster() throws Exception {
    Optional<String> missing = Namespaces.missing();
    assumeTrue(missing.isEmpty(), () -> missing.orElseThrow());
    Map<String, String> commands = commands();
    String look = commands.remove(EACH);
    List<Namespace> machines = new ArrayList<>();
    try (Namespace bridge = Namespace.make()) {
      bridge.ip("link", "add", "bridge", "type", "bridge");
      bridge.ip("link", "set", "bridge", "up");
      Path token = null;
      for (String name : commands.keySet()) {
        machines.add(Namespace.make());
        Path home = home(name);
        connect(machines.getLast(), machines.size(), bridge);
        if (token != null) {
          Files.copy(token, home.resolve("token"));
        }
        run(machines.getLast(), home, commands.get(name));
        token = token == null ? home.resolve("token") : token;
      }

      long deadline = System.nanoTime() + TIMEOUT.toNanos();
      List<String> seen = List.of();
      while (seen.size() != machines.size() && System.nanoTime() < deadline) {
        String said = run(machines.getLast(), directory.resolve("c"), look);
        seen = said.lines().filter(line -> line.contains(" alive ")).toList();
      }
      assertEquals(machines.size(), seen.size(), () -> log());
    } finally {
      machines.forEach(Namespace::close);
    }
  }

  /// By machine.
  private static Map<String, String> commands() throws IOException {
    Matcher block = BLOCK.matcher(Files.readString(ROOT.resolve("docs/security.md")));
    assertEquals(true, block.find());
    Map<String, String> commands = new LinkedHashMap<>();
    String machine = "";
    for (String line : block.group(1).lines().toList()) {
      if (line.startsWith("# ")) {
        machine = line.substring(2).replaceFirst(",.*", "");
      } else {
        commands.merge(machine, line + "\n", String::concat);
      }
    }
    return commands;
  }

  private Path home(String name) throws IOException {
    Path home = Files.createDirectory(directory.resolve(name));
    Files.createSymbolicLink(home.resolve("dcore"), ROOT.resolve("dcore"));
    return home;
  }

  private static void connect(Namespace machine, int number, Namespace bridge)
      throws TestbedFailed {
    String port = "port" + number;
    machine.ip("link", "add", "eth", "type", "veth", "peer", "name", port, "netns", bridge.name());
    machine.ip("address", "add", "10.0.0." + number + "/24", "dev", "eth");
    machine.ip("link", "set", "eth", "up");
    bridge.ip("link", "set", port, "master", "bridge", "up");
  }

  /// As a person's shell does: what ends with `&` goes on.
  private static String run(Namespace machine, Path home, String commands) throws Exception {
    List<String> command = new ArrayList<>(machine.prefix());
    command.addAll(List.of("bash", "-c", "exec 2>>said\n" + commands));
    Path output = home.resolve("printed");
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(home.toFile()).redirectOutput(output.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("DCORE_NO_BUILD", "1");
    // Machines do not share a user's files.
    builder.environment().put("XDG_CONFIG_HOME", home.toString());
    Process shell = builder.start();
    assertEquals(true, shell.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "it ends in time");
    return Files.readString(output);
  }

  private String log() {
    StringBuilder all = new StringBuilder();
    for (String name : List.of("a", "b", "c")) {
      try {
        all.append(name).append(":\n").append(Files.readString(directory.resolve(name + "/said")));
      } catch (IOException e) {
        all.append(e);
      }
    }
    return all.toString();
  }
}
