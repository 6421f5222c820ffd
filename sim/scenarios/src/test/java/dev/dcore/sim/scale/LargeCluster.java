package dev.dcore.sim.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.monitoring.Tracer;
import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// Many whole nodes with certificates and one core each, in a simulation without random faults.
final class LargeCluster {
  /// How long any change may take to reach every member.
  private static final Duration SPREAD_LIMIT = Duration.ofSeconds(60);

  /// What the only seed needs for each member: up to four handshakes, and the pauses between them.
  private static final Duration HANDSHAKES = Duration.ofMillis(120);

  private static final int INSTANCES_PER_SERVICE = 24;

  @FunctionalInterface
  interface Call<A, R> {
    R on(A argument) throws Exception;
  }

  @FunctionalInterface
  interface Action {
    void on(Node node) throws Exception;
  }

  /// The running nodes, oldest first. The first is the seed.
  final List<Node> nodes = new ArrayList<>();

  private final Path root = Files.createTempDirectory("cluster");
  private final Path authority = root.resolve("authority");
  final Simulation simulation = World.current().simulation();
  private int created;

  /// When the seed has had time for all who have started.
  private long joinedNanos;

  private LargeCluster() throws IOException {
    Credentials.makeAuthority(authority, "dcore");
  }

  /// Runs a scenario on an empty cluster, and returns its result.
  static <R> R simulate(Call<LargeCluster, R> scenario) {
    return simulate(1, scenario);
  }

  static <R> R simulate(long seed, Call<LargeCluster, R> scenario) {
    List<R> result = new ArrayList<>();
    FaultChoice none = new FaultChoice(List.of(), FaultChoice.Strength.NONE);
    Simulated.Outcome outcome =
        Simulated.attempt(
            new Trial(seed, 0, none, _ -> {}),
            () -> {
              Simulated.turnLimit(Integer.MAX_VALUE);
              result.add(scenario.on(new LargeCluster()));
            });
    assertEquals("", outcome.why(), outcome::details);
    return result.getFirst();
  }

  /// Starts more nodes, without waiting for any of them to join.
  void start(int count, Consumer<NodeBuilder> configure) throws Exception {
    for (int i = 0; i < count; i++) {
      String name = "n" + ++created;
      Path home = root.resolve(name);
      Peer peer = new Peer("dcore", name, Node.identity(home));
      Credentials.issue(authority, peer, List.of(), home.resolve(Credentials.DIRECTORY));
      NodeBuilder builder = Node.builder().name(name).dataDirectory(home).tracer(Tracer.NONE);
      if (!nodes.isEmpty()) {
        builder.seeds(nodes.getFirst().address().toString());
      }
      configure.accept(builder);
      int index = simulation.processes().size();
      if (!simulation.network().cpu().isLimited(index)) {
        simulation.network().cpu().limit(List.of(index), 1);
      }
      joinedNanos = Math.max(joinedNanos, Simulated.nanos()) + HANDSHAKES.toNanos();
      nodes.add(builder.start());
    }
  }

  void crash(Node node) {
    nodes.remove(node);
    MemberNode.of(node).platform().crash();
  }

  /// Returns the leader, as the oldest node knows it.
  Node leader() throws Exception {
    var id = Dcore.await(nodes.getFirst().group().orElseThrow().status()).raft().leader();
    return nodes.stream()
        .filter(it -> it.members().getFirst().id().equals(id))
        .findAny()
        .orElseThrow();
  }

  /// Makes a call on all nodes concurrently.
  void onEach(Action action) throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> calls = new ArrayList<>();
      for (Node node : nodes) {
        calls.add(
            threads.submit(
                () -> {
                  action.on(node);
                  return node;
                }));
      }
      for (Future<?> each : calls) {
        var _ = each.get();
      }
    }
  }

  /// Waits until a condition has held on each node.
  void awaitOnEach(String failure, Call<Node, Boolean> condition) throws Exception {
    Queue<Node> waiting = new ArrayDeque<>(nodes);
    Simulated.await(
        failure,
        SPREAD_LIMIT.plusNanos(Math.max(0, joinedNanos - Simulated.nanos())),
        () -> {
          while (!waiting.isEmpty() && condition.on(waiting.element())) {
            waiting.remove();
          }
          return waiting.isEmpty();
        });
  }

  /// Waits until each node lists exactly the running nodes as alive.
  void awaitMembers() throws Exception {
    awaitOnEach(
        "the member lists differ",
        node -> node.members().stream().filter(Member::alive).count() == nodes.size());
  }

  void awaitCertificates() throws Exception {
    awaitOnEach(
        "a member lacks certificates",
        node -> node.security().certificates().size() >= nodes.size());
  }

  /// Registers a service instance on each node, and waits until the instances are healthy.
  void registerServices() throws Exception {
    onEach(node -> node.services().register(serviceOf(node), 8_000 + numberOf(node), () -> true));
    awaitServices();
  }

  /// Waits until the running instances are the healthy ones. Each node looks up its own service.
  void awaitServices() throws Exception {
    List<String> running = nodes.stream().map(LargeCluster::serviceOf).toList();
    awaitOnEach(
        "the healthy instances are not those of the running members",
        node ->
            node.services().healthy(serviceOf(node)).size()
                == Collections.frequency(running, serviceOf(node)));
  }

  SimProcess process(Node node) {
    return simulation.processes().stream()
        .filter(it -> it.name().equals(node.name()))
        .findAny()
        .orElseThrow();
  }

  private static String serviceOf(Node node) {
    return "service-" + (numberOf(node) - 1) / INSTANCES_PER_SERVICE;
  }

  private static int numberOf(Node node) {
    return Integer.parseInt(node.name().substring(1));
  }
}
