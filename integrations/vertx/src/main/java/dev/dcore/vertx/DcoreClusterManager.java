package dev.dcore.vertx;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.Dcore;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.vertx.options.BusTls;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A Vert.x cluster manager that keeps its state in dcore's replicated store, which it reaches
/// through a [Node] or a client. Thread-safe.
///
/// `Vertx.builder().buildClustered()` discovers this manager automatically, and configures it [from
/// properties][#DcoreClusterManager()]. To use an existing node or client, pass it in:
///
/// ```java
/// Vertx vertx =
///     Vertx.builder().withClusterManager(new DcoreClusterManager(node)).buildClustered().await();
/// ```
///
/// Each Vert.x instance needs its own manager, but several managers can share a node. If you pass
/// in a node, you must close it yourself, after closing Vert.x.
///
/// The event bus uses mutual TLS with a key from the store, unless its options configure TLS.
///
/// The locks that this manager returns are [DcoreLock]s.
@Api
public final class DcoreClusterManager implements ClusterManager {
  /// The node or client that was passed to the constructor. If this is null, the manager starts one
  /// itself whenever Vert.x joins.
  private final @Nullable Backing suppliedBacking;

  private final String nodeId = BusTls.ID_PREFIX + UUID.randomUUID().toString();

  /// True from the start of a join until the join fails or the instance leaves.
  private final AtomicBoolean inUse = new AtomicBoolean();

  private volatile @Nullable Vertx vertx;
  private volatile @Nullable BusTls bus;
  private volatile RegistrationListener registrationListener;
  private volatile @Nullable NodeListener nodeListener;
  private volatile @Nullable NodeInfo nodeInfo;
  private volatile @Nullable String clusterHost;

  /// The state of the latest join. It is kept after a leave, because Vert.x unregisters consumers
  /// even after leaving.
  private volatile @Nullable Instance instance;

  private volatile boolean active;

  /// The objects that are created each time Vert.x joins the cluster.
  ///
  /// @param lookups the event loop context that completes lookups of event bus consumers. The
  ///   sender's context is not used for this, because it may be a blocked worker thread.
  private record Instance(
      Backing backing,
      Vertx vertx,
      BusTls bus,
      KeyValues store,
      Threads threads,
      Membership membership,
      LinearizableStore session,
      ClusterLocks locks,
      ExpiryLeases expiries,
      Calls calls,
      Context lookups) {}

  /// Creates a manager that starts a member or client when Vert.x joins, and closes it when Vert.x
  /// leaves. It reads the `dcore.*` properties from system properties, from the environment, and
  /// from the file `dcore.properties`. Set the system property `vertx.dcore.config` to use another
  /// file. An invalid property fails the join.
  public DcoreClusterManager() {
    requireVertx5();
    this.suppliedBacking = null;
    this.registrationListener = Subscriptions.NO_LISTENER;
  }

  /// Creates a manager for the cluster named `default`.
  public DcoreClusterManager(Dcore dcore) {
    this(dcore, Backing.DEFAULT_CLUSTER);
  }

  /// Creates a manager with a lease of [LinearizableStore#LEASE].
  ///
  /// @param cluster the name of the Vert.x cluster, which can be any string. Clusters with
  ///   different names are independent, even if they use the same store
  public DcoreClusterManager(Dcore dcore, String cluster) {
    this(dcore, cluster, LinearizableStore.LEASE);
  }

  /// Creates a manager with a custom lease.
  ///
  /// @param lease the time after which a dead instance leaves the cluster and loses its locks, from
  ///   one second to one day
  public DcoreClusterManager(Dcore dcore, String cluster, Duration lease) {
    requireVertx5();
    this.suppliedBacking = Backing.wrap(dcore, cluster, lease);
    this.registrationListener = Subscriptions.NO_LISTENER;
  }

  /// Fails with a clear message on Vert.x 4, whose `ClusterManager` interface is incompatible.
  /// Another library's BOM can select that version.
  private static void requireVertx5() {
    try {
      var _ = Class.forName("io.vertx.core.Completable");
    } catch (ClassNotFoundException _) {
      throw new IllegalStateException(
          "dcore-vertx needs Vert.x 5, but an older vertx-core is on the class path");
    }
  }

