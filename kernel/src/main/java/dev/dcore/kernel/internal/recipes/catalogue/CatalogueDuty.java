package dev.dcore.kernel.internal.recipes.catalogue;

import dev.dcore.kernel.catalogue.Health;
import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.transport.Address;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The service catalogue's background task on one agent. The task watches the catalogue's keys, and
/// publishes the health of the instances that this agent checks. If the agent's IP address has
/// changed, the task also moves the agent's registrations to the new address.
public final class CatalogueDuty implements Duty {
  private static final int KEY_PARTS = 3;

  /// The stored registration and health of one instance. Either may be missing.
  private static final class StoredInstance {
    private @Nullable Registration registration;
    // Whether the instance runs on its agent's host, and so follows the agent to a new address.
    private boolean followsAgent;
    // The store revision of the registration, or 0 if there is none.
    private long registrationRevision;
    private @Nullable Health health;
    private long healthRevision;
    private long lease;

    private boolean isDeleted() {
      return registrationRevision == 0 && healthRevision == 0;
    }
  }

  /// Identifies an instance.
  private record InstanceId(String service, String address) implements Comparable<InstanceId> {
    @Override
    public int compareTo(InstanceId other) {
      int byService = service.compareTo(other.service);
      return byService != 0 ? byService : address.compareTo(other.address);
    }

    @Override
    public String toString() {
      return service + "/" + address;
    }
  }

  private final String agent;
  private final String host;
  private final Consumer<SortedMap<String, List<Instance>>> listener;

  /// All instances, by service and address.
  private final SortedMap<String, SortedMap<String, StoredInstance>> services = new TreeMap<>();

  private final SortedSet<String> changed = new TreeSet<>();

  /// This agent's latest health check results, which it publishes in the store.
  private final SortedMap<InstanceId, Health> checkResults = new TreeMap<>();

  /// Services that may still have an instance at an earlier address of this agent.
  private final SortedSet<String> toRelocate = new TreeSet<>();

  private boolean initialScanReported;

  /// Creates the task for one agent.
  ///
  /// @param agent the name of this agent
  /// @param host the agent's IP address, formatted as in an [Address]; empty if unknown
  /// @param listener a callback that first receives all services, and later those that have
  ///   changed. A removed service has an empty list of instances
  public CatalogueDuty(
      String agent, String host, Consumer<SortedMap<String, List<Instance>>> listener) {
    this.agent = agent;
    this.host = host;
    this.listener = listener;
  }

  /// Records the result of a health check by this agent. The result is ignored if the registration
  /// has changed since the check.
  public void onChecked(Registration registration, Health health) {
    checkResults.put(
        new InstanceId(registration.service(), registration.address().toString()), health);
  }

  @Override
  public void onKey(KvItem item) {
    List<String> parts = CatalogueKeys.parts(item.key());
    if (parts.size() != KEY_PARTS) {
      return;
    }
    SortedMap<String, StoredInstance> instances =
        services.computeIfAbsent(parts.getFirst(), _ -> new TreeMap<>());
    StoredInstance instance = instances.computeIfAbsent(parts.getLast(), _ -> new StoredInstance());
    long revision = item.version() == 0 ? 0 : item.revision();
    switch (parts.get(1)) {
      case CatalogueKeys.AT -> {
        instance.registrationRevision = revision;
        // Ignore a registration whose service differs from the one in its key. Permissions are
        // checked only on the key, so the writer may have no right to that other service.
        Registration stored = CatalogueKeys.read(item, CatalogueKeys.REGISTRATIONS);
        instance.registration =
            stored != null && stored.service().equals(parts.getFirst()) ? stored : null;
        instance.followsAgent =
            Boolean.TRUE.equals(CatalogueKeys.read(item, CatalogueKeys.AT_AGENT));
      }
      case CatalogueKeys.HEALTH -> {
        instance.healthRevision = revision;
        instance.health = CatalogueKeys.read(item, CatalogueKeys.HEALTHS);
        instance.lease = item.lease();
      }
      default -> {}
    }
    if (instance.isDeleted()) {
      instances.remove(parts.getLast());
    }
    if (instances.isEmpty()) {
      services.remove(parts.getFirst());
    }
    changed.add(parts.getFirst());
  }

  /// Notifies the listener of changes, relocates instances, and publishes health results.
  @Override
  public void review(long nowNanos, Writes writes) {
    if (!changed.isEmpty() || !initialScanReported) {
      initialScanReported = true;
      SortedMap<String, List<Instance>> updates = new TreeMap<>();
      changed.forEach(service -> updates.put(service, instances(service)));
      toRelocate.addAll(changed);
      changed.clear();
      listener.accept(updates);
    }
    toRelocate.removeIf(service -> !relocate(service, writes));
    for (Iterator<Map.Entry<InstanceId, Health>> each = checkResults.entrySet().iterator();
        each.hasNext(); ) {
      Map.Entry<InstanceId, Health> next = each.next();
      StoredInstance instance = findInstance(next.getKey());
      if (instance == null || !isResultCurrent(instance, next.getValue())) {
        each.remove();
      } else if (writes.lease() != 0 && !isPublished(instance, next.getValue(), writes.lease())) {
        writes.write(
            next.getKey().toString(),
            healthWrite(next.getKey(), instance, next.getValue(), writes.lease()));
      }
    }
  }

