package dev.dcore.sim.product;

import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.io.internal.backup.RestoreOptions;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.loop.OfflineGroup;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.node.Dcore;
import dev.dcore.node.Group;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.runtime.SimProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The simulated cluster of [ProductScenario]. This class starts, stops, wipes and restores whole
/// nodes, as an operator would. It reports kills, slow stops and lost files to the [RunState], so
/// that checkers can allow for their effects.
///
/// Most nodes are *agents*: dedicated servers that each have a replica of the store. To restore a
/// backup, the operator stops all agents. The [#PROGRAM] and [#EMBEDDED] members represent users'
/// applications, and keep running during a restore.
final class Deployment {
  /// The time limit of a graceful shutdown. It is shorter than the default, so that some handlers
  /// exceed it even in a short run.
  static final Duration STOP_TIMEOUT = Duration.ofSeconds(6);

  /// The name of a member that has no replica, and is given the voters' ids.
  static final String PROGRAM = "p1";

  /// The names of the members that embed a replica. They are never restored from a backup, and
  /// their configuration never changes.
  static final List<String> EMBEDDED = List.of("e1", "e2");

  /// The names of the members that [#fillUp] adds start with this.
  static final String THIN_PREFIX = "t";

  private static final String CLUSTER = "dcore";

  private final RunState runState;
  private final BiConsumer<Incarnation, NodeBuilder> applications;
  private final Path root = Files.createTempDirectory("cluster");
  private final List<String> replicas = new ArrayList<>();
  private final Map<String, NodeId> ids = new TreeMap<>();
  private final Map<String, Incarnation> incarnations = new TreeMap<>();
  private final Map<String, String> addresses = new TreeMap<>();
  private List<NodeId> founders = List.of();
  private List<NodeId> initialVoters = List.of();
  private Consumer<NodeBuilder> embeddedBootstrapSetting = _ -> {};
  private @Nullable Path authority;
  private int expectedNodes;
  private int agentsCreated;
  private int startCount;

  /// Creates a deployment without any nodes.
  ///
  /// @param expectedNodes how many nodes the store waits for before it bootstraps
  ///   ([NodeBuilder#expect]), or 0 to configure the voters by id instead
  Deployment(
      RunState runState, int expectedNodes, BiConsumer<Incarnation, NodeBuilder> applications)
      throws IOException {
    this.runState = runState;
    this.expectedNodes = expectedNodes;
    this.applications = applications;
  }

  /// Enables encryption of datagrams. Creates a certificate authority, which issues a certificate
  /// to every node that is added afterwards.
  void enableEncryption() throws IOException {
    authority = file("authority");
    Credentials.makeAuthority(authority, CLUSTER);
  }

  /// Starts a new cluster of `nodes` agents, plus the [#PROGRAM] member if `withProgram` is set.
  void bootstrap(int nodes, boolean withProgram) throws IOException, InterruptedException {
    for (int i = 0; i < nodes; i++) {
      var _ = add();
    }
    founders = ids();
    initialVoters = founders;
    for (String name : replicas) {
      start(name);
    }
    if (withProgram) {
      var _ = prepare(PROGRAM);
      start(PROGRAM);
    }
  }

  /// Adds the [#EMBEDDED] members to a running cluster.
  void embed() throws IOException, InterruptedException {
    embeddedBootstrapSetting = bootstrapSetting();
    for (String name : EMBEDDED) {
      ids.put(name, prepare(name));
      start(name);
    }
  }

  /// Adds members without a replica until the cluster has this size. They find the voters by
  /// themselves, and keep running during a restore.
  void fillUp(int members) throws IOException, InterruptedException {
    for (int i = 1; incarnations.size() < members; i++) {
      var _ = prepare(THIN_PREFIX + i);
      start(THIN_PREFIX + i);
    }
  }

  /// The [#EMBEDDED] members, if the cluster has them.
  List<String> embedded() {
    return EMBEDDED.stream().filter(incarnations::containsKey).toList();
  }

  /// The names of the agents, each of which has a replica.
  List<String> replicas() {
    return List.copyOf(replicas);
  }

