package dev.dcore.node.internal.assembly.options;

import dev.dcore.io.runtime.TransportKind;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.node.NodeBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The table of a member's options. A row has the option's `dcore.*` property, its flag, the type
/// of its value, the call of [NodeBuilder] that applies it, and its help.
///
/// From this table come the flags of `dcore agent` with their environment variables and lines in
/// the configuration file, the flags that `dcore up` passes on, and the properties that Spring and
/// Vert.x read. [NodeOptions] holds the values and checks how they combine.
@SuppressWarnings(
    "ImmutableEnumChecker") // The setters have no state, and the help is unmodifiable.
public enum NodeOption {
  NAME(
      "name",
      "--name=NAME",
      String.class,
      NodeBuilder::name,
      "The agent's name, unique in the cluster (default: the name in its certificate, or "
          + "else the host name)."),
  DATA_DIRECTORY(
      "data-directory",
      "--data-dir=DIR",
      Path.class,
      NodeBuilder::dataDirectory,
      "The agent's data directory. Each agent needs its own."),
  CLUSTER(
      "cluster",
      "--cluster=LABEL",
      String.class,
      (node, label) -> node.cluster(MemberName.require("a cluster's label", label)),
      "Cluster label (default: dcore). Agents with different labels never join each other."),
  TAGS(
      "tags",
      "--tag=KEY=VALUE",
      Metadata.class,
      (node, tags) -> node.tags(tags.asMap()),
      "Sets a tag that all members can see; repeatable."),

  // Addresses
  TRANSPORT(
      "transport",
      "--transport=KIND",
      String.class,
      (node, kind) -> node.transport(transport(kind)),
      "Transport between members: tcp, websocket (default: tcp). All members must use the same "
          + "one. tcp also uses UDP; websocket works through HTTP proxies."),
  BIND(
      "bind",
      "--bind=HOST:PORT",
      String.class,
      NodeBuilder::bind,
      "Address to listen on for cluster traffic (default: 127.0.0.1:0).",
      "Port 0 picks a free port and reuses it after a restart."),
  ADVERTISE(
      "advertise",
      "--advertise=HOST:PORT",
      String.class,
      NodeBuilder::advertise,
      "Address that other members connect to (default: --bind). If --bind is "
          + "0.0.0.0, the default is this machine's address in --join."),
  SEEDS(
      "seeds",
      "--join=HOST:PORT,…",
      String[].class,
      NodeBuilder::seeds,
      "Seed members to join through; only one needs to respond. A host name expands to "
          + "all its addresses.",
      "Without seeds, the agent rejoins the members recorded in its data directory, or "
          + "starts a new cluster."),
  SEED_FILES(
      null,
      "--join-file=FILE",
      Path[].class,
      (node, files) -> List.of(files).forEach(node::seedFile),
      "File of seed members, one HOST:PORT per line. The agent rereads it while running."),
  SEED_NAMES(
      null,
      "--join-dns=NAME[:PORT]",
      String[].class,
      (node, names) -> List.of(names).forEach(node::seedName),
      "Host name that resolves to seed members. The agent resolves it again while "
          + "running (default port: the --bind port)."),
  ADMIN("admin", null, String.class, NodeOption::admin),

  // The store
  VOTERS(
      "voters",
      "--voters=NAME,…",
      String[].class,
      NodeBuilder::voters,
      "Names or IDs of the replicated store's initial voters. The store begins once they have "
          + "all met. Other agents are learners. To change the voters later, use `dcore voters`."),
  EXPECT(
      "expect",
      "--expect=N",
      Integer.class,
      NodeBuilder::expect,
      "Like --voters, but chooses N voters once N agents with this option have met: lasting "
          + "ones first, then the seeds, then by name. Agents that join later are learners."),
  LASTING(
      "lasting",
      "--lasting",
      Boolean.class,
      ifTrue(NodeBuilder::lasting),
      "Marks an agent whose data directory outlasts any stop. --expect prefers it as a voter."),
  TEMPORARY(
      "temporary",
      "--temporary=TIME",
      String.class,
      (node, time) -> StartProperties.temporary(time).ifPresent(node::temporary),
      "Marks an agent that will be replaced, not restarted. It never votes, and is written "
          + "off this long after it has died or left (default: 1h)."),
  NO_REPLICA(
      "no-replica",
      "--no-replica",
      Boolean.class,
      ifTrue(NodeBuilder::withoutReplica),
      "Uses the replicated store through other agents, without holding a copy. The agent never "
          + "votes."),
  ELECTION_TIMEOUT(
      null,
      "--election-timeout=TIME",
      Duration.class,
      NodeBuilder::electionTimeout,
      "How long the store tolerates a silent or stalled leader before it elects another, "
          + "from 250ms to 10s (default: 500ms). Raise it for slow disks or distant voters."),
  STORAGE_ENGINE(
      "storage-engine",
      "--state=KIND",
      String.class,
      NodeBuilder::storageEngine,
      "Storage engine of the store: memory, or rocksdb for data larger than memory "
          + "(default: the previous setting, initially memory)."),
  HISTORY(
      null,
      "--history=TIME",
      Duration.class,
      NodeBuilder::history,
      "How long the store retains changes, for watches that resume and for reads at a "
          + "revision (default: 5m). The leader's setting applies."),
  HISTORY_SIZE(
      null,
      "--history-size=SIZE",
      Long.class,
      NodeBuilder::historyBytes,
      "Size above which the oldest changes are discarded early, such as 512m (default: a "
          + "quarter of the store's capacity)."),
  CRDT_REPLICAS(
      null,
      "--crdt-replicas=N",
      Integer.class,
      NodeBuilder::crdtReplicas,
      "Minimum number of replicas to assume when computing `dcore crdt` quorums, "
          + "even if fewer agents have joined (default: the number of voters in --expect "
          + "or --voters, or else 1)."),

