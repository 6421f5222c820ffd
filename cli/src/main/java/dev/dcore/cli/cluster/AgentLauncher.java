package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.applications.ApplicationFiles;
import dev.dcore.cli.applications.SourceCompiler;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.node.Node;
import dev.dcore.node.internal.base.process.Jvms;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/// Starts the agents of `dcore up` as separate processes, with the runtime and class path that the
/// launcher script passed to this one.
final class AgentLauncher {
  /// The main class, given by name because a class literal would create a package cycle.
  private static final String MAIN = "dev.dcore.cli.Main";

  /// The file that receives an agent's stdout and stderr. Each start overwrites it. The agent's log
  /// is a separate file, `agent.log`.
  static final String OUTPUT_FILE = "agent.out";

  private final Path dataDirectory;
  private final ClusterFile cluster;
  private List<String> securityArguments;

  AgentLauncher(Path dataDirectory, ClusterFile cluster) {
    this.dataDirectory = dataDirectory;
    this.cluster = cluster;
    // In an unencrypted cluster, pass --insecure. Otherwise an agent that finds a certificate in
    // its directory would encrypt its traffic, and could not talk to the other agents.
    this.securityArguments = cluster.guarded() ? List.of() : List.of("--insecure");
  }

  /// Makes agents load their certificates, but still interoperate with agents that have none.
  void usePreparedProtection() {
    securityArguments = List.of("--protection", "prepared");
  }

  /// Starts the agent process for a node.
  ///
  /// @param seeds the other agents' HOST:PORT addresses
  Process start(RecordedNode node, List<String> seeds) throws CommandFailed {
    Path home = node.directory(dataDirectory);
    try {
      PrivateFiles.createDirectories(home);
      Path output = home.resolve(OUTPUT_FILE);
      PrivateFiles.open(output, StandardOpenOption.CREATE, StandardOpenOption.WRITE).close();
      ProcessBuilder builder =
          new ProcessBuilder(command(node, seeds, home))
              .redirectInput(Redirect.from(Redirect.DISCARD.file()))
              .redirectErrorStream(true)
              .redirectOutput(output.toFile());
      // Remove the `DCORE_` variables, which are meant for agents that users start by hand.
      builder.environment().keySet().removeIf(name -> name.startsWith("DCORE_"));
      // Use one malloc arena. By default, glibc reserves a 64 MiB arena per thread, and returns
      // little memory to the system.
      builder.environment().put("MALLOC_ARENA_MAX", "1");
      return builder.start();
    } catch (IOException e) {
      throw new CommandFailed("the agent " + node.name() + " cannot be started: " + e, e);
    }
  }

  /// Returns the last error printed by an agent that exited during its start.
  String lastError(RecordedNode node) {
    Path file = node.directory(dataDirectory).resolve(OUTPUT_FILE);
    try {
      List<String> lines =
          Files.readAllLines(file).stream().filter(each -> !each.isBlank()).toList();
      return lines.stream()
          .filter(line -> line.startsWith("dcore: "))
          .map(line -> line.substring("dcore: ".length()))
          .reduce((_, last) -> last)
          .orElse(lines.isEmpty() ? "it printed nothing; see " + file : lines.getLast());
    } catch (IOException e) {
      return "its output cannot be read: " + e;
    }
  }

  private List<String> command(RecordedNode node, List<String> seeds, Path home)
      throws IOException {
    List<String> command = new ArrayList<>(Programs.HERE.detachPrefix());
    command.add(java());
    command.addAll(JvmFlags.common());
    command.addAll(AgentMemory.of(cluster.memory(), cluster.state(), home).jvmFlags(true));
    String aot = System.getProperty("dcore.agent.aot", "");
    if (!aot.isEmpty()) {
      command.add("-XX:AOTCache=" + aot);
    }
    // The launcher script changes some environment variables, and saves their original values in
    // these properties. Forward the properties, so that an application's child processes get the
    // original values.
    System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.startsWith("dcore.given."))
        .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
    command.addAll(List.of("-cp", SourceCompiler.classPath(), MAIN, "agent"));
    command.addAll(List.of("--name", node.name(), "--cluster", cluster.cluster()));
    command.addAll(List.of("--bind", node.address(), "--admin", node.admin()));
    command.addAll(List.of("--data-dir", home.toString(), "--quiet"));
    command.addAll(cluster.arguments(Node.findVoters(home)));
    command.addAll(List.of("--crdt-replicas", String.valueOf(cluster.nodes().size())));
    int dns = cluster.dnsPort(node.name());
    if (dns > 0) {
      command.addAll(List.of("--dns", String.valueOf(dns)));
    }
    int etcd = cluster.etcdPort(node.name());
    if (etcd > 0) {
      command.addAll(List.of("--etcd", String.valueOf(etcd)));
      command.addAll(cluster.etcdInsecure() ? List.of("--etcd-insecure") : List.of());
      command.addAll(cluster.etcdOptions());
    }
    Path copies = dataDirectory.toAbsolutePath().resolve(ApplicationFiles.FOLDER);
    for (String each : cluster.applications()) {
      command.addAll(List.of("--app", copies.resolve(each).toString()));
    }
    if (!cluster.applications().isEmpty()) {
      command.addAll(List.of("--app-nodes", String.valueOf(cluster.nodes().size())));
    }
    command.addAll(securityArguments);
    command.add("--chaos"); // Safe, because these agents listen only on loopback.
    command.add("--publish-load");
    seeds.forEach(seed -> command.addAll(List.of("--join", seed)));
    return command;
  }

  static String java() {
    return System.getProperty("dcore.java", Jvms.java());
  }
}