  List<NodeId> ids() {
    return replicas.stream().map(this::id).toList();
  }

  NodeId id(String name) {
    return Objects.requireNonNull(ids.get(name));
  }

  /// Returns the latest incarnation (process lifetime) of each node, whether or not it is still
  /// running.
  List<Incarnation> incarnations() {
    return List.copyOf(incarnations.values());
  }

  Incarnation incarnation(String name) {
    return Objects.requireNonNull(incarnations.get(name), name);
  }

  /// The machine of a node that has been started.
  SimProcess process(String name) {
    List<SimProcess> all = World.current().simulation().processes();
    return all.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }

  Path file(String name) {
    return root.resolve(name);
  }

  /// Prepares another agent without starting it, and returns its name.
  String add() throws IOException {
    String name = "n" + ++agentsCreated;
    replicas.add(name);
    ids.put(name, prepare(name));
    return name;
  }

  /// Removes the node from [#replicas].
  void retire(String name) {
    replicas.remove(name);
  }

  /// Forgets a retired node that has stopped.
  void remove(String name) {
    incarnations.remove(name);
    addresses.remove(name);
    runState.loseFiles(name);
  }

  /// Starts a node, retrying while faults prevent it.
  void start(String name) throws InterruptedException {
    Eventually.retry(name + " does not start", () -> launch(name).name());
  }

  /// Creates the id of a node with an empty disk, and a certificate if [#enableEncryption] was
  /// called.
  private NodeId prepare(String name) throws IOException {
    NodeId id = Node.identity(file(name));
    if (authority != null) {
      Path credentialsDirectory = file(name).resolve(Credentials.DIRECTORY);
      Credentials.issue(authority, new Peer(CLUSTER, name, id), List.of(), credentialsDirectory);
    }
    return id;
  }

  private Node launch(String name) throws NodeFailed, InterruptedException {
    Incarnation incarnation = new Incarnation(name, ++startCount);
    NodeBuilder builder = Node.builder().cluster(CLUSTER).name(name).dataDirectory(file(name));
    builder.stopTimeout(STOP_TIMEOUT).seeds(addresses.values().toArray(String[]::new));
    if (name.equals(PROGRAM)) {
      builder.clientOf(voters());
    } else if (name.startsWith(THIN_PREFIX)) {
      builder.withoutReplica();
    } else if (incarnation.isEmbedded()) {
      embeddedBootstrapSetting.accept(builder);
    } else {
      bootstrapSetting().accept(builder);
    }
    applications.accept(incarnation, builder);
    Node node = builder.start();
    incarnation.started(node);
    incarnations.put(name, incarnation);
    addresses.put(name, node.address().toString());
    platformOf(node).onReboot(() -> launch(name));
    return node;
  }

  private String[] voters() {
    return initialVoters.stream().map(NodeId::toString).toArray(String[]::new);
  }

  /// Returns the current bootstrap setting for a replica: either the expected number of nodes, or
  /// the ids of the initial voters.
  private Consumer<NodeBuilder> bootstrapSetting() {
    int nodes = expectedNodes;
    String[] voters = voters();
    return nodes > 0 ? builder -> builder.expect(nodes) : builder -> builder.voters(voters);
  }

  private static Platform platformOf(Node node) {
    return MemberNode.of(node).platform();
  }

  /// Shuts a node down gracefully. It stays down.
  void close(String name) {
    close(runState, incarnation(name));
    platformOf(incarnation(name).node()).crash();
  }

  /// Closes a node, and reports a shutdown that times out.
  static void close(RunState runState, Incarnation incarnation) {
    Runnable onStopTimeout =
        () -> {
          if (incarnation.isRunning()) {
            runState.recordDisturbance(); // A timed-out shutdown may abort a handover.
          }
        };
    World.current().simulation().queue().in(STOP_TIMEOUT.toNanos(), onStopTimeout);
    incarnation.node().close();
  }

