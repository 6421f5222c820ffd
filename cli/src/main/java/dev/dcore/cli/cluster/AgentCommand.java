package dev.dcore.cli.cluster;

import dev.dcore.cli.applications.ApplicationFiles;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.MemorySize;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.cli.logging.LogLevel;
import dev.dcore.cli.logging.Logging;
import dev.dcore.io.internal.dns.DnsPort;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import dev.dcore.node.internal.assembly.options.NodeOption;
import dev.dcore.node.internal.assembly.options.NodeOptions;
import dev.dcore.node.internal.audit.AuditFeature;
import dev.dcore.node.internal.messaging.ProtocolQuestions;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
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
import picocli.CommandLine.Model.CommandSpec;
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
  private static final String ANY_LOOPBACK_PORT = "127.0.0.1:0";
  private static final List<String> COORDINATORS = List.of("etcd", "zookeeper", "gossip");

  /// If a shutdown signal arrives during startup, its handler waits this long for the agent to
  /// finish starting.
  private static final Duration START_TIMEOUT = Duration.ofSeconds(2);

  /// How often to check and report why the agent has not joined yet. If the seeds are running, the
  /// agent joins before the first check.
  private static final Duration JOIN_CHECK_PERIOD = Duration.ofSeconds(2);

  private final NodeFlags flags = NodeFlags.all();

  @SuppressWarnings("UnusedVariable") // picocli reads it.
  @Mixin
  private CommandSpec nodeFlags = flags.mixin();

  @Mixin private Output output = new Output();
  @Mixin private DetectionOptions detection = new DetectionOptions();
  @Mixin private ServerOptions servers = new ServerOptions();
  @Mixin private TelemetryOptions telemetry = new TelemetryOptions();
  @Mixin private AgentEtcd etcd = new AgentEtcd();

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
      names = "--admin",
      paramLabel = "HOST:PORT",
      defaultValue = ANY_LOOPBACK_PORT,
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
      names = "--memory",
      paramLabel = "SIZE",
      converter = MemorySize.Converter.class,
      description =
          "Memory budget of the process, such as 4g or 512m (default: 1g). The store can "
              + "hold a third of it. If agents have different budgets, the smallest applies.")
  private @Nullable MemorySize memory;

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
    NodeOptions options = flags.read();
    Path directory = Objects.requireNonNull(options.path(NodeOption.DATA_DIRECTORY));
    Logging.toFile(directory, logLevel.level(), quiet, logFormat);
    telemetry.check();
    if (!options.has(NodeOption.NAME)) {
      options.set(NodeOption.NAME, MachineDefaults.name(directory));
    }
    SystemdNotices systemd = new SystemdNotices(System.getenv(), directory);
    checkHeap(options, directory);
    CompletableFuture<Agent> started = new CompletableFuture<>();
    // Install the signal handler before starting the node, because a signal may arrive just after
    // the node has sent its first message.
    try (Interrupts _ = Interrupts.to(() -> shutDown(started));
        FatalErrors _ = FatalErrors.handle();
        DnsPort dnsServer = dnsPort();
        AgentEtcd etcdServer = etcd.listen(options.text(NodeOption.COORDINATOR))) {
      Agent agent = start(options, directory);
      FatalErrors.guard(agent.node());
      try {
        serve(agent, directory, etcdServer, dnsServer);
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
      throw new CommandFailed(options.text(NodeOption.NAME) + " stopped: " + e.getMessage(), e);
    } finally {
      started.cancel(false);
      closeLogAndTelemetry();
    }
    return 0;
  }

  /// Warns if the heap size does not match `--memory`. This can happen if the user bypassed the
  /// launcher or overrode its JVM flags.
  private void checkHeap(NodeOptions options, Path directory) {
    MemorySize budget = memory;
    if (budget != null) {
      String engine = Objects.requireNonNullElse(options.text(NodeOption.STORAGE_ENGINE), "");
      AgentMemory.of(budget.bytes(), engine, directory).warning().ifPresent(this::warn);
    }
  }

  private void warn(String message) {
    LoggerFactory.getLogger(AgentCommand.class).warn("{}", message);
    if (quiet) {
      System.err.println("dcore: " + message);
    }
  }

  private void serve(Agent agent, Path directory, AgentEtcd etcdServer, @Nullable DnsPort dnsServer)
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

  private Agent start(NodeOptions options, Path directory)
      throws CommandFailed, InterruptedException {
    try {
      NodeBuilder builder = Node.builder();
      checkCoordinator(options);
      options.applyTo(builder);
      InetSocketAddress bind =
          NodeBuilder.listenAddress(
              Objects.requireNonNullElse(options.text(NodeOption.BIND), ANY_LOOPBACK_PORT));
      if (!bind.isUnresolved()
          && bind.getAddress().isAnyLocalAddress()
          && !options.has(NodeOption.ADVERTISE)) {
        builder.advertise(ownSeed(options, bind.getPort()));
      }
      setCoordinator(options, builder);
      boolean certified = prepareCertificate(options, directory, builder);
      if (detection.anyGiven()) {
        int members = DetectionOptions.plannedSize(Objects.requireNonNullElse(expectedNodes, 100));
        builder.swim(detection.plan(members).timing().config(members));
      }
      // On another address than loopback, the node gets a certificate or refuses to start.
      boolean encrypts = certified || bind.isUnresolved() || !bind.getAddress().isLoopbackAddress();
      boolean insecure = options.isOn(NodeOption.INSECURE);
      etcd.prepare(builder, !insecure && encrypts);
      ApplicationFiles.Contents contents =
          ApplicationFiles.load(applications, directory, applicationNodes(options));
      contents.applications().forEach(builder::application);
      contents.services().forEach(builder::service);
      Agent agent = Agent.start(builder, directory, adminSocket(insecure || encrypts));
      ProtocolQuestions.serve(agent.node(), contents.questions());
      return agent;
    } catch (Misconfigured e) {
      // The cause of an invalid value says enough, because the user has just typed the flag.
      throw CommandFailed.usage(
          String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    } catch (NodeFailed e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    }
  }

  /// Returns the cluster size that a protocol in `--app` assumes.
  private int applicationNodes(NodeOptions options) {
    int voters =
        Objects.requireNonNullElse(
            options.get(NodeOption.EXPECT, Integer.class),
            Math.max(1, options.list(NodeOption.VOTERS).size()));
    return Objects.requireNonNullElse(
        applicationNodes, Objects.requireNonNullElse(expectedNodes, voters));
  }

  /// Returns the load average, or NaN if the system has none. NaN is not published.
  private static double load() {
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    return load < 0 ? Double.NaN : load;
  }

  /// Applies the rules that hold only for an agent. A program may also use the `memory`
  /// coordinator, or gossip together with a replicated store.
  private void checkCoordinator(NodeOptions options) throws CommandFailed {
    String coordinator = options.text(NodeOption.COORDINATOR);
    if (coordinator != null && !COORDINATORS.contains(coordinator)) {
      throw CommandFailed.unknown("coordinator", coordinator, COORDINATORS);
    }
    boolean hasServers = !servers.arguments(options.list(NodeOption.ENDPOINTS)).isEmpty();
    if ("gossip".equals(coordinator)
        && (hasServers || options.has(NodeOption.EXPECT) || options.has(NodeOption.VOTERS))) {
      throw CommandFailed.usage("--coordinator gossip takes no --endpoints, --expect or --voters");
    }
  }

  private void setCoordinator(NodeOptions options, NodeBuilder builder) throws CommandFailed {
    String kind = options.text(NodeOption.COORDINATOR);
    if ("gossip".equals(kind)) {
      builder.coordinator(Coordinators.gossip());
    } else if (kind != null) {
      String cluster = Objects.requireNonNullElse(options.text(NodeOption.CLUSTER), "dcore");
      builder.coordinator(
          Coordinators.servers(kind, servers.servers(options.list(NodeOption.ENDPOINTS), cluster)));
    }
  }

  /// Returns the address to advertise for an agent that listens on all addresses.
  private static String ownSeed(NodeOptions options, int port) throws CommandFailed {
    Optional<String> seed = MachineDefaults.advertise(options.list(NodeOption.SEEDS), port);
    if (seed.isEmpty()) {
      throw new CommandFailed(
          "--bind "
              + options.text(NodeOption.BIND)
              + " means every address of this machine: add --advertise with the one that other "
              + "members should use, or list it in --join");
    }
    return seed.get();
  }

  /// Passes the join token to the builder, and returns whether the agent has a certificate or the
  /// means to get one.
  private static boolean prepareCertificate(
      NodeOptions options, Path directory, NodeBuilder builder) throws CommandFailed {
    Path credentials = directory.resolve(Credentials.DIRECTORY);
    boolean needsNoToken =
        options.has(NodeOption.AUTHORITY_DIRECTORY)
            || Credentials.areIn(credentials)
            || Authority.isIn(credentials);
    Path token = options.path(NodeOption.JOIN_TOKEN_FILE);
    // Tolerate a missing token file if the agent already has a certificate or can issue its own.
    if (token == null || (needsNoToken && Files.notExists(token))) {
      return needsNoToken;
    }
    try {
      builder.joinToken(TypedText.decode(Files.readAllBytes(token)));
      return true;
    } catch (TypedText.NotUtf8 e) {
      throw new CommandFailed(token + ": " + e.getMessage(), e);
    } catch (IOException e) {
      throw new CommandFailed("the token file " + token + " cannot be read", e);
    }
  }

  private InetSocketAddress adminSocket(boolean anyAddress) throws CommandFailed {
    InetSocketAddress socket = NodeBuilder.listenAddress(admin);
    if (socket.isUnresolved()) {
      throw CommandFailed.usage("the host of --admin " + admin + " cannot be resolved");
    }
    if (!socket.getAddress().isLoopbackAddress() && !anyAddress) {
      throw new CommandFailed(
          "--admin "
              + admin
              + " is not a loopback address, and the agent has no certificate. The token would "
              + "cross the network unencrypted: use 127.0.0.1, or accept this with --insecure");
    }
    return socket;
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

  /// Waits until the agent has joined the cluster, and meanwhile prints what is preventing it. The
  /// agent retries the join on its own.
  private void reportUntilJoined(Node node) throws InterruptedException {
    String reported = "";
    while (!quiet && node.phase().compareTo(Phase.UP) < 0) {
      try {
        node.awaitUp(JOIN_CHECK_PERIOD);
        if (!reported.isEmpty() && node.phase() == Phase.UP) {
          System.err.println(node.name() + " has joined the cluster");
        }
      } catch (NodeFailed _) {
        String why = node.phaseDetail().isEmpty() ? "no seed has answered" : node.phaseDetail();
        if (node.phase() == Phase.JOINING && !why.equals(reported)) {
          System.err.println(
              node.name()
                  + " has not joined the cluster yet and keeps trying: "
                  + ShownText.of(why));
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