  // Other coordinators. The caller creates one, because only an agent can log in to the servers.
  COORDINATOR(
      "coordinator",
      "--coordinator=KIND",
      String.class,
      null,
      "etcd or zookeeper: stores shared keys and values on the --endpoints servers. To "
          + "share queues and durable topics as well, add --expect. gossip: needs no "
          + "majority. All agents must use the same coordinator."),
  ENDPOINTS(
      "endpoints",
      "--endpoints=HOST:PORT,…",
      String[].class,
      null,
      "The etcd or ZooKeeper servers that coordinate the cluster."),
  SHARED_KEYS(
      "shared-keys",
      "--shared-keys",
      Boolean.class,
      NodeBuilder::sharedKeys,
      "With --coordinator gossip, replicates keys to all agents, with eventual consistency. "
          + "--shared-keys=false gives each agent a standalone store instead (default: true, "
          + "unless the data directory has such a store)."),

  // Security
  INSECURE(
      "insecure",
      "--insecure",
      Boolean.class,
      NodeBuilder::insecure,
      "Runs without a certificate. Anyone who can reach the agent's ports can read and "
          + "forge its traffic."),
  CREDENTIALS("credentials", null, Path.class, NodeBuilder::credentials),
  JOIN_TOKEN("join-token", null, String.class, NodeBuilder::joinToken),
  JOIN_TOKEN_FILE(
      null,
      "--join-token-file=FILE",
      Path.class,
      null,
      "File with a token from `dcore join-token create`. The agent uses it to get its "
          + "certificate from a seed member."),
  AUTHORITY_DIRECTORY(
      null,
      "--authority-dir=DIR",
      Path.class,
      NodeBuilder::authorityDirectory,
      "Directory that `dcore certs init` created; may be read-only. The agent issues its "
          + "own certificate with it, so it needs no join token."),
  CERTIFICATE_HOSTS(
      null,
      "--certificate-host=HOST",
      String[].class,
      NodeBuilder::hosts,
      "Another host name or address for the agent's certificate, such as that of a load "
          + "balancer; repeatable. The agent's own addresses are always included."),
  PROTECTION(
      null,
      "--protection=LEVEL",
      Protection.class,
      NodeBuilder::protection,
      "How strictly an agent with a certificate enforces encryption: prepared, sending, "
          + "complete (default: complete).",
      "Use the lower levels to enable encryption in a running cluster."),

  // Operation
  STOP_TIMEOUT(
      "stop-timeout",
      "--stop-timeout=TIME",
      Duration.class,
      NodeBuilder::stopTimeout,
      "Time allowed at shutdown for running handlers to finish, and again for "
          + "handing work over to other members (default: 15s)."),
  CHAOS(
      null,
      "--chaos",
      Boolean.class,
      NodeBuilder::chaos,
      "Allows `dcore chaos` to inject network, disk and process faults into this agent "
          + "(default: off).");

  private final @Nullable String property;
  private final @Nullable String flag;
  private final @Nullable String label;
  private final Class<?> type;
  private final @Nullable BiConsumer<NodeBuilder, ?> setter;
  private final List<String> help;

  /// @param property the name without `dcore.`, or null if only an agent has the option
  /// @param usage the flag with the label of its value, or null if only a property sets the option.
  ///   A `KIND` is a keyword in any case
  /// @param setter null if the caller applies the value
  <T> NodeOption(
      @Nullable String property,
      @Nullable String usage,
      Class<T> type,
      @Nullable BiConsumer<NodeBuilder, T> setter,
      String... help) {
    String[] parts = usage == null ? new String[0] : usage.split("=", 2);
    this.property = property;
    this.flag = parts.length > 0 ? parts[0] : null;
    this.label = parts.length > 1 ? parts[1] : null;
    this.type = type;
    this.setter = setter;
    this.help = List.of(help);
  }

  public @Nullable String property() {
    return property;
  }

  public @Nullable String flag() {
    return flag;
  }

  /// Returns what stands for the value in the help, or null if the flag takes none.
  public @Nullable String label() {
    return label;
  }

  public boolean isKeyword() {
    return "KIND".equals(label);
  }

  public Class<?> type() {
    return type;
  }

  public List<String> help() {
    return help;
  }

  @SuppressWarnings("unchecked") // The constructor ties the setter to the type.
  void apply(NodeBuilder node, Object value) {
    if (setter != null) {
      ((BiConsumer<NodeBuilder, Object>) setter).accept(node, value);
    }
  }

  private static BiConsumer<NodeBuilder, Boolean> ifTrue(Consumer<NodeBuilder> setter) {
    return (node, on) -> {
      if (on) {
        setter.accept(node);
      }
    };
  }

  /// Parses the address at once, so that an error can name the property.
  private static void admin(NodeBuilder node, String address) {
    var _ = NodeBuilder.listenAddress(address);
    node.admin(address);
  }

  private static TransportKind transport(String name) {
    return Stream.of(TransportKind.values())
        .filter(each -> each.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "it must be one of " + List.of(TransportKind.values())));
  }
}
