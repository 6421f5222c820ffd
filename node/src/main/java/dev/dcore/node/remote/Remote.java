package dev.dcore.node.remote;

import dev.dcore.io.platform.OrderedSet;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.client.DcoreClient.Directory;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.store.StorePort;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/// One client's ports to a cluster, below a `DcoreClient` or a command that keeps running. They
/// share the choice of an agent, and its connections. Nothing is opened before the first call.
/// Thread-safe.
public final class Remote implements AutoCloseable {
  /// For an agent's answer about the store, which replays its log first when it opens.
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// Leaves time to ask other agents while the session lasts.
  private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofMillis(1_500);

  private final Failover failover;
  private final Scheduler scheduler;
  private final CallPipeline pipeline;
  private final Set<RemoteKvStore> stores = new OrderedSet<>();

  /// @param agents known now, perhaps none; the first is asked first
  /// @param directory asked when none of the known agents answers
  public Remote(List<AdminClient> agents, Directory directory, Scheduler scheduler) {
    this.failover = new Failover(agents, directory, scheduler);
    this.scheduler = scheduler;
    this.pipeline = new CallPipeline(failover, scheduler, TooManyRequests.REQUESTS_MAX);
    failover.onChoice(() -> stores.forEach(RemoteKvStore::endStrayWatches));
  }

  /// For every other operation of the admin API: see [Failover#caller].
  public Failover failover() {
    return failover;
  }

  /// @param timeout for each agent's answer
  public StorePort store(Duration timeout) {
    return new RemoteStorePort(pipeline, timeout);
  }

  /// The operations of the store that the agents offer as endpoints.
  ///
  /// @param timeout for each agent's answer
  public StoreAgents agents(Duration timeout) {
    return new StoreAgents(failover, timeout, scheduler);
  }

  /// The keys where the agents have them: in the store, or at etcd or ZooKeeper. Each connection
  /// has watches of its own.
  ///
  /// @param timeout for each agent's answer
  /// @param fallback wraps the calls, for agents that do not support them
  public RemoteKvStore connect(Duration timeout, UnaryOperator<KeyCalls> fallback) {
    KeyCalls calls = fallback.apply(call -> pipeline.send(call, timeout));
    RemoteKvStore store = new RemoteKvStore(this, calls, timeout, KEEP_ALIVE_TIMEOUT);
    stores.add(store);
    return store;
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  CallPipeline pipeline() {
    return pipeline;
  }

  void forget(RemoteKvStore closed) {
    stores.remove(closed);
  }

  /// Lets the calls to the store that were made before end, and closes all connections.
  @Override
  public void close() {
    pipeline.close();
    stores.forEach(RemoteKvStore::close);
    failover.close();
  }
}
