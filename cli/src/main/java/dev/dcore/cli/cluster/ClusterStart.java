package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.AgentProcess;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.identity.Authority;
import dev.dcore.io.identity.Credentials;
import dev.dcore.io.identity.Peer;
import dev.dcore.io.runtime.StateKind;
import dev.dcore.node.Node;
import dev.dcore.node.security.IssuedNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Starts agents that are missing, and waits until all see all.
final class ClusterStart {
  /// A slow machine under heavy load; three agents take two to three seconds on an idle one.
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(1);

  /// One agent alone, on a machine that others keep busy.
  private static final Duration LISTENING_TIMEOUT = Duration.ofMinutes(2);

  /// Dozens share few cores: each costs a second of processor time, and more the more there are.
  private static final Duration READY_TIMEOUT_EACH = Duration.ofSeconds(5);

  /// Of starts that take longer, people hear how far they are.
  private static final Duration PROGRESS = Duration.ofSeconds(5);

  /// Agents that start at the same time: of more, all would wait for each other, and none could
  /// join one that is there already.
  private static final int STARTING_MAX = 8;

  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration POLL = Duration.ofMillis(25);

  /// It waits this many times as long as the last look at the agents took: to look at dozens takes
  /// longer, and takes time that they need to start.
  private static final int POLL_FACTOR = 5;

  private final Path dataDirectory;
  private final AgentLauncher launcher;
  private final Map<RecordedNode, Process> started = new LinkedHashMap<>();
  private final StartGate gate;
  private ClusterFile cluster;
  private boolean certifies;
  private long toldNanos = System.nanoTime();

  ClusterStart(ClusterFile cluster, Path dataDirectory, StartGate gate) {
    this.cluster = cluster;
    this.certifies = cluster.guarded();
    this.gate = gate;
    this.dataDirectory = dataDirectory;
    this.launcher = new AgentLauncher(dataDirectory, cluster);
  }

  /// Gives the agents certificates in a cluster that is not protected yet.
  ClusterStart prepared() {
    certifies = true;
    launcher.prepare();
    return this;
  }

  /// @throws CommandFailed when one of them ends or they do not see each other in time: the others
  ///   go on, unless this was interrupted
  ClusterFile start(List<RecordedNode> missing) throws CommandFailed, InterruptedException {
    return start(missing, List.of());
  }

