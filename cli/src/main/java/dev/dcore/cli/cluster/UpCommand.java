package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.agents.ClusterLock;
import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.cli.applications.ApplicationFiles;
import dev.dcore.cli.applications.ApplicationStart;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.MemorySize;
import dev.dcore.cli.members.LiveView;
import dev.dcore.kernel.cluster.planning.Requirements;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import dev.dcore.node.internal.assembly.options.NodeOption;
import dev.dcore.node.internal.assembly.options.NodeOptions;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/// `dcore up`.
@Command(
    name = "up",
    description = {
      "Starts a local cluster, or restarts its stopped agents.",
      "Names the agents n1, n2, … and then prints membership changes. Ctrl-C stops all "
          + "agents; with --detach they run until `dcore down`."
    })
public final class UpCommand extends AskingCommand {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final int PORT_MAX = 65_535;

  /// How long the Ctrl-C handler waits for the main thread to stop the agents that it has launched
  /// so far.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final NodeFlags flags =
      new NodeFlags()
          .add(NodeOption.CLUSTER)
          .add(
              NodeOption.COORDINATOR,
              "How the agents share state (default: the previous setting, initially raft). "
                  + "raft replicates one store, with up to five voters. gossip has no leader and "
                  + "is eventually consistent; it shares keys, services and settings. "
                  + "etcd and zookeeper use the --endpoints servers, or else start a local server.")
          .add(NodeOption.ENDPOINTS)
          .add(NodeOption.SHARED_KEYS)
          .add(
              NodeOption.TRANSPORT,
              "Transport between agents: tcp, websocket (default: the previous setting, "
                  + "initially tcp).")
          .add(
              NodeOption.STORAGE_ENGINE,
              "Storage engine: memory, or rocksdb for data larger than memory. Applies when an "
                  + "agent next starts (default: the previous setting, initially memory).")
          .add(
              NodeOption.ELECTION_TIMEOUT,
              "How long the store tolerates a silent or stalled leader. Applies when an agent "
                  + "next starts (default: the previous setting, initially 500ms).")
          .add(
              NodeOption.INSECURE,
              "Creates a cluster without certificates. Any user of this machine can join it, "
                  + "and read and write its store.");

  @SuppressWarnings("UnusedVariable") // picocli reads it.
  @Mixin
  private CommandSpec nodeFlags = flags.mixin();

