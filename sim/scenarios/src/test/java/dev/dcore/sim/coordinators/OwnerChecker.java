package dev.dcore.sim.coordinators;

import dev.dcore.kernel.identity.Tag;
import dev.dcore.kernel.internal.recipes.resources.Inventory;
import dev.dcore.kernel.internal.recipes.resources.Inventory.Kept;
import dev.dcore.kernel.internal.recipes.resources.Resource;
import dev.dcore.kernel.internal.recipes.resources.ResourceDuty;
import dev.dcore.kernel.internal.recipes.resources.ResourceKeys;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.node.OwnedResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Checks the safety of resource ownership. A *resource*, such as a shard, runs on one cluster
/// member at a time.
///
/// - No two members run a resource at once.
/// - Each owner has a higher fencing token than all earlier owners.
/// - No member is assigned more than its capacity, or a resource whose required tags it lacks.
///
/// A member whose clock was suspended cannot know that its lease has expired, so it is exempt. Only
/// fencing tokens protect against such an owner.
final class OwnerChecker {
  /// The period during which one member runs one resource.
  private record Tenure(Client client, OwnedResource resource, long token) {
    /// Returns whether the member believes that it owns the resource, and is not exempt.
    boolean holds() {
      return client.trusted() && resource.held();
    }

    boolean matches(Client member, String name) {
      return client.equals(member) && resource.name().equals(name);
    }

    @Override
    public String toString() {
      return client + " with token " + token;
    }
  }

  private final List<Tenure> running = new ArrayList<>();

  /// Maps each resource to its latest tenure. Tenures of members that were exempt, or had already
  /// lost the resource, are not recorded.
  private final SortedMap<String, Tenure> latest = new TreeMap<>();

  /// For each resource, the most recent stored record in which the resource had an owner.
  private final SortedMap<String, Kept> lastOwnedRecords = new TreeMap<>();

  /// Used only to decode the server's keys into an [Inventory] of resources and members.
  private final ResourceDuty view = new ResourceDuty(_ -> {});

  private int starts;

  OwnerChecker(StoreServer server) {
    server.follow(ResourceKeys.ALL, this::onChanges);
  }

  int starts() {
    return starts;
  }

  /// Returns the server's current state.
  Inventory inventory() {
    return view.inventory();
  }

  /// Returns the fencing token with which a member runs a resource, or 0 if the member is not
  /// running it.
  long token(Client client, String name) {
    return running.stream()
        .filter(each -> each.matches(client, name))
        .mapToLong(Tenure::token)
        .sum();
  }

  void started(Client client, OwnedResource resource) {
    starts++;
    String name = resource.name();
    Tenure tenure = new Tenure(client, resource, resource.fencingToken());
    if (tenure.holds()) {
      Tenure previous = latest.put(name, tenure);
      // A new owner needs a higher token. The same owner may reuse its token, as it does when it
      // restarts the resource after a cancelled move.
      if (previous != null
          && tenure.token < previous.token + (previous.client.equals(client) ? 0 : 1)) {
        throw new AssertionError(name + " starts on " + tenure + " after " + previous);
      }
      for (Tenure other : running) {
        if (other.resource.name().equals(name) && other.holds()) {
          throw new AssertionError(name + " runs on " + other + " and on " + tenure);
        }
      }
    }
    running.add(tenure);
  }

  void stopped(Client client, OwnedResource resource) {
    running.removeIf(each -> each.matches(client, resource.name()));
  }

  private void onChanges(List<KvEvent> events) {
    events.forEach(event -> view.onKey(event.item()));
    inventory().resources().forEach(this::checkToken);
    inventory().types().forEach(this::checkPlacement);
  }

  private void checkToken(String name, Kept stored) {
    String owner = stored.resource().owner();
    Kept previous = owner.isEmpty() ? null : lastOwnedRecords.put(name, stored);
    if (previous != null
        && !previous.resource().owner().equals(owner)
        && previous.fencingToken() >= stored.fencingToken()) {
      throw new AssertionError(
          name + " has a new owner without a higher token: " + stored + " after " + previous);
    }
  }

  private void checkPlacement(String type) {
    SortedMap<String, Long> weights = new TreeMap<>();
    SortedMap<String, Host> hosts = new TreeMap<>();
    inventory().hosts(type).forEach(host -> hosts.put(host.id(), host));
    for (Map.Entry<String, Resource> each : inventory().ofType(type).entrySet()) {
      Resource resource = each.getValue();
      String hostId = resource.target().isEmpty() ? resource.owner() : resource.target();
      Host host = hosts.get(hostId);
      if (host == null) {
        continue;
      }
      long weight = weights.merge(hostId, resource.spec().weight(), Long::sum);
      if (host.capacity() > 0 && weight > host.capacity()) {
        throw new AssertionError(host + " is over capacity with a weight of " + weight);
      }
      for (Tag need : resource.spec().needs().tags()) {
        if (!host.tags().tags().contains(need)) {
          throw new AssertionError(each.getKey() + " needs " + need + ", but is on " + host);
        }
      }
    }
  }
}
