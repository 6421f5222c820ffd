package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.AgentProcess;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.internal.loop.StateKind;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.node.Node;
import dev.dcore.node.internal.security.IssuedNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Starts the stopped agents of a local cluster, and waits until all agents see each other and the
/// store has a leader.
final class ClusterStart {
  /// Base timeout for the cluster to become ready. It allows for a slow, loaded machine; an idle
  /// machine starts three agents in two to three seconds.
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(1);

  /// The time for a single agent to start listening on a busy machine.
  private static final Duration LISTENING_TIMEOUT = Duration.ofMinutes(2);

  /// The time that each agent adds to `READY_TIMEOUT`, because dozens of agents may share a few
  /// cores. An agent needs a second of CPU time to start, and more in a larger cluster.
  private static final Duration READY_TIMEOUT_PER_AGENT = Duration.ofSeconds(5);

  /// The interval between progress messages.
  private static final Duration PROGRESS = Duration.ofSeconds(5);

  /// The maximum number of agents that start at the same time. If more did, they would slow each
  /// other down, and none would find a running agent to join.
  private static final int STARTING_MAX = 8;

  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration POLL = Duration.ofMillis(25);

  /// The pause between polls, as a multiple of the last poll's duration. Polling dozens of agents
  /// takes CPU time that they need to start.
  private static final int POLL_FACTOR = 5;

  /// Limits that pause, for each agent. A poll that waits for a busy agent takes no CPU time.
  private static final Duration PAUSE_PER_AGENT_MAX = Duration.ofMillis(60);

  private final Path dataDirectory;
  private final AgentLauncher launcher;
  private final Map<RecordedNode, Process> started = new LinkedHashMap<>();

  /// Closes when the user presses Ctrl-C, after which no further agent can be started.
  private final StartGate gate;

  private ClusterFile cluster;
  private boolean issuesCertificates;
  private long reportedNanos = System.nanoTime();

  ClusterStart(ClusterFile cluster, Path dataDirectory, StartGate gate) {
    this.cluster = cluster;
    this.issuesCertificates = cluster.guarded();
    this.gate = gate;
    this.dataDirectory = dataDirectory;
    this.launcher = new AgentLauncher(dataDirectory, cluster);
  }

  /// Starts the agents with `--protection prepared`, for a cluster that does not use encryption
  /// yet. They get certificates, but can still talk to agents that have none.
  ClusterStart prepared() {
    issuesCertificates = true;
    launcher.usePreparedProtection();
    return this;
  }

  /// Starts the given agents, and waits until the cluster is ready. Retries once with other ports
  /// if a new agent's port is taken.
  ///
  /// @param added the nodes in `missing` that have never run. Only their ports may be changed.
  /// @throws CommandFailed if an agent exits, or the cluster is not ready in time. The other agents
  ///   keep running, unless the user pressed Ctrl-C
  ClusterFile start(List<RecordedNode> missing, List<RecordedNode> added)
      throws CommandFailed, InterruptedException {
    try {
      try {
        startAll(missing);
      } catch (CommandFailed e) {
        if (gate.isClosed() || !replaceConflictingPorts(added)) {
          throw e;
        }
        startAll(missing.stream().map(node -> cluster.node(node.name()).orElseThrow()).toList());
      }
      return cluster;
    } catch (CommandFailed e) {
      if (!gate.isClosed()) {
        throw new CommandFailed(
            e.getMessage()
                + "; the other agents keep running: `dcore up --detach` starts the missing ones, "
                + "`dcore down` stops all",
            e);
      }
      stopStarted();
      throw e;
    }
  }

  private void startAll(List<RecordedNode> missing) throws CommandFailed, InterruptedException {
    cluster.write(dataDirectory);
    long deadline =
        System.nanoTime()
            + READY_TIMEOUT.plus(READY_TIMEOUT_PER_AGENT.multipliedBy(missing.size())).toNanos();
    for (RecordedNode node : missing) {
      awaitStartSlot(deadline);
      startOne(node);
    }
    awaitReady(deadline);
  }

