package dev.dcore.sim.coordinators;

import dev.dcore.kernel.identity.Tag;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.Inventory;
import dev.dcore.kernel.resources.Inventory.Kept;
import dev.dcore.kernel.resources.Resource;
import dev.dcore.kernel.resources.ResourceDuty;
import dev.dcore.kernel.resources.ResourceKeys;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.node.OwnedResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Invariants of resources. Members whose clock stood still are excused: only the fencing token
/// protects from them.
///
/// - No two members run a resource at once.
/// - Each owner has a greater fencing token than all before it.
/// - No member gets more than its capacity, or what needs tags that it has not.
final class OwnerChecker {
  /// The time for which a member runs a resource.
  private record Tenure(Client client, OwnedResource resource, long token) {
    /// Whether the member would say now that it owns it, and is not to be excused.
    boolean holds() {
      return client.trusted() && resource.held();
    }

    boolean is(Client member, String name) {
      return client.equals(member) && resource.name().equals(name);
    }

    @Override
    public String toString() {
      return client + " with token " + token;
    }
  }

  private final List<Tenure> running = new ArrayList<>();
  private final SortedMap<String, Tenure> latest = new TreeMap<>();

  /// Each resource as it was stored when it last had an owner.
  private final SortedMap<String, Kept> owned = new TreeMap<>();

  private final ResourceDuty view = new ResourceDuty(_ -> {});
  private int starts;

  OwnerChecker(StoreServer server) {
    server.follow(ResourceKeys.ALL, this::onChanges);
  }

  int starts() {
    return starts;
  }

  /// What the server has.
  Inventory inventory() {
    return view.inventory();
  }

  /// The token with which a member runs a resource, or 0.
  long token(Client client, String name) {
    return running.stream().filter(each -> each.is(client, name)).mapToLong(Tenure::token).sum();
  }

  void started(Client client, OwnedResource resource) {
    starts++;
    String name = resource.name();
    Tenure tenure = new Tenure(client, resource, resource.fencingToken());
    if (tenure.holds()) {
      Tenure before = latest.put(name, tenure);
      // An owner whose move was called off starts again with its token.
      if (before != null && tenure.token < before.token + (before.client.equals(client) ? 0 : 1)) {
        throw new AssertionError(name + " starts on " + tenure + " after " + before);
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
    running.removeIf(each -> each.is(client, resource.name()));
  }

  private void onChanges(List<KvEvent> events) {
    events.forEach(event -> view.onKey(event.item()));
    inventory().resources().forEach(this::checkToken);
    inventory().types().forEach(this::check);
  }

  private void checkToken(String name, Kept kept) {
    String owner = kept.resource().owner();
    Kept before = owner.isEmpty() ? null : owned.put(name, kept);
    if (before != null
        && !before.resource().owner().equals(owner)
        && before.fencingToken() >= kept.fencingToken()) {
      throw new AssertionError(
          name + " has a new owner, and no greater token: " + kept + " after " + before);
    }
  }

  private void check(String type) {
    SortedMap<String, Long> weights = new TreeMap<>();
    SortedMap<String, Host> hosts = new TreeMap<>();
    inventory().hosts(type).forEach(host -> hosts.put(host.id(), host));
    for (Map.Entry<String, Resource> each : inventory().ofType(type).entrySet()) {
      Resource resource = each.getValue();
      String place = resource.target().isEmpty() ? resource.owner() : resource.target();
      Host host = hosts.get(place);
      if (host == null) {
        continue;
      }
      long weight = weights.merge(place, resource.spec().weight(), Long::sum);
      if (host.capacity() > 0 && weight > host.capacity()) {
        throw new AssertionError(host + " has the weight " + weight);
      }
      for (Tag need : resource.spec().needs().tags()) {
        if (!host.tags().tags().contains(need)) {
          throw new AssertionError(each.getKey() + " needs " + need + ", but is on " + host);
        }
      }
    }
  }
}
