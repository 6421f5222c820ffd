package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Group;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.internal.base.Texts;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A transaction with optimistic concurrency control. An attempt buffers its writes and records the
/// revision of each key that it reads. The commit succeeds only if none of those keys has changed,
/// so transactions are serializable even though their reads may be stale. After a conflict, the
/// transaction waits in a local queue for the contended keys ([HotKeys]) before it tries again.
///
/// If the agents have separate standalone stores, a client may read from one store and, after a
/// failover, commit to another. Equal revisions then prove nothing, so the commit compares the
/// values too.
///
/// A nested transaction commits independently. If it writes a key that the enclosing transaction
/// has read, the enclosing transaction conflicts and runs again. This is harmless if it happens
/// once, for example to initialize a missing key. If the same key is overwritten again in a later
/// attempt, the retries would never end, so the nested commit throws.
public final class OptimisticTransaction extends TextTransaction {
  /// The number of conflicts that are always retried, even past the deadline. After this many
  /// conflicts, the transaction also queues for keys that it only reads. It does not do so from the
  /// start, because one rare write would then make many readers run one at a time.
  private static final int CONFLICTS_TOLERATED = 3;

  /// The innermost transaction of this thread, in any store.
  private static final ThreadLocal<@Nullable OptimisticTransaction> CURRENT = new ThreadLocal<>();

  private final @Nullable OptimisticTransaction outer = CURRENT.get();
  private final StoredKeyValues store;
  private final HotKeys.Turns turns;
  private final MachineSteps steps;
  private final BooleanSupplier mayChangeStores;

  /// The keys on which this transaction has conflicted.
  private final SortedSet<String> contended = new TreeSet<>();

  /// The last known value of each key, or empty if the key is absent. The cache is kept between
  /// attempts.
  private final SortedMap<String, Optional<KvItem>> cache = new TreeMap<>();

  /// The read set of this attempt. All its keys are in [#cache].
  private final Set<String> readSet = new TreeSet<>();

  /// The write set of this attempt. An empty value means that the key is deleted.
  private final Map<String, Optional<String>> writeSet = new TreeMap<>();

  /// Tracks the keys that this transaction read and a nested transaction then overwrote. Each key
  /// maps to the number of the attempt in which that first happened. Attempts are numbered by
  /// [#conflicts].
  private final Map<String, Integer> overwritten = new TreeMap<>();

  private int conflicts;
  private long deadlineNanos;
  private volatile boolean ended;

  OptimisticTransaction(
      StoredKeyValues store, StorePort machines, BooleanSupplier mayChangeStores) {
    this.mayChangeStores = mayChangeStores;
    this.steps = new MachineSteps(machines);
    this.store = store;
    this.turns = store.hotKeys().new Turns();
    this.deadlineNanos = store.scheduler().nanoTime() + Group.TIMEOUT.toNanos();
    CURRENT.set(this);
  }

  @Override
  public Optional<String> get(String key) throws GroupFailed, InterruptedException {
    requireRunning();
    Optional<String> buffered = writeSet.get(key);
    if (buffered != null) {
      return buffered;
    }
    Optional<KvItem> found = cache.get(key);
    if (found == null) {
      // A stale local read is safe: the commit detects it.
      found = Utf8KeyValues.await(store.get(Texts.utf8(key), ReadLevel.LOCAL));
      cache.put(key, found);
    }
    readSet.add(key);
    return found.map(item -> Texts.of(item.value()));
  }

  @Override
  public void put(String key, String value) {
    requireRunning();
    writeSet.put(key, Optional.of(value));
  }

  @Override
  public void delete(String key) {
    requireRunning();
    writeSet.put(key, Optional.empty());
  }

