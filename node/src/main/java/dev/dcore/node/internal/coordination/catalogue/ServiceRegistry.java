package dev.dcore.node.internal.coordination.catalogue;

import dev.dcore.io.coordinators.Control;
import dev.dcore.io.coordinators.FencedStore;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.io.internal.platform.OrderedSet;
import dev.dcore.kernel.catalogue.Health;
import dev.dcore.kernel.catalogue.Instance;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.membership.former.Fate;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueDuty;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.gossip.GossipStore;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives a program (a member or a client) access to the service catalogue. It caches all instances,
/// registers and removes instances, and health-checks the instances that this program registered.
/// Thread-safe.
///
/// A member's registrations are durable. A client's are [ephemeral][EphemeralRegistrations].
public final class ServiceRegistry {
  /// How long to wait for the store. It allows for a leader election.
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

  /// How long reads at startup wait for the first health checks. Most take milliseconds.
  private static final Duration STARTUP_CHECKS_TIMEOUT = Duration.ofSeconds(1);

  /// How often a client looks for its session while the catalogue is not loaded.
  private static final Duration SESSION_POLL = Duration.ofMillis(20);

  /// How long a registration waits for its first check; longer than the check's own timeout.
  private static final Duration FIRST_CHECK_TIMEOUT = HealthCheck.TIMEOUT.plusSeconds(1);

  private final String name;
  private final String host;
  private final KvStore store;
  private final Scheduler scheduler;
  private final Set<Thread> threads = new OrderedSet<>();
  private final Map<String, List<Instance>> services = new ConcurrentSkipListMap<>();
  private final Map<String, BooleanSupplier> functions = new ConcurrentHashMap<>();

  /// The controller that watches the catalogue's keys and writes the results of health checks.
  private final CatalogueDuty duty;

  private final FormerInstances former;
  private final HealthChecks checks;

  /// The handle of the loop that runs [#duty]. It is a future because the duty may call back before
  /// the constructor returns.
  private final CompletableFuture<Control> control = new CompletableFuture<>();

  /// A client's session-bound registrations; null on a member.
  private final @Nullable EphemeralRegistrations ephemeral;

  /// Null if this program follows the whole catalogue.
  private final @Nullable NeededServices needed;

  private volatile boolean closed;

  /// Whether a gossip store has been found to accept writes although it cannot be read yet.
  private volatile boolean writableUnloaded;

  // Whether the catalogue has been loaded, and when. Written while holding this.
  private volatile boolean loaded;
  private long loadedAtNanos;

  /// @param name this program's name. A registration records it to show which program checks the
  ///   instance
  /// @param host the address at which others reach this program
  /// @param member null if this program is a client, whose registrations end with its session
  ServiceRegistry(
      String name,
      String host,
      LinearizableStore session,
      Scheduler scheduler,
      @Nullable NodeContext member,
      boolean selective) {
    this.name = name;
    this.host = host;
    this.store = FencedStore.of(session.store()).plain();
    this.scheduler = scheduler;
    this.duty = new CatalogueDuty(name, numericOrEmpty(host), this::onChange);
    this.checks =
        new HealthChecks(name, this::start, new HealthCheck(scheduler, functions), this::onChecked);
    this.ephemeral =
        member == null ? new EphemeralRegistrations(name, duty, store, scheduler) : null;
    this.former =
        new FormerInstances(duty, member == null ? _ -> {} : agents -> askFates(member, agents));
    Duty whole = ephemeral == null ? former : ephemeral;
    this.needed =
        selective
            ? new NeededServices(whole, name, numericOrEmpty(host), scheduler, this::wakeReaders)
            : null;
    control.complete(session.control(CatalogueKeys.ALL, needed == null ? whole : needed));
  }

  private synchronized void wakeReaders() {
    notifyAll();
  }

  private boolean isKnown(String service) {
    return loaded && (needed == null || needed.use(service));
  }

  private void requestReview() {
    boolean _ = control.join().run(() -> {});
  }

