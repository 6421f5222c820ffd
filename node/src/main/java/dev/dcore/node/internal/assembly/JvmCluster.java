package dev.dcore.node.internal.assembly;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.chaos.Fault;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.store.HistoryLimits;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Runs the nodes of a [LocalCluster] in this JVM, or in the simulator.
public final class JvmCluster extends LocalCluster {
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  /// How often the replicas' status is polled. Polling is necessary because a replica does not
  /// announce that it has caught up.
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private static final Duration COPY_TIMEOUT = Duration.ofSeconds(10);

  /// The duration of an injected fault, which is longer than any test.
  private static final Duration FAULT_DURATION = Duration.ofHours(1);

  private final Platform platform = Platform.current();
  private final Path directory;
  private final String[] voters;
  private final Consumer<NodeBuilder> customizer;
  private final RecentEvents events = new RecentEvents();
  private final List<Node> nodes = new ArrayList<>();

  /// The numbers of the nodes that are starting. The simulator restarts several at a time.
  private final Set<Integer> starting = new TreeSet<>();

  /// The active faults, by id.
  private final SortedMap<String, Fault> faults = new TreeMap<>();

  /// The virtual time at which a simulated cluster finished starting. Virtual time advances only
  /// when the caller blocks, so if the clock still has this value, the cluster is still healthy.
  private long healthyNanos = Long.MIN_VALUE;

  private JvmCluster(int count, Consumer<NodeBuilder> customizer) throws IOException {
    this.customizer = customizer;
    directory = Files.createTempDirectory("dcore-");
    voters = new String[count];
    for (int i = 0; i < count; i++) {
      voters[i] = Node.identity(directory(i + 1)).toString();
    }
  }

