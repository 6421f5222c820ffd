package dev.dcore.sim.coordinators;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.Tag;
import dev.dcore.kernel.internal.recipes.resources.Inventory.Kept;
import dev.dcore.kernel.internal.recipes.resources.Resource;
import dev.dcore.kernel.internal.recipes.resources.ResourceKeys;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.resources.ResourceType;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.ResourceView;
import dev.dcore.node.Resources;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The workload of a [ResourceScenario]. Nodes run resources (shards with one owner each), and
/// randomly create, delete and rebalance them. The workload checks three properties:
///
/// - A handler's calls for one resource never overlap.
/// - When members race to create a resource with the same name (to *claim* the name), only one
///   succeeds.
/// - The placement of the resources converges.
final class ResourceUsers {
  private static final String TYPE = "room";

  /// The type of the resources that members race to create. This type has no handler, and the
  /// member that creates such a resource owns it.
  private static final String CLAIMED = "name";

  private static final int RESOURCES = 12;
  private static final long CAPACITY = 24;
  private static final List<String> ZONES = List.of("a", "b");
  private static final long OPERATION_MEAN_NANOS = Duration.ofMillis(300).toNanos();
  private static final long CLAIM_NANOS = Duration.ofMillis(4).toNanos();
  private static final long WORK_NANOS = Duration.ofMillis(20).toNanos();

  /// How long the placement may take to converge, once leases have expired and late messages have
  /// arrived. It has to be long, because a member that failed to start a resource is not tried
  /// again for 30 seconds.
  private static final long SETTLE_NANOS = Duration.ofSeconds(100).toNanos();

  private final ResourceScenario.Settings settings;
  private final Site site;
  private final OwnerChecker checker;
  private final Choice operations;

  /// The probability that a resource fails to start.
  private final double startFailureProbability;

  /// Maps each claimed name to the member that created it.
  private final Map<String, Client> winners = new TreeMap<>();

  ResourceUsers(ResourceScenario.Settings settings) throws IOException {
    this.settings = settings;
    this.site = new Site(settings.faultNanos());
    this.checker = new OwnerChecker(site.server);
    this.operations = site.choices.choice("order");
    this.startFailureProbability = operations.below(3) * 0.05;
  }

  void run(Map<String, Object> figures) throws NodeFailed, InterruptedException {
    byte[] local = ResourceKeys.TYPES.encode(new ResourceType(false, "local", 0));
    KvAnswer _ = site.server.execute(new KvOp.Put(ResourceKeys.type(CLAIMED), local));
    site.start(settings.members(), this::launch);
    for (int i = 0; i < RESOURCES; i++) {
      randomOperation();
    }
    site.repeat("orders", OPERATION_MEAN_NANOS, this::randomOperation);
    for (int i = 0; i < settings.claims(); i++) {
      String name = "claimed " + i;
      Site.sleep(CLAIM_NANOS);
      site.clients().forEach(client -> client.spawn(() -> claim(client, name)));
    }
    site.awaitFaultsEnd();
    site.awaitLeases();
    site.await(SETTLE_NANOS, this::findUnconverged);
    figures.put("starts", checker.starts());
  }

  private static String zone(int index) {
    return ZONES.get(index % ZONES.size());
  }

  private void launch(Client client) throws NodeFailed, InterruptedException {
    Resources resources =
        client
            .startNode(Node.builder().tags(Collections.singletonMap("zone", zone(client.index))))
            .resources();
    resources.type(TYPE, new Handler(client), CAPACITY);
    resources.takeAnyWhenUsed();
  }

  private final class Handler implements ResourceHandler {
    private final Client client;
    private final Choice work;

    /// The resources for which a method of this handler is running.
    private final Set<String> busy = new TreeSet<>();

    Handler(Client client) {
      this.client = client;
      this.work = client.choices.choice("work");
    }

    @Override
    public void prepare(OwnedResource resource) throws IOException, InterruptedException {
      work(resource);
      if (work.chance(startFailureProbability)) {
        throw new IOException("injected failure");
      }
    }

    @Override
    public void start(OwnedResource resource, byte[] state)
        throws IOException, InterruptedException {
      prepare(resource);
      checker.started(client, resource);
    }

