package dev.dcore.node.internal.store.gossip;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Entry;
import dev.dcore.kernel.internal.protocols.crdt.Limits;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Messages;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An eventually consistent key-value store, backed by one CRDT map. Thread-safe.
///
/// ```text
///   execute -> Commands -> Mirror <-> the replicated map <-> other members
///                            |
///   ask, watch <-------- KeyView, OwnLeases
/// ```
///
/// Reads are served from the *view*, which holds the keys that are visible on this member. The
/// *mirror* writes to the map, and copies the map's rows into the view.
///
/// A write is acknowledged once it is on this member's disk, and is then visible to this member's
/// reads. Concurrent writes to a key are resolved by last-writer-wins. A lease is owned by the
/// member that granted it. Other members show the lease's keys only while the owner keeps
/// confirming them (see [Witness]). A member whose replica has stopped or stalled refuses all
/// calls.
///
/// One worker thread executes the commands and applies the map's changes to the view. The thread
/// starts on the first call. It also starts as soon as the map has entries, because this member may
/// have leases to expire. On a new member, calls wait for the [first copy][CopyWait] of the map. If
/// it is overdue, the store serves every call that does not have to report a key as absent.
public final class GossipStore implements KvStore {
  private static final Logger LOG = LoggerFactory.getLogger(GossipStore.class);

  /// The id of the backing map. The CRDT API rejects this id, because direct access would bypass
  /// the permission checks on keys.
  public static final ObjectId MAP = Limits.MIRRORED;

  /// The key prefix under which configuration settings are stored.
  public static final String SETTINGS = Limits.MIRRORED_SETTINGS;

  /// The size limit of a replicated value, minus space for the other fields of its [Row].
  public static final int VALUE_BYTES_MAX = Limits.VALUE_BYTES_MAX - (1 << 10);

  private static final Guarantees GUARANTEES =
      new Guarantees(
          Guarantees.Reads.EVENTUAL,
          0,
          false,
          Guarantees.Watches.LATEST_CHANGE,
          Guarantees.Leases.OWN,
          Guarantees.Durability.ONE_SERVER);

  /// Maximum number of queued commands. Together they hold at most 32 MiB of values.
  private static final int QUEUED_MAX = 1_024;

  /// Up to this many changed keys are read individually. Beyond that, the whole map is reread.
  private static final int CHANGED_MAX = 4_096;

  /// How often leases are checked for expiry, and the retry delay after the replica has failed.
  private static final Duration PERIOD = Duration.ofMillis(500);

  /// The interval between scans for leased keys whose owning member is permanently gone.
  private static final Duration SWEEP_PERIOD = Duration.ofSeconds(30);

  private static final KvQuery.Leases ANY_LEASE = new KvQuery.Leases(0, 1);

  private interface Planner {
    Commands.Plan plan() throws KvStoreFailed;
  }

  private record QueuedCommand(
      List<KeyRange> ranges, Planner planner, CompletableFuture<KvAnswer> answer) {}

  private final NodeContext context;
  private final Scheduler scheduler;
  private final Supplier<Optional<KvStore>> standalone;
  private final Supplier<Refusal> guard;
  private final KeyView view;
  private final OwnLeases leases;
  private final Mirror mirror;
  private final Commands commands;
  private final CopyWait firstCopy;
  private volatile Supplier<LongConsumer> observer = () -> _ -> {};
  private final Witness witness;

  // The commands that wait for the worker thread. This field and the next five are guarded by
  // `this`.
  private final Queue<QueuedCommand> queued = new ArrayDeque<>();
  private NavigableSet<byte[]> changedKeys = new TreeSet<>(Arrays::compareUnsigned);
  private boolean allChanged = true;
  private CompletableFuture<Boolean> loaded = new CompletableFuture<>();
  private @Nullable Thread thread;
  private boolean stopped;

