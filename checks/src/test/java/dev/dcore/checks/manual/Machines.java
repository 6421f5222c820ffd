package dev.dcore.checks.manual;

import static dev.dcore.checks.manual.ManualPage.ROOT;
import static dev.dcore.kernel.testing.Patience.BUILD_PATIENCE;

import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A workstation and the machines `a`, `b` and `c` on one bridge. Each has its own network, host
/// name, users and system directories. The scripts in `machines` provide those, and stand in for
/// `ssh` and `systemctl`.
final class Machines implements AutoCloseable {
  static final List<String> NAMES = List.of("a", "b", "c");

  private static final String WORKSTATION = "workstation";
  private static final Path SCRIPTS = ROOT.resolve("checks/src/test/resources/machines");

  private final Path directory;
  private final Namespace bridge = Namespace.make();
  private final Map<String, Namespace> running = new LinkedHashMap<>();
  private int boots;

  /// @param directory becomes the working directory of the workstation
  Machines(Path directory) throws TestbedFailed {
    this.directory = directory;
  }

  void bootAll() throws Exception {
    bridge.ip("link", "add", "bridge", "type", "bridge");
    bridge.ip("link", "set", "bridge", "up");
    StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
    NAMES.forEach(name -> hosts.append("10.0.0." + number(name) + " " + name + "\n"));
    hosts.append("10.0.0." + number(WORKSTATION) + " " + WORKSTATION + "\n");
    Files.writeString(directory.resolve("hosts"), hosts);
    Files.writeString(directory.resolve("shell-state"), "");
    Path bin = Files.createDirectory(directory.resolve("bin"));
    Files.createSymbolicLink(bin.resolve("dcore"), ROOT.resolve("dcore"));
    boot(WORKSTATION);
    for (String name : NAMES) {
      boot(name);
    }
  }

  /// Destroys a machine, including its processes and files, and boots an empty replacement.
  void lose(String name) throws Exception {
    running.remove(name).close();
    boot(name);
  }

  private static int number(String name) {
    return name.equals(WORKSTATION) ? 100 : NAMES.indexOf(name) + 1;
  }

  private void boot(String name) throws Exception {
    Namespace machine = Namespace.make();
    running.put(name, machine);
    String port = "port" + ++boots;
    machine.ip("link", "add", "eth", "type", "veth", "peer", "name", port, "netns", bridge.name());
    // A replacement keeps the MAC address, which its neighbours still have in their ARP caches.
    machine.ip("link", "set", "eth", "address", "02:00:00:00:00:%02x".formatted(number(name)));
    machine.ip("address", "add", "10.0.0." + number(name) + "/24", "dev", "eth");
    machine.ip("link", "set", "eth", "up");
    bridge.ip("link", "set", port, "master", "bridge", "up");

    List<String> command = environment();
    command.addAll(machine.prefix());
    command.addAll(List.of(SCRIPTS + "/boot", name));
    CompletableFuture<String> said = new CompletableFuture<>();
    var _ = Child.start(name, command, directory.resolve(name + ".journal"), said::complete);
    String first = said.get(BUILD_PATIENCE.toSeconds(), TimeUnit.SECONDS);
    if (!first.equals("booted")) {
      throw new AssertionError(name + " does not boot: " + first);
    }
  }

  private List<String> environment() {
    return new ArrayList<>(
        List.of(
            "env",
            "PATH=%s:%s:/usr/sbin:/usr/bin:/sbin:/bin".formatted(SCRIPTS, directory.resolve("bin")),
            "JAVA_HOME=" + System.getProperty("java.home"),
            "XDG_CONFIG_HOME=" + directory,
            "MACHINES=" + directory));
  }

  /// Wraps the command so that it runs on the workstation.
  List<String> onWorkstation(String... command) throws IOException {
    String pid = Files.readString(directory.resolve(WORKSTATION + ".pid")).strip();
    List<String> all = environment();
    all.addAll(List.of("nsenter", "--target", pid, "--mount", "--net", "--uts", "env"));
    all.add("--chdir=" + directory);
    all.addAll(List.of(command));
    return all;
  }

  /// Runs commands in the operator's shell, which keeps its functions and exported variables.
  ///
  /// @return their standard output
  /// @throws AssertionError at the first command that fails, with the agents' logs
  String run(String commands) throws IOException {
    String script =
        """
        source ./shell-state
        exec 2>>operator.journal > >(tee -a operator.journal)
        set -euo pipefail
        trap 'echo "failed: $BASH_COMMAND" >&2' ERR
        %s
        { declare -f; export -p; } >shell-state
        exec >&-; wait $!
        """
            .formatted(commands);
    try {
      return Child.run(BUILD_PATIENCE, onWorkstation("bash", "-c", script)).out();
    } catch (TestbedFailed e) {
      List<String> said = Files.readAllLines(directory.resolve("operator.journal"));
      String last = String.join(" | ", said.subList(Math.max(0, said.size() - 3), said.size()));
      throw new AssertionError(e.sentence() + ": " + last + "\n" + commands + "\n" + logs(), e);
    }
  }

  /// Returns the last lines of the operator's and the agents' logs.
  String logs() throws IOException {
    List<Path> files = new ArrayList<>(List.of(directory.resolve("operator.journal")));
    for (String name : NAMES) {
      String pid = Files.readString(directory.resolve(name + ".pid")).strip();
      files.add(directory.resolve(name + ".journal"));
      files.add(Path.of("/proc", pid, "root/var/lib/dcore/agent.log"));
    }
    StringBuilder all = new StringBuilder();
    for (Path file : files.stream().filter(Files::exists).toList()) {
      List<String> lines = Files.readAllLines(file);
      all.append("--- ").append(file).append('\n');
      lines.stream().skip(Math.max(0, lines.size() - 60)).forEach(line -> all.append(line + "\n"));
    }
    Files.writeString(directory.resolve("logs"), all);
    return all.toString();
  }

  @Override
  public void close() {
    Stream.concat(running.values().stream(), Stream.of(bridge)).forEach(Namespace::close);
  }
}