  private void askFates(NodeContext member, Set<String> agents) {
    var _ =
        member
            .ask(new Fate.Ask(agents))
            .thenAcceptBoth(control, (fates, loop) -> loop.run(() -> former.onFates(fates)));
  }

  public String name() {
    return name;
  }

  public String host() {
    return host;
  }

  private static String numericOrEmpty(String host) {
    try {
      return numeric(new Address(host, 1)).host();
    } catch (IllegalArgumentException _) {
      return ""; // The error is reported later, when an instance is registered.
    }
  }

  /// Updates the cache and the health checks. Called on the [CatalogueDuty]'s thread.
  private void onChange(SortedMap<String, List<Instance>> changed) {
    changed.forEach(
        (service, instances) -> {
          if (instances.isEmpty()) {
            services.remove(service);
          } else {
            services.put(service, instances);
          }
          if (checks.reconcile(service, instances)) {
            // This program checks some of these instances. It needs a session, so that others
            // notice if it dies.
            var _ = control.thenAccept(Control::takePart);
          }
        });
    synchronized (this) {
      loadedAtNanos = loaded ? loadedAtNanos : scheduler.nanoTime();
      loaded = true;
      notifyAll();
    }
  }

  private void onChecked(Registration registration, Health health) {
    boolean _ = control.join().run(() -> duty.onChecked(registration, health));
  }

  /// Waits until instances can be registered.
  void awaitUsable(BooleanSupplier usesGossip) throws KvStoreFailed, InterruptedException {
    try {
      if (loaded || !writableUnloaded) {
        awaitLoaded();
      }
    } catch (KvStoreFailed e) {
      if (!usesGossip.getAsBoolean() || !GossipStore.isRunning(store)) {
        throw e;
      }
      writableUnloaded = true;
    }
  }

  /// Waits until a service is known. Throws like [#awaitLoaded], which lookups cannot declare.
  /// Programs catch them around `services().healthy(name)`.
  @SuppressWarnings("unchecked") // The cast is erased, so the exception passes unchanged.
  <X extends Exception> void requireLoaded(String service) throws X {
    try {
      if (!loaded) {
        awaitLoaded();
      }
      if (!isKnown(service)) {
        requestReview();
        awaitRead(() -> isKnown(service));
      }
    } catch (KvStoreFailed | InterruptedException e) {
      throw (X) e;
    }
  }

  /// Waits until the whole catalogue has been loaded.
  synchronized void awaitLoaded() throws KvStoreFailed, InterruptedException {
    long end = scheduler.nanoTime() + READ_TIMEOUT.toNanos();
    awaitRead(() -> loaded);
    // Without this wait, a node that has just started would report its own instances as unhealthy.
    long waitNanos =
        Math.min(end, loadedAtNanos + STARTUP_CHECKS_TIMEOUT.toNanos()) - scheduler.nanoTime();
    boolean _ = waitNanos > 0 && scheduler.await(this, waitNanos, () -> !hasUnchecked());
  }

  private void awaitRead(BooleanSupplier isRead) throws KvStoreFailed, InterruptedException {
    if (!scheduler.await(this, READ_TIMEOUT.toNanos(), isRead)) {
      String why = control.join().trouble();
      throw new KvStoreFailed(
          ErrorCode.UNAVAILABLE,
          "the service catalogue cannot be read" + (why.isEmpty() ? "" : ": " + why));
    }
  }

  private boolean hasUnchecked() {
    return services.values().stream()
        .flatMap(List::stream)
        .anyMatch(each -> each.registration().agent().equals(name) && !isChecked(each));
  }

  /// Sets an instance's health check function. It is used if the registration's check is
  /// [Registration#PROGRAM].
  public void setHealthFunction(Registration registration, BooleanSupplier healthy) {
    functions.put(HealthCheck.functionKey(registration), healthy);
  }