  /// Assigns new ports to added nodes whose ports were taken. Also stops the agents started so far,
  /// because their lists of seed addresses contain the old ports.
  ///
  /// @return whether any agent got new ports
  private boolean replaceConflictingPorts(List<RecordedNode> added)
      throws CommandFailed, InterruptedException {
    if (AgentPorts.withPortConflicts(cluster, added, dataDirectory).isEmpty()) {
      return false;
    }
    stopStarted();
    gate.requireOpen();
    // Check again, because an agent that was still starting may have a port conflict too.
    List<String> conflicting = AgentPorts.withPortConflicts(cluster, added, dataDirectory);
    System.err.println("a new agent's port is in use: starting again with free ports…");
    cluster = AgentPorts.replace(cluster, conflicting);
    return true;
  }

  private void stopStarted() throws InterruptedException {
    DownCommand.stop(
        cluster,
        cluster.nodes().stream().filter(node -> wasStarted(node.name())).toList(),
        dataDirectory);
    // Wait for the processes to exit. They hold their ports briefly after releasing their
    // directories.
    for (Process process : started.values()) {
      boolean _ = process.waitFor(EXIT_TIMEOUT);
    }
    started.clear();
  }

  /// Starts one agent, and waits until it listens, whether it sees the others or not.
  void startAlone(RecordedNode node) throws CommandFailed, InterruptedException {
    startOne(node);
    long deadline = System.nanoTime() + LISTENING_TIMEOUT.toNanos();
    while (isStarting(node)) {
      requireRunning();
      if (System.nanoTime() > deadline) {
        throw new CommandFailed(
            node.name() + " did not start listening in time: look at the logs in " + dataDirectory);
      }
      Thread.sleep(POLL);
    }
  }

  private void startOne(RecordedNode node) throws CommandFailed {
    try {
      Files.deleteIfExists(node.directory(dataDirectory).resolve("agent.json"));
    } catch (IOException e) {
      throw new CommandFailed(
          node.directory(dataDirectory) + " cannot be written: choose another --data-dir", e);
    }
    if (issuesCertificates) {
      issueCertificate(node);
    }
    List<String> seeds =
        cluster.nodes().stream()
            .filter(each -> !each.name().equals(node.name()))
            .map(RecordedNode::address)
            .toList();
    gate.pass(
        () -> {
          Process process = launcher.start(node, seeds);
          started.put(node, process);
          cluster = cluster.with(node.with(AgentProcess.of(process.toHandle())));
          cluster.write(dataDirectory);
        });
  }

  /// Issues the agent's certificate. Every local agent also gets the CA key, since all belong to
  /// one user.
  private void issueCertificate(RecordedNode node) throws CommandFailed {
    Path authority = dataDirectory.resolve(Credentials.DIRECTORY);
    Path home = node.directory(dataDirectory);
    Path agentCredentials = home.resolve(Credentials.DIRECTORY);
    try {
      if (!Authority.isIn(authority)) {
        Credentials.makeAuthority(authority, cluster.cluster());
      }
      if (!Credentials.areIn(agentCredentials)) {
        IssuedNames names = new IssuedNames(authority);
        names.requireFreeForAgent(node.name());
        names.addAgent(node.name());
        Peer peer = new Peer(cluster.cluster(), node.name(), Node.identity(home));
        // Write the certificate last, because its presence marks this setup as done. If the command
        // is interrupted earlier, the next start repeats all steps.
        Authority.load(authority).copyTo(agentCredentials);
        Credentials.issue(authority, peer, List.of(), agentCredentials);
      }
    } catch (IOException e) {
      throw new CommandFailed(
          "no certificate can be issued for " + node.name() + ": " + e.getMessage(), e);
    }
  }

  /// Waits until another agent may start, or until the deadline.
  private void awaitStartSlot(long deadline) throws CommandFailed, InterruptedException {
    while (System.nanoTime() < deadline) {
      long pollStartNanos = System.nanoTime();
      long starting = started.keySet().stream().filter(this::isStarting).count();
      if (starting < STARTING_MAX) {
        return;
      }
      requireRunning();
      reportProgress(started.size() - starting + " agents are listening");
      pause(pollStartNanos);
    }
  }

