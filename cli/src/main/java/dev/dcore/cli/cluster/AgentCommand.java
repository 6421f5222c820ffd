package dev.dcore.cli.cluster;

import dev.dcore.cli.applications.ApplicationFiles;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.MemorySize;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.cli.logging.LogLevel;
import dev.dcore.cli.logging.Logging;
import dev.dcore.io.dns.DnsPort;
import dev.dcore.kernel.base.ShownText;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.secrets.Protection;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.assembly.MemberNode;
import dev.dcore.node.audit.AuditFeature;
import dev.dcore.node.messaging.ProtocolQuestions;
import dev.dcore.node.properties.StartProperties;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `dcore agent`: runs one member until it leaves the cluster.
@Command(
    name = "agent",
    description = {
      "Runs one agent in the foreground.",
      "On `dcore leave`, Ctrl-C or SIGTERM, the agent leaves the cluster and shuts down "
          + "gracefully."
    })
public final class AgentCommand implements Callable<Integer> {
  static final String SHARED_KEYS =
      "With --coordinator gossip, replicates keys to all agents, with eventual consistency. "
          + "--shared-keys=false gives each agent a standalone store instead (default: true, "
          + "unless the data directory has such a store).";

  static final List<String> STATES = List.of("memory", "rocksdb");

  /// If a shutdown signal arrives during startup, its handler waits this long for the agent to
  /// finish starting.
  private static final Duration START_TIMEOUT = Duration.ofSeconds(2);

  /// How often to check and report why the agent has not joined yet. If the seeds are running, the
  /// agent joins before the first check.
  private static final Duration JOIN_CHECK_PERIOD = Duration.ofSeconds(2);

  @Mixin private Output output = new Output();
  @Mixin private DetectionOptions detection = new DetectionOptions();
  @Mixin private ServerOptions servers = new ServerOptions();
  @Mixin private TelemetryOptions telemetry = new TelemetryOptions();
  @Mixin private AgentEtcd etcd = new AgentEtcd();
  @Mixin private AgentCertificate certificate = new AgentCertificate();

  @Option(
      names = "--expect-nodes",
      paramLabel = "N",
      description =
          "Cluster size to assume for --detect-within (default: 100), and for a protocol in --app "
              + "(default: the number of voters).")
  private @Nullable Integer expectedNodes;

