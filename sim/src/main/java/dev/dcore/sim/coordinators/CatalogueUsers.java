package dev.dcore.sim.coordinators;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.catalogue.CatalogueKeys;
import dev.dcore.kernel.catalogue.Instance;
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
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The `main` of a [CatalogueScenario]: nodes that register and remove the same few instances.
final class CatalogueUsers {
  private static final List<String> SERVICES = List.of("db", "web");
  private static final int PORTS = 3;
  private static final long CHANGE_MEAN_NANOS = Duration.ofMillis(500).toNanos();
  private static final long CHECK_MEAN_NANOS = Duration.ofMillis(250).toNanos();

  /// Time for checks and their news, beside the time of leases and late messages.
  private static final long SETTLE_NANOS = Duration.ofSeconds(20).toNanos();

  /// One life of a node, once it has read the catalogue.
  ///
  /// @param checks the places for which it has a health check
  private record Agent(Client client, Catalogue catalogue, SortedSet<String> checks) {}

  private final int count;
  private final Site site;
  private final Choice change;
  private final Map<Client, Agent> agents = new LinkedHashMap<>();

  /// The node of each place, as the server was told last.
  private final SortedMap<String, String> registered = new TreeMap<>();

  private final SortedSet<String> ill = new TreeSet<>();

  CatalogueUsers(CatalogueScenario.Settings settings) throws IOException {
    this.count = settings.agents();
    this.site = new Site(settings.faultNanos());
    this.change = site.choices.choice("change");
  }

  void run(Map<String, Object> figures) throws NodeFailed, InterruptedException {
    site.start(count, this::launch);
    site.repeat("changes", CHANGE_MEAN_NANOS, this::change);
    site.awaitCalm();
    site.awaitLeases();
    site.await(SETTLE_NANOS, this::pending);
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
        SERVICES.forEach(service -> catalogue.subscribe(service, new Sightings(client)::see));
        agents.put(client, new Agent(client, catalogue, new TreeSet<>()));
      } catch (KvStoreFailed _) {
        // It has waited for the server, and does so again.
      }
    }
  }

  /// The instances of one service that one node has seen.
  private static final class Sightings {
    private final Client client;
    private final Map<String, Long> newest = new TreeMap<>();
    private List<Instance> before = List.of();

    Sightings(Client client) {
      this.client = client;
    }

    void see(List<Instance> instances) {
      for (Instance each : instances) {
        boolean stays = before.stream().anyMatch(one -> one.registered() == each.registered());
        Long last = newest.put(place(each), each.registered());
        if (last != null && last >= each.registered() && !stays) {
          throw new AssertionError(place(each) + " has come back at " + client);
        }
      }
      before = instances;
    }
  }

  private static String place(Instance instance) {
    return instance.registration().service() + " " + instance.address().port();
  }

  // --------------------------------------------------------------------------------------- changes

  /// A user asks any node that runs; its request may be executed long after, or never.
  private void change() {
    agents.keySet().removeIf(Client::hasCrashed);
    if (agents.isEmpty()) {
      return;
    }
    Agent agent = List.copyOf(agents.values()).get(change.below(agents.size()));
    Catalogue catalogue = agent.catalogue;
    String service = SERVICES.get(change.below(SERVICES.size()));
    int port = 1 + change.below(PORTS);
    String place = service + " " + port;
    switch (change.below(6)) {
      case 0, 1 ->
          send(
              agent,
              () -> {
                agent.checks.add(place);
                var _ = catalogue.register(service, port, () -> check(place));
              },
              () -> registered.put(place, agent.client.name()));
      case 2 ->
          send(
              agent,
              () -> catalogue.remove(service, catalogue.at(port)),
              () -> registered.remove(place));
      case 3 ->
          send(
              agent,
              () -> catalogue.remove(service),
              () -> registered.keySet().removeIf(each -> each.startsWith(service + " ")));
      default -> {
        if (!ill.remove(place)) {
          ill.add(place);
        }
      }
    }
  }

  private static void send(Agent agent, Client.Task order, Runnable executed) {
    var _ =
        agent.client.spawn(
            () -> {
              SimKvStore.ON_EXECUTION.set(executed);
              order.run();
            });
  }

  /// The result comes after a while, when the instance may be gone.
  private boolean check(String place) {
    boolean well = !ill.contains(place);
    try {
      Site.sleep(change.exponential(CHECK_MEAN_NANOS));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return well;
  }

  // ------------------------------------------------------------------------------------------- end

  /// What is not yet as it has to be in the end, or empty.
  private String pending() {
    agents.keySet().removeIf(Client::hasCrashed);
    if (agents.size() < count) {
      return "only " + agents.keySet() + " can read the catalogue";
    }
    List<String> expected = new ArrayList<>();
    registered.forEach((place, node) -> expected.add(text(place, node, isHealthy(place, node))));
    for (Agent agent : agents.values()) {
      List<String> seen =
          agent.catalogue.services().stream()
              .flatMap(service -> agent.catalogue.instances(service).stream())
              .map(each -> text(place(each), each.registration().agent(), each.healthy()))
              .toList();
      if (!seen.equals(expected)) {
        return agent.client + " sees " + seen + ", and there is " + expected;
      }
    }
    // Of each instance its registration and its health.
    KvAnswer all = site.server.ask(new KvQuery.Scan(CatalogueKeys.ALL, 1_000, false, 0));
    int keys = ((KvAnswer.Found) all).items().size();
    return keys == 2 * registered.size()
        ? ""
        : "the store has " + keys + " keys of " + registered.size() + " instances";
  }

  /// A node that starts again has lost its health checks.
  private boolean isHealthy(String place, String node) {
    return !ill.contains(place)
        && agents.values().stream()
            .anyMatch(each -> each.client.name().equals(node) && each.checks.contains(place));
  }

  private static String text(String place, String node, boolean healthy) {
    return place + " by " + node + (healthy ? "" : " ill");
  }
}