  // Whether the one-time work after loading the map has run. This field and the next three are
  // confined to the worker thread.
  private boolean initialized;
  private boolean initializedWithCopy;
  private long lastExpiryCheckNanos;
  private long lastSweepNanos;

  /// Creates the store. Call `start` before using it.
  ///
  /// @param standalone supplies this node's local, unreplicated store, if it has used one
  /// @param guard supplies the reason to refuse all calls, or [Refusal#NONE]
  public GossipStore(
      NodeContext context,
      Messages messages,
      Supplier<Optional<KvStore>> standalone,
      Supplier<Refusal> guard) {
    this.guard = guard;
    this.context = context;
    this.scheduler = context.scheduler();
    this.standalone = standalone;
    this.view = new KeyView(scheduler);
    this.leases = new OwnLeases(scheduler);
    this.mirror = new Mirror(context, view, leases);
    this.commands = new Commands(context.name(), mirror, view, leases);
    this.witness = new Witness(context, messages, mirror, view, leases);
    this.firstCopy = new CopyWait(context);
    this.lastExpiryCheckNanos = scheduler.nanoTime();
    this.lastSweepNanos = lastExpiryCheckNanos;
  }

  /// Returns the error for a compare-and-set or a transaction, which this store does not support.
  public static KvStoreFailed needsConsensus() {
    return new KvStoreFailed(
        ErrorCode.UNSUPPORTED,
        "compare-and-set and transactions need consensus, which gossip lacks: use the coordinator"
            + " raft, or --shared-keys=false for a standalone store on each member");
  }

  /// Returns whether a gossip store whose reads have failed is running, and so may only lack its
  /// first copy. It then accepts writes.
  ///
  /// @param store this store, or a client's connection to it
  public static boolean isRunning(KvStore store) throws InterruptedException {
    try {
      var _ = StoreCalls.await(store.ask(ANY_LEASE, ReadLevel.LOCAL), KvAnswer.Leases.class);
      return true;
    } catch (KvStoreFailed _) {
      return false;
    }
  }

  /// Returns whether `ranges` is not empty, and every range lies within `prefix`.
  static boolean allWithin(List<KeyRange> ranges, KeyRange prefix) {
    return !ranges.isEmpty()
        && ranges.stream()
            .allMatch(
                each ->
                    prefix.contains(each.from())
                        && each.to() != null
                        && Arrays.compareUnsigned(each.to(), prefix.to()) <= 0);
  }

  /// Subscribes to the map's changes, and starts the worker thread if the map already has entries.
  /// Neither step activates a replica that was never used. Must be called once, before the store is
  /// used.
  public void start() {
    witness.listen();
    boolean _ = context.tell(new Questions.Subscribe(MAP, this::onChanged), _ -> {});
    boolean _ =
        context.tell(
            new Questions.Size(MAP),
            size -> {
              if (size.ok() && size.get() > 0) {
                var _ = open();
              }
            });
  }

  /// Starts waiting for the first copy of the map now, so that the first call need not.
  public void prefetch() {
    firstCopy.begin();
  }

