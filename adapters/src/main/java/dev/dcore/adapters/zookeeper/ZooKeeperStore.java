package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.recipes.locks.MemoryKeys;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;

/// A [KvStore] backed by ZooKeeper. This class only creates the components that do the work, and
/// passes each call to the right one.
///
/// A revision is a ZooKeeper transaction ID (zxid). Zxids only increase, so the zxid that created a
/// key (its `czxid`) can serve as a fencing token. Each call completes on its own virtual thread,
/// within ten seconds.
final class ZooKeeperStore implements KvStore {
  private static final Guarantees GUARANTEES =
      new Guarantees(
          Guarantees.Reads.LINEARIZABLE_AFTER_SYNC,
          StoreLimits.DEFAULT.operationsMax(),
          false,
          Guarantees.Watches.LATEST_CHANGE,
          Guarantees.Leases.SHARED,
          Guarantees.Durability.MAJORITY);

  private final Ensemble ensemble;
  private final Space space;
  private final Connection connection;
  private final Leases leases;
  private final Expiry expiry;
  private final Calls calls;
  private final FastPaths fastPaths;
  private final PredecessorSearch predecessors;
  private final KeyWatches watches;

  /// An empty in-memory store that is used only to validate commands, so that every implementation
  /// rejects the same commands. Synchronize on it before use.
  private final MemoryKeys validator = new MemoryKeys(StoreLimits.DEFAULT, 0);

  /// Connects to ZooKeeper, and blocks until it has answered a first request.
  ZooKeeperStore(KvServers servers) throws KvStoreFailed, InterruptedException {
    ensemble = new Ensemble(servers);
    space = Space.of(servers.space());
    leases = new Leases(space, new LeasedKeys(space, this::call));
    expiry = new Expiry(space, leases, this::call);
    predecessors = new PredecessorSearch(space);
    watches = new KeyWatches(space, this::call);
    connection =
        new Connection(ensemble, new Connection.Listener(this::onChange, this::onEventsMissed));
    calls = new Calls(connection, this::call);
    fastPaths = new FastPaths(connection, space, leases);
    boolean answered = false;
    try {
      long _ = call().barrier();
      expiry.start();
      answered = true;
    } finally {
      if (!answered) {
        close();
      }
    }
  }

  private void onChange(WatchedEvent event) {
    watches.onChange(event.getPath(), event.getType() == EventType.NodeDeleted);
    expiry.onChange(event.getPath());
  }

  private void onEventsMissed() {
    watches.onEventsMissed();
    expiry.onEventsMissed();
  }

  private Call call() {
    return new Call(ensemble, connection, space);
  }

  @Override
  public Guarantees guarantees() {
    return GUARANTEES;
  }

  @Override
  public CompletableFuture<KvAnswer> execute(KvMutation command) {
    Refusal refusal;
    synchronized (validator) {
      refusal = validator.codedRefusal(command);
    }
    if (!refusal.isEmpty()) {
      return calls.start(
          _ -> {
            throw new KvStoreFailed(refusal.code(), refusal.sentence());
          });
    }
    Calls.Task<KvAnswer> fallback = call -> new Writing(call, space, leases).execute(command);
    return command instanceof KvOp.Put put && put.lease() == 0
        ? calls.run(
            (client, continuation) -> fastPaths.set(client, put, fallback, continuation), fallback)
        : calls.run(fallback);
  }

  @Override
  public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    boolean linearizable = level != ReadLevel.LOCAL;
    Calls.Task<KvAnswer> fallback =
        call ->
            switch (query) {
              case KvQuery.Get get -> new Reading(call, space).get(get, linearizable);
              case KvQuery.Scan scan ->
                  noteBlockingLeases(new Reading(call, space).scan(scan, linearizable));
              case KvQuery.Leases(long after, int limit) -> leases.list(after, limit, call);
              case KvQuery.Predecessor predecessor ->
                  noteBlockingLeases(predecessors.find(predecessor, call, linearizable));
            };
    return query instanceof KvQuery.Get get && get.at() == 0 && linearizable
        ? calls.run(
            (client, continuation) -> fastPaths.get(client, get.key(), fallback, continuation),
            fallback)
        : calls.run(fallback);
  }

  /// Reports the leases of the keys in `answer` to [Expiry], because this client may have to wait
  /// for them. Locks and semaphores find the contenders ahead of them with scans and predecessor
  /// queries, so any key that such a query returns may be blocking this client.
  private KvAnswer noteBlockingLeases(KvAnswer answer) {
    if (answer instanceof KvAnswer.Found found) {
      found.items().stream()
          .mapToLong(KvItem::lease)
          .filter(lease -> lease != 0)
          .forEach(expiry::onBlockedBy);
    }
    return answer;
  }

  @Override
  public CompletableFuture<KvAnswer> keepAlive(long lease) {
    // Bypasses admission control.
    return calls.start(Platform.current().upkeep(), call -> leases.keepAlive(lease, call));
  }

  @Override
  public CompletableFuture<List<byte[]>> leaseKeys(long lease) {
    return calls.run(call -> leases.keys().list(lease, call));
  }

  @Override
  public CompletableFuture<Notices> watch(KvWatch watch) {
    return calls.run(call -> watches.begin(watch, call));
  }

  @Override
  public void close() {
    watches.close();
    expiry.close();
    calls.close();
    connection.close();
  }
}
