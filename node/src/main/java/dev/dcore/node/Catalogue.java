package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.catalogue.ServiceRegistry;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The service registry: where the instances of each service are, and whether they are healthy.
/// Thread-safe.
///
/// ```java
/// dcore.services().register("web", 8080, () -> pool.isOpen());
/// List<Instance> usable = other.services().healthy("web");
/// ```
///
/// The member or client that registers an instance checks it, and publishes each change of its
/// health. A member's registration lasts until it is removed; if the member dies, the instance is
/// unhealthy after [LinearizableStore#LEASE]. A client's registration ends when the client closes,
/// or that long after it dies.
public final class Catalogue {
  /// Time between two checks, unless a registration says otherwise.
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  private final ServiceRegistry registry;

  Catalogue(ServiceRegistry registry) {
    this.registry = registry;
  }

  /// Registers an instance [on this host][#at], with a function as its health check. Call it at
  /// each start of the program, since the function is not stored.
  ///
  /// @param healthy called every five seconds on a virtual thread; returns soon
  /// @return the instance after its first check
  /// @throws IllegalArgumentException in one sentence, when the name is not legal
  /// @throws KvStoreFailed when the store did not take it
  public Instance register(String service, int port, BooleanSupplier healthy)
      throws KvStoreFailed, InterruptedException {
    Registration registration = local(service, port, List.of(), Registration.PROGRAM, INTERVAL);
    registry.checkBy(registration, healthy);
    return registry.register(registration, true);
  }

  /// As [#register(String, Address, List, String, Duration)], on this host. When a member starts at
  /// another address, the instance moves there.
  public Instance register(
      String service, int port, List<String> tags, String check, Duration interval)
      throws KvStoreFailed, InterruptedException {
    Registration registration = local(service, port, tags, check, interval);
    return registry.register(registration, true);
  }

  private Registration local(
      String service, int port, List<String> tags, String check, Duration interval) {
    return new Registration(
        service, numeric(at(port)), tags, registry.name(), check, interval.toNanos());
  }

  /// Registers an instance, in place of the one at the same address. This program checks it from
  /// now on.
  ///
  /// @param address an IP address, or a host name that is looked up now
  /// @param check of [Registration]
  /// @param interval time between two checks
  /// @return as above
  public Instance register(
      String service, Address address, List<String> tags, String check, Duration interval)
      throws KvStoreFailed, InterruptedException {
    Registration registration =
        new Registration(
            service, numeric(address), tags, registry.name(), check, interval.toNanos());
    return registry.register(registration, false);
  }

  /// A port of this host: of a member's advertised address, or of the address from which a client
  /// reaches its agents.
  public Address at(int port) {
    return new Address(registry.host(), port);
  }

  /// The same address with a number in place of a name: DNS answers with nothing else, and an
  /// instance has one address only.
  ///
  /// @throws IllegalArgumentException in one sentence, when the host is not known
  public static Address numeric(Address address) {
    try {
      InetAddress host = InetAddress.getByName(address.advertised().host());
      if (host.isAnyLocalAddress()) {
        throw new IllegalArgumentException(
            address + " means every address of a machine: name the one that clients use");
      }
      return new Address(host.getHostAddress(), address.port()).advertised();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("the host " + address.host() + " is not known", e);
    }
  }

  /// Removes all instances of a service. They stay removed until they are registered again.
  ///
  /// @return whether there were any
  public boolean remove(String service) throws KvStoreFailed, InterruptedException {
    return registry.remove(Registration.service(service));
  }

  /// Removes one instance.
  ///
  /// @return whether it was there
  public boolean remove(String service, Address address)
      throws KvStoreFailed, InterruptedException {
    return registry.remove(Registration.service(service), numeric(address));
  }

  /// Names of all services, in their order.
  public List<String> services() {
    return registry.services();
  }

  /// All instances of a service in the order of their addresses, from memory; none when there is no
  /// such service.
  public List<Instance> instances(String service) {
    return registry.instances(Registration.service(service));
  }

  /// The healthy instances of a service.
  public List<Instance> healthy(String service) {
    return instances(service).stream().filter(Instance::healthy).toList();
  }

  /// Calls the listener with the instances of a service as they are, and after changes with the
  /// newest list, one call at a time, on a virtual thread. What it throws is logged.
  public Subscription subscribe(String service, Consumer<List<Instance>> listener) {
    return registry.subscribe(Registration.service(service), listener);
  }
}