  /// Shuts these nodes down gracefully, all at the same time. They stay down.
  void closeTogether(List<String> names) throws InterruptedException {
    List<Thread> closing =
        names.stream().map(name -> Thread.startVirtualThread(() -> close(name))).toList();
    for (Thread each : closing) {
      each.join();
    }
  }

  /// Kills a node. It stays down.
  void kill(String name) {
    runState.recordDisturbance();
    platformOf(incarnation(name).node()).crash();
  }

  /// Gives a stopped node an empty disk, and therefore a new id.
  void wipe(String name) throws InterruptedException {
    delete(name, "");
    process(name).disk().wipe();
    ids.put(name, Eventually.retry("cannot create an id for " + name, () -> prepare(name)));
  }

  /// Deletes the node's files whose names start with `prefix`. The prefix must match the files of
  /// the node's reliable message channels, because this method always reports those files as lost.
  void delete(String name, String prefix) throws InterruptedException {
    Eventually.retry(
        "the files of " + name + " cannot be deleted",
        () -> {
          try (Stream<Path> files = Files.list(file(name))) {
            for (Path each : files.toList()) {
              if (String.valueOf(each.getFileName()).startsWith(prefix)) {
                PrivateFiles.deleteTree(each);
              }
            }
          }
          return name;
        });
    SimDisk disk = process(name).disk();
    disk.load(disk.image()); // Makes the deletions durable, like `sync`.
    runState.loseFiles(name);
  }

  /// Restores all agents from a backup, and makes them the voters. They must be stopped.
  void restore(Path backup) throws InterruptedException {
    List<Path> directories = replicas.stream().map(this::file).toList();
    Eventually.retry(
        "the restore fails",
        () -> {
          Group.restore(backup, directories, ids());
          return backup;
        });
    initialVoters = ids();
    expectedNodes = 0;
  }

  /// Like [#restore], but runs a separate restore command on each machine. Unlike [#restore], it
  /// does not switch the agents from an expected number of nodes to a list of voters.
  void restoreEach(Path backup) throws InterruptedException {
    RestoreOptions options = new RestoreOptions("", 0, replicas(), false);
    for (String name : replicas) {
      Eventually.retry(
          "the restore of " + name + " fails",
          () -> {
            OfflineGroup.restore(
                backup, BackupContents.read(backup), List.of(file(name)), List.of(), options);
            return backup;
          });
    }
    initialVoters = ids();
  }

  /// Removes a wiped node's address from the seed list. Restored agents wait for every seed, so a
  /// stale address would block them.
  void forgetAddress(String name) {
    addresses.remove(name);
  }

  /// Whether the agents are still those that bootstrapped the store.
  boolean hasFounders() {
    return ids().equals(founders);
  }

  /// Describes the first node that is down, or that disagrees about the members or the leader.
  Optional<String> findDisagreement() throws DcoreException, InterruptedException {
    List<String> all = List.copyOf(incarnations.keySet());
    @Nullable NodeId leader = null;
    for (Incarnation incarnation : incarnations()) {
      if (!incarnation.isRunning()) {
        return Optional.of(incarnation + " is not running: " + incarnation.node().phaseDetail());
      }
      List<String> alive =
          incarnation.node().members().stream()
              .filter(Member::alive)
              .map(Member::name)
              .sorted()
              .toList();
      if (!alive.equals(all)) {
        return Optional.of(incarnation + " sees " + alive + " alive, but " + all + " are running");
      }
      if (replicas.contains(incarnation.name) || incarnation.isEmbedded()) {
        GroupAnswer.Status status = Dcore.await(incarnation.node().group().orElseThrow().status());
        NodeId reportedLeader = status.raft().leader();
        if (!status.stopped().isEmpty()) {
          return Optional.of("the replica of " + incarnation + " has stopped: " + status.stopped());
        }
        if (reportedLeader == null || (leader != null && !leader.equals(reportedLeader))) {
          return Optional.of(
              incarnation
                  + " follows "
                  + (reportedLeader == null ? "no leader" : "another leader"));
        }
        leader = reportedLeader;
      }
    }
    return Optional.empty();
  }
}