  static LocalCluster launch(int count, Consumer<NodeBuilder> customizer)
      throws NodeFailed, InterruptedException {
    JvmCluster cluster;
    try {
      cluster = new JvmCluster(count, customizer);
    } catch (IOException e) {
      throw new NodeFailed("a temporary directory cannot be used: " + e, e);
    }
    try {
      for (int i = 1; i <= count; i++) {
        cluster.nodes.add(cluster.startNode(i));
        cluster.endStart(i);
      }
      for (Node node : cluster.nodes) {
        cluster.awaitMembers(node, System.nanoTime() + START_TIMEOUT.toNanos());
      }
      cluster.beginSimulatedFaults();
      return cluster;
    } catch (NodeFailed | InterruptedException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  private void beginSimulatedFaults() throws NodeFailed, InterruptedException {
    if (!platform.equals(Platform.REAL)) {
      awaitHealthy();
      for (int i = 1; i <= voters.length; i++) {
        allowCrashes(i);
      }
      healthyNanos = System.nanoTime();
      platform.beginFaults();
    }
  }

  private Node startNode(int number) throws NodeFailed, InterruptedException {
    String name = "n" + number;
    MemberBuilder builder = new MemberBuilder();
    builder.name(name).dataDirectory(directory(number)).voters(voters).chaos(true);
    builder.historyBytes(HistoryLimits.SHARE_BYTES_MIN); // The nodes share one heap.
    try {
      customizer.accept(builder.seeds(beginStartAndGetSeeds(number)));
      return builder.tracer(events.of(name, builder.tracer())).start();
    } catch (NodeFailed | InterruptedException | RuntimeException e) {
      endStart(number);
      throw e;
    }
  }

  /// Marks a node as starting, and returns its seeds, which are all other nodes, including stopped
  /// ones. A single seed would not be enough: it may crash, and a node that has lost power may not
  /// remember any other member.
  ///
  /// If all nodes are down, the first one to restart gets no seeds, so that it does not wait for
  /// the others.
  private synchronized String[] beginStartAndGetSeeds(int number) {
    starting.add(number);
    if (running().isEmpty() && starting.size() == 1) {
      return new String[0];
    }
    return IntStream.rangeClosed(1, nodes.size())
        .filter(other -> other != number)
        .mapToObj(other -> node(other).address().toString())
        .toArray(String[]::new);
  }

  private synchronized void endStart(int number) {
    starting.remove(number);
  }

  /// Tells the simulator how to restart this node, which allows it to crash the node.
  private void allowCrashes(int number) {
    MemberNode.of(node(number)).platform().onReboot(() -> replace(number, startNode(number)));
  }

  private synchronized Node replace(int number, Node node) {
    nodes.set(number - 1, node);
    endStart(number);
    faults.forEach((id, fault) -> node.chaos().join(id, fault, FAULT_DURATION));
    return node;
  }

  @Override
  public synchronized Node node(int number) {
    if (number < 1 || number > nodes.size()) {
      throw new IllegalArgumentException(
          "there is no node " + number + ": they are numbered from 1 to " + nodes.size());
    }
    return nodes.get(number - 1);
  }

  @Override
  public synchronized List<Node> nodes() {
    return List.copyOf(nodes);
  }

  @Override
  public void kill(int number) {
    Node node = node(number);
    boolean wasRunning = !node.whenDown().isDone();
    endStart(number);
    MemberNode.of(node).platform().crash();
    if (wasRunning) {
      events.add(node.name(), "killed");
      node.halt();
    }
  }

  @Override
  public Node restart(int number) throws NodeFailed, InterruptedException {
    Node node;
    boolean faultFree;
    synchronized (this) {
      kill(number);
      node = replace(number, startNode(number));
      faultFree = faults.isEmpty();
    }
    if (faultFree) {
      node.awaitUp(timeout());
    }
    allowCrashes(number);
    return node;
  }

  @Override
  public synchronized void begin(String fault) {
    Fault parsed = Fault.parse(fault);
    String id = "test-" + faults.size();
    if (!(parsed instanceof Fault.Kill)) {
      faults.put(id, parsed); // Restarted nodes get the fault too.
    }
    running().forEach(node -> node.chaos().join(id, parsed, FAULT_DURATION));
  }

  @Override
  public synchronized void heal() {
    platform.endFaults();
    faults.clear();
    running().forEach(node -> node.chaos().healAlone());
  }

  @Override
  public boolean works(int number) {
    GroupAnswer.Status replica = replicas().get(number);
    return replica != null && replica.stopped().isEmpty();
  }

  @Override
  public LocalCluster awaitHealthy() throws NodeFailed, InterruptedException {
    if (System.nanoTime() == healthyNanos) {
      return this;
    }
    while (platform.faultsLeft().isPositive()) {
      Thread.sleep(POLL_INTERVAL);
    }
    long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
    for (Node node : running()) {
      awaitMembers(node, deadlineNanos);
    }
    while (!haveConverged(replicas())) {
      pause(deadlineNanos, "the replicas of the store do not follow one leader");
    }
    return this;
  }

  @Override
  public int leader() throws NodeFailed, InterruptedException {
    long deadlineNanos = System.nanoTime() + timeout().toNanos();
    while (true) {
      SortedMap<Integer, GroupAnswer.Status> replicas = replicas();
      for (int leader : replicas.keySet()) {
        long followers =
            replicas.entrySet().stream()
                .filter(each -> leaderOf(each.getValue()) == leader)
                .filter(each -> canCommunicate(node(leader).name(), node(each.getKey()).name()))
                .count();
        if (followers > voters.length / 2) {
          return leader;
        }
      }
      pause(
          deadlineNanos,
          "no majority of the nodes follows a leader: " + running().size() + " running");
    }
  }

  private synchronized boolean canCommunicate(String leader, String follower) {
    return faults.values().stream()
        .noneMatch(
            fault ->
                (fault.stopsReplica() && fault.victim().equals(leader))
                    || fault.link(leader, follower).isCut()
                    || fault.link(follower, leader).isCut());
  }

  private Duration timeout() {
    return START_TIMEOUT.plus(platform.faultsLeft());
  }

  private static void pause(long deadlineNanos, String timeoutMessage)
      throws NodeFailed, InterruptedException {
    if (System.nanoTime() > deadlineNanos) {
      throw new NodeFailed(timeoutMessage);
    }
    Thread.sleep(POLL_INTERVAL);
  }

  /// Returns the replica status of each running node, by node number.
  private SortedMap<Integer, GroupAnswer.Status> replicas() {
    SortedMap<Integer, GroupAnswer.Status> replicas = new TreeMap<>();
    for (int i = 1; i <= voters.length; i++) {
      if (!node(i).whenDown().isDone()) {
        try {
          replicas.put(
              i,
              node(i)
                  .group()
                  .orElseThrow()
                  .status()
                  .orTimeout(STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                  .join());
        } catch (CompletionException _) {
          // The node is stopping or paused.
        }
      }
    }
    return replicas;
  }

  /// @return the leader's node number, or 0 if the replica knows no leader
  private int leaderOf(GroupAnswer.Status replica) {
    return List.of(voters).indexOf(String.valueOf(replica.raft().leader())) + 1;
  }

  private boolean haveConverged(SortedMap<Integer, GroupAnswer.Status> replicas) {
    Set<Integer> leaders = new TreeSet<>();
    long commit = 0;
    for (GroupAnswer.Status replica : replicas.values()) {
      leaders.add(leaderOf(replica));
      commit = Math.max(commit, replica.raft().commit());
    }
    long highestCommit = commit;
    return leaders.size() == 1
        && replicas.keySet().containsAll(leaders)
        && replicas.values().stream().allMatch(each -> each.state() >= highestCommit);
  }

  private void awaitMembers(Node node, long deadlineNanos) throws NodeFailed, InterruptedException {
    node.awaitUp(Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime())));
    List<String> expected = running().stream().map(Node::name).toList();
    boolean converged =
        node.cluster()
            .await(
                members -> alive(members).equals(expected),
                Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime())));
    if (!converged) {
      throw new NodeFailed(
          node.name()
              + " sees "
              + alive(node.members())
              + " alive, but "
              + expected
              + " are running");
    }
    // Without its first copy of the replicated data, a node could not serve it in a partition.
    // If the copy does not come, the calls that need it say why.
    long endNanos = System.nanoTime() + COPY_TIMEOUT.toNanos();
    while (expected.size() == nodes.size() && System.nanoTime() < endNanos && lacksCopy(node)) {
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private static boolean lacksCopy(Node node) {
    return node.ask(new Questions.AskMissingCopy())
        .handle((missing, failure) -> failure == null && missing.isPresent())
        .join();
  }

  private List<String> alive(List<Member> members) {
    List<String> alive = members.stream().filter(Member::alive).map(Member::name).toList();
    return nodes().stream().map(Node::name).filter(alive::contains).toList();
  }

  @Override
  public List<String> recentEvents() {
    List<String> lines = new ArrayList<>();
    for (String line : events.lines()) {
      for (int i = 0; i < voters.length; i++) {
        line = line.replace(voters[i], "n" + (i + 1));
      }
      lines.add(line);
    }
    return lines;
  }

  @Override
  public void close() {
    // All nodes are stopping, so leaving gracefully would only waste time.
    nodes().forEach(node -> MemberNode.of(node).platform().crash());
    nodes().forEach(Node::halt);
    if (Files.notExists(directory)) {
      return;
    }
    try {
      PrivateFiles.deleteTree(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(directory + " cannot be deleted", e);
    }
  }

  private Path directory(int number) {
    return directory.resolve("n" + number);
  }
}
