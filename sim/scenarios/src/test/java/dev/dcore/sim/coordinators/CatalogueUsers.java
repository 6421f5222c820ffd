package dev.dcore.sim.coordinators;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The workload and the checker of a [CatalogueScenario]. Nodes repeatedly register and remove the
/// same few instances in the service registry (the *catalogue*), which is stored on a simulated
/// key-value server.
///
/// Two properties are checked. Once a node has seen a registration disappear, it must never see
/// that registration again. And in the end, every node's catalogue must match the changes that the
/// server has executed.
final class CatalogueUsers {
  private static final List<String> SERVICES = List.of("db", "web");
  private static final int PORTS = 3;
  private static final long CHANGE_MEAN_NANOS = Duration.ofMillis(500).toNanos();
  private static final long CHECK_MEAN_NANOS = Duration.ofMillis(250).toNanos();

  /// The time for health checks and watches to converge, after leases have expired and late
  /// messages have arrived.
  private static final long SETTLE_NANOS = Duration.ofSeconds(20).toNanos();

  /// A running node that has loaded the catalogue.
  ///
  /// @param checks the instances for which the node has registered a health check since it started
  private record Agent(Client client, Catalogue catalogue, SortedSet<String> checks) {}

  private final int count;
  private final Site site;
  private final Choice change;
  private final Map<Client, Agent> agents = new LinkedHashMap<>();

  /// The expected catalogue. Maps each instance to the node that registered it last, in the
  /// server's order of execution.
  private final SortedMap<String, String> registered = new TreeMap<>();

  private final SortedSet<String> unhealthy = new TreeSet<>();

  CatalogueUsers(CatalogueScenario.Settings settings) throws IOException {
    this.count = settings.agents();
    this.site = new Site(settings.faultNanos());
    this.change = site.choices.choice("change");
  }

  void run(Map<String, Object> figures) throws NodeFailed, InterruptedException {
    site.start(count, this::launch);
    site.repeat("changes", CHANGE_MEAN_NANOS, this::change);
    site.awaitFaultsEnd();
    site.awaitLeases();
    site.await(SETTLE_NANOS, this::firstMismatch);
    figures.put("requests", site.server.requests());
  }

  private void launch(Client client) throws NodeFailed, InterruptedException {
    var _ = client.startNode(Node.builder());
    var _ = client.spawn(() -> follow(client));
  }

  private void follow(Client client) throws InterruptedException {
    while (!agents.containsKey(client)) {
      try {
        Catalogue catalogue = client.node().services();
        SERVICES.forEach(
            service -> catalogue.subscribe(service, new ReappearanceCheck(client)::onInstances));
        agents.put(client, new Agent(client, catalogue, new TreeSet<>()));
      } catch (KvStoreFailed _) {
        // The server did not answer in time. Retry.
      }
    }
  }

  /// Checks the successive instance lists that one node sees for one service.
  private static final class ReappearanceCheck {
    private final Client client;
    private final Map<String, Long> newest = new TreeMap<>();
    private List<Instance> previousInstances = List.of();

    ReappearanceCheck(Client client) {
      this.client = client;
    }

    void onInstances(List<Instance> instances) {
      for (Instance each : instances) {
        // registered() identifies a registration, and is higher for a later one.
        boolean wasListed =
            previousInstances.stream()
                .anyMatch(previous -> previous.registered() == each.registered());
        Long last = newest.put(key(each), each.registered());
        if (last != null && last >= each.registered() && !wasListed) {
          throw new AssertionError(key(each) + " has reappeared on " + client);
        }
      }
      previousInstances = instances;
    }
  }

  private static String key(Instance instance) {
    return instance.registration().service() + " " + instance.address().port();
  }

  // --------------------------------------------------------------------------------------- changes

  /// Makes a random change through a random node. The server may execute the request much later, or
  /// never.
  private void change() {
    agents.keySet().removeIf(Client::hasCrashed);
    if (agents.isEmpty()) {
      return;
    }
    Agent agent = List.copyOf(agents.values()).get(change.below(agents.size()));
    Catalogue catalogue = agent.catalogue;
    String service = SERVICES.get(change.below(SERVICES.size()));
    int port = 1 + change.below(PORTS);
    String key = service + " " + port;
    switch (change.below(6)) {
      case 0, 1 ->
          send(
              agent,
              () -> {
                agent.checks.add(key);
                var _ = catalogue.register(service, port, () -> check(key));
              },
              () -> registered.put(key, agent.client.name()));
      case 2 ->
          send(
              agent,
              () -> catalogue.remove(service, catalogue.at(port)),
              () -> registered.remove(key));
      case 3 ->
          send(
              agent,
              () -> catalogue.remove(service),
              () -> registered.keySet().removeIf(each -> each.startsWith(service + " ")));
      default -> {
        if (!unhealthy.remove(key)) {
          unhealthy.add(key);
        }
      }
    }
  }

  private static void send(Agent agent, Client.Task request, Runnable onExecuted) {
    var _ =
        agent.client.spawn(
            () -> {
              SimKvStore.ON_EXECUTION.set(onExecuted);
              request.run();
            });
  }

  /// A slow health check, whose result may arrive after the instance was removed.
  private boolean check(String key) {
    boolean healthy = !unhealthy.contains(key);
    try {
      Site.sleep(change.exponential(CHECK_MEAN_NANOS));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return healthy;
  }

  // ------------------------------------------------------------------------------------------- end

  /// Describes what has not converged yet, if anything.
  private Optional<String> firstMismatch() {
    agents.keySet().removeIf(Client::hasCrashed);
    if (agents.size() < count) {
      return Optional.of("only " + agents.keySet() + " can read the catalogue");
    }
    List<String> expected = new ArrayList<>();
    registered.forEach((key, node) -> expected.add(text(key, node, isHealthy(key, node))));
    for (Agent agent : agents.values()) {
      List<String> seen =
          agent.catalogue.services().stream()
              .flatMap(service -> agent.catalogue.instances(service).stream())
              .map(each -> text(key(each), each.registration().agent(), each.healthy()))
              .toList();
      if (!seen.equals(expected)) {
        return Optional.of(agent.client + " sees " + seen + " instead of " + expected);
      }
    }
    // Each instance has two keys: its registration and its health.
    KvAnswer all = site.server.ask(new KvQuery.Scan(CatalogueKeys.ALL, 1_000, false, 0));
    int keys = ((KvAnswer.Found) all).items().size();
    return keys == 2 * registered.size()
        ? Optional.empty()
        : Optional.of("the store has " + keys + " keys for " + registered.size() + " instances");
  }

  /// Returns whether an instance is expected to be healthy. A restart loses a node's health checks,
  /// so the instances that it registered earlier are unhealthy.
  private boolean isHealthy(String key, String node) {
    return !unhealthy.contains(key)
        && agents.values().stream()
            .anyMatch(each -> each.client.name().equals(node) && each.checks.contains(key));
  }

  private static String text(String key, String node, boolean healthy) {
    return key + " by " + node + (healthy ? "" : " unhealthy");
  }
}