  @Override
  public void init(Vertx owner) {
    requireUnused();
    bus = BusTls.take();
    vertx = owner;
  }

  @Override
  public void registrationListener(RegistrationListener listener) {
    requireUnused();
    registrationListener = listener;
  }

  private void requireUnused() {
    if (inUse.get()) {
      throw alreadyInUse();
    }
  }

  private static IllegalStateException alreadyInUse() {
    return new IllegalStateException(
        "the cluster manager is in use: create one for each Vert.x instance");
  }

  @Override
  public void nodeListener(NodeListener listener) {
    nodeListener = listener;
  }

  /// Joins the cluster. If the store is unavailable, waits for up to six times the lease duration.
  /// A failed join leaves no key behind.
  @Override
  public void join(Completable<Void> done) {
    Vertx owner = vertx;
    if (owner == null) {
      done.fail(new IllegalStateException("pass the cluster manager to Vertx.builder()"));
    } else if (!inUse.compareAndSet(false, true)) {
      done.fail(alreadyInUse());
    } else {
      Context context = owner.getOrCreateContext();
      Threads threads = new Threads(Values.callersLoader());
      Thread _ =
          threads.start(
              "join",
              () -> {
                try {
                  join(owner, threads);
                  context.runOnContext(_ -> done.succeed());
                } catch (DcoreException | InterruptedException | RuntimeException e) {
                  inUse.set(false);
                  context.runOnContext(_ -> done.fail(e));
                }
              });
    }
  }

  private void join(Vertx owner, Threads threads) throws DcoreException, InterruptedException {
    Backing backing =
        suppliedBacking != null
            ? suppliedBacking
            : Backing.start(
                new PropertySources(System.getProperties(), System.getenv(), Values.callersLoader())
                    .read());
    try {
      join(owner, threads, backing);
    } catch (DcoreException | InterruptedException | RuntimeException e) {
      backing.release();
      throw e;
    }
  }

  private void join(Vertx owner, Threads threads, Backing backing)
      throws DcoreException, InterruptedException {
    Dcore dcore = backing.dcore();
    Duration lease = backing.lease();
    var _ = dcore.locks(); // Fails early and clearly if the members share no store.
    KeyValues store = dcore.keyValues().bytes();
    clusterHost = dcore instanceof Node node ? ifLocal(node.address().host()) : null;
    Membership.Identity self = new Membership.Identity(nodeId, dcore.name(), lease);
    Membership membership =
        new Membership(
            store, backing.keys(), self, threads, () -> nodeListener, registrationListener);
    // Use a separate session, so that leaving releases only this instance's locks.
    LinearizableStore session = new LinearizableStore(store.store(), dcore.name(), lease);
    LockHolders holders = new LockHolders();
    Instance joining =
        new Instance(
            backing,
            owner,
            Objects.requireNonNull(bus),
            store,
            threads,
            membership,
            session,
            new ClusterLocks(session, threads, holders),
            new ExpiryLeases(store),
            new Calls(owner, threads, holders),
            owner.getOrCreateContext());
    instance = joining;
    try {
      membership.join(joining.bus());
    } catch (DcoreException | InterruptedException | RuntimeException e) {
      leave(joining);
      throw e;
    }
    active = true;
  }

  /// Returns the host if it is an address of this machine, and otherwise null. A node may advertise
  /// a NAT address, on which the event bus cannot listen.
  private static @Nullable String ifLocal(String host) {
    try {
      InetAddress address = InetAddress.getByName(host);
      boolean local =
          address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
      return local ? host : null;
    } catch (IOException _) {
      return null;
    }
  }

  /// Releases this instance's locks and ends its membership. This succeeds even if the store is
  /// unreachable. The locks and the membership then end when the lease expires.
  @Override
  public void leave(Completable<Void> done) {
    Instance leaving = instance;
    if (leaving == null || !inUse.get()) {
      done.succeed();
      return;
    }
    active = false;
    leaving.membership().members().close();
    Thread _ =
        leaving
            .threads()
            .start(
                "leave",
                () -> {
                  try {
                    leaveAndRelease(leaving);
                  } finally {
                    inUse.set(false);
                    // Complete on this thread, because Vert.x may block its context while waiting.
                    done.succeed();
                  }
                });
  }