  /// The size of the cluster that `up` starts. Once it has grown, this differs from
  /// `--expect-nodes`, which must stay the same on all members.
  @Option(names = "--app-nodes", hidden = true)
  private @Nullable Integer applicationNodes;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "The agent's name, unique in the cluster (default: the name in its certificate, or "
              + "else the host name).")
  private @Nullable String name;

  @Option(
      names = "--bind",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:0",
      description = {
        "Address to listen on for cluster traffic (default: ${DEFAULT-VALUE}).",
        "Port 0 picks a free port and reuses it after a restart."
      })
  private String bind = "";

  @Option(
      names = "--transport",
      paramLabel = "KIND",
      defaultValue = "tcp",
      description =
          "Transport between members: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). "
              + "All members must use the same one. tcp also uses UDP; websocket works through "
              + "HTTP proxies.")
  private AgentTransport transport = AgentTransport.TCP;

  @Option(
      names = "--advertise",
      paramLabel = "HOST:PORT",
      description =
          "Address that other members connect to (default: --bind). If --bind is "
              + "0.0.0.0, the default is this machine's address in --join.")
  private @Nullable String advertise;

  @Option(
      names = "--join",
      paramLabel = "HOST:PORT,…",
      hideParamSyntax = true,
      arity = "1..*",
      split = ",",
      converter = Word.class,
      description = {
        "Seed members to join through; only one needs to respond. A host name expands to "
            + "all its addresses.",
        "Without seeds, the agent rejoins the members recorded in its data directory, or "
            + "starts a new cluster."
      })
  private List<String> join = List.of();

  @Option(
      names = "--join-file",
      paramLabel = "FILE",
      description =
          "File of seed members, one HOST:PORT per line. The agent rereads it while running.")
  private List<Path> joinFiles = List.of();

  @Option(
      names = "--join-dns",
      paramLabel = "NAME[:PORT]",
      description =
          "Host name that resolves to seed members. The agent resolves it again while "
              + "running (default port: the --bind port).")
  private List<String> joinNames = List.of();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      required = true,
      description = "The agent's data directory. Each agent needs its own.")
  private Path directory = Path.of(".");

  @Option(
      names = "--cluster",
      paramLabel = "LABEL",
      defaultValue = "dcore",
      description =
          "Cluster label (default: ${DEFAULT-VALUE}). Agents with different labels never "
              + "join each other.")
  private String cluster = "";

  @Option(
      names = "--tag",
      paramLabel = "KEY=VALUE",
      converter = {Word.class, Word.OrNone.class},
      description = "Sets a tag that all members can see; repeatable.")
  private Map<String, String> tags = new LinkedHashMap<>();

  @Option(
      names = "--admin",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:0",
      description = "Address for the admin API to listen on (default: ${DEFAULT-VALUE}).")
  private String admin = "";

  @Option(
      names = "--dns",
      paramLabel = "[ADDRESS:]PORT",
      converter = Word.class,
      description = {
        "Serves DNS queries for services and members, such as `web.service.dcore`, on this "
            + "port (default: off).",
        "ADDRESS defaults to 127.0.0.1. Anyone who can reach the port can query it."
      })
  private @Nullable String dns;

  @Option(
      names = "--voters",
      paramLabel = "NAME,…",
      hideParamSyntax = true,
      split = ",",
      converter = Word.class,
      description =
          "Names or IDs of the replicated store's initial voters. The store begins once they have "
              + "all met. Other agents are learners. To change the voters later, use `dcore voters`.")
  private List<String> voters = List.of();

  @Option(
      names = "--expect",
      paramLabel = "N",
      description =
          "Like --voters, but chooses N voters once N agents with this option have met: lasting "
              + "ones first, then the seeds, then by name. Agents that join later are learners.")
  private @Nullable Integer expected;

  @Option(
      names = "--lasting",
      description =
          "Marks an agent whose data directory outlasts any stop. --expect prefers it as a voter.")
  private boolean lasting;

  @Option(
      names = "--temporary",
      paramLabel = "TIME",
      arity = "0..1",
      description =
          "Marks an agent that will be replaced, not restarted. It never votes, and is written "
              + "off this long after it has died or left (default: 1h).")
  private @Nullable String temporary;

  @Option(
      names = "--no-replica",
      description =
          "Uses the replicated store through other agents, without holding a copy. The agent never votes.")
  private boolean noReplica;

  @Option(
      names = "--election-timeout",
      paramLabel = "TIME",
      converter = ElectionTimeoutConverter.class,
      description =
          "How long the store tolerates a silent or stalled leader before it elects another, "
              + "from 250ms to 10s (default: 500ms). Raise it for slow disks or distant voters.")
  private @Nullable Duration electionTimeout;

  @Option(
      names = "--crdt-replicas",
      paramLabel = "N",
      description =
          "Minimum number of replicas to assume when computing `dcore crdt` quorums, "
              + "even if fewer agents have joined (default: the number of voters in --expect "
              + "or --voters, or else 1).")
  private @Nullable Integer crdtReplicas;

  @Option(
      names = "--coordinator",
      paramLabel = "KIND",
      converter = Word.Kind.class,
      description =
          "etcd or zookeeper: stores shared keys and values on the --endpoints servers. To "
              + "share queues and durable topics as well, add --expect. gossip: needs no "
              + "majority. All agents must use the same coordinator.")
  private @Nullable String coordinator;

  @Option(names = "--shared-keys", description = SHARED_KEYS)
  private @Nullable Boolean sharedKeys;

  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      converter = MemorySize.Converter.class,
      description =
          "Memory budget of the process, such as 4g or 512m (default: 1g). The store can "
              + "hold a third of it. If agents have different budgets, the smallest applies.")
  private @Nullable MemorySize memory;

  @Option(
      names = "--state",
      paramLabel = "KIND",
      converter = Word.Kind.class,
      description =
          "Storage engine of the store: memory, or rocksdb for data larger than memory "
              + "(default: the previous setting, initially memory).")
  private @Nullable String state;

  @Option(
      names = "--history",
      paramLabel = "TIME",
      description =
          "How long the store retains changes, for watches that resume and for reads at a "
              + "revision (default: 5m). The leader's setting applies.")
  private @Nullable Duration history;

  @Option(
      names = "--history-size",
      paramLabel = "SIZE",
      converter = MemorySize.BytesConverter.class,
      description =
          "Size above which the oldest changes are discarded early, such as 512m (default: a "
              + "quarter of the store's capacity).")
  private @Nullable Long historyBytes;

  @Option(
      names = "--protection",
      paramLabel = "LEVEL",
      defaultValue = "complete",
      description = {
        "How strictly an agent with a certificate enforces encryption: "
            + "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).",
        "Use the lower levels to enable encryption in a running cluster."
      })
  private Protection protection = Protection.COMPLETE;

  @Option(
      names = "--insecure",
      description =
          "Runs without a certificate. Anyone who can reach the agent's ports can read and "
              + "forge its traffic.")
  private boolean insecure;

  @Option(
      names = "--app",
      paramLabel = "FILE",
      description = {
        "Runs an application or a protocol from a JAR, a Java file or a source directory; "
            + "repeatable.",
        "The agent runs a copy, so a rebuild takes effect only when the agent restarts."
      })
  private List<Path> applications = List.of();

  @Option(
      names = "--stop-timeout",
      paramLabel = "TIME",
      description =
          "Time allowed at shutdown for running handlers to finish, and again for "
              + "handing work over to other members (default: 15s).")
  private @Nullable Duration stopTimeout;

  @Option(
      names = "--chaos",
      description =
          "Allows `dcore chaos` to inject network, disk and process faults into this agent "
              + "(default: off).")
  private boolean chaos;

  @Option(
      names = "--audit-drop-client-writes",
      description =
          "Counts the successful writes of Java clients instead of recording each in the "
              + "audit log, so that they do not displace other entries (default: off).")
  private boolean auditDropsClientWrites;

  @Option(
      names = "--publish-load",
      description =
          "Publishes the machine's one-minute load average as the aggregate `load` (default: off).")
  private boolean publishLoad;

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      defaultValue = "notable",
      description =
          "Log level: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). SIGHUP rereads it "
              + "from the --config file.")
  private LogLevel logLevel = LogLevel.NOTABLE;

  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      defaultValue = "text",
      description =
          "Format of the log: ${COMPLETION-CANDIDATES}; json writes one object per line "
              + "(default: ${DEFAULT-VALUE}).")
  private Logging.Format logFormat = Logging.Format.TEXT;

  @SuppressWarnings("UnusedVariable") // The file is read before the options are parsed.
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = {
        "Configuration file with one option per line, such as `name = n1`.",
        "Environment variables such as DCORE_NAME override the file, and the command line "
            + "overrides both."
      })
  private @Nullable Path config;

  @Option(names = "--quiet", description = "Logs only to agent.log, not to stderr.")
  private boolean quiet;

  private volatile @Nullable AgentTelemetry exporter;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    Logging.toFile(directory, logLevel.level(), quiet, logFormat);
    telemetry.check();
    if (name == null) {
      name = MachineDefaults.name(directory);
    }
    SystemdNotices systemd = new SystemdNotices(System.getenv(), directory);
    checkHeap();
    CompletableFuture<Agent> started = new CompletableFuture<>();
    // Install the signal handler before starting the node, because a signal may arrive just after
    // the node has sent its first message.
    try (Interrupts _ = Interrupts.to(() -> shutDown(started));
        FatalErrors _ = FatalErrors.handle();
        DnsPort dnsServer = dnsPort();
        AgentEtcd etcdServer = etcd.listen(coordinator)) {
      Agent agent = start();
      FatalErrors.guard(agent.node());
      try {
        serve(agent, etcdServer, dnsServer);
        started.complete(agent);
        announce(agent.facts());
        systemd.start(agent.node());
      } catch (RuntimeException e) {
        // If a protocol has stopped the node meanwhile, its failure is the cause.
        if (agent.node().phase() == Phase.DOWN) {
          agent.awaitDown();
        }
        throw e;
      }
      HeapReturn.start();
      reportUntilJoined(agent.node());
      agent.awaitDown();
    } catch (NodeFailed e) {
      throw new CommandFailed(name + " stopped: " + e.getMessage(), e);
    } finally {
      started.cancel(false);
      closeLogAndTelemetry();
    }
    return 0;
  }

  /// Warns if the heap size does not match `--memory`. This can happen if the user bypassed the
  /// launcher or overrode its JVM flags.
  private void checkHeap() {
    MemorySize budget = memory;
    if (budget != null) {
      AgentMemory.of(budget.bytes(), state(), directory).warning().ifPresent(this::warn);
    }
  }

  private void warn(String message) {
    LoggerFactory.getLogger(AgentCommand.class).warn("{}", message);
    if (quiet) {
      System.err.println("dcore: " + message);
    }
  }

  private void serve(Agent agent, AgentEtcd etcdServer, @Nullable DnsPort dnsServer)
      throws CommandFailed {
    if (publishLoad) {
      var _ = agent.node().aggregates().publish("load", AgentCommand::load);
    }
    if (auditDropsClientWrites) {
      AuditFeature.logOf(MemberNode.of(agent.node()).features()).dropClientWrites();
    }
    etcdServer.serve(agent);
    if (dnsServer != null) {
      agent.answer(dnsServer);
    }
    exporter = telemetry.start(agent, directory);
  }

  /// Binds the DNS port early, so that a port conflict is reported before the node starts.
  private @Nullable DnsPort dnsPort() throws CommandFailed {
    String dnsOption = dns;
    if (dnsOption == null) {
      return null;
    }
    try {
      return DnsPort.take(ListenOption.address("--dns", dnsOption));
    } catch (IOException e) {
      throw new CommandFailed(
          "the DNS port "
              + dnsOption
              + " is in use or not an address of this machine: choose another with --dns",
          e);
    }
  }

  private Agent start() throws CommandFailed, InterruptedException {
    try {
      checkOptions();
      NodeBuilder builder =
          Node.builder()
              .name(Objects.requireNonNull(name))
              .cluster(cluster)
              .transport(transport.kind())
              .storageEngine(state())
              .bind(bind)
              .seeds(join.toArray(new String[0]))
              .tags(tags)
              .insecure(insecure)
              .chaos(chaos)
              .protection(protection);
      certificate.configure(builder, directory);
      if (detection.anyGiven()) {
        int members = DetectionOptions.plannedSize(Objects.requireNonNullElse(expectedNodes, 100));
        builder.swim(detection.plan(members).timing().config(members));
      }
      configureStore(builder);
      if (stopTimeout != null) {
        builder.stopTimeout(stopTimeout);
      }
      etcd.prepare(builder, !insecure && encrypts());
      joinFiles.forEach(builder::seedFile);
      joinNames.forEach(builder::seedName);
      String advertised = advertise;
      if (advertised != null) {
        builder.advertise(advertised);
      }
      return startWithApplications(builder, directory);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    } catch (NodeFailed e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    }
  }

  private Agent startWithApplications(NodeBuilder builder, Path directory)
      throws CommandFailed, NodeFailed, InterruptedException {
    int voterCount = Objects.requireNonNullElse(expected, Math.max(1, voters.size()));
    int nodes = Objects.requireNonNullElse(expectedNodes, voterCount);
    ApplicationFiles.Contents contents =
        ApplicationFiles.load(
            applications, directory, Objects.requireNonNullElse(applicationNodes, nodes));
    contents.applications().forEach(builder::application);
    contents.services().forEach(builder::service);
    Agent agent = Agent.start(builder, directory, adminSocket());
    ProtocolQuestions.serve(agent.node(), contents.questions());
    return agent;
  }

  /// Returns the load average, or NaN if the system has none. NaN is not published.
  private static double load() {
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    return load < 0 ? Double.NaN : load;
  }

  private void configureStore(NodeBuilder builder) throws CommandFailed {
    if (!voters.isEmpty()) {
      builder.voters(voters.toArray(new String[0]));
    }
    Integer voterCount = expected;
    if (voterCount != null) {
      builder.expect(voterCount);
    }
    if (lasting) {
      builder.lasting();
    }
    if (noReplica) {
      builder.withoutReplica();
    }
    if (temporary != null) {
      try {
        StartProperties.temporary(temporary).ifPresent(builder::temporary);
      } catch (IllegalArgumentException e) {
        throw CommandFailed.usage("--temporary: " + e.getMessage());
      }
    }
    if (electionTimeout != null) {
      builder.electionTimeout(electionTimeout);
    }
    if (crdtReplicas != null) {
      builder.crdtReplicas(crdtReplicas);
    }
    if (sharedKeys != null) {
      builder.sharedKeys(sharedKeys);
    }
    String kind = coordinator;
    if ("gossip".equals(kind)) {
      builder.coordinator(Coordinators.gossip());
    } else if (kind != null) {
      builder.coordinator(Coordinators.servers(kind, servers.servers(cluster)));
    }
    if (history != null) {
      builder.history(history);
    }
    if (historyBytes != null) {
      builder.historyBytes(historyBytes);
    }
  }

  /// Repeats checks of [NodeBuilder#start], so that errors can name the command-line options.
  private void checkOptions() throws CommandFailed {
    if (!state().isEmpty() && !STATES.contains(state())) {
      throw CommandFailed.unknown("storage engine", state(), STATES);
    }
    boolean hasServerOptions = !servers.arguments().isEmpty();
    List<String> known = List.of("etcd", "zookeeper", "gossip");
    if (coordinator != null && !known.contains(coordinator)) {
      throw CommandFailed.unknown("coordinator", coordinator, known);
    }
    boolean gossips = "gossip".equals(coordinator);
    if (Boolean.TRUE.equals(sharedKeys) && !gossips) {
      throw CommandFailed.usage("--shared-keys requires --coordinator gossip");
    }
    if (gossips && (hasServerOptions || expected != null || !voters.isEmpty())) {
      throw CommandFailed.usage("--coordinator gossip takes no --endpoints, --expect or --voters");
    }
    if (gossips && noReplica) {
      throw CommandFailed.usage(
          "--no-replica needs a replicated store, which --coordinator gossip lacks");
    }
    if (!gossips && hasServerOptions != (coordinator != null)) {
      throw CommandFailed.usage("--coordinator and --endpoints must be used together");
    }
    certificate.check(insecure);
    InetSocketAddress socket = NodeBuilder.listenAddress(bind);
    if (socket.isUnresolved()) {
      return;
    }
    if (socket.getAddress().isAnyLocalAddress() && advertise == null) {
      advertise =
          MachineDefaults.advertise(join, socket.getPort())
              .orElseThrow(
                  () ->
                      new CommandFailed(
                          "--bind "
                              + bind
                              + " means every address of this machine: add --advertise with the one that other "
                              + "members should use, or list it in --join"));
    }
  }

  private InetSocketAddress adminSocket() throws CommandFailed {
    InetSocketAddress socket = NodeBuilder.listenAddress(admin);
    if (socket.isUnresolved()) {
      throw CommandFailed.usage("the host of --admin " + admin + " cannot be resolved");
    }
    if (!socket.getAddress().isLoopbackAddress() && !insecure && !encrypts()) {
      throw new CommandFailed(
          "--admin "
              + admin
              + " is not a loopback address, and the agent has no certificate. The token would "
              + "cross the network unencrypted: use 127.0.0.1, or accept this with --insecure");
    }
    return socket;
  }

  /// Returns whether the agent has a certificate or will get one. The result is meaningful only
  /// without `--insecure`.
  private boolean encrypts() {
    InetSocketAddress socket = NodeBuilder.listenAddress(bind);
    boolean loopback = !socket.isUnresolved() && socket.getAddress().isLoopbackAddress();
    return !loopback || certificate.isAvailable(directory);
  }

  private void announce(AgentFacts facts) {
    if (output.json()) {
      System.out.println(Output.json(facts.json()));
    } else {
      String text =
          facts.name() + " listens at " + facts.address() + ", its admin API at " + facts.admin();
      // Use the log's format, because containers merge stdout and stderr.
      System.out.print(Logging.line(logFormat, TraceEvent.Level.NOTABLE, text + "\n"));
    }
    System.out.flush();
  }

  /// Returns the value for [NodeBuilder#storageEngine]. An empty string selects the engine that the
  /// data directory already uses.
  private String state() {
    return state == null ? "" : state;
  }

  /// Waits until the agent has joined the cluster, and meanwhile prints what is preventing it. The
  /// agent retries the join on its own.
  private void reportUntilJoined(Node node) throws InterruptedException {
    String reported = "";
    while (!quiet && node.phase().compareTo(Phase.UP) < 0) {
      try {
        node.awaitUp(JOIN_CHECK_PERIOD);
        if (!reported.isEmpty() && node.phase() == Phase.UP) {
          System.err.println(name + " has joined the cluster");
        }
      } catch (NodeFailed _) {
        String why = node.phaseDetail().isEmpty() ? "no seed has answered" : node.phaseDetail();
        if (node.phase() == Phase.JOINING && !why.equals(reported)) {
          System.err.println(
              name + " has not joined the cluster yet and keeps trying: " + ShownText.of(why));
          reported = why;
        }
      }
    }
  }

  private int shutDown(CompletableFuture<Agent> started) {
    try {
      started.get(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS).close();
    } catch (ExecutionException | TimeoutException | CancellationException _) {
      // The agent has not started, so it does not need to leave the cluster.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    closeLogAndTelemetry();
    return 0;
  }

  /// Closes the log before the telemetry exporter, so that the last lines are exported too.
  private void closeLogAndTelemetry() {
    Logging.close();
    AgentTelemetry activeExporter = exporter;
    if (activeExporter != null) {
      activeExporter.close();
    }
  }
}