  /// Moves a service's instances from this agent's previous address to its current address.
  ///
  /// @return whether any instance is still registered at a previous address
  private boolean relocate(String service, Writes writes) {
    boolean anyAtOldAddress = false;
    for (StoredInstance instance : services.getOrDefault(service, new TreeMap<>()).values()) {
      Registration old = instance.registration;
      if (old != null && isAtOldAddress(instance)) {
        anyAtOldAddress = true;
        relocate(old, instance.registrationRevision, writes);
      }
    }
    return anyAtOldAddress;
  }

  private boolean isAtOldAddress(StoredInstance instance) {
    Registration registration = instance.registration;
    return registration != null
        && instance.followsAgent
        && registration.agent().equals(agent)
        && !host.isEmpty()
        && !registration.address().host().equals(host);
  }

  private void relocate(Registration old, long registrationRevision, Writes writes) {
    String service = old.service();
    Address to = new Address(host, old.address().port());
    StoredInstance occupant = findInstance(new InstanceId(service, to.toString()));
    Registration other = occupant == null ? null : occupant.registration;
    byte[] from = CatalogueKeys.key(service, CatalogueKeys.AT, old.address().toString());
    List<KvOp> steps = new ArrayList<>();
    steps.add(
        KvOp.Delete.of(CatalogueKeys.key(service, CatalogueKeys.HEALTH, old.address().toString())));
    if (occupant == null || other == null) {
      steps.add(KvOp.Delete.of(from));
      steps.add(CatalogueKeys.registerAtAgent(old.at(to)));
    } else if (!occupant.followsAgent || other.agent().equals(agent)) {
      steps.add(KvOp.Delete.of(from)); // It is already registered at the new address.
    } else if (occupant.healthRevision == 0) {
      // Our new address used to belong to an agent that is now absent, and that agent's instance is
      // still registered there. Swap the addresses of the two instances. The other agent will
      // correct its registration when it returns.
      steps.add(CatalogueKeys.registerAtAgent(other.at(old.address())));
      steps.add(CatalogueKeys.registerAtAgent(old.at(to)));
    } else {
      return; // The other agent is still reporting on its instance there.
    }
    List<KvCompare> unchanged =
        List.of(
            KvCompare.revisionIs(from, registrationRevision),
            KvCompare.revisionIs(
                CatalogueKeys.key(service, CatalogueKeys.AT, to.toString()),
                occupant == null ? 0 : occupant.registrationRevision));
    writes.write(
        "move " + service + "/" + old.address(), new KvMutation.Txn(unchanged, steps, List.of()));
  }

  private @Nullable StoredInstance findInstance(InstanceId id) {
    SortedMap<String, StoredInstance> instances = services.get(id.service);
    return instances == null ? null : instances.get(id.address);
  }

  private boolean isResultCurrent(StoredInstance instance, Health checkResult) {
    Registration registration = instance.registration;
    return registration != null
        && registration.agent().equals(agent)
        && !isAtOldAddress(instance)
        && instance.registrationRevision == checkResult.registered();
  }

  private static boolean isPublished(StoredInstance instance, Health checkResult, long lease) {
    return instance.lease == lease && checkResult.equals(instance.health);
  }

  /// Returns the transaction that publishes a health result. The transaction fails if the instance
  /// has been removed or registered again since this agent last saw it.
  private static KvMutation.Txn healthWrite(
      InstanceId id, StoredInstance instance, Health checkResult, long lease) {
    byte[] registrationKey = CatalogueKeys.key(id.service, CatalogueKeys.AT, id.address);
    byte[] health = CatalogueKeys.key(id.service, CatalogueKeys.HEALTH, id.address);
    return new KvMutation.Txn(
        List.of(
            KvCompare.revisionIs(registrationKey, instance.registrationRevision),
            KvCompare.revisionIs(health, instance.healthRevision)),
        List.of(new KvOp.Put(health, CatalogueKeys.HEALTHS.encode(checkResult), lease)),
        List.of());
  }

  private List<Instance> instances(String service) {
    List<Instance> instances = new ArrayList<>();
    for (StoredInstance instance : services.getOrDefault(service, new TreeMap<>()).values()) {
      Registration registration = instance.registration;
      if (registration != null) {
        Health health = instance.health;
        instances.add(
            new Instance(
                registration,
                instance.registrationRevision,
                health == null
                    ? new Health(0, false, "no report from its agent " + registration.agent())
                    : health));
      }
    }
    return instances;
  }
}