  /// @param added those of `missing` that start for the first time, whose ports may still change
  ClusterFile start(List<RecordedNode> missing, List<RecordedNode> added)
      throws CommandFailed, InterruptedException {
    try {
      try {
        startAll(missing);
      } catch (CommandFailed e) {
        if (gate.isClosed() || !replaceLostPorts(added)) {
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
            + READY_TIMEOUT.plus(READY_TIMEOUT_EACH.multipliedBy(missing.size())).toNanos();
    for (RecordedNode node : missing) {
      awaitFewStarting(deadline);
      startOne(node);
    }
    awaitReady(deadline);
  }

  /// Also stops the agents that were started, because their seeds name the lost ports.
  ///
  /// @return whether any agent got other ports
  private boolean replaceLostPorts(List<RecordedNode> added)
      throws CommandFailed, InterruptedException {
    if (AgentPorts.lost(cluster, added, dataDirectory).isEmpty()) {
      return false;
    }
    stopStarted();
    gate.pass(() -> {});
    // An agent that was still starting may have lost a port too.
    List<String> lost = AgentPorts.lost(cluster, added, dataDirectory);
    System.err.println("a new agent's port is in use: starting again with free ports…");
    cluster = AgentPorts.replace(cluster, lost);
    return true;
  }

  private void stopStarted() throws InterruptedException {
    DownCommand.stop(
        cluster,
        cluster.nodes().stream().filter(node -> wasStarted(node.name())).toList(),
        dataDirectory);
    // A process holds its ports for a moment after it has let go of its directory.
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
            node.name() + " does not listen in time: look at the logs in " + dataDirectory);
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
    if (certifies) {
      certify(node);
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

  /// All agents of this machine can sign certificates: they belong to one user.
  private void certify(RecordedNode node) throws CommandFailed {
    Path authority = dataDirectory.resolve(Credentials.DIRECTORY);
    Path home = node.directory(dataDirectory);
    Path own = home.resolve(Credentials.DIRECTORY);
    try {
      if (!Authority.isIn(authority)) {
        Credentials.makeAuthority(authority, cluster.cluster());
      }
      if (!Credentials.areIn(own)) {
        IssuedNames names = new IssuedNames(authority);
        names.requireFreeForAgent(node.name());
        names.addAgent(node.name());
        Peer peer = new Peer(cluster.cluster(), node.name(), Node.identity(home));
        // The certificate last, since what is before it is made again.
        Authority.load(authority).copyTo(own);
        Credentials.issue(authority, peer, List.of(), own);
      }
    } catch (IOException e) {
      throw new CommandFailed(
          "the agent " + node.name() + " gets no certificate: " + e.getMessage(), e);
    }
  }

  /// Until another one may start, or the time is over.
  private void awaitFewStarting(long deadline) throws CommandFailed, InterruptedException {
    while (System.nanoTime() < deadline) {
      long lookedNanos = System.nanoTime();
      long starting = started.keySet().stream().filter(this::isStarting).count();
      if (starting < STARTING_MAX) {
        return;
      }
      requireRunning();
      tell(started.size() - starting + " of them are listening");
      pause(lookedNanos);
    }
  }

  private boolean isStarting(RecordedNode node) {
    return node.facts(dataDirectory).isEmpty();
  }

  private void awaitReady(long deadline) throws CommandFailed, InterruptedException {
    Readiness readiness = new Readiness(dataDirectory);
    while (true) {
      long lookedNanos = System.nanoTime();
      requireRunning();
      @Nullable String missing = moving();
      if (missing == null) {
        missing = readiness.missing(cluster.nodes());
      }
      if (missing == null && !cluster.voters().isEmpty()) {
        missing = readiness.leaderless(cluster.nodes());
      }
      if (missing == null) {
        return;
      }
      if (System.nanoTime() > deadline) {
        throw new CommandFailed(
            "the cluster is not ready in time, because "
                + missing
                + ": look at the logs in "
                + dataDirectory);
      }
      tell("waiting, because " + missing);
      pause(lookedNanos);
    }
  }

  /// @return which agent does not listen yet since it moves its state, or null
  private @Nullable String moving() {
    for (RecordedNode node : started.keySet().stream().filter(this::isStarting).toList()) {
      Path home = node.directory(dataDirectory);
      try {
        StateKind kind = StateKind.of(cluster.state(), home);
        if (kind.moves(home)) {
          return node.name() + " is moving its state to " + kind.name() + ", and starts after that";
        }
      } catch (IOException _) {
        // The agent will say so.
      }
    }
    return null;
  }

  private static void pause(long lookedNanos) throws InterruptedException {
    long tookNanos = System.nanoTime() - lookedNanos;
    Thread.sleep(Duration.ofNanos(Math.max(POLL.toNanos(), POLL_FACTOR * tookNanos)));
  }

  private void tell(String progress) {
    if (System.nanoTime() - toldNanos > PROGRESS.toNanos()) {
      toldNanos = System.nanoTime();
      System.err.println(progress + "…");
    }
  }

  /// Checks that no agent has ended, and that the user has not pressed Ctrl-C.
  private void requireRunning() throws CommandFailed {
    gate.pass(() -> {});
    for (var each : started.entrySet()) {
      if (!each.getValue().isAlive()) {
        String why = whyEnded(each.getKey());
        forgetRefusedState(cluster, each.getKey(), dataDirectory);
        throw new CommandFailed("the agent " + each.getKey().name() + " did not start: " + why);
      }
    }
  }

  /// An agent whose port is in use advises options that `up` does not have.
  private String whyEnded(RecordedNode node) {
    String said = launcher.lastWords(node);
    return AgentPorts.taken(node).stream()
        .filter(port -> said.contains(port + " is in use"))
        .map(port -> "its port " + port + " is in use: stop the program that listens there")
        .findFirst()
        .orElse(said);
  }

  /// An agent that has ended without moving its state would do so at every later start. So the kind
  /// of state that it has goes on record again.
  static void forgetRefusedState(ClusterFile cluster, RecordedNode ended, Path dataDirectory)
      throws CommandFailed {
    Path home = ended.directory(dataDirectory);
    try {
      if (StateKind.of(cluster.state(), home).moves(home)) {
        cluster.withState(StateKind.of("", home).name()).write(dataDirectory);
      }
    } catch (IOException _) {
      // The agent's last words say so.
    }
  }

  private boolean wasStarted(String name) {
    return started.keySet().stream().anyMatch(node -> node.name().equals(name));
  }
}