  private static void leaveAndRelease(Instance leaving) {
    try {
      leave(leaving);
    } finally {
      leaving.backing().release();
    }
  }

  private static void leave(Instance leaving) {
    leaving.bus().close();
    leaving.session().close();
    leaving.membership().leave();
  }

  @Override
  public boolean isActive() {
    return active;
  }

  /// Returns the host of the node, if it is an address of this machine. The event bus listens there
  /// unless its options name a host.
  @Override
  public @Nullable String clusterHost() {
    return clusterHost;
  }

  /// Returns the host that the node advertises, or null for a client.
  @Override
  public @Nullable String clusterPublicHost() {
    Instance joined = instance;
    Backing backing = joined == null ? suppliedBacking : joined.backing();
    return backing != null && backing.dcore() instanceof Node node ? node.address().host() : null;
  }

  @Override
  public String getNodeId() {
    return nodeId;
  }

  /// Returns the ids of the members, sorted. The list is empty while this instance is not a member.
  @Override
  public List<String> getNodes() {
    Instance joined = instance;
    return joined == null ? List.of() : joined.membership().members().nodes();
  }

  @Override
  public void setNodeInfo(NodeInfo info, Completable<Void> done) {
    nodeInfo = info;
    instance().membership().publish(info, done);
  }

  @Override
  public @Nullable NodeInfo getNodeInfo() {
    return nodeInfo;
  }

  @Override
  public void getNodeInfo(String node, Completable<NodeInfo> lookup) {
    Instance joined = instance();
    try {
      joined.bus().ensureFile(); // Vert.x looks a node up before it connects to it.
    } catch (UncheckedIOException e) {
      lookup.fail(e);
      return;
    }
    joined.membership().info(node, lookup);
  }

  @Override
  public void addRegistration(String address, RegistrationInfo consumer, Completable<Void> done) {
    instance().membership().subscribe(address, consumer, done);
  }

  @Override
  public void removeRegistration(
      String address, RegistrationInfo consumer, Completable<Void> done) {
    instance().membership().unsubscribe(address, consumer, done);
  }

  @Override
  public void getRegistrations(String address, Completable<List<RegistrationInfo>> lookup) {
    instance().membership().consumers(address, instance().lookups(), lookup);
  }

  @Override
  public <K, V> void getAsyncMap(String name, Completable<AsyncMap<K, V>> done) {
    done.succeed(new ClusterMap<>(map(keys().asyncMap(name)), instance().calls()));
  }

  @Override
  public <K, V> Map<K, V> getSyncMap(String name) {
    Instance joined = instance();
    // The last argument removes stopped verticles from this instance's entry in Vert.x's high
    // availability map. Otherwise a failover would deploy extra copies of them.
    return new SyncMap<>(
        map(keys().syncMap(name)),
        joined.membership().members(),
        joined.threads(),
        (key, value) ->
            name.equals(HaEntry.MAP) && nodeId.equals(key) && value instanceof String entry
                ? HaEntry.withoutStopped(entry, joined.vertx().deploymentIDs())
                : value);
  }

  private Keys keys() {
    return instance().backing().keys();
  }

  private StoredMap map(byte[] prefix) {
    return new StoredMap(instance().store(), instance().expiries(), prefix);
  }

  @Override
  public void getLockWithTimeout(String name, long timeout, Completable<Lock> granted) {
    Context context = instance().calls().context();
    instance()
        .locks()
        .acquire(keys().lockOrCounterName(name), Duration.ofMillis(timeout), context, granted);
  }

  @Override
  public void getCounter(String name, Completable<Counter> done) {
    Instance joined = instance();
    done.succeed(
        new ClusterCounter(
            joined.session().counter(keys().lockOrCounterName(name)), joined.calls()));
  }

  private Instance instance() {
    Instance joined = instance;
    if (joined == null) {
      throw new IllegalStateException("the cluster manager has not joined a cluster");
    }
    return joined;
  }
}
