package dev.dcore.node;

import dev.dcore.io.coordinators.Control;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.catalogue.CatalogueDuty;
import dev.dcore.kernel.catalogue.CatalogueKeys;
import dev.dcore.kernel.catalogue.Health;
import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.context.Failures;
import dev.dcore.node.context.Scheduler;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Services of the cluster: where their instances are, and whether they are well. Thread-safe.
///
/// ```java
/// node.catalogue().register("web", 8080, () -> pool.isOpen());
/// List<Instance> usable = other.catalogue().healthy("web");
/// ```
///
/// An instance is registered until it is removed. The node that it was registered with checks it,
/// and tells the others when its health changes. When that node dies, its instances are not healthy
/// after [LinearizableStore#LEASE].
public final class Catalogue {
  /// Time between two checks, unless a registration says otherwise.
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  /// As long as a replicated store may take to find a leader.
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

  /// Most checks take milliseconds.
  private static final Duration FIRST_CHECKS = Duration.ofSeconds(1);

  /// Longer than a check takes.
  private static final Duration CHECKED_TIMEOUT = HealthCheck.TIMEOUT.plusSeconds(1);

  private final String node;
  private final String host;
  private final LinearizableStore store;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, List<Instance>> services = new ConcurrentSkipListMap<>();
  private final Map<String, BooleanSupplier> functions = new ConcurrentHashMap<>();
  private final CatalogueDuty duty;
  private final HealthChecks checks;
  private final CompletableFuture<Control> control = new CompletableFuture<>();
  private boolean read;
  private long readNanos;

  /// @param host where programs beside this node are reached
  Catalogue(String node, String host, LinearizableStore store) {
    this.node = node;
    this.host = host;
    this.store = store;
    this.duty = new CatalogueDuty(node, numericOrEmpty(host), this::onChange);
    this.checks = new HealthChecks(node, threads, new HealthCheck(functions), this::onChecked);
    control.complete(store.control(CatalogueKeys.ALL, duty));
  }

  private static String numericOrEmpty(String host) {
    try {
      return numeric(new Address(host, 1)).host();
    } catch (IllegalArgumentException _) {
      return ""; // Whoever registers an instance here is told.
    }
  }

  /// On the duty's thread.
  private void onChange(SortedMap<String, List<Instance>> changed) {
    changed.forEach(
        (service, instances) -> {
          if (instances.isEmpty()) {
            services.remove(service);
          } else {
            services.put(service, instances);
          }
          if (checks.follow(service, instances)) {
            var _ = control.thenAccept(Control::takePart);
          }
        });
    synchronized (this) {
      readNanos = read ? readNanos : System.nanoTime();
      read = true;
      notifyAll();
    }
  }

  private void onChecked(Registration registration, Health health) {
    boolean _ = control.join().run(() -> duty.onChecked(registration, health));
  }

  /// Waits until all of it has been read once.
  synchronized Catalogue awaitRead() throws KvStoreFailed, InterruptedException {
    long end = System.nanoTime() + READ_TIMEOUT.toNanos();
    if (!Scheduler.SYSTEM.await(this, READ_TIMEOUT.toNanos(), () -> read)) {
      String why = control.join().trouble();
      throw new KvStoreFailed(
          "the service catalogue cannot be read" + (why.isEmpty() ? "" : ": " + why), false);
    }
    // A node that has just begun would call its own instances ill.
    long soon = Math.min(end, readNanos + FIRST_CHECKS.toNanos()) - System.nanoTime();
    boolean _ = soon > 0 && Scheduler.SYSTEM.await(this, soon, () -> !hasUnchecked());
    return this;
  }

  private boolean hasUnchecked() {
    return services.values().stream()
        .flatMap(List::stream)
        .anyMatch(each -> each.registration().agent().equals(node) && !isChecked(each));
  }

  /// Registers a program beside this node, or this program itself, at the node's own address. To be
  /// called at each start of the program, since the function is gone when it ends.
  ///
  /// @param healthy called every five seconds on a virtual thread; returns soon
  /// @return the instance after its first check
  /// @throws IllegalArgumentException in one sentence, when the name is not legal
  /// @throws KvStoreFailed when the store did not take it
  public Instance register(String service, int port, BooleanSupplier healthy)
      throws KvStoreFailed, InterruptedException {
    Registration registration = beside(service, port, List.of(), Registration.PROGRAM, INTERVAL);
    functions.put(HealthCheck.place(registration), healthy);
    return register(registration, CatalogueKeys.registerAtAgent(registration));
  }

  /// As [#register(String, Address, List, String, Duration)], at this node's own address. When the
  /// node starts at another address, the instance moves there.
  public Instance register(
      String service, int port, List<String> tags, String check, Duration interval)
      throws KvStoreFailed, InterruptedException {
    Registration registration = beside(service, port, tags, check, interval);
    return register(registration, CatalogueKeys.registerAtAgent(registration));
  }