    @Override
    public byte @Nullable [] stop(OwnedResource resource) throws InterruptedException {
      try {
        work(resource);
      } finally {
        checker.stopped(client, resource);
      }
      return null;
    }

    @Override
    public void release(OwnedResource resource) {
      checkIdle(resource);
    }

    private void work(OwnedResource resource) throws InterruptedException {
      checkIdle(resource);
      busy.add(resource.name());
      try {
        Site.sleep(work.exponential(WORK_NANOS));
      } finally {
        busy.remove(resource.name());
      }
    }

    private void checkIdle(OwnedResource resource) {
      if (busy.contains(resource.name())) {
        throw new AssertionError(client + " runs two methods at once for " + resource.name());
      }
    }
  }

  // ------------------------------------------------------------------------------------ operations

  /// Has a random node create, delete or rebalance resources.
  private void randomOperation() {
    List<Client> clients = site.clients();
    if (!clients.isEmpty()) {
      Client client = clients.get(operations.below(clients.size()));
      var _ = client.spawn(() -> randomOperation(client.node().resources()));
    }
  }

  private void randomOperation(Resources resources) throws KvStoreFailed, InterruptedException {
    String name = "room " + operations.below(RESOURCES);
    if (resources.find(name).isEmpty()) {
      Metadata needs =
          operations.below(4) == 0
              ? new Metadata(List.of(new Tag("zone", zone(operations.below(ZONES.size())))))
              : Metadata.EMPTY;
      String spread = operations.chance(0.3) ? "zone" : "";
      var _ =
          resources.create(
              name,
              new ResourceSpec(
                  TYPE, operations.between(1, 3), spread, needs, Metadata.EMPTY, "", "", ""));
    } else if (operations.chance(0.5)) {
      resources.rebalance();
    } else {
      try {
        resources.delete(name);
      } catch (NoSuchElementException _) {
        // Another member was faster.
      }
    }
  }

  private void claim(Client client, String name) throws KvStoreFailed, InterruptedException {
    var _ = client.node().resources().create(name, ResourceSpec.of(CLAIMED));
    Client other = winners.put(name, client);
    if (other != null) {
      throw new AssertionError(other + " and " + client + " have both created " + name);
    }
  }

  // ------------------------------------------------------------------------------------------- end

  /// Describes what has not converged yet, if anything.
  private Optional<String> findUnconverged() {
    for (Client client : site.clients()) {
      Map<String, ResourceView> views = new TreeMap<>();
      try {
        client.node().resources().list().forEach(view -> views.put(view.name(), view));
      } catch (KvStoreFailed | InterruptedException e) {
        return Optional.of(client + " cannot list the resources: " + e.getMessage());
      }
      Map<String, Kept> stored = checker.inventory().resources();
      if (!views.keySet().equals(stored.keySet())) {
        return Optional.of(client + " lists " + views.keySet() + " instead of " + stored.keySet());
      }
      for (ResourceView view : views.values()) {
        Optional<String> problem =
            findUnconverged(client, view, Objects.requireNonNull(stored.get(view.name())));
        if (problem.isPresent()) {
          return Optional.of(view.name() + " " + problem.get() + ": " + stored.get(view.name()));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<String> findUnconverged(Client client, ResourceView view, Kept storedResource) {
    Resource resource = storedResource.resource();
    String type = resource.spec().type();
    if (resource.owner().isEmpty() || !resource.target().isEmpty() || resource.ending()) {
      return Optional.of("has no owner, or is still being moved or deleted");
    }
    if (checker.inventory().hosts(type).stream()
        .noneMatch(it -> it.id().equals(resource.owner()))) {
      return Optional.of("has no live owner");
    }
    String owner = Host.nameOf(resource.owner());
    long token = storedResource.fencingToken();
    if (!view.equals(
        new ResourceView(view.name(), resource.spec(), owner, "", token, resource.reason()))) {
      return Optional.of("is known to " + client + " as " + view);
    }
    long runningToken = checker.token(client, view.name());
    boolean shouldRun = type.equals(TYPE) && owner.equals(client.name());
    return runningToken == (shouldRun ? token : 0)
        ? Optional.empty()
        : Optional.of("runs with the token " + runningToken + " on " + client);
  }
}
