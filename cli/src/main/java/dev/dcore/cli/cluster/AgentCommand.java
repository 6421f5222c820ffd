package dev.dcore.cli.cluster;

import dev.dcore.cli.applications.ApplicationFiles;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.MemorySize;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.cli.logging.Logging;
import dev.dcore.io.dns.DnsPort;
import dev.dcore.io.identity.Credentials;
import dev.dcore.kernel.base.ShownText;
import dev.dcore.kernel.base.TypedText;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.secrets.Protection;
import dev.dcore.node.Application;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.agent.Agent;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `dcore agent`: one member, until it leaves.
@Command(
    name = "agent",
    description = {
      "Runs one agent until it leaves.",
      "`dcore leave`, Ctrl-C and SIGTERM make it leave the cluster and stop."
    })
public final class AgentCommand implements Callable<Integer> {
  /// Least level of the trace events that go to the log.
  enum LogLevel {
    WARNING(Level.WARN),
    NOTABLE(Level.INFO),
    DETAIL(Level.DEBUG),
    STEP(Level.TRACE);

    private final Level level;

    LogLevel(Level level) {
      this.level = level;
    }

    /// As people write it.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static final List<String> STATES = List.of("memory", "rocksdb");

  /// A start that takes longer when it is interrupted is not waited for.
  private static final Duration START_TIMEOUT = Duration.ofSeconds(2);

  /// An agent is let in within less, if its seeds run.
  private static final Duration OUTSIDE_PERIOD = Duration.ofSeconds(2);

  @Mixin private Output output = new Output();
  @Mixin private DetectionOptions detection = new DetectionOptions();
  @Mixin private ServerOptions servers = new ServerOptions();
  @Mixin private TelemetryOptions telemetry = new TelemetryOptions();

  @Option(
      names = "--expect-nodes",
      paramLabel = "N",
      defaultValue = "100",
      description =
          "Cluster size for which --detect-within is computed (default: " + "${DEFAULT-VALUE}).")
  private int expectedNodes;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      required = true,
      description = "The agent's name, unique in the cluster.")
  private String name = "";

  @Option(
      names = "--bind",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:0",
      description = {
        "Address to listen on for other members (default: ${DEFAULT-VALUE}).",
        "Port 0 takes a free port, and the same one again after a restart."
      })
  private String bind = "";

  @Option(
      names = "--transport",
      paramLabel = "KIND",
      defaultValue = "tcp",
      description =
          "How members reach each other, the same for all: ${COMPLETION-CANDIDATES} (default: "
              + "${DEFAULT-VALUE}). tcp uses UDP, too; websocket passes HTTP proxies.")
  private AgentTransport transport = AgentTransport.TCP;

  @Option(
      names = "--advertise",
      paramLabel = "HOST:PORT",
      description = "Address that other members use, if it is not that of --bind.")
  private @Nullable String advertise;

  @Option(
      names = "--join",
      paramLabel = "HOST:PORT,…",
      hideParamSyntax = true,
      arity = "1..*",
      split = ",",
      converter = Word.class,
      description = {
        "Members to join through; one that answers is enough. A host name stands for "
            + "all its addresses.",
        "Without it the agent returns to the members that its directory remembers, or "
            + "starts a new cluster."
      })
  private List<String> join = List.of();

  @Option(
      names = "--join-file",
      paramLabel = "FILE",
      description =
          "File with members to join through, one HOST:PORT a line; read again while the "
              + "agent runs.")
  private List<Path> joinFiles = List.of();