  private Registration beside(
      String service, int port, List<String> tags, String check, Duration interval) {
    return new Registration(service, numeric(at(port)), tags, node, check, interval.toNanos());
  }

  /// Registers an instance, in place of the one at the same address. This node checks it from now
  /// on.
  ///
  /// @param address an IP address, or a host name that is looked up now
  /// @param check of [Registration]
  /// @param interval time between two checks
  /// @return as above
  public Instance register(
      String service, Address address, List<String> tags, String check, Duration interval)
      throws KvStoreFailed, InterruptedException {
    Registration registration =
        new Registration(service, numeric(address), tags, node, check, interval.toNanos());
    return register(registration, CatalogueKeys.register(registration));
  }

  private Instance register(Registration registration, KvMutation write)
      throws KvStoreFailed, InterruptedException {
    KvAnswer.Stored stored = StoreCalls.await(store.store().execute(write), KvAnswer.Stored.class);
    Supplier<Optional<Instance>> known =
        () ->
            instances(registration.service()).stream()
                .filter(each -> each.address().equals(registration.address()))
                .filter(each -> each.registered() >= stored.revision())
                .findFirst();
    BooleanSupplier checked = () -> known.get().filter(Catalogue::isChecked).isPresent();
    boolean _ = Scheduler.SYSTEM.await(this, CHECKED_TIMEOUT.toNanos(), checked);
    return known
        .get()
        .orElseThrow(() -> new KvStoreFailed("it was removed at once, or this node lags", true));
  }

  private static boolean isChecked(Instance instance) {
    return instance.health().registered() >= instance.registered();
  }

  /// The address of this node, at another port.
  public Address at(int port) {
    return new Address(host, port);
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
    String name = Registration.service(service);
    KvAnswer.Deleted deleted =
        StoreCalls.await(store.store().execute(CatalogueKeys.remove(name)), KvAnswer.Deleted.class);
    awaitRemoved(name, deleted.revision(), _ -> true);
    return deleted.keys() > 0;
  }

  /// Waits until this node has heard of a removal, so that it reads its own.
  private void awaitRemoved(String service, long revision, Predicate<Instance> which)
      throws KvStoreFailed, InterruptedException {
    BooleanSupplier gone =
        () -> instances(service).stream().filter(which).allMatch(it -> it.registered() > revision);
    if (!Scheduler.SYSTEM.await(this, READ_TIMEOUT.toNanos(), gone)) {
      throw new KvStoreFailed("it was removed, but this node lags and still lists it", true);
    }
  }

  /// Removes one instance.
  ///
  /// @return whether it was there
  public boolean remove(String service, Address address)
      throws KvStoreFailed, InterruptedException {
    String name = Registration.service(service);
    Address at = numeric(address);
    KvAnswer.Decided decided =
        StoreCalls.await(
            store.store().execute(CatalogueKeys.remove(name, at)), KvAnswer.Decided.class);
    awaitRemoved(name, decided.revision(), each -> each.address().equals(at));
    return decided.answers().getFirst() instanceof KvAnswer.Deleted deleted && deleted.keys() > 0;
  }

  /// Names of all services, in their order.
  public List<String> services() {
    return List.copyOf(services.keySet());
  }

  /// All instances of a service in the order of their addresses, from memory; none when there is no
  /// such service.
  public List<Instance> instances(String service) {
    return services.getOrDefault(Registration.service(service), List.of());
  }

  /// Those of them that are well.
  public List<Instance> healthy(String service) {
    return instances(service).stream().filter(Instance::healthy).toList();
  }

  /// Calls the listener with the instances of a service as they are, and after changes with the
  /// newest list, one call at a time, on a virtual thread. What it throws is logged.
  public Subscription subscribe(String service, Consumer<List<Instance>> listener) {
    String name = Registration.service(service);
    AtomicBoolean wanted = new AtomicBoolean(true);
    Future<?> pump = threads.submit(() -> pump(name, listener, wanted));
    return () -> {
      wanted.set(false); // The listener may use up the interrupt.
      pump.cancel(true);
    };
  }

  private void pump(String service, Consumer<List<Instance>> listener, AtomicBoolean wanted) {
    List<Instance> told = null;
    try {
      while (wanted.get()) {
        told = awaitOther(service, told);
        if (wanted.get()) {
          Failures.callLogged(listener, told);
        }
      }
    } catch (InterruptedException _) {
      // It was closed.
    }
  }

  private synchronized List<Instance> awaitOther(String service, @Nullable List<Instance> told)
      throws InterruptedException {
    while (true) {
      List<Instance> now = instances(service);
      if (!now.equals(told)) {
        return now;
      }
      wait();
    }
  }

  /// Ends the checks. The store is closed by its owner.
  void close() {
    threads.shutdownNow();
  }
}
