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
import java.util.Objects;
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
    ClusterFile before = ClusterFile.read(dataDirectory).orElseGet(() -> empty(request));
    requireSameCluster(dataDirectory, before, request);
    List<RecordedNode> known = before.nodes();
    boolean anyRunning = known.stream().anyMatch(node -> node.running(dataDirectory).isPresent());
    int count = size(known, request.nodes());
    if (anyRunning) {
      requireCompatible(dataDirectory, before, request, count);
    }
    int kept = Math.min(count, known.size());
    List<RecordedNode> nodes = new ArrayList<>(known.subList(0, kept));
    List<String> names =
        IntStream.rangeClosed(kept + 1, count).mapToObj(number -> "n" + number).toList();
    List<RecordedNode> added = AgentPorts.choose(names, AgentPorts.of(nodes));
    nodes.addAll(added);
    boolean replicated =
        before.coordinatedElsewhere()
            ? sharesQueues(dataDirectory, before, nodes, anyRunning)
            : before.coordinator().equals("raft");
    // New nodes inherit the failure detector's options from running ones, with the assumed size.
    boolean keepsDetection = anyRunning || request.options().isEmpty();
    return new ClusterPlan(
        new ClusterFile(
            before.cluster(),
            before.coordinator(),
            nodes,
            keepsDetection
                ? before.detection()
                : DetectionOptions.forNodes(request.options(), count),
            replicated ? voters(dataDirectory, before.voters(), nodes) : List.of(),
            before.memory(),
            Objects.requireNonNullElse(request.transport(), before.transport()),
            before.guarded(),
            request.servers().isEmpty() ? before.servers() : request.servers(),
            before.dns(),
            before.applications(),
            before.state(),
            before.etcd(),
            before.etcdInsecure(),
            before.etcdOptions(),
            before.electionMillis(),
            before.sharedKeys()),
        nodes.stream().filter(node -> node.running(dataDirectory).isEmpty()).toList(),
        added,
        List.copyOf(known.subList(kept, known.size())));
  }

  /// Returns a new cluster, which has no nodes yet.
  private static ClusterFile empty(Request request) {
    String label = Objects.requireNonNullElse(request.label(), "dcore");
    String coordinator = Objects.requireNonNullElse(request.coordinator(), COORDINATORS.getFirst());
    return new ClusterFile(
            label, coordinator, List.of(), List.of(), List.of(), 0, "", !request.insecure())
        .withSharedKeys(coordinator.equals("gossip"));
  }

  boolean anyRunning() {
    return missing.size() < cluster.nodes().size();
  }

  /// Rejects a change of the options that are fixed when a cluster is created.
  private static void requireSameCluster(Path dataDirectory, ClusterFile before, Request request)
      throws CommandFailed {
    if (request.label() != null && !request.label().equals(before.cluster())) {
      throw needsOtherDirectory(
          dataDirectory + " holds the cluster " + before.cluster(), request.label());
    }
    if (request.coordinator() != null && !request.coordinator().equals(before.coordinator())) {
      throw needsOtherDirectory(
          "the cluster in " + dataDirectory + " is coordinated by " + before.coordinator(),
          request.coordinator());
    }
    if (before.guarded() && request.insecure()) {
      throw needsOtherDirectory(
          "the agents in " + dataDirectory + " already have certificates", "--insecure");
    }
  }

  /// Rejects a change of the options that must be the same on all running members.
  private static void requireCompatible(
      Path dataDirectory, ClusterFile before, Request request, int count) throws CommandFailed {
    if (count < before.nodes().size()) {
      throw new CommandFailed(
          "the cluster in %s has %s nodes: to start fewer, run `dcore down` first"
              .formatted(dataDirectory, before.nodes().size()));
    }
    String agents = "the agents in " + dataDirectory;
    List<String> detection = before.detection();
    int given = request.options().size();
    // The recorded options end with `--expect-nodes`, so compare only the options before it.
    if (given > 0
        && !(detection.size() > given && detection.subList(0, given).equals(request.options()))) {
      throw needsDown(
          agents
              + " run with "
              + (detection.isEmpty() ? "the default timeouts" : String.join(" ", detection)));
    }
    String transport = before.transport().isEmpty() ? "tcp" : before.transport();
    if (request.transport() != null && !request.transport().equals(transport)) {
      throw needsDown(agents + " run with the transport " + transport);
    }
    if (before.coordinatedElsewhere()
        && !request.servers().isEmpty()
        && !request.servers().equals(before.servers())) {
      throw needsDown(agents + " use other servers");
    }
  }

  /// Returns the error for an option that cannot change while agents are running.
  static CommandFailed needsDown(String currentSetting) {
    return new CommandFailed(currentSetting + ": to change that, run `dcore down` first");
  }

  private static CommandFailed needsOtherDirectory(String currentSetting, String requested) {
    return new CommandFailed(currentSetting + ": choose another --data-dir for " + requested);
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

  /// Returns whether the agents of an etcd or ZooKeeper cluster should also run a replicated store
  /// for queues and topics.
  ///
  /// If the record has no voters, each agent may have its own unreplicated store instead. Such a
  /// cluster switches to a replicated store the next time that all agents start together. It does
  /// not switch if any agent has used its own store, because the jobs queued there would become
  /// unreachable.
  private static boolean sharesQueues(
      Path dataDirectory, ClusterFile before, List<RecordedNode> nodes, boolean anyRunning) {
    if (!before.voters().isEmpty()) {
      return true;
    }
    return !anyRunning
        && Stream.concat(nodes.stream(), before.nodes().stream())
            .map(node -> node.directory(dataDirectory).resolve(LogConfig.DEFAULT.directory()))
            .noneMatch(Files::exists);
  }

  /// Returns the recorded voters, or else the first few nodes.
  private static List<String> voters(
      Path dataDirectory, List<String> known, List<RecordedNode> nodes) throws CommandFailed {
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
    List<Path> homes =
        nodes.stream()
            .limit(votersOf(nodes.size()))
            .map(node -> node.directory(dataDirectory))
            .toList();
    return ClusterFile.identities(homes).stream().map(NodeId::toString).toList();
  }

  /// Returns the number of voters for a cluster of the given size. It is odd, because one more
  /// voter would not tolerate more failures.
  static int votersOf(int nodes) {
    int limit = Math.min(VOTERS_MAX, nodes);
    return limit % 2 == 0 ? limit - 1 : limit;
  }
}
