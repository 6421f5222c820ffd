package dev.dcore.node.internal.coordination.catalogue;

import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Limits a member without a replica to the part of the catalogue that it uses: its own instances,
/// and the services that it has looked up lately. Otherwise each of N registrations would travel to
/// N members. It wraps the catalogue's own duty. Thread-safe.
///
/// The member reads the whole catalogue once to find its own instances, and again after it has lost
/// its session, which is how a restore shows.
final class NeededServices implements Duty {
  /// The name that stands for all services. No service can have it.
  static final String ALL = "*";

  /// How long keys are still followed after their last use.
  private static final long LINGER_NANOS = Duration.ofMinutes(10).toNanos();

  /// A member that looks up more services than this follows all. DNS clients can ask for any name.
  private static final int SERVICES_MAX = 256;

  private static final class Need {
    final List<KeyRange> keys;
    long usedNanos;
    int subscribers;
    boolean loaded;

    Need(List<KeyRange> keys) {
      this.keys = keys;
    }
  }

  private final Duty catalogue;
  private final String member;
  private final String host;
  private final Scheduler scheduler;
  private final Runnable onLoaded;

  // The fields below are guarded by this.
  private final Map<String, Need> services = new TreeMap<>();
  private final Map<String, Need> instances = new TreeMap<>();

  /// This member's listed and shelved registrations, by store key.
  private final Map<byte[], Registration> own = new TreeMap<>(Arrays::compareUnsigned);

  private boolean knowsOwn;
  private long lease;

  /// @param host this member's IP address, or an empty string if it is unknown
  /// @param onLoaded called when [#use] may have become true for a service
  NeededServices(
      Duty catalogue, String member, String host, Scheduler scheduler, Runnable onLoaded) {
    this.catalogue = catalogue;
    this.member = member;
    this.host = host;
    this.scheduler = scheduler;
    this.onLoaded = onLoaded;
  }

  /// Follows a service from the next review on, and returns whether its instances are known.
  synchronized boolean use(String service) {
    boolean fits = services.size() < SERVICES_MAX || services.containsKey(service);
    return need(fits ? service : ALL).loaded;
  }

  /// Follows a service until the result is run, once.
  synchronized Runnable subscribe(String service) {
    Need need = need(service);
    need.subscribers++;
    return () -> {
      synchronized (this) {
        need.subscribers--;
      }
    };
  }

  private Need need(String service) {
    Need need =
        services.computeIfAbsent(
            service,
            _ ->
                new Need(
                    List.of(
                        service.equals(ALL)
                            ? CatalogueKeys.ALL
                            : CatalogueKeys.ofService(service))));
    need.usedNanos = scheduler.nanoTime();
    return need;
  }

  /// Follows one instance from the next review on.
  synchronized void useInstance(String service, Address address) {
    instances.computeIfAbsent(
                service + "/" + address, _ -> new Need(CatalogueKeys.ofInstance(service, address)))
            .usedNanos =
        scheduler.nanoTime();
  }

  @Override
  public synchronized List<KeyRange> ranges() {
    return knowsOwn
        ? Stream.concat(services.values().stream(), instances.values().stream())
            .flatMap(each -> each.keys.stream())
            .toList()
        : List.of(CatalogueKeys.ALL);
  }

  @Override
  public void onKey(KvItem item) {
    catalogue.onKey(item);
    Registration registration =
        CatalogueKeys.isHealth(item.key())
            ? null
            : CatalogueKeys.read(item, CatalogueKeys.REGISTRATIONS);
    synchronized (this) {
      if (registration != null && registration.agent().equals(member)) {
        own.put(item.key(), registration);
      } else {
        own.remove(item.key());
      }
    }
  }

  @Override
  public void review(long nowNanos, Writes writes) {
    catalogue.review(nowNanos, writes);
    update(writes);
    onLoaded.run();
  }

  private synchronized void update(Writes writes) {
    if (writes.lease() != 0 && writes.lease() != lease) {
      knowsOwn &= lease == 0;
      lease = writes.lease();
    }
    knowsOwn |= writes.sees(CatalogueKeys.ALL);
    for (Registration each : own.values()) {
      useInstance(each.service(), each.address());
      if (!host.isEmpty()) { // The instance may have to move to this member's new address.
        useInstance(each.service(), new Address(host, each.address().port()));
      }
    }
    long nowNanos = scheduler.nanoTime();
    Predicate<Need> unused =
        each -> each.subscribers == 0 && nowNanos - each.usedNanos > LINGER_NANOS;
    instances.values().removeIf(unused);
    services.values().removeIf(unused);
    services.values().forEach(each -> each.loaded |= writes.sees(each.keys.getFirst()));
  }
}