  /// Registers an instance, and waits for its first check.
  ///
  /// @param followsHost whether the instance's address is updated if this member restarts on
  ///   another host
  public Instance register(Registration registration, boolean followsHost)
      throws KvStoreFailed, InterruptedException {
    if (needed != null) {
      needed.useInstance(registration.service(), registration.address());
      requestReview();
    }
    KvAnswer.Stored stored =
        ephemeral == null
            ? put(
                followsHost
                    ? CatalogueKeys.registerAtAgent(registration)
                    : CatalogueKeys.register(registration))
            : putInSession(ephemeral, registration);
    if (!loaded) {
      // The regular checks begin once the catalogue is loaded.
      Health health = new HealthCheck(scheduler, functions).run(registration, stored.revision());
      return new Instance(registration, stored.revision(), health);
    }
    Supplier<Optional<Instance>> cachedInstance =
        () ->
            instances(registration.service()).stream()
                .filter(each -> each.address().equals(registration.address()))
                .filter(each -> each.registered() >= stored.revision())
                .findFirst();
    BooleanSupplier checked =
        () -> cachedInstance.get().filter(ServiceRegistry::isChecked).isPresent();
    boolean _ = scheduler.await(this, FIRST_CHECK_TIMEOUT.toNanos(), checked);
    return cachedInstance
        .get()
        .orElseThrow(
            () ->
                new KvStoreFailed(
                    ErrorCode.INDETERMINATE,
                    "the instance was removed concurrently, or this node is lagging"));
  }

  private KvAnswer.Stored put(KvMutation write) throws KvStoreFailed, InterruptedException {
    return StoreCalls.await(store.execute(write), KvAnswer.Stored.class);
  }

  /// Registers a client's instance under its session's lease. If the store does not know that lease
  /// (it expired, or the client switched agents), retries with the next session.
  private KvAnswer.Stored putInSession(
      EphemeralRegistrations registrations, Registration registration)
      throws KvStoreFailed, InterruptedException {
    // Open a session, unless there is one already.
    boolean _ = control.join().takePart();
    long end = scheduler.nanoTime() + READ_TIMEOUT.toNanos();
    for (long lostLease = 0; ; ) {
      // The duty learns of a session only once the catalogue is loaded.
      while (!loaded
          && !registrations.adopt(control.join().lease(), lostLease)
          && scheduler.nanoTime() < end) {
        scheduler.sleep(SESSION_POLL);
      }
      Duration left = Duration.ofNanos(Math.max(0, end - scheduler.nanoTime()));
      KvOp.Put write = registrations.register(registration, lostLease, left);
      try {
        KvAnswer.Stored stored = put(write);
        if (!loaded) {
          registrations.remember(registration, write, stored.revision());
        }
        return stored;
      } catch (KvStoreFailed e) {
        if (e.code() != ErrorCode.NOT_FOUND) {
          throw e;
        }
        lostLease = write.lease();
      }
    }
  }

  private static boolean isChecked(Instance instance) {
    return instance.health().registered() == instance.registered();
  }

  /// Removes all instances of a service, and returns whether it had any.
  public boolean remove(String service) throws KvStoreFailed, InterruptedException {
    List<Long> priorRevisions = revisions(service);
    KvAnswer.Deleted deleted =
        StoreCalls.await(store.execute(CatalogueKeys.remove(service)), KvAnswer.Deleted.class);
    awaitRemoved(service, deleted.revision(), priorRevisions, _ -> true);
    return deleted.keys() > 0;
  }

  /// Removes one instance, and returns whether it existed.
  public boolean remove(String service, Address address)
      throws KvStoreFailed, InterruptedException {
    List<Long> priorRevisions = revisions(service);
    KvAnswer.Decided decided =
        StoreCalls.await(
            store.execute(CatalogueKeys.remove(service, address)), KvAnswer.Decided.class);
    awaitRemoved(service, decided.revision(), priorRevisions, address::equals);
    return decided.answers().getFirst() instanceof KvAnswer.Deleted deleted && deleted.keys() > 0;
  }

