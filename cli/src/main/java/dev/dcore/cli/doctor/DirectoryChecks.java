package dev.dcore.cli.doctor;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.diagnostics.DiskChecks;
import dev.dcore.node.internal.diagnostics.Finding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;

/// Checks the data directory for `dcore doctor`. It examines the disk, reports which cluster the
/// directory belongs to, and looks for files that dead agents left behind.
final class DirectoryChecks {
  private final Path directory;
  private final List<Finding> findings = new ArrayList<>();

  DirectoryChecks(Path directory) {
    this.directory = directory;
  }

  /// Runs the checks and returns their findings.
  List<Finding> check() {
    findings.addAll(DiskChecks.run(directory, Scheduler.SYSTEM));
    if (Files.isDirectory(directory)) {
      checkClusterFile();
    }
    return findings;
  }

  private void checkClusterFile() {
    try {
      Optional<ClusterFile> cluster = ClusterFile.read(directory);
      if (DataDirectory.isOfOneAgent(directory)) {
        findings.add(
            Files.exists(directory.resolve(AgentFacts.FILE))
                ? Finding.ok("agent", directory + " belongs to one agent")
                : Finding.note(
                    "agent",
                    "no agent is running in " + directory + ": start it with `dcore agent`"));
        return;
      }
      if (cluster.isEmpty()) {
        findings.add(Finding.ok("cluster", "no cluster is recorded in " + directory));
        for (Path home : homes(directory)) {
          String command = "`dcore doctor --data-dir " + Output.quoted(home.toString()) + "`";
          findings.add(
              Finding.wrong("agent", "the agent in " + home + " was not checked: run " + command));
        }
        return;
      }
      findings.add(
          Finding.ok(
              "cluster",
              "\""
                  + cluster.get().cluster()
                  + "\" with "
                  + cluster.get().nodes().size()
                  + " nodes is recorded in "
                  + directory));
      reportUnrecorded(cluster.get());
    } catch (CommandFailed e) {
      findings.add(Finding.wrong("cluster", String.valueOf(e.getMessage())));
    }
  }

  /// Adds a note for each agent directory that does not belong to the cluster.
  private void reportUnrecorded(ClusterFile cluster) {
    unrecorded(directory, cluster)
        .forEach(
            (home, id) ->
                findings.add(
                    Finding.note(
                        "leftovers",
                        home
                            + " belongs to an agent that is not in the recorded cluster: "
                            + (cluster.voters().contains(id)
                                ? "keep it until `dcore voters --remove "
                                    + id
                                    + "` has removed it as a voter"
                                : "delete it, unless you start that agent with `dcore agent`"))));
  }

  /// Finds the directories of agents that `cluster.json` does not list. Maps each directory to the
  /// agent's id, or to "" if the id cannot be read.
  static SequencedMap<Path, String> unrecorded(Path directory, ClusterFile cluster) {
    SequencedMap<Path, String> unrecorded = new LinkedHashMap<>();
    for (Path home : homes(directory)) {
      if (cluster.node(home.getFileName().toString()).isEmpty()) {
        unrecorded.put(home, id(home));
      }
    }
    return unrecorded;
  }

  /// Returns the subdirectories that belong to an agent.
  private static List<Path> homes(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(home -> Files.exists(home.resolve("identity.0")))
          .sorted(Comparator.comparing(home -> home.getFileName().toString(), NaturalOrder.BY_NAME))
          .toList();
    } catch (IOException | UncheckedIOException _) {
      return List.of(); // Another check reports that the directory is unreadable.
    }
  }

  private static String id(Path home) {
    try {
      return Node.findIdentity(home).map(NodeId::toString).orElse("");
    } catch (IOException _) {
      return ""; // The id is unknown.
    }
  }
}