  private boolean isStarting(RecordedNode node) {
    return node.facts(dataDirectory).isEmpty();
  }

  private void awaitReady(long deadline) throws CommandFailed, InterruptedException {
    Readiness readiness = new Readiness(dataDirectory);
    while (true) {
      long pollStartNanos = System.nanoTime();
      requireRunning();
      @Nullable String obstacle = pendingMigration();
      if (obstacle == null) {
        obstacle = readiness.whyNotReady(cluster.nodes());
      }
      if (obstacle == null && !cluster.voters().isEmpty()) {
        obstacle = readiness.whyNoStore(cluster.nodes());
      }
      if (obstacle == null) {
        return;
      }
      if (System.nanoTime() > deadline) {
        throw new CommandFailed(
            "the cluster is not ready in time, because "
                + obstacle
                + ": look at the logs in "
                + dataDirectory);
      }
      reportProgress("waiting, because " + obstacle);
      pause(pollStartNanos);
    }
  }

  /// Returns a message that names an agent that is still migrating to another storage engine, or
  /// null if there is none.
  private @Nullable String pendingMigration() {
    for (RecordedNode node : started.keySet().stream().filter(this::isStarting).toList()) {
      Path home = node.directory(dataDirectory);
      try {
        StateKind kind = StateKind.of(cluster.state(), home);
        if (kind.moves(home)) {
          return node.name() + " is moving its state to " + kind.name() + ", and starts after that";
        }
      } catch (IOException _) {
        // The agent reports this error itself.
      }
    }
    return null;
  }

  private void pause(long pollStartNanos) throws InterruptedException {
    long wantedNanos = POLL_FACTOR * (System.nanoTime() - pollStartNanos);
    long maxNanos = PAUSE_PER_AGENT_MAX.toNanos() * cluster.nodes().size();
    Thread.sleep(Duration.ofNanos(Math.max(POLL.toNanos(), Math.min(wantedNanos, maxNanos))));
  }

  private void reportProgress(String progress) {
    if (System.nanoTime() - reportedNanos > PROGRESS.toNanos()) {
      reportedNanos = System.nanoTime();
      System.err.println(progress + "…");
    }
  }

  /// Checks that no agent has exited, and that the user has not pressed Ctrl-C.
  private void requireRunning() throws CommandFailed {
    gate.requireOpen();
    for (var each : started.entrySet()) {
      if (!each.getValue().isAlive()) {
        String why = exitReason(each.getKey());
        forgetRefusedState(cluster, each.getKey(), dataDirectory);
        throw new CommandFailed("the agent " + each.getKey().name() + " did not start: " + why);
      }
    }
  }

  /// Returns why an agent exited. Rewords a port conflict, because the agent's own message suggests
  /// options that `up` does not have.
  private String exitReason(RecordedNode node) {
    String error = launcher.lastError(node);
    return AgentPorts.taken(node).stream()
        .filter(port -> error.contains(port + " is in use"))
        .map(port -> "its port " + port + " is in use: stop the program that listens there")
        .findFirst()
        .orElse(error);
  }

  /// Reverts the storage engine in `cluster.json` if the agent exited without migrating to the new
  /// engine. Otherwise every later start would attempt the same migration and fail.
  static void forgetRefusedState(ClusterFile cluster, RecordedNode ended, Path dataDirectory)
      throws CommandFailed {
    Path home = ended.directory(dataDirectory);
    try {
      if (StateKind.of(cluster.state(), home).moves(home)) {
        cluster.withState(StateKind.of("", home).name()).write(dataDirectory);
      }
    } catch (IOException _) {
      // The agent's own error message covers this.
    }
  }

  private boolean wasStarted(String name) {
    return started.keySet().stream().anyMatch(node -> node.name().equals(name));
  }
}