  @Mixin private DetectionOptions detection = new DetectionOptions();
  @Mixin private ServerOptions servers = new ServerOptions();
  @Mixin private ClusterEtcd etcd = new ClusterEtcd();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of agents (default: the previous number, initially 3).")
  private @Nullable Integer nodes;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      converter = MemorySize.Converter.class,
      description =
          "Memory budget of each agent, such as 4g or 512m. Applies when the agent next "
              + "starts (default: the previous setting, initially 1g).")
  private @Nullable MemorySize memory;

  @Option(
      names = "--dns",
      paramLabel = "PORT",
      description =
          "Serves DNS queries for services on 127.0.0.1: n1 on this port, n2 on the next, "
              + "and so on (default: the previous setting, initially off).")
  private @Nullable Integer dns;

  @Option(
      names = "--app",
      paramLabel = "FILE",
      description = {
        "Runs an application or a protocol on every agent, from a JAR, a Java file or a source "
            + "directory; repeatable. `none` stops all applications (default: the previous setting, "
            + "initially none).",
        "Agents that run different applications are restarted one at a time."
      })
  private List<Path> applications = List.of();

  @Option(
      names = "--secure",
      description =
          "Gives certificates to the agents of an insecure cluster, one at a time and "
              + "without downtime.")
  private boolean secure;

  @Option(
      names = "--detach",
      description =
          "Leaves the agents running in the background, and exits once the cluster is ready.")
  private boolean detach;

  /// Ctrl-C closes this gate, which prevents any more agents from being started.
  private final StartGate gate = new StartGate();

  private final CountDownLatch startupFinished = new CountDownLatch(1);

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    NodeOptions options = flags.read();
    checkArguments(options);
    Path dataDirectory = agents.directory();
    if (DataDirectory.isOfOneAgent(dataDirectory)) {
      throw new CommandFailed(
          dataDirectory
              + " belongs to an agent that `dcore agent` starts: choose another --data-dir for"
              + " `up`");
    }
    try (Interrupts _ = Interrupts.to(() -> interrupted(dataDirectory))) {
      boolean startedSome;
      try {
        startedSome = bringUp(options, dataDirectory);
      } finally {
        startupFinished.countDown();
      }
      if (detach || !startedSome) {
        return 0;
      }
      System.err.println("Ctrl-C stops the agents");
      return new LiveView(agents, output.json(), gate::isClosed, Long.MAX_VALUE).show();
    }
  }

  private void checkArguments(NodeOptions options) throws CommandFailed {
    if (secure && options.isOn(NodeOption.INSECURE)) {
      throw CommandFailed.usage("--secure and --insecure cannot be combined");
    }
    Integer count = nodes;
    if (count != null && (count < 1 || count > ClusterPlan.NODES_MAX)) {
      throw CommandFailed.usage("--nodes takes 1 to " + ClusterPlan.NODES_MAX + ", not " + count);
    }
    Integer port = dns;
    if (port != null && (port < 1 || port > PORT_MAX - ClusterPlan.NODES_MAX)) {
      throw CommandFailed.usage(
          "--dns takes a port from 1 to " + (PORT_MAX - ClusterPlan.NODES_MAX) + ", not " + port);
    }
    etcd.check();
    String requested = options.text(NodeOption.COORDINATOR);
    if ("memory".equals(requested)) {
      throw CommandFailed.usage(
          "the memory coordinator is for programs in one JVM, not for agents: choose raft");
    }
    if (requested != null && !ClusterPlan.COORDINATORS.contains(requested)) {
      throw CommandFailed.unknown("coordinator", requested, ClusterPlan.COORDINATORS);
    }
    try {
      String clusterLabel = options.text(NodeOption.CLUSTER);
      if (clusterLabel != null) {
        MemberName.require("a cluster's label", clusterLabel);
      }
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
  }

  /// Starts the agents that are not running, applies the options, and prints the cluster's status.
  ///
  /// @return false if all agents were already running
  private boolean bringUp(NodeOptions options, Path dataDirectory)
      throws CommandFailed, InterruptedException {
    long began = System.nanoTime();
    boolean startsSome;
    if (detection.anyGiven()) {
      // Reject unachievable failure detection targets before creating anything.
      Requirements.Plan _ =
          detection.plan(DetectionOptions.plannedSize(ClusterPlan.size(dataDirectory, nodes)));
    }
    try (ClusterLock _ = ClusterLock.take(dataDirectory)) {
      ClusterPlan plan =
          ClusterPlan.make(
              dataDirectory,
              new ClusterPlan.Request(
                  nodes,
                  options.text(NodeOption.CLUSTER),
                  options.text(NodeOption.COORDINATOR),
                  options.text(NodeOption.TRANSPORT),
                  options.isOn(NodeOption.INSECURE),
                  detection.arguments(),
                  servers.arguments(options.list(NodeOption.ENDPOINTS))));
      startsSome = !plan.missing().isEmpty();
      ClusterFile cluster = applyStartupOptions(options, plan, dataDirectory);
      boolean applicationsChanged = !cluster.applications().equals(plan.cluster().applications());
      // A cluster is "guarded" if its agents use certificates.
      if (secure && !cluster.guarded()) {
        if (plan.anyRunning()) {
          requireAllRunning(plan);
          ClusterFile updatedCluster = new GradualProtection(dataDirectory, gate).protect(cluster);
          updatedCluster.write(dataDirectory);
          System.err.println("all traffic between the agents is now encrypted");
          return startsSome;
        }
        cluster = cluster.withGuard();
      }
      List<RecordedNode> running = new ArrayList<>(cluster.nodes());
      running.removeAll(plan.missing());
      ClusterFile updatedCluster =
          startsSome ? start(cluster, plan, dataDirectory, began) : cluster;
      if (applicationsChanged && !running.isEmpty()) {
        redeploy(updatedCluster, running, plan.cluster().applications(), dataDirectory);
      } else if (!startsSome) {
        ClusterFile _ = withCoordinator(cluster, dataDirectory); // Restarts a stopped server.
        System.err.println("all " + cluster.nodes().size() + " agents are already running");
      }
      if (startsSome || !applications.isEmpty()) {
        awaitApplications(updatedCluster, dataDirectory, startsSome && !detach);
      }
    }
    ClusterStatus status = ClusterStatus.collect(agents, agents.known().recorded()).justStarted();
    System.out.print(status.render(output.json(), dataDirectory));
    ClusterEtcd.announce(dataDirectory, output.json() ? System.err : System.out);
    System.out.flush();
    return startsSome;
  }

  private ClusterFile start(
      ClusterFile cluster, ClusterPlan plan, Path dataDirectory, long beganNanos)
      throws CommandFailed, InterruptedException {
    System.err.println("starting " + names(plan.missing()) + "…");
    ClusterFile configured = withCoordinator(cluster, dataDirectory);
    ClusterFile started =
        new ClusterStart(configured, dataDirectory, gate).start(plan.missing(), plan.added());
    NewVoters.adjust(started, plan, dataDirectory);
    DroppedAgents.forget(started, plan.dropped(), dataDirectory);
    double seconds = (System.nanoTime() - beganNanos) / NANOS_PER_SECOND;
    System.err.println(
        String.format(
            Locale.ROOT,
            "ready after %.1f s: all agents see each other; the stable view follows a few "
                + "seconds later",
            seconds));
    return started;
  }

  /// Waits for the applications to start. Throws if this invocation has `--app` and an application
  /// has failed. Other problems only print a warning.
  ///
  /// @param foreground whether the command stays in the foreground. If so, a failure is also only a
  ///   warning, so that Ctrl-C can still stop the agents
  private void awaitApplications(ClusterFile cluster, Path dataDirectory, boolean foreground)
      throws CommandFailed, InterruptedException {
    if (cluster.applications().isEmpty()) {
      return;
    }
    ApplicationStart.Missing missing =
        ApplicationStart.await(
            () ->
                Caller.of(cluster.nodes().getFirst().client(dataDirectory))
                    .call(MembersApi.OVERVIEW),
            applicationsDirectory(dataDirectory),
            cluster.applications(),
            cluster.nodes().size(),
            gate::isClosed);
    gate.requireOpen();
    if (missing.reason().isEmpty()) {
      return;
    }
    String message =
        missing.reason() + "; the agents keep running and try again: see `dcore app list`";
    if (missing.failed() && !applications.isEmpty() && !foreground) {
      throw new CommandFailed(message);
    }
    System.err.println(DataDirectory.inCommands(dataDirectory, message));
  }

  /// Deploys new applications with a rolling restart, and rolls back on failure.
  ///
  /// @param previousApplications the applications to roll back to
  private void redeploy(
      ClusterFile cluster,
      List<RecordedNode> running,
      List<String> previousApplications,
      Path dataDirectory)
      throws CommandFailed, InterruptedException {
    RollingRestart restart = new RollingRestart(dataDirectory, gate);
    try {
      var _ = restart.restart(cluster, running, start -> start, "with its new applications");
      ApplicationFiles.retain(applicationsDirectory(dataDirectory), cluster.applications());
    } catch (CommandFailed e) {
      ClusterFile old =
          ClusterFile.read(dataDirectory).orElse(cluster).withApplications(previousApplications);
      old.write(dataDirectory);
      if (!gate.isClosed()) {
        var _ =
            restart.restart(
                old, restart.attempted(), start -> start, "with its previous applications");
      }
      throw e;
    }
  }

  private static Path applicationsDirectory(Path dataDirectory) {
    return dataDirectory.toAbsolutePath().normalize().resolve(ApplicationFiles.FOLDER);
  }

  /// Returns the cluster's configuration, updated with the options that take effect the next time
  /// an agent starts.
  private ClusterFile applyStartupOptions(NodeOptions options, ClusterPlan plan, Path dataDirectory)
      throws CommandFailed {
    try {
      options.set(NodeOption.COORDINATOR, plan.cluster().coordinator()).check();
    } catch (Misconfigured e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
    MemorySize budget = memory;
    String kind = options.text(NodeOption.STORAGE_ENGINE);
    ClusterFile cluster =
        budget == null ? plan.cluster() : plan.cluster().withMemory(budget.bytes());
    cluster = withSharedKeys(options, kind == null ? cluster : cluster.withState(kind), plan);
    Duration election = options.get(NodeOption.ELECTION_TIMEOUT, Duration.class);
    if (election != null && cluster.voters().isEmpty()) {
      throw CommandFailed.usage(
          "--election-timeout applies to a replicated store, and this cluster has none");
    }
    cluster = election == null ? cluster : cluster.withElectionMillis(election.toMillis());
    if ((budget != null || kind != null || election != null) && plan.anyRunning()) {
      cluster.write(dataDirectory);
      System.err.println(
          DataDirectory.inCommands(
              dataDirectory,
              "running agents keep their settings until `dcore down` and `dcore up --detach`"));
    }
    if (!applications.isEmpty()) {
      boolean none =
          applications.stream().anyMatch(each -> each.toString().equalsIgnoreCase("none"));
      if (none && applications.size() > 1) {
        throw CommandFailed.usage(
            "--app none stops all applications, so it must be the only --app");
      }
      cluster =
          cluster.withApplications(
              none
                  ? List.of()
                  : ApplicationFiles.check(
                      applications, applicationsDirectory(dataDirectory), cluster.nodes().size()));
    }
    Integer port = dns;
    if (port != null && port != cluster.dns()) {
      cluster = applyDnsPort(cluster, plan, port);
    }
    return etcd.applyTo(cluster, plan, secure);
  }

  private static ClusterFile applyDnsPort(ClusterFile cluster, ClusterPlan plan, int port)
      throws CommandFailed {
    if (plan.anyRunning()) {
      throw ClusterPlan.needsDown(
          "the running agents answer "
              + (cluster.dns() == 0 ? "no DNS queries" : "DNS queries from port " + cluster.dns()));
    }
    for (int each = port; each < port + cluster.nodes().size(); each++) {
      if (!FreePorts.isFree(each)) {
        throw new CommandFailed("the DNS port " + each + " is in use: choose another with --dns");
      }
    }
    return cluster.withDns(port);
  }

  private static String names(List<RecordedNode> nodes) {
    return String.join(", ", nodes.stream().map(RecordedNode::name).toList());
  }

  private static ClusterFile withSharedKeys(
      NodeOptions options, ClusterFile cluster, ClusterPlan plan) throws CommandFailed {
    Boolean wanted = options.get(NodeOption.SHARED_KEYS, Boolean.class);
    if (wanted == null || wanted == cluster.sharedKeys()) {
      return cluster;
    }
    if (plan.anyRunning()) {
      throw new CommandFailed(
          "--shared-keys cannot change while agents are running: run `dcore down` first");
    }
    return cluster.withSharedKeys(wanted);
  }

  /// Starts a local etcd or ZooKeeper server, unless external servers are configured.
  private static ClusterFile withCoordinator(ClusterFile cluster, Path dataDirectory)
      throws CommandFailed, InterruptedException {
    if (!cluster.coordinatedElsewhere()) {
      return cluster;
    }
    LocalServer local = new LocalServer(cluster.coordinator(), dataDirectory);
    if (!cluster.servers().isEmpty() && !cluster.servers().equals(local.options())) {
      return cluster;
    }
    cluster.write(dataDirectory); // Lets `down` find the server even if the start fails.
    local.start();
    return cluster.withServers(local.options());
  }

  private static void requireAllRunning(ClusterPlan plan) throws CommandFailed {
    if (!plan.missing().isEmpty()) {
      throw new CommandFailed(
          "some agents are stopped: start them with `dcore up --detach` before `dcore up --secure`");
    }
  }

  /// Handles Ctrl-C.
  ///
  /// @return the exit code
  private int interrupted(Path dataDirectory) {
    gate.close();
    System.err.println();
    System.err.println("stopping…");
    try {
      if (detach) {
        // Wait for the main thread, which stops the agents that it has just launched. Agents that
        // were already running keep running.
        var _ = startupFinished.await(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return 1;
      }
      // Do not take the cluster lock, because the main thread may still hold it.
      ClusterFile cluster = ClusterFile.read(dataDirectory).orElse(null);
      if (cluster != null) {
        System.err.print(DownCommand.stopAll(cluster, dataDirectory).render(false));
      }
      return 0;
    } catch (CommandFailed e) {
      System.err.println("dcore: " + e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return 1;
  }
}
