package dev.dcore.cli.agents;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The contents of `cluster.json`, in which `dcore up` records its nodes and their options.
/// Immutable.
///
/// ```json
/// {"format": 1, "cluster": "dcore", "coordinator": "raft",
///  "nodes": [{"name": "n1", "address": "127.0.0.1:21001", "admin": "127.0.0.1:21101",
///             "pid": 4711, "startedAt": "2026-01-01T12:00:00Z"}],
///  "wish": ["--detect-within", "3s"],
///  "voters": ["6f1c…", "a003…", "e27b…"],
///  "memory": 4294967296,
///  "transport": "websocket",
///  "protected": true,
///  "servers": ["--endpoints", "127.0.0.1:2379"],
///  "dns": 8600,
///  "applications": ["chat-0b6d1f2a9c3e"],
///  "state": "rocksdb",
///  "etcd": 2379,
///  "etcdInsecure": true,
///  "etcdOptions": ["--etcd-max-txn-ops=1024"],
///  "electionMillis": 5000,
///  "sharedKeys": true}
/// ```
///
/// @param voters the ids of the replicated store's voters; empty if the stores are standalone
/// @param memory each agent's memory budget in bytes, or 0 for the default
/// @param transport the transport between agents; empty for the default
/// @param guarded whether the agents have certificates and encrypt all traffic
/// @param servers the options that name the etcd or ZooKeeper servers, if any
/// @param dns the first agent's DNS port, or 0 if DNS is off; the others use the following ports
/// @param applications the names of the application copies in the data directory
/// @param state the storage engine; empty to keep the current one
/// @param etcd the first agent's port for etcd's API, or 0 if it is off; the others use the
///   following ports
/// @param etcdInsecure whether that API is served without TLS
/// @param etcdOptions the other options for that API that each agent gets
/// @param electionMillis the store's election timeout, or 0 for the default
/// @param sharedKeys whether gossip replicates the keys
/// @param detection the failure detector options given to `up`, stored as `wish`
public record ClusterFile(
    String cluster,
    String coordinator,
    List<RecordedNode> nodes,
    List<String> detection,
    List<String> voters,
    long memory,
    String transport,
    boolean guarded,
    List<String> servers,
    int dns,
    List<String> applications,
    String state,
    int etcd,
    boolean etcdInsecure,
    List<String> etcdOptions,
    long electionMillis,
    boolean sharedKeys) {
  public static final String NAME = "cluster.json";
  private static final long FORMAT = 1;

  /// The values with which an optional field is left out of the file.
  private static final List<Object> UNSET = List.of(List.of(), "", false, 0, 0L);

  public ClusterFile {
    applications = List.copyOf(applications);
    servers = List.copyOf(servers);
    etcdOptions = List.copyOf(etcdOptions);
    nodes = List.copyOf(nodes);
    detection = List.copyOf(detection);
    voters = List.copyOf(voters);
  }

  /// Creates a cluster without an external coordinator, DNS, applications or etcd's API.
  public ClusterFile(
      String cluster,
      String coordinator,
      List<RecordedNode> nodes,
      List<String> detection,
      List<String> voters,
      long memory,
      String transport,
      boolean guarded) {
    this(
        cluster,
        coordinator,
        nodes,
        detection,
        voters,
        memory,
        transport,
        guarded,
        List.of(),
        0,
        List.of(),
        "",
        0,
        false,
        List.of(),
        0,
        false);
  }

  /// Whether the cluster uses an external coordinator: etcd or ZooKeeper.
  public boolean coordinatedElsewhere() {
    return isElsewhere(coordinator);
  }

  /// Whether this coordinator runs on external servers.
  public static boolean isElsewhere(String coordinator) {
    return !coordinator.equals("raft") && !coordinator.equals("gossip");
  }

  /// Reads the file from a data directory. Returns empty if the file does not exist.
  ///
  /// @throws CommandFailed if the file cannot be read
  public static Optional<ClusterFile> read(Path dataDirectory) throws CommandFailed {
    requireOwn(dataDirectory);
    Path file = dataDirectory.resolve(NAME);
    try {
      return Optional.of(parse(TypedText.decode(Files.readAllBytes(file))));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    } catch (IOException e) {
      throw new CommandFailed(
          file + " cannot be read (" + e.getMessage() + "): repair it or choose another --data-dir",
          e);
    }
  }

  /// Checks that the current user owns the directory.
  ///
  /// @throws CommandFailed if another user owns it
  static void requireOwn(Path dataDirectory) throws CommandFailed {
    try {
      PrivateFiles.requireOwn(dataDirectory);
    } catch (IOException e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    }
  }

  static ClusterFile parse(String text) throws IOException {
    JsonObject json = JsonObject.parse(text);
    if (json.number("format") != FORMAT) {
      throw new IOException("its format " + json.number("format") + " is not known");
    }
    List<RecordedNode> nodes = new ArrayList<>();
    for (JsonObject node : json.list("nodes")) {
      nodes.add(RecordedNode.of(node));
    }
    return new ClusterFile(
        json.text("cluster"),
        json.text("coordinator"),
        nodes,
        json.textsOrNone("wish"),
        json.textsOrNone("voters"),
        Objects.requireNonNullElse(json.numberOrNull("memory"), 0L),
        Objects.requireNonNullElse(json.textOrNull("transport"), ""),
        json.containsKey("protected") && json.flag("protected"),
        json.textsOrNone("servers"),
        Objects.requireNonNullElse(json.numberOrNull("dns"), 0L).intValue(),
        json.textsOrNone("applications"),
        Objects.requireNonNullElse(json.textOrNull("state"), ""),
        Objects.requireNonNullElse(json.numberOrNull("etcd"), 0L).intValue(),
        json.containsKey("etcdInsecure") && json.flag("etcdInsecure"),
        json.textsOrNone("etcdOptions"),
        Objects.requireNonNullElse(json.numberOrNull("electionMillis"), 0L),
        json.containsKey("sharedKeys") && json.flag("sharedKeys"));
  }

  String text() {
    return Output.prettyJson(json()) + "\n";
  }

  private JsonObject json() {
    JsonObject json =
        new JsonObject()
            .with("format", FORMAT)
            .with("cluster", cluster)
            .with("coordinator", coordinator)
            .with("nodes", nodes.stream().map(RecordedNode::json).toList());
    JsonObject optional =
        new JsonObject()
            .with("wish", detection)
            .with("voters", voters)
            .with("memory", memory)
            .with("transport", transport)
            .with("protected", guarded)
            .with("servers", servers)
            .with("dns", dns)
            .with("applications", applications)
            .with("state", state)
            .with("etcd", etcd)
            .with("etcdInsecure", etcdInsecure)
            .with("etcdOptions", etcdOptions)
            .with("electionMillis", electionMillis)
            .with("sharedKeys", sharedKeys);
    optional.values().removeAll(UNSET);
    json.putAll(optional);
    return json;
  }

  /// Replaces the file atomically.
  public void write(Path dataDirectory) throws CommandFailed {
    Path file = dataDirectory.resolve(NAME);
    try {
      PrivateFiles.createDirectories(dataDirectory);
      PrivateFiles.replace(file, text());
    } catch (IOException e) {
      throw new CommandFailed(
          file + " cannot be written: choose another directory with --data-dir", e);
    }
  }

  /// Returns a copy with one JSON field changed.
  private ClusterFile with(String field, Object value) {
    try {
      return parse(Output.prettyJson(json().with(field, value)));
    } catch (IOException e) {
      throw new IllegalStateException("a cluster record cannot be read back", e);
    }
  }

  public ClusterFile with(List<RecordedNode> newNodes) {
    return with("nodes", newNodes.stream().map(RecordedNode::json).toList());
  }

  /// Returns a copy in which the given node ids are the voters.
  public ClusterFile withVoters(List<String> ids) {
    return with("voters", ids);
  }

  /// Returns a copy in which the agents have certificates and encrypt all traffic.
  public ClusterFile withGuard() {
    return with("protected", true);
  }

  public ClusterFile withMemory(long bytes) {
    return with("memory", bytes);
  }

  public ClusterFile withState(String kind) {
    return with("state", kind);
  }

  public ClusterFile withElectionMillis(long millis) {
    return with("electionMillis", millis);
  }

  public ClusterFile withSharedKeys(boolean shared) {
    return with("sharedKeys", shared);
  }

  public ClusterFile withServers(List<String> options) {
    return with("servers", options);
  }

  public ClusterFile withDns(int port) {
    return with("dns", port);
  }

  public ClusterFile withEtcd(int port, boolean insecure) {
    return with("etcd", port).with("etcdInsecure", insecure);
  }

  public ClusterFile withEtcdOptions(List<String> options) {
    return with("etcdOptions", options);
  }

  /// Returns a copy with a new list of applications.
  ///
  /// @param names the file names under which the applications are stored in the data directory
  public ClusterFile withApplications(List<String> names) {
    return with("applications", names);
  }

  /// The port at which a node answers DNS queries, or 0.
  public int dnsPort(String node) {
    return dns == 0 ? 0 : dns + names().indexOf(node);
  }

  /// The port at which a node serves etcd's API, or 0.
  public int etcdPort(String node) {
    return etcd == 0 ? 0 : etcd + names().indexOf(node);
  }

  /// Returns the command-line arguments that pass the cluster-wide settings to an agent.
  ///
  /// @param initialVoters the voters that the agent's replica was created with; empty if it has no
  ///   replica. An existing replica must be restarted with this same list, and learns the current
  ///   voters from its log
  public List<String> arguments(List<NodeId> initialVoters) {
    List<String> arguments = new ArrayList<>(detection);
    if (!transport.isEmpty()) {
      arguments.addAll(List.of("--transport", transport));
    }
    if (!state.isEmpty()) {
      arguments.addAll(List.of("--state", state));
    }
    if (electionMillis > 0) {
      arguments.addAll(List.of("--election-timeout", electionMillis + "ms"));
    }
    if (coordinatedElsewhere()) {
      arguments.addAll(List.of("--coordinator", coordinator));
      arguments.addAll(servers);
    }
    if (coordinator.equals("gossip")) {
      arguments.addAll(List.of("--coordinator", coordinator, "--shared-keys=" + sharedKeys));
    }
    if (!voters.isEmpty()) {
      List<String> initial =
          initialVoters.isEmpty() ? voters : initialVoters.stream().map(NodeId::toString).toList();
      arguments.add("--voters");
      arguments.add(String.join(",", initial));
    }
    return arguments;
  }

  /// Replaces the node of the same name.
  public ClusterFile with(RecordedNode node) {
    return with(nodes.stream().map(each -> each.name().equals(node.name()) ? node : each).toList());
  }

  /// Chooses the voters for a restored store. The number of voters stays the same. Voters whose
  /// directories still exist are kept. Each lost voter is replaced by the next non-voter in the
  /// node list.
  public List<NodeId> nextVoters(Path dataDirectory) throws CommandFailed {
    return identities(nodes.stream().map(node -> node.directory(dataDirectory)).toList()).stream()
        .sorted(Comparator.comparing(id -> !voters.contains(id.toString())))
        .limit(voters.size())
        .toList();
  }

  /// Returns the node id stored in each data directory. A directory without an id gets a new one.
  public static List<NodeId> identities(List<Path> homes) throws CommandFailed {
    List<NodeId> ids = new ArrayList<>();
    for (Path home : homes) {
      try {
        ids.add(Node.identity(home));
      } catch (IOException e) {
        throw new CommandFailed(
            home + " cannot be used (" + e.getMessage() + "): choose another --data-dir", e);
      }
    }
    return ids;
  }

  public Optional<RecordedNode> node(String name) {
    return nodes.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  public List<String> names() {
    return nodes.stream().map(RecordedNode::name).toList();
  }

  /// One node of a [ClusterFile].
  ///
  /// @param address its cluster HOST:PORT, stable across restarts
  /// @param admin the HOST:PORT of its admin API, also stable
  /// @param process the process that `up` started last, or null
  public record RecordedNode(
      String name, String address, String admin, @Nullable AgentProcess process) {
    static RecordedNode of(JsonObject json) throws IOException {
      Long pid = json.numberOrNull("pid");
      String startedAt = json.textOrNull("startedAt");
      try {
        return new RecordedNode(
            json.text("name"),
            json.text("address"),
            json.text("admin"),
            pid == null || startedAt == null
                ? null
                : new AgentProcess(pid, Instant.parse(startedAt)));
      } catch (DateTimeException e) {
        throw new IOException("the field startedAt is not a time", e);
      }
    }

    JsonObject json() {
      AgentProcess recorded = process;
      return new JsonObject()
          .with("name", name)
          .with("address", address)
          .with("admin", admin)
          .with("pid", recorded == null ? null : recorded.pid())
          .with("startedAt", recorded == null ? null : recorded.startedAt().toString());
    }

    public RecordedNode with(@Nullable AgentProcess started) {
      return new RecordedNode(name, address, admin, started);
    }

    /// Returns the node's directory. `up` gives each node a subdirectory, whereas `dcore agent`
    /// uses the data directory itself.
    public Path directory(Path dataDirectory) {
      return DataDirectory.isOfOneAgent(dataDirectory)
          ? dataDirectory
          : dataDirectory.resolve(name);
    }

    /// Returns the node's running process. It looks first in `agent.json`, because a user may have
    /// started the agent by hand. Otherwise it falls back on the process that `up` has just
    /// started.
    public Optional<AgentProcess> running(Path dataDirectory) {
      return serving(dataDirectory)
          .map(AgentProcess::of)
          .or(
              () ->
                  Optional.ofNullable(process)
                      .filter(started -> started.runsIn(directory(dataDirectory))));
    }

    /// Returns the agent's `agent.json`, if the process that wrote it is still running.
    public Optional<AgentFacts> serving(Path dataDirectory) {
      Path home = directory(dataDirectory);
      return facts(dataDirectory).filter(facts -> AgentProcess.of(facts).runsIn(home));
    }

    /// Returns a client for the node's agent. Fails unless the recorded process is running, because
    /// another program may have taken over its port and would receive the token.
    public AdminClient client(Path dataDirectory) throws IOException {
      AgentFacts facts =
          serving(dataDirectory).orElseThrow(() -> new IOException(name + " is not running"));
      return AdminClient.of(facts, directory(dataDirectory));
    }

    /// Returns the agent's latest `agent.json`, even if the agent has died.
    public Optional<AgentFacts> facts(Path dataDirectory) {
      try {
        return AgentFacts.read(directory(dataDirectory));
      } catch (IOException _) {
        return Optional.empty(); // Treat a damaged file as missing.
      }
    }

    /// Returns the admin API's address from the agent's `agent.json`, or the recorded address if
    /// there is no such file.
    public String adminNow(Path dataDirectory) {
      return facts(dataDirectory).map(AgentFacts::admin).orElse(admin);
    }
  }
}
