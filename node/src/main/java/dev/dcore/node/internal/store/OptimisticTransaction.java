package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.StoreTransaction.TimeToLive;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.Group;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.TextTransaction;
import dev.dcore.node.internal.base.Texts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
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
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A transaction with optimistic concurrency control. An attempt buffers its writes and records the
/// revision of each key that it reads. The commit succeeds only if none of those keys has changed,
/// so transactions are serializable even though their reads may be stale. After a conflict, the
/// transaction waits in a local queue for the contended keys ([HotKeys]) before it tries again. A
/// listed prefix is validated as a whole ([ListedPrefixes]), and has a queue like a key.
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

  /// Stands for the revision of a value whose commit is still in flight. The value itself is then
  /// compared, which is enough because a transaction sees nothing else of a key.
  private static final long IN_FLIGHT = -1;

  /// The largest such value. Comparing a larger one would cost more than waiting for its revision.
  private static final int IN_FLIGHT_BYTES_MAX = 4 << 10;

  private static final Set<ErrorCode> REFUSALS =
      Set.of(
          ErrorCode.STORE_FULL,
          ErrorCode.LIMIT_EXCEEDED,
          ErrorCode.INVALID_ARGUMENT,
          ErrorCode.PERMISSION_DENIED);

  private static final String NEEDS_UPGRADE =
      "a listing or a time to live in a transaction needs release 0.8 on all agents and replicas:"
          + " upgrade them";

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

  private ListedPrefixes listed = new ListedPrefixes();

  /// The write set of this attempt.
  private final Map<String, Write> writeSet = new TreeMap<>();

  /// @param value null if the key is deleted
  private record Write(byte @Nullable [] value, TimeToLive timeToLive) {
    boolean isSmall() {
      return value == null || value.length <= IN_FLIGHT_BYTES_MAX;
    }
  }

  /// Tracks the keys that this transaction read and a nested transaction then overwrote. Each key
  /// maps to the number of the attempt in which that first happened. Attempts are numbered by
  /// [#conflicts].
  private final Map<String, Integer> overwritten = new TreeMap<>();

  /// Whether this attempt may read values whose commits are in flight.
  private boolean hasty;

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
    return read(key).map(Texts::of);
  }

  Optional<byte[]> read(String key) throws GroupFailed, InterruptedException {
    requireRunning();
    Write buffered = writeSet.get(key);
    if (buffered != null) {
      return Optional.ofNullable(buffered.value);
    }
    String prefix = readSet.contains(key) ? null : listed.prefixOf(key);
    if (prefix != null) {
      return Optional.ofNullable(listed.list(store, prefix).get(key));
    }
    Optional<KvItem> found = cache.get(key);
    if (found == null) {
      found = Utf8KeyValues.await(fetch(key));
      cache.put(key, found);
    }
    readSet.add(key);
    return found.map(KvItem::value);
  }

  /// A stale local read is safe: the commit detects it.
  private CompletableFuture<Optional<KvItem>> fetch(String key) {
    return store.get(Texts.utf8(key), ReadLevel.LOCAL);
  }

  @Override
  public SortedMap<String, String> getAll(Collection<String> keys)
      throws GroupFailed, InterruptedException {
    prefetch(keys);
    return super.getAll(keys);
  }

  /// Caches the keys that [#read] would have to fetch, with all requests in flight at once. Keys
  /// beyond what a commit can compare are left to [#read].
  void prefetch(Collection<String> keys) throws GroupFailed, InterruptedException {
    requireRunning();
    Map<String, CompletableFuture<Optional<KvItem>>> requests = new TreeMap<>();
    try {
      for (String key : keys) {
        boolean known =
            cache.containsKey(key) || writeSet.containsKey(key) || listed.prefixOf(key) != null;
        if (!known && requests.size() < StoreLimits.DEFAULT.operationsMax()) {
          var _ = requests.computeIfAbsent(key, this::fetch);
        }
      }
      for (var each : requests.entrySet()) {
        cache.put(each.getKey(), Utf8KeyValues.await(each.getValue()));
      }
    } finally {
      requests.values().forEach(each -> each.cancel(false));
    }
  }

  @Override
  public SortedMap<String, String> list(String prefix) throws GroupFailed, InterruptedException {
    SortedMap<String, String> keys = new TreeMap<>();
    readAll(prefix).forEach((key, value) -> keys.put(key, Texts.of(value)));
    return keys;
  }

  SortedMap<String, byte[]> readAll(String prefix) throws GroupFailed, InterruptedException {
    requireRunning();
    SortedMap<String, byte[]> keys = new TreeMap<>(listed.list(store, prefix));
    writeSet.forEach(
        (key, write) -> {
          if (write.value == null) {
            keys.remove(key);
          } else if (ListedPrefixes.covers(prefix, key)) {
            keys.put(key, write.value);
          }
        });
    return keys;
  }

  @Override
  public void put(String key, String value) {
    write(key, Texts.utf8(value), TimeToLive.NONE);
  }

  @Override
  public void put(String key, String value, Duration timeToLive) {
    write(key, Texts.utf8(value), TimeToLive.of(timeToLive));
  }

  @Override
  public void delete(String key) {
    write(key, null, TimeToLive.NONE);
  }

  void write(String key, byte @Nullable [] value, TimeToLive timeToLive) {
    requireRunning();
    writeSet.put(key, new Write(value, timeToLive));
  }

  /// Returns the collector to which queues and topics add their commands for the transaction's
  /// current attempt.
  ///
  /// @throws IllegalArgumentException if the transaction is a mock or a fake
  public static MachineSteps stepsOf(TextTransaction transaction) {
    return of(transaction).steps;
  }

  static OptimisticTransaction of(TextTransaction transaction) {
    if (!(transaction instanceof OptimisticTransaction optimistic)) {
      throw new IllegalArgumentException(
          "expected the transaction that transact() passes to its callback, but got "
              + transaction);
    }
    optimistic.requireRunning();
    return optimistic;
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
    Set<String> updated = new TreeSet<>(updatedPrefixes());
    readSet.stream().filter(writeSet::containsKey).forEach(updated::add);
    if (conflicts == 0) {
      // If other transactions are queued for a key that this one updates, give up this attempt and
      // join the queue. Committing now would make them conflict.
      contended.addAll(store.hotKeys().among(updated));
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
    writeSet.forEach((key, each) -> writes.add(toWriteOp(Texts.utf8(key), each.value)));
    if (compares.isEmpty() && writes.isEmpty() && steps.isEmpty() && listed.ranges().isEmpty()) {
      return true;
    }
    store.longRuns().pauseIfLong(updated);
    long startNanos = store.scheduler().nanoTime();
    try {
      KvAnswer.Decided decided = sendCommit(compares, writes, reads);
      if (decided.succeeded()) {
        store.longRuns().onCommit(updated, startNanos);
        writeSet.forEach((key, each) -> cache.put(key, item(key, each.value, decided.revision())));
        enclosing().forEach(it -> writeSet.keySet().forEach(key -> it.onNestedWrite(key, this)));
      } else {
        onConflict(decided);
      }
      turns.answered(decided.succeeded(), cache, store.scheduler().nanoTime() - startNanos);
      return decided.succeeded();
    } finally {
      turns.unanswered();
    }
  }

  /// Returns whether to run again after a refusal, which a value that never commits may have
  /// caused.
  boolean repeatsAfter(GroupFailed failure) {
    if (!hasty || !REFUSALS.contains(failure.code())) {
      return false;
    }
    turns.becomeCareful();
    turns.close();
    cache.clear();
    return true;
  }

  /// Returns the listed prefixes under which this attempt writes.
  private List<String> updatedPrefixes() {
    return listed.prefixes().stream()
        .filter(prefix -> writeSet.keySet().stream().anyMatch(key -> key.startsWith(prefix)))
        .toList();
  }

  /// Returns the key or the listed prefix by which this attempt has read a key, or null.
  private @Nullable String readBy(String key) {
    return readSet.contains(key) ? key : listed.prefixOf(key);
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
    String read = readBy(key);
    if (read != null && overwritten.getOrDefault(read, conflicts) < conflicts) {
      throw new IllegalStateException(
          "a nested transact keeps writing the key \""
              + key
              + "\", so the enclosing transaction, which has read it, can never commit; pass"
              + " the enclosing transaction instead of calling transact again");
    }
  }

  private void onNestedWrite(String key, OptimisticTransaction nested) {
    String read = readBy(key);
    if (read != null) {
      overwritten.putIfAbsent(read, conflicts);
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
      if (e.code() != ErrorCode.LIMIT_EXCEEDED || reads.isEmpty() || hasty) {
        throw e;
      }
    }
    // The command exceeded a size limit. Resend it without the reads and the value comparisons, and
    // compare the values on the client instead.
    for (KvCompare value : values) {
      if (!value.holds(Utf8KeyValues.await(store.get(value.key())).orElse(null))) {
        return new KvAnswer.Decided(-1, false, List.of());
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
    List<TimeToLive> all = writeSet.values().stream().map(Write::timeToLive).toList();
    List<TimeToLive> ttls = all.stream().allMatch(TimeToLive.NONE::equals) ? List.of() : all;
    if (listed.ranges().isEmpty() && ttls.isEmpty()) {
      return await(steps.isEmpty() ? store.transact(keys) : steps.commit(keys));
    }
    try {
      return await(steps.commit(keys, listed.ranges(), ttls));
    } catch (GroupFailed e) {
      // An older leader says only that it cannot read the command.
      throw e.code() == ErrorCode.UNSUPPORTED ? new GroupFailed(e.code(), NEEDS_UPGRADE) : e;
    }
  }

  private KvAnswer.Decided await(CompletableFuture<KvAnswer.Decided> commit)
      throws GroupFailed, InterruptedException {
    turns.sent(this::expected);
    return Utf8KeyValues.await(commit);
  }

  /// Returns what a key holds if this attempt commits, or null if a successor cannot build on that.
  @SuppressWarnings("NullableOptional") // An empty result means that the key is absent.
  private @Nullable Optional<KvItem> expected(String key) {
    Write write = writeSet.get(key);
    if (listed.prefixes().contains(key) || (write != null && !write.isSmall())) {
      return null;
    }
    return write == null ? cache.get(key) : item(key, write.value, IN_FLIGHT);
  }

  /// Refreshes the cache from the answer, or by reading the keys again, and records which keys are
  /// contended.
  private void onConflict(KvAnswer.Decided decided) throws GroupFailed, InterruptedException {
    if (decided.revision() == 0) {
      steps.onLoss(); // A conflict over keys has the revision at which they were compared.
    }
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
    contended.addAll(conflicts >= CONFLICTS_TOLERATED ? listed.prefixes() : updatedPrefixes());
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
    contended.removeIf(key -> !readSet.contains(key) && !listed.prefixes().contains(key));
    readSet.clear();
    listed = new ListedPrefixes();
    writeSet.clear();
    steps.clear();
    if (turns.covers(contended)) {
      turns.backOff();
    } else if (turns.await(contended, cache)) {
      deadlineNanos += store.scheduler().nanoTime() - now;
    }
    hasty = turns.isHasty();
  }

  void end() {
    ended = true;
    CURRENT.set(outer);
    turns.close();
  }

  /// Builds the cache entry for a key that was just written. Only the value and the revision are
  /// meaningful, because transactions use no other metadata.
  private static Optional<KvItem> item(String key, byte @Nullable [] value, long revision) {
    return Optional.ofNullable(value).map(it -> new KvItem(Texts.utf8(key), it, 0, revision, 0, 0));
  }

  private static KvCompare unchanged(String key, Optional<KvItem> found) {
    return found
        .map(
            item ->
                item.revision() == IN_FLIGHT
                    ? KvCompare.valueIs(item.key(), item.value())
                    : KvCompare.revisionIs(item.key(), item.revision()))
        .orElseGet(() -> KvCompare.absent(Texts.utf8(key)));
  }

  private static KvOp toWriteOp(byte[] key, byte @Nullable [] value) {
    return value == null ? KvOp.Delete.of(key) : new KvOp.Put(key, value);
  }
}