  @Option(
      names = "--join-dns",
      paramLabel = "NAME[:PORT]",
      description =
          "Host name whose addresses are members to join through; looked up again while "
              + "the agent runs (default port: that of --bind).")
  private List<String> joinNames = List.of();

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      required = true,
      description = "The agent's own data directory; never shared between agents.")
  private Path directory = Path.of(".");

  @Option(
      names = "--cluster",
      paramLabel = "LABEL",
      defaultValue = "dcore",
      description =
          "Label of the cluster (default: ${DEFAULT-VALUE}). Agents with different "
              + "labels never join each other.")
  private String cluster = "";

  @Option(
      names = "--tag",
      paramLabel = "KEY=VALUE",
      converter = {Word.class, Word.OrNone.class},
      description = "A tag, which all members see; repeatable.")
  private Map<String, String> tags = new LinkedHashMap<>();

  @Option(
      names = "--admin",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:0",
      description = "Address of the admin API (default: ${DEFAULT-VALUE}).")
  private String admin = "";

  @Option(
      names = "--dns",
      paramLabel = "[ADDRESS:]PORT",
      converter = Word.class,
      description = {
        "Answers DNS queries about services and members, like `web.service.dcore`, at this port "
            + "(default: not at all).",
        "The address is 127.0.0.1 unless given. All that reach the port can ask."
      })
  private @Nullable String dns;

  @Option(
      names = "--voters",
      paramLabel = "ID,…",
      hideParamSyntax = true,
      split = ",",
      converter = Word.class,
      description =
          "Ids of the first voters of the replicated store: the same list for all agents. "
              + "This agent need not be one of them. It remembers them for later starts; if it "
              + "never had any, it has a store of its own. `dcore voters` changes the voters "
              + "later.")
  private List<String> voters = List.of();

  @Option(
      names = "--expect",
      paramLabel = "N",
      description =
          "Begins the replicated store when N agents with this option have found each other, each "
              + "of them a voter; joins the one that there is otherwise. In place of --voters.")
  private @Nullable Integer expected;

  @Option(
      names = "--coordinator",
      paramLabel = "KIND",
      converter = Word.Kind.class,
      description =
          "etcd or zookeeper: keeps shared keys and values at the servers of --endpoints. To share "
              + "queues and kept topics as well, add --expect.")
  private @Nullable String coordinator;

  @SuppressWarnings("UnusedVariable") // The launcher has told the JVM; what is no size is refused.
  @Option(
      names = "--memory",
      paramLabel = "SIZE",
      converter = MemorySize.Converter.class,
      description =
          "Memory for the process, like 4g or 512m (default: 1g). The store can hold a "
              + "third of it; if agents differ, the smallest counts.")
  private @Nullable MemorySize memory;

  @Option(
      names = "--state",
      paramLabel = "KIND",
      converter = Word.Kind.class,
      description =
          "Where the store's state is: memory, or rocksdb for more than memory holds (default: as"
              + " before, at first memory).")
  private String state = "";

  @Option(
      names = "--join-token-file",
      paramLabel = "FILE",
      description =
          "File with a token of `dcore join-token create`: the agent gets its certificate from a"
              + " member that it joins through.")
  private @Nullable Path joinToken;

  @Option(
      names = "--protection",
      paramLabel = "LEVEL",
      defaultValue = "complete",
      description = {
        "How far an agent with a certificate insists on encryption: ${COMPLETION-CANDIDATES} "
            + "(default: ${DEFAULT-VALUE}).",
        "The others are for a cluster that becomes protected while it runs."
      })
  private Protection protection = Protection.COMPLETE;

  @Option(
      names = "--insecure",
      description =
          "Uses no certificate. Anyone who reaches the agent's ports can then read and forge its "
              + "traffic.")
  private boolean insecure;

  @Option(
      names = "--app",
      paramLabel = "FILE",
      description = {
        "Runs an application: a JAR, or a directory with Java sources; repeatable.",
        "The agent keeps a copy, so that a later build changes nothing before its next start."
      })
  private List<Path> applications = List.of();

  @Option(
      names = "--stop-timeout",
      paramLabel = "TIME",
      description =
          "Time that running handlers get to end when the agent stops, and its handover again"
              + " (default: 15s).")
  private @Nullable Duration stopTimeout;

  @Option(
      names = "--chaos",
      description =
          "Lets `dcore chaos` make faults of this agent's network, disk and process (default: it"
              + " refuses).")
  private boolean chaos;

  @Option(
      names = "--log-level",
      paramLabel = "LEVEL",
      defaultValue = "notable",
      description = "How much to log: ${COMPLETION-CANDIDATES} (default: " + "${DEFAULT-VALUE}).")
  private LogLevel logLevel = LogLevel.NOTABLE;

  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      defaultValue = "text",
      description =
          "Form of agent.log: ${COMPLETION-CANDIDATES}; json has one object a line (default: "
              + "${DEFAULT-VALUE}).")
  private Logging.Format logFormat = Logging.Format.TEXT;

  @SuppressWarnings("UnusedVariable") // Its options have become arguments before this is set.
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = {
        "File with options, like `name = n1`, one a line.",
        "Variables like DCORE_NAME set options too. They win over the file, and the command "
            + "line over both."
      })
  private @Nullable Path config;

  @Option(names = "--quiet", description = "Logs only to agent.log, not to stderr.")
  private boolean quiet;

  private volatile @Nullable AgentTelemetry sending;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    Logging.toFile(directory, logLevel.level, quiet, logFormat);
    telemetry.check();
    CompletableFuture<Agent> started = new CompletableFuture<>();
    // From the beginning: a signal may come between the node's first message and the rest.
    try (Interrupts _ = Interrupts.to(() -> end(started));
        DnsPort names = dnsPort()) {
      Agent agent = start();
      if (names != null) {
        agent.answer(names);
      }
      sending = telemetry.start(agent, directory);
      started.complete(agent);
      announce(agent.facts());
      HeapReturn.start();
      sayWhileOutside(agent.node());
      agent.awaitDown();
    } catch (NodeFailed e) {
      throw new CommandFailed(name + " stopped: " + e.getMessage(), e);
    } finally {
      started.cancel(false);
      sayLast();
    }
    return 0;
  }

  /// Taken first: a port in use is known before there is a node.
  private @Nullable DnsPort dnsPort() throws CommandFailed {
    String typed = dns;
    if (typed == null) {
      return null;
    }
    try {
      return DnsPort.take(
          NodeBuilder.listenAddress(typed.contains(":") ? typed : "127.0.0.1:" + typed));
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage("--dns: " + e.getMessage());
    } catch (IOException e) {
      throw new CommandFailed(
          "the DNS port "
              + typed
              + " is in use or not an address of this machine: choose another with --dns",
          e);
    }
  }

  private Agent start() throws CommandFailed, InterruptedException {
    try {
      checkOptions();
      NodeBuilder builder =
          Node.builder()
              .name(name)
              .cluster(cluster)
              .transport(transport.kind())
              .storageEngine(state)
              .bind(bind)
              .seeds(join.toArray(new String[0]))
              .tags(tags)
              .insecure(insecure)
              .chaos(chaos)
              .protection(protection);
      Path token = joinToken;
      // Later starts need none, and people delete it.
      if (token != null && !(isCertified() && Files.notExists(token))) {
        builder.joinToken(text(token));
      }
      if (detection.given()) {
        builder.swim(detection.plan(expectedNodes).timing().config(expectedNodes));
      }
      if (!voters.isEmpty()) {
        builder.voters(voters.toArray(new String[0]));
      }
      Integer wanted = expected;
      if (wanted != null) {
        builder.expect(wanted);
      }
      String kind = coordinator;
      if (kind != null) {
        builder.coordinator(Coordinators.servers(kind, servers.servers(cluster)));
      }
      if (stopTimeout != null) {
        builder.stopTimeout(stopTimeout);
      }
      joinFiles.forEach(builder::seedFile);
      joinNames.forEach(builder::seedName);
      String advertised = advertise;
      if (advertised != null) {
        builder.advertise(advertised);
      }
      for (Application each : ApplicationFiles.load(applications, directory)) {
        builder.application(each);
      }
      return Agent.start(builder, directory, adminSocket());
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    } catch (NodeFailed e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    }
  }

  private boolean isCertified() {
    return Credentials.areIn(directory.resolve(Credentials.DIRECTORY));
  }

  private static String text(Path file) throws CommandFailed {
    try {
      return TypedText.decode(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new CommandFailed("the token file " + file + " cannot be read", e);
    }
  }

  /// As [NodeBuilder#start], which does not know the options' names.
  private void checkOptions() throws CommandFailed {
    if (!state.isEmpty() && !STATES.contains(state)) {
      throw CommandFailed.unknown("kind of state", state, STATES);
    }
    boolean named = !servers.arguments().isEmpty();
    if (coordinator != null && !List.of("etcd", "zookeeper").contains(coordinator)) {
      throw CommandFailed.unknown("coordinator", coordinator, List.of("etcd", "zookeeper"));
    }
    if (named != (coordinator != null)) {
      throw CommandFailed.usage("--coordinator and --endpoints go together");
    }
    if (insecure && joinToken != null) {
      throw CommandFailed.usage("--insecure and --join-token-file exclude each other");
    }
    InetSocketAddress socket = NodeBuilder.listenAddress(bind);
    if (socket.isUnresolved()) {
      return;
    }
    if (socket.getAddress().isAnyLocalAddress() && advertise == null) {
      throw new CommandFailed(
          "--bind "
              + bind
              + " means every address of this machine: add --advertise with the one that other "
              + "members should use");
    }
  }

  private InetSocketAddress adminSocket() throws CommandFailed {
    InetSocketAddress socket = NodeBuilder.listenAddress(admin);
    if (socket.isUnresolved()) {
      throw CommandFailed.usage("the host of --admin " + admin + " is not known");
    }
    boolean loopback = NodeBuilder.listenAddress(bind).getAddress().isLoopbackAddress();
    boolean encrypts = !loopback || joinToken != null || isCertified();
    if (!socket.getAddress().isLoopbackAddress() && !insecure && !encrypts) {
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
      System.out.println(
          facts.name() + " listens at " + facts.address() + ", its admin API at " + facts.admin());
    }
    System.out.flush();
  }

  /// An agent that no seed lets in runs all the same, and goes on trying.
  private void sayWhileOutside(Node node) throws InterruptedException {
    String said = "";
    while (!quiet && node.phase().compareTo(Phase.UP) < 0) {
      try {
        node.awaitUp(OUTSIDE_PERIOD);
        if (!said.isEmpty() && node.phase() == Phase.UP) {
          System.err.println(name + " has joined the cluster");
        }
      } catch (NodeFailed _) {
        String why = node.phaseDetail().isEmpty() ? "no seed has answered" : node.phaseDetail();
        if (node.phase() == Phase.JOINING && !why.equals(said)) {
          System.err.println(
              name + " has not joined the cluster yet and keeps trying: " + ShownText.of(why));
          said = why;
        }
      }
    }
  }

  private int end(CompletableFuture<Agent> started) {
    try {
      started.get(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS).close();
    } catch (ExecutionException | TimeoutException | CancellationException _) {
      // It has not started, so there is nothing to leave.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    sayLast();
    return 0;
  }

  /// First the log, whose last lines are sent too.
  private void sayLast() {
    Logging.close();
    AgentTelemetry open = sending;
    if (open != null) {
      open.close();
    }
  }
}
