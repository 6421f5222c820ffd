package dev.dcore.node.internal.remote;

import dev.dcore.io.coordinators.Holders;
import dev.dcore.io.internal.platform.OrderedSet;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.client.DcoreClient.Directory;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.remote.CallFrames.Call;
import dev.dcore.node.internal.remote.CallFrames.Kind;
import dev.dcore.node.internal.store.StorePort;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The transport layer of a `DcoreClient` or a long-running command. It provides remote access to a
/// cluster's keys, state machines and admin API, all of which share one current agent and its
/// connections. Nothing is opened before the first call. Thread-safe.
public final class Remote implements AutoCloseable {
  /// The default timeout of store calls. It is long because a store replays its log when it opens.
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// How long a lease renewal waits for one agent. It is short enough that other agents can be
  /// tried before the lease expires.
  private static final Duration KEEP_ALIVE_TIMEOUT = Duration.ofMillis(1_500);

  private final Failover failover;
  private final Scheduler scheduler;
  private final CallPipeline pipeline;
  private volatile boolean closed;
  private final Holders holders = new Holders(() -> closed);
  private final Set<RemoteKvStore> stores = new OrderedSet<>();

  /// Creates the transport without connecting.
  ///
  /// @param agents the currently known agents (servers), in order of preference; may be empty
  /// @param directory discovers agents when none of the known ones responds
  public Remote(List<AdminClient> agents, Directory directory, Scheduler scheduler) {
    this.failover = new Failover(agents, directory, scheduler);
    this.scheduler = scheduler;
    this.pipeline = new CallPipeline(failover, scheduler, TooManyRequests.REQUESTS_MAX);
    // If the new agent does not share a store with the old one, the watches on the old one must
    // end.
    failover.onChoice(() -> stores.forEach(RemoteKvStore::endWatchesOnOldAgent));
  }

  /// Returns the object that chooses the current agent. Its [Failover#caller] can call any endpoint
  /// of the admin API.
  public Failover failover() {
    return failover;
  }

  /// Returns an interface for calling the store's state machines.
  ///
  /// @param timeout how long to wait for each agent's response
  public StorePort store(Duration timeout) {
    return new Port(pipeline, timeout, holders, Fence.NONE);
  }

  /// Returns a caller for the store operations that are plain HTTP endpoints.
  ///
  /// @param timeout the response timeout per agent
  public StoreAgents agents(Duration timeout) {
    return new StoreAgents(failover, timeout, scheduler);
  }

  /// Connects to the key-value store behind the agents, whether that is the built-in store, etcd or
  /// ZooKeeper. Each connection has its own watches.
  ///
  /// @param timeout how long to wait for each agent's response
  public RemoteKvStore connect(Duration timeout) {
    RemoteKvStore store = new RemoteKvStore(this, timeout, KEEP_ALIVE_TIMEOUT);
    stores.add(store);
    return store;
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  /// See [CallPipeline#send].
  public CompletableFuture<byte[]> send(CallFrames.Call call, Duration timeout) {
    return pipeline.send(call, timeout);
  }

  Holders holders() {
    return holders;
  }

  void forget(RemoteKvStore closed) {
    stores.remove(closed);
  }

  /// Waits for pending store calls, and closes all connections.
  @Override
  public void close() {
    pipeline.close();
    closed = true;
    stores.forEach(RemoteKvStore::close);
    failover.close();
  }

  /// A client's [StorePort], which reaches the store's state machines through any agent.
  record Port(CallPipeline pipeline, Duration timeout, Holders holders, Fence fence)
      implements StorePort {
    @Override
    public <T extends @Nullable Object> CompletableFuture<T> write(
        Function<StorePort, CompletableFuture<T>> commands) {
      return holders.write(
          held ->
              commands.apply(held.isEmpty() ? this : new Port(pipeline, timeout, holders, held)),
          GroupFailed::new);
    }

    @Override
    public CompletableFuture<byte[]> passOn(CompletableFuture<byte[]> read) {
      return holders.passOn(read);
    }

    @Override
    public CompletableFuture<byte[]> submit(String machine, byte[] command) {
      return pipeline.send(new Call(Kind.SUBMIT, machine, command.clone()).under(fence), timeout);
    }

    @Override
    public CompletableFuture<byte[]> ask(String machine, byte[] query, ReadLevel level) {
      return pipeline.send(new Call(Kind.ASK, level, machine, query.clone()), timeout);
    }

    @Override
    public CompletableFuture<byte[]> askLeader(String machine, byte[] question) {
      return pipeline.send(new Call(Kind.ASK_LEADER, machine, question.clone()), timeout);
    }
  }
}
