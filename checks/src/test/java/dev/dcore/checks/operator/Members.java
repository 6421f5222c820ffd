package dev.dcore.checks.operator;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.sim.runtime.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// The nodes of a [Rehearsal], with their disks and their network.
final class Members {
  private static final int FIRST_PORT = 20_000;

  /// A graceful stop waits for handlers, for its replicated data and for a successor.
  private static final int STOP_SECONDS_MAX = 180;

  private final Layout layout;
  private final Simulation simulation;
  private final Users users;
  private final BiConsumer<String, TraceEvent> events;
  private final Path home = Files.createTempDirectory("operator");

  /// Each name's index in the simulated network.
  private final Map<String, Integer> processes = new TreeMap<>();

  private final Map<String, Node> running = new LinkedHashMap<>();
  private final Map<NodeId, String> names = new LinkedHashMap<>();
  private final Map<String, List<Integer>> seedAddresses = new TreeMap<>();
  private final BitSet cutOff = new BitSet();

  Members(Layout layout, Simulation simulation, Users users, BiConsumer<String, TraceEvent> events)
      throws IOException {
    this.layout = layout;
    this.simulation = simulation;
    this.users = users;
    this.events = events;
  }

  List<Node> running() {
    return List.copyOf(running.values());
  }

  Node node(String name) {
    return Objects.requireNonNull(running.get(name), name);
  }

  Path directory(String name) {
    return home.resolve(name);
  }

  Path backupFile() {
    return home.resolve("backup");
  }

  static NodeId idOf(Node node) {
    return node.members().getFirst().id();
  }

  String nameOf(NodeId id) {
    return names.getOrDefault(id, id.toString());
  }

  void start(Machine machine, List<Machine> seeds) throws Exception {
    String name = machine.name();
    processes.putIfAbsent(name, simulation.processes().size()); // A new directory gets a process.
    NodeBuilder builder =
        Node.builder()
            .name(name)
            .dataDirectory(directory(name))
            .bind(address(machine))
            .seeds(seeds.stream().map(Members::address).toArray(String[]::new))
            .expect(layout.expect())
            .electionTimeout(Duration.ofMillis(layout.electionMillis()))
            .tracer((_, event) -> events.accept(name, event));
    if (layout.zones()) {
      builder.tags(Map.of("zone", machine.zone()));
    }
    mark(builder, machine);
    seedAddresses.put(name, seeds.stream().map(Machine::address).toList());
    Node node = builder.start();
    running.put(name, node);
    names.put(idOf(node), name);
    users.onStarted(node);
  }

  boolean hasLostAllSeeds(String name, List<Machine> existing) {
    List<Integer> seeds = Objects.requireNonNull(seedAddresses.get(name), name);
    return existing.stream().map(Machine::address).noneMatch(seeds::contains);
  }

  /// A release that lacks a mark runs the member without it.
  private void mark(NodeBuilder builder, Machine machine) {
    List<Runnable> marks = new ArrayList<>();
    if (machine.agent()) {
      marks.add(() -> builder.asAgent());
    }
    switch (machine.kind()) {
      case SERVER, UNMARKED -> {}
      case LASTING -> marks.add(() -> builder.lasting());
      case TEMPORARY ->
          marks.add(() -> builder.temporary(Duration.ofSeconds(layout.graceSeconds())));
      case WITHOUT_REPLICA -> marks.add(() -> builder.withoutReplica());
    }
    for (Runnable mark : marks) {
      try {
        mark.run();
      } catch (NoSuchMethodError _) {
        // These classes are compiled against this build.
      }
    }
  }

  void stop(List<String> some) throws Exception {
    List<Node> nodes = some.stream().map(this::node).toList();
    some.forEach(running::remove);
    CompletableFuture.allOf(nodes.stream().map(Node::leave).toArray(CompletableFuture<?>[]::new))
        .get(STOP_SECONDS_MAX, TimeUnit.SECONDS);
    nodes.forEach(users::onEnded);
  }

  void crash(String name) {
    Node node = node(name);
    running.remove(name);
    users.onEnded(node);
    node.halt();
  }

  void delete(List<String> some) throws IOException {
    for (String name : some) {
      try (Stream<Path> files = Files.walk(directory(name))) {
        for (Path file : files.skip(1).toList().reversed()) {
          Files.delete(file);
        }
      }
    }
  }

  void cut(List<String> side) {
    side.forEach(name -> cutOff.set(Objects.requireNonNull(processes.get(name))));
    simulation.network().split(cutOff);
  }

  void heal() {
    simulation.network().rejoin(cutOff);
    cutOff.clear();
  }

  private static String address(Machine machine) {
    return "127.0.0.1:" + (FIRST_PORT + machine.address());
  }
}