  /// Waits for the first copy of the map, and returns an error message if it does not arrive in
  /// time.
  public Optional<String> missingCopy(Duration timeout) {
    try {
      boolean _ = firstCopy.await(timeout);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return firstCopy.isFinished()
        ? Optional.empty()
        : Optional.of(firstCopy.timeoutError().sentence());
  }

  /// Called when the node has stopped.
  public synchronized void halt() {
    stopped = true;
    if (thread != null) {
      thread.interrupt();
    }
    witness.halt();
    failWaiting(new IllegalStateException("the node is stopped"));
    firstCopy.end();
    view.close();
  }

  /// Whether this member reaches less than half of the cluster. May block.
  public boolean isCutOff() {
    try {
      return witness.isCutOff();
    } catch (KvStoreFailed | IllegalStateException _) {
      return false; // The replica or the node has stopped.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Whether this member refuses all calls, because its replica has stopped or stalled.
  public boolean isStale() {
    return view.failure() != null;
  }

  /// Returns the reason why this member cannot write, or empty if it can. Blocks for at most
  /// `timeout`.
  ///
  /// @param bytesMax the replica's capacity
  public Optional<String> problem(long bytesMax, Duration timeout) {
    KvStoreFailed failure = view.failure();
    if (failure != null) {
      return Optional.of(failure.sentence());
    }
    try {
      var status = context.ask(new Questions.AskStatus(), timeout).join();
      if (!status.ok()) {
        return Optional.of(status.refusal().sentence());
      }
      return status.get().bytes() < bytesMax || !isUsed()
          ? missingCopy(timeout)
          : Optional.of("replicated data has reached its limit; delete some of it");
    } catch (CompletionException _) {
      return Optional.of("the replica of the shared data is still loading, or is not responding");
    }
  }

  /// Returns whether this store is in use. A full replica fails the health check only if it is. The
  /// reason is that all replicas fill up together: in a cluster that uses CRDTs but not this store,
  /// every member would otherwise become unhealthy at once.
  private synchronized boolean isUsed() {
    return thread != null;
  }

  @Override
  public Guarantees guarantees() {
    return GUARANTEES;
  }

  @Override
  public CompletableFuture<KvAnswer> execute(KvMutation command) {
    LongConsumer onDurable = observer.get();
    CompletableFuture<KvAnswer> answer = enqueue(Commands.ranges(command), () -> plan(command));
    var _ =
        answer.thenAccept(
            done -> {
              if (done instanceof KvAnswer.Stored || done instanceof KvAnswer.Deleted) {
                onDurable.accept(done.revision());
              }
            });
    return answer;
  }

  private Commands.Plan plan(KvMutation command) throws KvStoreFailed {
    Commands.Plan plan = commands.plan(command);
    boolean reportsAbsence = plan.changes().isEmpty() && !Commands.ranges(command).isEmpty();
    boolean compares = command instanceof KvMutation.Txn txn && !txn.compares().isEmpty();
    if (!initializedWithCopy && (reportsAbsence || compares)) {
      throw firstCopy.timeoutError();
    }
    return plan;
  }

  /// Sets the observer that traces writes.
  ///
  /// @param next the new observer. It is called on the writer's thread when a write begins, and
  ///   returns a callback. If the write succeeds, that callback receives its revision
  public void observeWrites(Supplier<LongConsumer> next) {
    observer = next;
  }

  private synchronized CompletableFuture<KvAnswer> enqueue(List<KeyRange> ranges, Planner planner) {
    KvStoreFailed failure = failure();
    if (stopped) {
      return CompletableFuture.failedFuture(new IllegalStateException("the node is stopped"));
    } else if (failure != null) {
      return CompletableFuture.failedFuture(failure);
    } else if (queued.size() >= QUEUED_MAX) {
      return CompletableFuture.failedFuture(
          new KvStoreFailed(
              ErrorCode.OVERLOADED, QUEUED_MAX + " writes are waiting for the disk; retry later"));
    }
    var _ = open();
    QueuedCommand write = new QueuedCommand(ranges, planner, new CompletableFuture<>());
    queued.add(write);
    if (!firstCopy.allowsWrites()) {
      var _ = firstCopy.awaitAsync(); // Its timeout releases the worker thread.
    }
    notifyAll();
    return write.answer;
  }

  /// Reads this member's view, whatever the read level.
  @Override
  public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    return switch (query) {
      case KvQuery.Get(byte[] key, long at) ->
          ask(new KvQuery.Scan(KvOp.only(key), 1, false, at), level);
      case KvQuery.Scan scan -> whenKnown(scan.range()).thenApply(_ -> view.scan(scan));
      case KvQuery.Leases(long after, int limit) ->
          whenWritable()
              .thenApply(_ -> new KvAnswer.Leases(view.revision(), leases.list(after, limit)));
      case KvQuery.Predecessor _ -> CompletableFuture.failedFuture(needsConsensus());
    };
  }

  /// Like [#whenReadable], but a key that this member has stored needs no first copy.
  private CompletableFuture<?> whenKnown(KeyRange range) {
    if (firstCopy.isFinished() || !KvOp.isOnly(range) || view.failure() != null) {
      return whenReadable();
    } else if (view.get(range.from()) != null) {
      return whenWritable();
    }
    // After a restart, the view has this member's keys only once the store is writable.
    CompletableFuture<Boolean> copied = whenReadable();
    return whenWritable()
        .thenCompose(
            _ -> view.get(range.from()) == null ? copied : CompletableFuture.completedFuture(true));
  }

  @Override
  public CompletableFuture<KvAnswer> keepAlive(long lease) {
    return whenWritable()
        .thenCompose(
            _ ->
                leases.renewalNeedsWrite(lease)
                    ? enqueue(List.of(), () -> commands.renew(lease))
                    : CompletableFuture.completedFuture(
                        commands.renewal(lease, leases.renew(lease))));
  }

  @Override
  public CompletableFuture<List<byte[]>> leaseKeys(long lease) {
    return (firstCopy.isFinished() ? open() : whenWritable()).thenApply(_ -> leases.keys(lease));
  }

  /// Creates or renews a local copy of a lease that another store has just granted or renewed. Keys
  /// in this store can then be attached to the same lease.
  void mirrorLease(KvAnswer.Granted granted) {
    var _ = open();
    leases.renewOrCreate(granted.lease(), granted.ttlNanos());
  }

  @Override
  public CompletableFuture<Notices> watch(KvWatch watch) {
    return whenLoaded().thenApply(_ -> view.watch(watch));
  }

  /// Does nothing: all parts of the node share this store until [#halt].
  @Override
  public void close() {}

  /// Like [#whenReadable], but needs only this member's own data if the first copy is overdue. An
  /// empty command then shows that the worker thread has loaded that data.
  private CompletableFuture<?> whenWritable() {
    return firstCopy.isFinished()
        ? whenReadable()
        : enqueue(List.of(), () -> new Commands.Plan(List.of(), () -> new KvAnswer.Deleted(0, 0)));
  }

  /// Like [#whenLoaded], but fails at once if there is a [#failure].
  private CompletableFuture<Boolean> whenReadable() {
    KvStoreFailed failure = failure();
    return failure == null ? whenLoaded() : CompletableFuture.failedFuture(failure);
  }

  /// Returns the guard's refusal, or why the view is stale, or null.
  private @Nullable KvStoreFailed failure() {
    Refusal refusal = guard.get();
    return refusal.isEmpty()
        ? view.failure()
        : new KvStoreFailed(refusal.code(), refusal.sentence());
  }

  /// Returns a future that completes once the view has loaded the map, like [#open]. It fails if
  /// the map's first copy does not arrive from another member in time.
  private CompletableFuture<Boolean> whenLoaded() {
    if (firstCopy.isFinished()) {
      return open();
    }
    return firstCopy
        .awaitAsync()
        .thenCompose(
            finished ->
                finished ? open() : CompletableFuture.failedFuture(firstCopy.timeoutError()));
  }

  /// Starts the worker thread if necessary. The future completes once the view has loaded the map.
  private synchronized CompletableFuture<Boolean> open() {
    if (stopped) {
      return CompletableFuture.failedFuture(new IllegalStateException("the node is stopped"));
    } else if (thread == null) {
      thread = scheduler.start("dcore-gossip-keys", this::run);
    }
    return loaded;
  }

  /// Records that an entry of the map has changed. Called on the node's event loop.
  private synchronized void onChanged(Entry entry) {
    var _ = open();
    if (changedKeys.size() < CHANGED_MAX) {
      changedKeys.add(entry.key());
    } else {
      allChanged = true;
    }
    notifyAll();
  }

  // Worker thread.

  private void run() {
    try {
      while (!firstCopy.allowsWrites()) {
        firstCopy.awaitWritable(PERIOD);
      }
      mirror.start();
      witness.start();
      while (!context.isStopped()) {
        try {
          step();
        } catch (KvStoreFailed | IllegalStateException e) {
          LOG.debug("the gossiped keys cannot be read", e);
          onUnreadable(new KvStoreFailed(ErrorCode.UNAVAILABLE, Failures.lineOf(e)));
          scheduler.sleep(PERIOD);
        }
      }
    } catch (InterruptedException _) {
      // The node has stopped.
    } finally {
      halt();
    }
  }

  private void step() throws KvStoreFailed, InterruptedException {
    boolean _ = scheduler.await(this, PERIOD.toNanos(), this::hasWork);
    boolean copyArrived = !initializedWithCopy && firstCopy.isFinished();
    catchUp(copyArrived);
    if (!initialized || copyArrived) {
      initialized = true;
      witness.onLoaded();
      saveInherited();
    }
    if (copyArrived) {
      initializedWithCopy = true;
      migrateServices();
    }
    CompletableFuture<Boolean> loading = open();
    if (initializedWithCopy && !loading.isDone()) {
      scheduler.execute(() -> loading.complete(true));
    }
    if (scheduler.nanoTime() - lastExpiryCheckNanos >= PERIOD.toNanos()) {
      lastExpiryCheckNanos = scheduler.nanoTime();
      expireLeases();
      saveInherited();
    }
    List<QueuedCommand> batch = takeBatch();
    try {
      write(batch);
    } catch (RuntimeException | Error e) {
      // Fail the batch's futures here. They have left the queue, so nothing else would complete
      // them.
      var error = new KvStoreFailed(ErrorCode.INDETERMINATE, "the write failed: " + e);
      scheduler.execute(() -> batch.forEach(each -> each.answer.completeExceptionally(error)));
      throw e;
    }
    view.publish();
  }

  private synchronized boolean hasWork() {
    return allChanged || !changedKeys.isEmpty() || !queued.isEmpty();
  }

  private void catchUp(boolean copyArrived) throws KvStoreFailed, InterruptedException {
    NavigableSet<byte[]> keys;
    boolean reloadAll;
    synchronized (this) {
      keys = changedKeys;
      reloadAll = allChanged || copyArrived;
      changedKeys = new TreeSet<>(Arrays::compareUnsigned);
      allChanged = false;
    }
    if (reloadAll) {
      mirror.readAll();
    } else {
      mirror.read(keys);
    }
    // Ask the owners of newly arrived leased keys to confirm them.
    witness.querySoon(mirror.takeOwnersToQuery());
    view.publish();
  }

  /// Called when the map cannot be read. Fails the waiting calls, and schedules a full reload. The
  /// [Witness] decides whether reads may still use the view.
  private synchronized void onUnreadable(KvStoreFailed error) {
    allChanged = true;
    failWaiting(error);
  }

  private synchronized void failWaiting(Exception error) {
    List<CompletableFuture<?>> waiting = new ArrayList<>();
    queued.forEach(each -> waiting.add(each.answer));
    queued.clear();
    if (!loaded.isDone()) {
      waiting.add(loaded);
      loaded = new CompletableFuture<>();
    }
    if (thread != null) {
      scheduler.execute(() -> waiting.forEach(each -> each.completeExceptionally(error)));
    }
  }

  /// Migrates service registrations into this store. Releases up to 0.3 kept them in the node's
  /// standalone store.
  private void migrateServices() throws InterruptedException {
    KvStore oldStore = standalone.get().orElse(null);
    if (oldStore == null) {
      return;
    }
    try (oldStore) {
      for (KvItem item : StoreCalls.list(oldStore, CatalogueKeys.ALL.from())) {
        if (item.lease() == 0) {
          if (view.get(item.key()) == null) {
            KvMutation put = new KvOp.Put(item.key(), item.value());
            mirror.finish(mirror.begin(commands.plan(put).changes()));
          }
          var _ = StoreCalls.await(oldStore.execute(KvOp.Delete.of(item.key())), KvAnswer.class);
        }
      }
    } catch (KvStoreFailed | IllegalStateException e) {
      LOG.warn(
          "services in the standalone store are not listed until the next start: {}",
          Failures.lineOf(e));
    }
  }

  private void expireLeases() throws InterruptedException {
    try {
      mirror.finish(mirror.begin(mirror.discards(leases.expire())));
      if (lastExpiryCheckNanos - lastSweepNanos >= SWEEP_PERIOD.toNanos()) {
        lastSweepNanos = lastExpiryCheckNanos;
        mirror.finish(mirror.begin(mirror.discards(mirror.orphanedKeys())));
      }
    } catch (KvStoreFailed e) {
      LOG.debug("cannot delete the keys of expired leases; will retry", e);
    }
  }

  /// Durably records which leases are dormant, meaning that they ran out while this member was
  /// down. Their keys stay hidden until they are renewed. Also records each [LeaseAge].
  private void saveInherited() throws InterruptedException {
    try {
      mirror.finish(mirror.begin(commands.missingDormantMarks()));
      mirror.finish(mirror.begin(commands.ageUpdates()));
    } catch (KvStoreFailed e) {
      LOG.debug("cannot save the state of inherited leases; will retry", e);
    }
  }

  /// Dequeues the next commands that can share a disk sync. A batch consists of single-key commands
  /// on distinct keys. Any other command forms a batch of its own.
  private synchronized List<QueuedCommand> takeBatch() {
    List<QueuedCommand> batch = new ArrayList<>();
    Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    while (!queued.isEmpty()) {
      List<KeyRange> ranges = queued.element().ranges;
      if (ranges.size() != 1
          || !KvOp.isOnly(ranges.getFirst())
          || !keys.add(ranges.getFirst().from())) {
        return batch.isEmpty() ? List.of(queued.remove()) : batch;
      }
      batch.add(queued.remove());
    }
    return batch;
  }

  private void write(List<QueuedCommand> batch) throws InterruptedException {
    record PendingWrite(QueuedCommand queued, Commands.Plan plan, Mirror.Write write) {}
    List<PendingWrite> pending = new ArrayList<>();
    for (QueuedCommand each : batch) {
      try {
        Commands.Plan plan = each.planner.plan();
        pending.add(new PendingWrite(each, plan, mirror.begin(plan.changes(), plan.ttlNanos())));
      } catch (KvStoreFailed e) {
        scheduler.execute(() -> each.answer.completeExceptionally(e));
      }
    }
    List<Change> staleHealthDeletions = new ArrayList<>();
    for (int i = 0; i < pending.size(); i++) {
      PendingWrite each = pending.get(i);
      try {
        mirror.finish(each.write);
        KvAnswer answer = each.plan.answer().get();
        scheduler.execute(() -> each.queued.answer.complete(answer));
      } catch (KvStoreFailed e) {
        scheduler.execute(() -> each.queued.answer.completeExceptionally(e));
        // If a service's health record could not be updated, delete it, so that nobody sees the
        // stale value.
        staleHealthDeletions.addAll(commands.staleHealthDeletions(each.plan));
      } catch (InterruptedException e) {
        var error = new KvStoreFailed(ErrorCode.INDETERMINATE, "the node stopped during the write");
        pending
            .subList(i, pending.size())
            .forEach(aborted -> aborted.queued.answer.completeExceptionally(error));
        throw e;
      }
    }
    try {
      mirror.finish(mirror.begin(staleHealthDeletions));
    } catch (KvStoreFailed e) {
      LOG.debug("cannot delete a stale health record; will retry with its next write", e);
    }
  }

  /// Returns how many leases this agent keeps.
  public Occupancy leaseOccupancy() {
    return leases.occupancy();
  }
}
