package dev.dcore.node.internal.coordination.catalogue;

import static dev.dcore.node.internal.coordination.catalogue.ServiceRegistry.numeric;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Implements [Catalogue], the public API for service discovery, on top of a [ServiceRegistry].
///
/// An instance that is registered with only a port uses this member's host, and its address is
/// updated if the member restarts on another host. An instance that is registered with a full
/// address keeps that address.
public final class RegisteredServices extends Catalogue {
  private final ServiceRegistry registry;

  RegisteredServices(ServiceRegistry registry) {
    this.registry = registry;
  }

  @Override
  public Instance register(String service, int port, BooleanSupplier healthy)
      throws KvStoreFailed, InterruptedException {
    Registration registration =
        localRegistration(service, port, List.of(), Registration.PROGRAM, INTERVAL);
    registry.setHealthFunction(registration, healthy);
    return registry.register(registration, /* followsHost= */ true);
  }

  @Override
  public Instance register(
      String service, int port, List<String> tags, String check, Duration interval)
      throws KvStoreFailed, InterruptedException {
    Registration registration = localRegistration(service, port, tags, check, interval);
    return registry.register(registration, /* followsHost= */ true);
  }

  private Registration localRegistration(
      String service, int port, List<String> tags, String check, Duration interval) {
    return new Registration(
        service, numeric(at(port)), tags, registry.name(), check, interval.toNanos());
  }

  @Override
  public Instance register(
      String service, Address address, List<String> tags, String check, Duration interval)
      throws KvStoreFailed, InterruptedException {
    Registration registration =
        new Registration(
            service, numeric(address), tags, registry.name(), check, interval.toNanos());
    return registry.register(registration, /* followsHost= */ false);
  }

  @Override
  public Address at(int port) {
    return new Address(registry.host(), port);
  }

  @Override
  public boolean remove(String service) throws KvStoreFailed, InterruptedException {
    return registry.remove(Registration.service(service));
  }

  @Override
  public boolean remove(String service, Address address)
      throws KvStoreFailed, InterruptedException {
    return registry.remove(Registration.service(service), numeric(address));
  }

  @Override
  public List<String> services() {
    registry.requireLoaded(NeededServices.ALL);
    return registry.services();
  }

  @Override
  public List<Instance> instances(String service) {
    String name = Registration.service(service);
    registry.requireLoaded(name);
    return registry.instances(name);
  }

  @Override
  public Subscription subscribe(String service, Consumer<List<Instance>> listener) {
    return registry.subscribe(Registration.service(service), listener);
  }
}
