package dev.dcore.checks.operator;

import dev.dcore.checks.guides.Readers;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.sim.runtime.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The nodes of a [Rehearsal], with their disks and their network.
final class Members {
  private static final int FIRST_PORT = 20_000;

  /// A graceful stop waits for handlers, for its replicated data and for the other replicas.
  private static final int STOP_SECONDS_MAX = 180;

  private final Layout layout;
  private final Simulation simulation;
  private final Users users;
  private final Readers readers;
  private final BiConsumer<String, TraceEvent> events;
  private final Path home;

  /// Each name's index in the simulated network.
  private final Map<String, Integer> processes = new TreeMap<>();

  private final Map<String, Node> running = new LinkedHashMap<>();

  /// Every member that there ever was, and those whose disks exist.
  private final Map<NodeId, Machine> history = new LinkedHashMap<>();

  private final Map<String, NodeId> ids = new TreeMap<>();
  private final BitSet cutOff = new BitSet();

  Members(
      Layout layout,
      Simulation simulation,
      Path home,
      Users users,
      Readers readers,
      BiConsumer<String, TraceEvent> events) {
    this.layout = layout;
    this.simulation = simulation;
    this.home = home;
    this.users = users;
    this.readers = readers;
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

  NodeId id(String name) {
    return Objects.requireNonNull(ids.get(name), name);
  }

  Machine machine(NodeId id) {
    return Objects.requireNonNull(history.get(id), id::toString);
  }

  /// Returns the members that were deleted, and the others whose names match.
  List<NodeId> deletedOr(Predicate<String> which) {
    return history.keySet().stream()
        .filter(id -> !ids.containsValue(id) || which.test(machine(id).name()))
        .toList();
  }

  /// Updates the file that all members read, as a platform updates a DNS name.
  void seeds(List<Integer> addresses) throws IOException {
    Path next = home.resolve("seeds.next");
    Files.write(next, addresses.stream().map(Members::address).toList());
    Files.move(next, home.resolve("seeds"), StandardCopyOption.ATOMIC_MOVE);
  }

  void start(Machine machine, List<String> voters) throws Exception {
    String name = machine.name();
    processes.putIfAbsent(name, simulation.processes().size()); // A new directory gets a process.
    NodeBuilder builder =
        Node.builder()
            .name(name)
            .dataDirectory(directory(name))
            .bind(address(machine.address()))
            .seedFile(home.resolve("seeds"))
            .electionTimeout(Duration.ofMillis(layout.electionMillis()))
            .tracer((_, event) -> events.accept(name, event));
    if (!machine.seedsOnly() && !layout.named()) {
      builder.expect(voters.size());
    } else if (!machine.seedsOnly() && (machine.mayVote() || !voters.contains(name))) {
      // A member that never votes refuses a list that names it.
      builder.voters(voters.toArray(String[]::new));
    }
    switch (machine.kind()) {
      case UNMARKED -> {}
      case LASTING -> builder.lasting();
      case TEMPORARY -> builder.temporary(Duration.ofSeconds(layout.graceSeconds()));
      case WITHOUT_REPLICA -> builder.withoutReplica();
    }
    readers.configure(builder);
    Node node = builder.start();
    running.put(name, node);
    ids.put(name, node.members().getFirst().id());
    history.put(id(name), machine);
    if (readers.exist()) {
      readers.onStarted(node);
    } else {
      users.onStarted(node); // Their turns at a lock assume that no machine is suspended.
    }
  }

  void stop(List<String> some) throws Exception {
    List<Node> nodes = some.stream().map(this::node).toList();
    some.forEach(running::remove);
    CompletableFuture.allOf(nodes.stream().map(Node::leave).toArray(CompletableFuture<?>[]::new))
        .get(STOP_SECONDS_MAX, TimeUnit.SECONDS);
    nodes.forEach(users::onEnded);
    some.forEach(readers::end);
  }

  void crash(String name) {
    Node node = node(name);
    running.remove(name);
    users.onEnded(node);
    readers.end(name);
    node.halt();
  }

  void delete(List<String> some) throws IOException {
    for (String name : some) {
      ids.remove(name);
      try (Stream<Path> files = Files.walk(directory(name))) {
        for (Path file : files.skip(1).toList().reversed()) {
          Files.delete(file);
        }
      }
      if (readers.exist()) {
        // Their machines lose power, which would undo deletions that are not synced.
        simulation.processes().get(processes.get(name)).disk().wipe();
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

  private static String address(int number) {
    return "127.0.0.1:" + (FIRST_PORT + number);
  }
}
