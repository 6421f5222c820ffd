package dev.dcore.cli.doctor;

import dev.dcore.cli.agents.AgentProcess;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.cli.cluster.AgentPorts;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.base.process.Processes;
import dev.dcore.node.internal.diagnostics.Finding;
import dev.dcore.node.internal.operations.doctor.ClusterChecks;
import dev.dcore.node.internal.operations.doctor.Evidence;
import dev.dcore.node.internal.operations.doctor.Witness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The checks of `dcore doctor` that need an agent's machine: whether its process is running and
/// its identity is intact. [ClusterChecks] judges what the agents answer. The agents come from the
/// cluster file, or are listed by the user.
final class AgentChecks {
  private final Path dataDirectory;
  private final List<Finding> allFindings = new ArrayList<>();
  private final ClusterChecks checks;

  private final Set<String> ids = new TreeSet<>();

  /// The ids of agents that still have a directory, but that `dcore up` no longer starts.
  private final Set<String> dropped = new TreeSet<>();

  /// True if the agents were started individually with `dcore agent`, rather than by `dcore up`.
  private final boolean startedByHand;

  private boolean surveyed;

  AgentChecks(Path dataDirectory) {
    this(dataDirectory, DataDirectory.isOfOneAgent(dataDirectory));
  }

  AgentChecks(Path dataDirectory, boolean startedByHand) {
    this.dataDirectory = dataDirectory;
    this.startedByHand = startedByHand;
    this.checks = new ClusterChecks(allFindings, startedByHand);
  }

  /// Checks every agent in the cluster file, and returns all findings.
  List<Finding> check(ClusterFile cluster) {
    int running = 0;
    for (RecordedNode node : cluster.nodes()) {
      checkIdentity(node);
      Optional<AgentProcess> process = node.running(dataDirectory);
      if (process.isPresent()) {
        running++;
        checkRunning(node, process.get());
      } else {
        checkStopped(node);
      }
    }
    allFindings.add(Finding.ok("agents", running + " of " + cluster.nodes().size() + " running"));
    DirectoryChecks.unrecorded(dataDirectory, cluster).values().forEach(dropped::add);
    return conclude(running == cluster.nodes().size());
  }

  /// Checks an agent by its admin API alone.
  void check(String name, AdminClient client) {
    try {
      checkThroughApi(name, name, client, "`dcore logs --agent " + client.name() + "`");
    } catch (IOException e) {
      allFindings.add(unchecked(name, e));
    }
  }

  /// Says why the check of a remote agent failed. One that refuses the caller may be healthy.
  static Finding unchecked(String name, IOException failure) {
    String reason = isDenial(failure) ? " answers, but was not checked: " : " stopped answering: ";
    return Finding.wrong(name, name + reason + failure.getMessage());
  }

  private static boolean isDenial(IOException failure) {
    return failure instanceof AdminClient.Refused refused && refused.code().isDenial();
  }

  /// Compares the agents' responses, and returns all findings.
  List<Finding> conclude(boolean allRunning) {
    checks.conclude(ids, (id, majority) -> remedy(id, majority, allRunning));
    return allFindings;
  }

  /// Checks the identity files, without which an agent cannot start or restart.
  private void checkIdentity(RecordedNode node) {
    try {
      Node.findIdentity(node.directory(dataDirectory)).map(NodeId::toString).ifPresent(ids::add);
    } catch (IOException e) {
      allFindings.add(
          Finding.wrong(
              node.name(),
              e.getMessage()
                  + ": restore an identity file from a copy, or delete the directory so that "
                  + node.name()
                  + " starts again without its data and its vote"));
    }
  }

  /// Returns advice on what to do about a voter that is not alive.
  ///
  /// @param majority whether a majority of the voters is alive, so that the voters can be changed
  /// @param allRunning whether all checked agents are running
  String remedy(String id, boolean majority, boolean allRunning) {
    if (ids.contains(id)) {
      return "start it with " + startCommand();
    }
    if (dropped.contains(id)) {
      return "`dcore up` no longer starts it: remove it with `dcore voters --remove " + id + "`";
    }
    if (startedByHand) {
      return checks.remedy(id, majority);
    }
    String lost = "its directory is lost: ";
    if (majority) {
      return lost
          + (allRunning ? "" : "run `dcore up --detach` first, then ")
          + "the new agent with its name takes the vote; if there is none, run `dcore voters"
          + " --remove "
          + id
          + "`";
    }
    if (!allRunning) {
      return lost + "run `dcore up --detach` first, since the other voters may be a majority";
    }
    return lost
        + "back up each agent with `dcore backup FILE --read local --agent NAME`, run `dcore down`,"
        + " and run `dcore restore FILE` with "
        + ClusterChecks.NEWEST_BACKUP;
  }

  private String startCommand() {
    return startedByHand ? "`dcore agent`" : "`dcore up --detach`";
  }

  private void checkRunning(RecordedNode node, AgentProcess process) {
    String check = node.name();
    String agentLabel = node.name() + " (pid " + process.pid() + ")";
    if (Processes.isStopped(process.pid())) {
      allFindings.add(
          Finding.wrong(
              check,
              agentLabel + " is stopped by a signal: resume it with kill -CONT " + process.pid()));
      return;
    }
    try {
      Path log = node.directory(dataDirectory).resolve("agent.log");
      checkThroughApi(
          check, agentLabel, node.client(dataDirectory).within(Witness.PROMPT), log.toString());
    } catch (IOException e) {
      allFindings.add(
          isDenial(e)
              ? unchecked(check, e)
              : Finding.wrong(
                  check,
                  agentLabel
                      + " is running but does not answer ("
                      + e.getMessage()
                      + "): see its log, or stop it with kill -9 "
                      + process.pid()
                      + " and start it with "
                      + startCommand()));
    }
  }

  /// Runs the checks that use the agent's admin API.
  ///
  /// @param check the agent's name, which labels the findings
  /// @param agentLabel how messages refer to the agent
  /// @param log the path or command that shows the agent's log
  private void checkThroughApi(String check, String agentLabel, AdminClient client, String log)
      throws IOException {
    Witness agent = new RemoteWitness(client);
    Evidence evidence = Evidence.gather(agent);
    // One agent is enough for the survey, because it queries all members.
    if (!surveyed && evidence.status().rejection() == null) {
      surveyed = checks.survey(agent);
    }
    checks.check(check, agentLabel, log, evidence);
  }

  private void checkStopped(RecordedNode node) {
    // An agent deletes this file when it shuts down cleanly.
    boolean died = Files.exists(node.directory(dataDirectory).resolve("agent.json"));
    if (died) {
      allFindings.add(
          Finding.wrong(
              node.name(),
              node.name()
                  + " did not shut down cleanly: start it with "
                  + startCommand()
                  + (startedByHand ? "" : ", or stop all with `dcore down`")));
    }
    for (int port : AgentPorts.taken(node)) {
      allFindings.add(
          Finding.wrong(
              node.name(),
              "the port "
                  + port
                  + " of "
                  + node.name()
                  + " is used by another program: stop that program"));
    }
  }
}
