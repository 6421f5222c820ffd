package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.base.Fakes;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The service registry, which tracks the address and health of each instance of a service.
/// Thread-safe.
///
/// ```java
/// dcore.services().register("web", 8080, () -> pool.isOpen());
/// List<Instance> usable = other.services().healthy("web");
/// ```
///
/// The member or client that registers an instance runs its health check and publishes every
/// change. A member's registration lasts until it is removed; if the member dies, the instance
/// becomes unhealthy after [dev.dcore.io.coordinators.LinearizableStore#LEASE]. A client's
/// registration ends when the client closes, or one lease period after the client dies.
@Api
public abstract class Catalogue {
  /// The default interval between health checks.
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  /// Constructor for the implementation and for test fakes.
  protected Catalogue() {}

  /// Registers an instance [on this host][#at], with a function as its health check. The function
  /// is not stored, so call this every time the program starts.
  ///
  /// @param healthy the health check. It is called every five seconds on a virtual thread, and
  ///   should return quickly
  /// @return the instance after its first check
  /// @throws IllegalArgumentException if the name is invalid
  /// @throws KvStoreFailed if the write to the store fails
  public abstract Instance register(String service, int port, BooleanSupplier healthy)
      throws KvStoreFailed, InterruptedException;

  /// Like [#register(String, Address, List, String, Duration)], for an instance on this host. If a
  /// member restarts at another address, the instance moves with it.
  public abstract Instance register(
      String service, int port, List<String> tags, String check, Duration interval)
      throws KvStoreFailed, InterruptedException;

  /// Registers an instance, replacing any instance of the service at the same address. This program
  /// runs its health check from now on.
  ///
  /// @param address an IP address, or a host name that is resolved during this call
  /// @param check the health check, in the syntax of [dev.dcore.kernel.catalogue.Registration]
  /// @param interval the time between health checks
  /// @return the instance after its first check
  public abstract Instance register(
      String service, Address address, List<String> tags, String check, Duration interval)
      throws KvStoreFailed, InterruptedException;

  /// Returns the address of a port on this host. A member uses its advertised host, and a client
  /// uses the local address from which it reaches its agents.
  ///
  /// @hidden
  @Internal
  public Address at(int port) {
    throw Fakes.notOverridden(this);
  }

  /// Removes all instances of a service. They stay removed until they are registered again.
  ///
  /// @return whether there were any
  public abstract boolean remove(String service) throws KvStoreFailed, InterruptedException;

  /// Removes one instance.
  ///
  /// @return whether it was registered
  public abstract boolean remove(String service, Address address)
      throws KvStoreFailed, InterruptedException;

  /// Returns the names of all services, sorted.
  public abstract List<String> services();

  /// Returns all instances of a service from the local cache, sorted by address. The list is empty
  /// if there is no such service.
  public abstract List<Instance> instances(String service);

  /// Returns the healthy instances of a service.
  public List<Instance> healthy(String service) {
    return instances(service).stream().filter(Instance::healthy).toList();
  }

  /// Calls the listener with the current instances of a service, and with the latest list after
  /// changes. Calls run one at a time on a virtual thread. Exceptions from the listener are logged.
  public abstract Subscription subscribe(String service, Consumer<List<Instance>> listener);
}