  private List<Long> revisions(String service) {
    return Stream.concat(
            instances(service).stream().map(Instance::registered),
            ephemeral == null ? Stream.empty() : ephemeral.revisions())
        .toList();
  }

  /// Waits until the local cache reflects a removal, so that this program reads its own write.
  ///
  /// A registration counts as removed if its revision is at most `revision`, or is in
  /// `priorRevisions`. The second test is needed in a cluster that replicates its keys by gossip.
  /// Each agent there numbers revisions separately, so an older registration may have a higher one.
  ///
  /// @param revision the store revision of the removal
  /// @param priorRevisions the revisions of the registrations that existed before the removal
  private void awaitRemoved(
      String service, long revision, List<Long> priorRevisions, Predicate<Address> addressFilter)
      throws KvStoreFailed, InterruptedException {
    LongPredicate removed =
        registered -> registered <= revision || priorRevisions.contains(registered);
    if (ephemeral != null) {
      ephemeral.forget(service, addressFilter, removed);
    }
    BooleanSupplier gone =
        () ->
            instances(service).stream()
                .filter(it -> addressFilter.test(it.address()))
                .noneMatch(it -> removed.test(it.registered()));
    if (!scheduler.await(this, READ_TIMEOUT.toNanos(), gone)) {
      throw new KvStoreFailed(
          ErrorCode.INDETERMINATE,
          "the removal succeeded, but this node is lagging and still lists the instance");
    }
  }

  public List<String> services() {
    return List.copyOf(services.keySet());
  }

  public List<Instance> instances(String service) {
    return stored(service).stream().map(checks::unlessOverdue).toList();
  }

  private List<Instance> stored(String service) {
    return services.getOrDefault(service, List.of());
  }

  public Subscription subscribe(String service, Consumer<List<Instance>> listener) {
    AtomicBoolean subscribed = new AtomicBoolean(true);
    Thread pump = start(() -> pump(service, listener, subscribed));
    return () -> {
      subscribed.set(false); // The listener may swallow the interrupt.
      pump.interrupt();
    };
  }

  private void pump(String service, Consumer<List<Instance>> listener, AtomicBoolean subscribed) {
    List<Instance> last = null;
    Runnable unsubscribe = () -> {};
    if (needed != null) {
      unsubscribe = needed.subscribe(service);
      requestReview();
    }
    try {
      while (subscribed.get() && !closed) {
        last = awaitChange(service, last);
        if (!closed && subscribed.get()) {
          Failures.callLogged(listener, last);
        }
      }
    } catch (InterruptedException _) {
      // The subscription or the registry was closed.
    } finally {
      unsubscribe.run();
    }
  }

  private synchronized List<Instance> awaitChange(String service, @Nullable List<Instance> last)
      throws InterruptedException {
    while (true) {
      boolean known = isKnown(service);
      List<Instance> now = stored(service);
      if (known && !now.equals(last)) {
        return now;
      }
      wait();
    }
  }

  private Thread start(Runnable task) {
    Thread thread =
        scheduler.thread(
            "dcore-catalogue",
            () -> {
              try {
                if (!closed) {
                  task.run();
                }
              } finally {
                threads.remove(Thread.currentThread());
              }
            });
    threads.add(thread);
    thread.start();
    return thread;
  }

  /// Ends the checks and subscriptions. The session is closed by its owner.
  void close() {
    closed = true;
    threads.forEach(Thread::interrupt);
  }

  /// Resolves the host name in an address to an IP address. The registry stores IP addresses
  /// because DNS answers need them, and because each instance has exactly one address.
  ///
  /// @throws IllegalArgumentException if the host is unknown or is the wildcard address
  static Address numeric(Address address) {
    try {
      InetAddress host = InetAddress.getByName(address.advertised().host());
      if (host.isAnyLocalAddress()) {
        throw new IllegalArgumentException(
            address + " is the wildcard address: give the address that clients connect to");
      }
      return new Address(host.getHostAddress(), address.port()).advertised();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException("the host " + address.host() + " is not known", e);
    }
  }
}
