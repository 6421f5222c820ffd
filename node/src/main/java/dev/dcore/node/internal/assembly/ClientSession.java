package dev.dcore.node.internal.assembly;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.node.Codec;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.coordination.Sessions;
import dev.dcore.node.internal.coordination.catalogue.CatalogueFeature;
import dev.dcore.node.internal.coordination.configuration.ConfigurationFeature;
import dev.dcore.node.internal.coordination.limiter.Limiters;
import dev.dcore.node.internal.crdt.AgentCrdts;
import dev.dcore.node.internal.crdt.CrdtSession;
import dev.dcore.node.internal.crdt.UpdateOrder;
import dev.dcore.node.internal.messaging.Payloads;
import dev.dcore.node.internal.messaging.queue.AgentJobs;
import dev.dcore.node.internal.messaging.queue.Queues;
import dev.dcore.node.internal.messaging.topics.AgentTopics;
import dev.dcore.node.internal.messaging.topics.Topics;
import dev.dcore.node.internal.remote.Remote;
import dev.dcore.node.internal.remote.RemoteKvStore;
import dev.dcore.node.internal.remote.StoreAgents;
import dev.dcore.node.internal.store.RenewedLeases;
import dev.dcore.node.internal.store.StorePort;
import dev.dcore.node.internal.store.StoredKeyValues;
import dev.dcore.node.internal.store.Utf8KeyValues;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/// The state shared by a [DcoreClient] and the copies that its `with…` methods return. It provides
/// the same features as a node, backed by calls to agents, and shuts them down gracefully. Each
/// part is created on first use. Thread-safe.
final class ClientSession {
  /// The request timeout for locks and elections, which must fail over to another agent before
  /// their session expires.
  private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(10);

  /// The APIs for keys, queues, topics and CRDTs, all configured with the same request timeout.
  record Apis(
      StorePort store,
      Utf8KeyValues keyValues,
      Queues queues,
      Topics topics,
      Limiters limiters,
      CrdtSession crdts) {}

  /// The state that belongs to one client name. Locks are held under this name, through the leases
  /// of `sessions`. The configuration and the service catalogue use the same sessions.
  record NamedState(
      Sessions sessions, ConfigurationFeature configuration, CatalogueFeature services) {}

  final Remote remote;
  final Scheduler scheduler;
  final OrderlyStop stop;

  /// Whether the cluster replicates its shared configuration by gossip. It is set before the
  /// configuration is first used.
  volatile boolean usesGossip;

  private final RenewedLeases leases;
  private final UpdateOrder crdtUpdates;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  // The APIs for each request timeout. Guarded by this.
  private final Map<Duration, Apis> apis = new HashMap<>();
  private final Map<String, NamedState> statesByName = new HashMap<>();
  private boolean releasing;

  ClientSession(Remote remote, Scheduler scheduler) {
    this.remote = remote;
    this.scheduler = scheduler;
    this.stop = OrderlyStop.ofClient(scheduler);
    this.crdtUpdates = new UpdateOrder(scheduler);
    this.leases = new RenewedLeases(scheduler);
  }

  synchronized Apis apis(Duration timeout) {
    return apis.computeIfAbsent(timeout, this::newApis);
  }

  private Apis newApis(Duration timeout) {
    StorePort store = remote.store(timeout);
    StoreAgents agents = remote.agents(timeout);
    RemoteKvStore keys = remote.connect(timeout);
    return new Apis(
        store,
        new Utf8KeyValues(
            new StoredKeyValues(keys, scheduler), leases, store, keys::mayChangeStores),
        new Queues(store, new AgentJobs(agents), stop, scheduler),
        new Topics(new AgentTopics(agents), store, stop, scheduler),
        new Limiters(store, stop, scheduler),
        CrdtSession.of(
            new AgentCrdts(agents, stop, crdtUpdates),
            new Payloads(Codec.JSON_RECORDS),
            scheduler));
  }

  /// Returns the state for a client name, and creates it on first use.
  ///
  /// @throws IllegalStateException if the client is closed
  synchronized NamedState stateFor(String name) {
    if (releasing) {
      throw stop.refusal();
    }
    return statesByName.computeIfAbsent(name, this::newState);
  }

  private NamedState newState(String name) {
    Sessions sessions = new Sessions(name, this::sessionKeys, () -> true, () -> false);
    return new NamedState(
        sessions,
        new ConfigurationFeature(sessions, scheduler, () -> usesGossip),
        CatalogueFeature.ofClient(sessions, scheduler, this::host));
  }

  /// Connects to the key-value store, for a session that holds locks.
  RemoteKvStore sessionKeys() {
    return remote.connect(SESSION_TIMEOUT);
  }

  /// Returns the local IP address that this client uses to reach its agent.
  private String host() {
    try {
      var agent = remote.failover().current().address();
      var peer = new InetSocketAddress(agent.host(), agent.port());
      return Platform.current().tcp().sourceFor(peer).getHostAddress();
    } catch (IOException e) {
      throw new IllegalStateException("this client's address is not known: " + e.getMessage(), e);
    }
  }

  void close() {
    synchronized (this) {
      if (!stop.hasBegun()) {
        stop.begin();
        scheduler.execute(this::shutDown);
      }
    }
    // Wait for the shutdown, unless it is itself waiting for this thread, which would deadlock.
    if (!stop.awaitsCaller()) {
      closed.join();
    }
  }

  private void shutDown() {
    try {
      release(stop.run());
    } catch (InterruptedException e) {
      throw new IllegalStateException("the client's shutdown was unexpectedly interrupted", e);
    } finally {
      stop.halt();
      crdtUpdates.drain();
      remote.close();
      // Interrupt any handlers that are still running.
      stop.cutShort();
      closed.complete(null);
    }
  }

  /// Releases the client's leases and closes its sessions.
  ///
  /// @param workEnded whether all handlers have finished. If one is still running, the locks are
  ///   left to expire instead of being released
  private void release(boolean workEnded) {
    synchronized (this) {
      releasing = true;
    }
    if (!workEnded) {
      LoggerFactory.getLogger(DcoreClient.class)
          .warn("A client is closing while work is still running, so its locks are left to expire");
    }
    CompletableFuture<?> revoked =
        workEnded ? leases.revokeAll() : CompletableFuture.completedFuture(null);
    for (NamedState state : statesByName.values()) {
      state.services().halt();
      state.sessions().close(workEnded);
    }
    revoked.join();
  }
}