  /// Returns the collector to which queues and topics add their commands for the transaction's
  /// current attempt.
  ///
  /// @throws IllegalArgumentException if the transaction is a mock or a fake
  public static MachineSteps stepsOf(TextTransaction transaction) {
    if (!(transaction instanceof OptimisticTransaction optimistic)) {
      throw new IllegalArgumentException(
          "expected the transaction that transact() passes to its callback, but got "
              + transaction);
    }
    optimistic.requireRunning();
    return optimistic.steps;
  }

  private void requireRunning() {
    if (ended) {
      throw new IllegalStateException(
          "the transaction has ended: use it only inside the callback passed to transact()");
    }
  }

  /// Tries to commit the attempt.
  ///
  /// @param write false to discard the writes and only validate the reads
  /// @return false on a conflict, or if other transactions are queued for a key that this one
  ///   updates
  boolean commit(boolean write) throws GroupFailed, InterruptedException {
    if (!write) {
      writeSet.clear();
      steps.clear();
    }
    enclosing().forEach(each -> writeSet.keySet().forEach(each::requireNotOverwrittenAgain));
    if (conflicts == 0) {
      // If other transactions are queued for a key that this one updates, give up this attempt and
      // join the queue. Committing now would make them conflict.
      contended.addAll(
          store.hotKeys().among(readSet.stream().filter(writeSet::containsKey).toList()));
      if (!contended.isEmpty()) {
        return false;
      }
    }
    List<KvCompare> compares = new ArrayList<>();
    List<KvOp> reads = new ArrayList<>();
    for (String key : readSet) {
      compares.add(unchanged(key, Objects.requireNonNull(cache.get(key))));
      reads.add(new KvOp.Get(Texts.utf8(key)));
    }
    List<KvOp> writes = new ArrayList<>();
    writeSet.forEach((key, value) -> writes.add(toWriteOp(Texts.utf8(key), value)));
    if (compares.isEmpty() && writes.isEmpty() && steps.isEmpty()) {
      return true;
    }
    long startNanos = store.scheduler().nanoTime();
    KvAnswer.Decided decided = sendCommit(compares, writes, reads);
    if (decided.succeeded()) {
      writeSet.forEach((key, value) -> cache.put(key, item(key, value, decided.revision())));
      enclosing().forEach(each -> writeSet.keySet().forEach(key -> each.onNestedWrite(key, this)));
    } else {
      onConflict(decided);
    }
    turns.committed(cache, store.scheduler().nanoTime() - startNanos);
    return decided.succeeded();
  }

  /// Returns the transactions on the same store in which this transaction is nested, innermost
  /// first.
  private List<OptimisticTransaction> enclosing() {
    List<OptimisticTransaction> all = new ArrayList<>();
    for (OptimisticTransaction each = outer; each != null; each = each.outer) {
      if (each.store.equals(store)) {
        all.add(each);
      }
    }
    return all;
  }

  private void requireNotOverwrittenAgain(String key) {
    if (readSet.contains(key) && overwritten.getOrDefault(key, conflicts) < conflicts) {
      throw new IllegalStateException(
          "a nested transact keeps writing the key \""
              + key
              + "\", so the enclosing transaction, which has read it, can never commit; pass"
              + " the enclosing transaction instead of calling transact again");
    }
  }

  private void onNestedWrite(String key, OptimisticTransaction nested) {
    if (readSet.contains(key)) {
      overwritten.putIfAbsent(key, conflicts);
    } else {
      // Cache the new value. A later local read could return the old value, which would cause a
      // conflict and run the nested transaction again.
      cache.put(key, Objects.requireNonNull(nested.cache.get(key)));
    }
  }

