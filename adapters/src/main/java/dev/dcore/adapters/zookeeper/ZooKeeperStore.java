package dev.dcore.adapters.zookeeper;

import dev.dcore.io.coordinators.KvServers;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.coordinators.Guarantees;
import dev.dcore.kernel.coordinators.MemoryKeys;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;

/// Keys and values in ZooKeeper. A revision is a transaction's number there (zxid): so the revision
/// at which a key was created serves as a fencing token.
///
/// Each call is answered on a virtual thread of its own, within ten seconds.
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
  private final Shortcuts shortcuts;
  private final Contenders contenders;
  private final KeyWatches watches;

  /// An empty store, which knows what every store refuses. Guarded by itself.
  private final MemoryKeys rules = new MemoryKeys(StoreLimits.DEFAULT, 0);

  /// Connects, and waits for an answer.
  ZooKeeperStore(KvServers servers) throws KvStoreFailed, InterruptedException {
    ensemble = new Ensemble(servers);
    space = Space.of(servers.space());
    leases = new Leases(space, new LeasedKeys(space, this::call));
    expiry = new Expiry(space, leases, this::call);
    contenders = new Contenders(space);
    watches = new KeyWatches(space, this::call);
    connection = new Connection(ensemble, new Connection.Listener(this::onChange, this::onReturn));
    calls = new Calls(connection, this::call);
    shortcuts = new Shortcuts(connection, space, leases);
    boolean answered = false;
    try {
      long _ = call().now();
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

  private void onReturn() {
    watches.onReturn();
    expiry.onReturn();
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
    synchronized (rules) {
      refusal = rules.codedRefusal(command);
    }
    if (!refusal.isEmpty()) {
      return calls.start(
          _ -> {
            throw new KvStoreFailed(refusal.code(), refusal.sentence());
          });
    }
    Calls.Task<KvAnswer> whole = call -> new Writing(call, space, leases).execute(command);
    return command instanceof KvOp.Put put && put.lease() == 0
        ? calls.run((client, then) -> shortcuts.set(client, put, whole, then), whole)
        : calls.run(whole);
  }

  @Override
  public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    boolean latest = level != ReadLevel.LOCAL;
    Calls.Task<KvAnswer> whole =
        call ->
            switch (query) {
              case KvQuery.Get get -> new Reading(call, space).get(get, latest);
              case KvQuery.Scan scan -> met(new Reading(call, space).scan(scan, latest));
              case KvQuery.Leases(long after, int limit) -> leases.list(after, limit, call);
              case KvQuery.Predecessor asked -> met(contenders.before(asked, call, latest));
            };
    return query instanceof KvQuery.Get get && get.at() == 0 && latest
        ? calls.run((client, then) -> shortcuts.get(client, get.key(), whole, then), whole)
        : calls.run(whole);
  }

  /// Locks and semaphores find the contenders ahead of them by these answers.
  private KvAnswer met(KvAnswer answer) {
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
    return calls.start(call -> leases.keepAlive(lease, call)); // Before all others.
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
