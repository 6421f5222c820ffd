package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.persistence.log.LogConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The nodes that `dcore up` must start, add or drop. The plan results from comparing the command's
/// options with the cluster that an earlier `dcore up` recorded in the data directory.
///
/// @param cluster the desired cluster
/// @param missing the nodes that are not running
/// @param added the nodes that were not recorded before
/// @param dropped the recorded nodes that are no longer wanted
public record ClusterPlan(
    ClusterFile cluster,
    List<RecordedNode> missing,
    List<RecordedNode> added,
    List<RecordedNode> dropped) {
  private static final int NODES_DEFAULT = 3;

  /// Ways to coordinate the cluster; the first is the default.
  static final List<String> COORDINATORS = List.of("raft", "gossip", "etcd", "zookeeper");

  /// Maximum number of voters. With more, each write would wait for more disks.
  private static final int VOTERS_MAX = 5;

  /// Maximum size of a local cluster. Each node is a process of about 70 MiB.
  static final int NODES_MAX = 100;

  /// The options given to `up`, with null for omitted ones.
  ///
  /// @param insecure whether a new cluster is created without certificates
  /// @param options the failure detector options for each agent, if any
  /// @param servers the options that name the etcd or ZooKeeper servers; empty for a local server
  public record Request(
      @Nullable Integer nodes,
      @Nullable String label,
      @Nullable String coordinator,
      @Nullable String transport,
      boolean insecure,
      List<String> options,
      List<String> servers) {}

  /// Plans the cluster. Recorded nodes keep their ports. While any node is running, the cluster can
  /// grow but not shrink.
  public static ClusterPlan make(Path dataDirectory, Request request) throws CommandFailed {
    Optional<ClusterFile> recorded = ClusterFile.read(dataDirectory);
    List<RecordedNode> known = recorded.map(ClusterFile::nodes).orElse(List.of());
    String label = label(dataDirectory, recorded, request);
    boolean anyRunning = known.stream().anyMatch(node -> node.running(dataDirectory).isPresent());
    int count = size(known, request.nodes());
    if (count < known.size() && anyRunning) {
      throw new CommandFailed(
          "the cluster in "
              + dataDirectory
              + " has "
              + known.size()
              + " nodes: to start fewer, run `dcore down` first");
    }
    List<RecordedNode> nodes = new ArrayList<>(known.subList(0, Math.min(count, known.size())));
    addNodes(nodes, count);
    List<RecordedNode> missing =
        nodes.stream().filter(node -> node.running(dataDirectory).isEmpty()).toList();
    List<String> options = options(dataDirectory, recorded, request, anyRunning, count);
    String coordinator = coordinator(dataDirectory, recorded, request);
    boolean needsRaftGroup =
        ClusterFile.isElsewhere(coordinator)
            ? sharesQueues(dataDirectory, recorded, nodes, anyRunning)
            : coordinator.equals("raft");
    List<String> voters = needsRaftGroup ? voters(dataDirectory, recorded, nodes) : List.of();
    String transport = transport(dataDirectory, recorded, request, anyRunning);
    long memory = recorded.map(ClusterFile::memory).orElse(0L);
    boolean guarded = guarded(dataDirectory, recorded, request);
    List<String> servers = servers(dataDirectory, recorded, request, coordinator, anyRunning);
    int dns = recorded.map(ClusterFile::dns).orElse(0);
    return new ClusterPlan(
        new ClusterFile(
            label,
            coordinator,
            nodes,
            options,
            voters,
            memory,
            transport,
            guarded,
            servers,
            dns,
            recorded.map(ClusterFile::applications).orElse(List.of()),
            recorded.map(ClusterFile::state).orElse(""),
            recorded.map(ClusterFile::etcd).orElse(0),
            recorded.map(ClusterFile::etcdInsecure).orElse(false),
            recorded.map(ClusterFile::etcdOptions).orElse(List.of()),
            recorded.map(ClusterFile::electionMillis).orElse(0L),
            recorded.map(ClusterFile::sharedKeys).orElse(coordinator.equals("gossip"))),
        missing,
        List.copyOf(nodes.subList(Math.min(count, known.size()), nodes.size())),
        List.copyOf(known.subList(Math.min(count, known.size()), known.size())));
  }

  /// Returns the desired number of nodes, without creating anything.
  ///
  /// @param requested the value of `--nodes`, or null
  static int size(Path dataDirectory, @Nullable Integer requested) throws CommandFailed {
    return size(
        ClusterFile.read(dataDirectory).map(ClusterFile::nodes).orElse(List.of()), requested);
  }

  private static int size(List<RecordedNode> known, @Nullable Integer requested) {
    if (requested != null) {
      return requested;
    }
    return known.isEmpty() ? NODES_DEFAULT : known.size();
  }

  private static String coordinator(
      Path dataDirectory, Optional<ClusterFile> recorded, Request request) throws CommandFailed {
    String requested = request.coordinator();
    String coordinator =
        recorded
            .map(ClusterFile::coordinator)
            .orElse(requested == null ? COORDINATORS.getFirst() : requested);
    if (requested != null && !requested.equals(coordinator)) {
      throw new CommandFailed(
          "the cluster in "
              + dataDirectory
              + " is coordinated by "
              + coordinator
              + ": choose another --data-dir for "
              + requested);
    }
    return coordinator;
  }

  private static List<String> servers(
      Path dataDirectory,
      Optional<ClusterFile> recorded,
      Request request,
      String coordinator,
      boolean anyRunning)
      throws CommandFailed {
    List<String> current = recorded.map(ClusterFile::servers).orElse(List.of());
    List<String> requested = request.servers();
    if (requested.isEmpty() || requested.equals(current)) {
      return current;
    }
    if (anyRunning && ClusterFile.isElsewhere(coordinator)) {
      throw new CommandFailed(
          "the agents in "
              + dataDirectory
              + " use other servers: to change that, run `dcore down` first");
    }
    return requested;
  }

  /// Returns whether the agents of an etcd or ZooKeeper cluster should also run a replicated store
  /// for queues and topics.
  ///
  /// In a cluster created by release 0.2, each agent has its own unreplicated store instead. Such a
  /// cluster switches to a replicated store the next time that all agents start together. It does
  /// not switch if any agent has used its own store, because the jobs queued there would become
  /// unreachable.
  private static boolean sharesQueues(
      Path dataDirectory,
      Optional<ClusterFile> recorded,
      List<RecordedNode> nodes,
      boolean anyRunning) {
    if (recorded.filter(each -> !each.voters().isEmpty()).isPresent()) {
      return true;
    }
    return !anyRunning
        && Stream.concat(nodes.stream(), recorded.stream().flatMap(each -> each.nodes().stream()))
            .map(node -> node.directory(dataDirectory).resolve(LogConfig.DEFAULT.directory()))
            .noneMatch(Files::exists);
  }

  private static List<String> voters(
      Path dataDirectory, Optional<ClusterFile> recorded, List<RecordedNode> nodes)
      throws CommandFailed {
    List<String> known = recorded.map(ClusterFile::voters).orElse(List.of());
    if (!known.isEmpty()) {
      if (nodes.size() <= known.size() / 2) {
        throw new CommandFailed(
            "the store in "
                + dataDirectory
                + " has "
                + known.size()
                + " voters, and fewer than a majority of them would run: start at least "
                + (known.size() / 2 + 1)
                + " nodes");
      }
      return known;
    }
    return firstVoters(dataDirectory, nodes).stream().map(NodeId::toString).toList();
  }

  /// Returns the initial voters: the first few nodes. Their number is odd, because one more voter
  /// would not tolerate more failures.
  static List<NodeId> firstVoters(Path dataDirectory, List<RecordedNode> nodes)
      throws CommandFailed {
    return identities(dataDirectory, nodes.subList(0, votersOf(nodes.size())));
  }

  /// Returns the number of voters for a cluster of the given size.
  static int votersOf(int nodes) {
    int limit = Math.min(VOTERS_MAX, nodes);
    return limit % 2 == 0 ? limit - 1 : limit;
  }

  private static List<NodeId> identities(Path dataDirectory, List<RecordedNode> nodes)
      throws CommandFailed {
    return ClusterFile.identities(
        nodes.stream().map(node -> node.directory(dataDirectory)).toList());
  }

  /// Returns the failure detector options, which must be the same on all members. While agents are
  /// running, new nodes inherit their options, including the assumed cluster size.
  private static List<String> options(
      Path dataDirectory,
      Optional<ClusterFile> recorded,
      Request request,
      boolean anyRunning,
      int count)
      throws CommandFailed {
    List<String> current = recorded.map(ClusterFile::detection).orElse(List.of());
    if (request.options().isEmpty()) {
      return current;
    }
    int argumentCount = request.options().size();
    // The recorded options end with `--expect-nodes`, so compare only the options before it.
    boolean same =
        current.size() > argumentCount
            && current.subList(0, argumentCount).equals(request.options());
    if (anyRunning && !same) {
      throw new CommandFailed(
          "the agents in "
              + dataDirectory
              + " run with "
              + (current.isEmpty() ? "the default timeouts" : String.join(" ", current))
              + ": to change that, run `dcore down` first");
    }
    return anyRunning ? current : DetectionOptions.forNodes(request.options(), count);
  }

  /// Returns the transport, which must be the same on all members.
  private static String transport(
      Path dataDirectory, Optional<ClusterFile> recorded, Request request, boolean anyRunning)
      throws CommandFailed {
    String current = recorded.map(ClusterFile::transport).orElse("");
    String requested = request.transport();
    if (requested == null) {
      return current;
    }
    String runningTransport = current.isEmpty() ? "tcp" : current;
    if (anyRunning && !requested.equals(runningTransport)) {
      throw new CommandFailed(
          "the agents in "
              + dataDirectory
              + " run with the transport "
              + runningTransport
              + ": to change that, run `dcore down` first");
    }
    return requested;
  }

  /// Returns whether the agents use certificates to protect their traffic.
  private static boolean guarded(
      Path dataDirectory, Optional<ClusterFile> recorded, Request request) throws CommandFailed {
    boolean guarded = recorded.map(ClusterFile::guarded).orElse(!request.insecure());
    if (guarded && request.insecure()) {
      throw new CommandFailed(
          "the agents in "
              + dataDirectory
              + " already have certificates: choose another --data-dir for --insecure");
    }
    return guarded;
  }

  private static String label(Path dataDirectory, Optional<ClusterFile> recorded, Request request)
      throws CommandFailed {
    String requested = request.label();
    String label =
        recorded.map(ClusterFile::cluster).orElse(requested == null ? "dcore" : requested);
    if (requested != null && !requested.equals(label)) {
      throw new CommandFailed(
          dataDirectory
              + " holds the cluster "
              + label
              + ": choose another --data-dir for "
              + requested);
    }
    return label;
  }

  private static void addNodes(List<RecordedNode> nodes, int count) throws CommandFailed {
    List<String> names =
        IntStream.rangeClosed(nodes.size() + 1, count).mapToObj(number -> "n" + number).toList();
    nodes.addAll(AgentPorts.choose(names, AgentPorts.of(nodes)));
  }
}