  /// Sends the commit to the store.
  ///
  /// @param reads the reads that fetch the current values if the commit conflicts. They only save a
  ///   round trip, so the commit is resent without them if it exceeds a size limit
  private KvAnswer.Decided sendCommit(List<KvCompare> compares, List<KvOp> writes, List<KvOp> reads)
      throws GroupFailed, InterruptedException {
    List<KvCompare> values = valueComparisons();
    List<KvCompare> all = new ArrayList<>(compares);
    all.addAll(values);
    try {
      return send(new KvMutation.Txn(all, writes, reads));
    } catch (GroupFailed e) {
      if (e.code() != ErrorCode.LIMIT_EXCEEDED || reads.isEmpty()) {
        throw e;
      }
    }
    // The command exceeded a size limit. Resend it without the reads and the value comparisons, and
    // compare the values on the client instead.
    for (KvCompare value : values) {
      if (!value.holds(Utf8KeyValues.await(store.get(value.key())).orElse(null))) {
        return new KvAnswer.Decided(0, false, List.of());
      }
    }
    return send(new KvMutation.Txn(compares, writes, List.of()));
  }

  /// Returns comparisons that check that the keys still have the values that were read. The list is
  /// empty if the client cannot fail over to a different store, because comparing revisions is then
  /// enough.
  private List<KvCompare> valueComparisons() {
    if (readSet.isEmpty() || !mayChangeStores.getAsBoolean()) {
      return List.of();
    }
    return readSet.stream()
        .flatMap(key -> Objects.requireNonNull(cache.get(key)).stream())
        .map(item -> KvCompare.valueIs(item.key(), item.value()))
        .toList();
  }

  private KvAnswer.Decided send(KvMutation.Txn keys) throws GroupFailed, InterruptedException {
    return Utf8KeyValues.await(steps.isEmpty() ? store.transact(keys) : steps.commit(keys));
  }

  /// Refreshes the cache from the answer, or by reading the keys again, and records which keys are
  /// contended.
  private void onConflict(KvAnswer.Decided decided) throws GroupFailed, InterruptedException {
    Iterator<KvAnswer.OfOp> found = decided.answers().iterator();
    for (String key : readSet) {
      Optional<KvItem> now =
          found.hasNext()
              ? ((KvAnswer.Found) found.next()).items().stream().findFirst()
              : Utf8KeyValues.await(store.get(Texts.utf8(key), ReadLevel.LINEARIZABLE));
      Optional<KvItem> previous = Objects.requireNonNull(cache.put(key, now));
      if (!previous.map(KvItem::revision).equals(now.map(KvItem::revision))
          && (writeSet.containsKey(key) || conflicts >= CONFLICTS_TOLERATED)) {
        contended.add(key);
      }
    }
  }

  /// Resets the attempt, and waits for its turn on the contended keys.
  ///
  /// @throws GroupFailed if conflicts have continued past the deadline
  void awaitNextAttempt() throws GroupFailed, InterruptedException {
    long now = store.scheduler().nanoTime();
    if (++conflicts > CONFLICTS_TOLERATED && now - deadlineNanos >= 0) {
      throw new GroupFailed(
          ErrorCode.CONFLICT,
          "the transaction keeps conflicting with other writes to its keys; try again");
    }
    contended.retainAll(readSet);
    readSet.clear();
    writeSet.clear();
    steps.clear();
    if (!turns.covers(contended) && turns.await(contended, cache)) {
      deadlineNanos += store.scheduler().nanoTime() - now;
    }
  }

  void end() {
    ended = true;
    CURRENT.set(outer);
    turns.close();
  }

  /// Builds the cache entry for a key that was just written. Only the value and the revision are
  /// meaningful, because transactions use no other metadata.
  private static Optional<KvItem> item(String key, Optional<String> value, long revision) {
    return value.map(text -> new KvItem(Texts.utf8(key), Texts.utf8(text), 0, revision, 0, 0));
  }

  private static KvCompare unchanged(String key, Optional<KvItem> found) {
    return found
        .map(item -> KvCompare.revisionIs(item.key(), item.revision()))
        .orElseGet(() -> KvCompare.absent(Texts.utf8(key)));
  }

  private static KvOp toWriteOp(byte[] key, Optional<String> value) {
    return value
        .<KvOp>map(text -> new KvOp.Put(key, Texts.utf8(text)))
        .orElseGet(() -> KvOp.Delete.of(key));
  }
}
