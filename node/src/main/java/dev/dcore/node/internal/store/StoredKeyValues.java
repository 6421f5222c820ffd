package dev.dcore.node.internal.store;

import static dev.dcore.node.internal.base.CallFuture.handedOut;

import dev.dcore.io.coordinators.FencedStore;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.KvEra;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.KvSwap;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.Group;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyValues;
import dev.dcore.node.KeyWatch;
import dev.dcore.node.UpdateWatch;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Implements the API's [KeyValues] on any [KvStore]: the local replica, a remote agent or an
/// external coordinator. It turns each call into commands and queries, and each failed answer into
/// a [GroupFailed]. Its ranges skip the product's own keys; see [UserKeys]. Thread-safe.
public final class StoredKeyValues extends KeyValues {

  private final FencedStore store;
  private final Scheduler scheduler;
  private final HotKeys hotKeys;
  private final LongRuns longRuns;

  /// The local replica that holds the keys, or null if the keys are stored elsewhere.
  private final @Nullable ReplicaClient replica;

  public StoredKeyValues(KvStore store, Scheduler scheduler) {
    this(store, null, scheduler);
  }

  StoredKeyValues(KvStore store, @Nullable ReplicaClient replica, Scheduler scheduler) {
    this.store = FencedStore.of(store);
    this.replica = replica;
    this.scheduler = scheduler;
    this.hotKeys = new HotKeys(scheduler, Group.TIMEOUT);
    this.longRuns = new LongRuns(scheduler);
  }

  @Override
  public KvStore store() {
    return store;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  LongRuns longRuns() {
    return longRuns;
  }

  HotKeys hotKeys() {
    return hotKeys;
  }

  @Override
  public CompletableFuture<KvAnswer.Stored> put(byte[] key, byte[] value) {
    return mutate(new KvOp.Put(key.clone(), value.clone()), KvAnswer.Stored.class);
  }

  @Override
  public CompletableFuture<KvAnswer.Stored> put(byte[] key, byte[] value, Duration timeToLive) {
    long nanos = Math.max(1, timeToLive.toNanos());
    return mutate(
        new KvMutation.PutForTime(key.clone(), value.clone(), nanos), KvAnswer.Stored.class);
  }

  @Override
  public CompletableFuture<KvAnswer.Stored> put(byte[] key, byte[] value, long lease) {
    return mutate(new KvOp.Put(key.clone(), value.clone(), lease), KvAnswer.Stored.class);
  }

  @Override
  public CompletableFuture<KvAnswer.Deleted> delete(byte[] key) {
    return mutate(KvOp.Delete.of(key.clone()), KvAnswer.Deleted.class);
  }

  @Override
  public CompletableFuture<KvAnswer.Deleted> deleteAll(byte[] prefix, int keysMax) {
    List<KeyRange> ranges = UserKeys.parts(KeyRange.ofPrefix(prefix.clone()));
    return write(fence -> deleteParts(ranges, keysMax, 0, fence));
  }

  private CompletableFuture<KvAnswer.Deleted> deleteParts(
      List<KeyRange> ranges, int keysMax, int before, Fence fence) {
    int part = Math.min(KvMutation.PART_KEYS, keysMax - before);
    return part(
            new KvMutation.DeletePart(ranges.getFirst(), part),
            KvAnswer.Deleted.class,
            before,
            fence)
        .thenCompose(
            deleted -> {
              int keys = before + deleted.keys();
              List<KeyRange> left = ranges.subList(deleted.keys() < part ? 1 : 0, ranges.size());
              return left.isEmpty() || keys == keysMax
                  ? CompletableFuture.completedFuture(
                      new KvAnswer.Deleted(deleted.revision(), keys))
                  : deleteParts(left, keysMax, keys, fence);
            });
  }

  @Override
  public CompletableFuture<KvAnswer.Decided> compareAndSet(
      byte[] key, byte @Nullable [] expected, byte[] value) {
    return compareAndSet(key, expected, value, KvSwap.KEPT_LEASE);
  }

  @Override
  public CompletableFuture<KvAnswer.Decided> compareAndSet(
      byte[] key, byte @Nullable [] expected, byte[] value, long lease) {
    if (expected == null) {
      KvOp put = new KvOp.Put(key.clone(), value.clone(), Math.max(0, lease));
      return transact(putIfElseGet(KvCompare.absent(key.clone()), put));
    }
    return write(
        fence -> new Swap(key.clone(), expected.clone(), value.clone(), lease, fence).execute());
  }

  /// A compare-and-set with an expected value. A store that supports [KvSwap] executes it as one
  /// command. In any other store, that command only reads the key. If the value matches, a second
  /// command then writes the key on condition that its revision is unchanged.
  private final class Swap {
    private final byte[] key;
    private final byte[] expected;
    private final byte[] value;
    private final long lease;
    private final KvMutation.Txn swap;
    private final Fence fence;

    Swap(byte[] key, byte[] expected, byte[] value, long lease, Fence fence) {
      this.fence = fence;
      this.key = key;
      this.expected = expected;
      this.value = value;
      this.lease = lease;
      this.swap = KvSwap.of(key, expected, value, lease);
    }

    private CompletableFuture<KvAnswer.Decided> transact(KvMutation.Txn step) {
      return mutate(step, fence, KvAnswer.Decided.class);
    }

    CompletableFuture<KvAnswer.Decided> execute() {
      return transact(swap).exceptionallyCompose(this::onFailed).thenCompose(this::onDecided);
    }

    /// An external store, or a member during a rolling upgrade, may refuse a swap without
    /// [comparing][KvSwap#comparison] it. If the value differs, the caller still gets a mismatch
    /// instead of the error.
    private CompletableFuture<KvAnswer.Decided> onFailed(Throwable failure) {
      ErrorCode code = ErrorCode.of(failure);
      if (code == ErrorCode.STORE_FULL || code == ErrorCode.PERMISSION_DENIED) {
        // Only such a store also refuses a swap that cannot match.
        return transact(new KvMutation.Txn(List.of(never(), never()), swap.then(), List.of()))
            .handle((_, refused) -> refused != null && ErrorCode.of(refused) == code)
            .thenCompose(
                mustRead ->
                    mustRead ? read(failure, code) : CompletableFuture.failedFuture(failure));
      }
      return code == ErrorCode.LIMIT_EXCEEDED
          ? read(failure, code)
          : CompletableFuture.failedFuture(failure);
    }

    /// The comparison that is always false. In second place, it marks a transaction as a swap.
    private KvCompare never() {
      return swap.compares().getLast();
    }

    private CompletableFuture<KvAnswer.Decided> read(Throwable failure, ErrorCode code) {
      return query(new KvQuery.Get(key, 0), ReadLevel.LINEARIZABLE)
          .handle(
              (found, readFailure) -> {
                if (readFailure != null || (matches(found) && !canRetryByRevision(code, found))) {
                  throw new CompletionException(Failures.causeOf(failure));
                }
                return new KvAnswer.Decided(found.revision(), false, List.of(found));
              });
    }

    /// Returns whether a refused write may succeed if it compares the key's revision instead of its
    /// value. There are two cases:
    ///
    /// - The write was too large. The retry is smaller, because it omits the expected value.
    /// - The write was denied because its lease belongs to another caller, but the key already has
    ///   that lease. The retry is allowed, because the revision proves that the lease stays the
    ///   same.
    private boolean canRetryByRevision(ErrorCode refusal, KvAnswer.Found found) {
      return refusal == ErrorCode.LIMIT_EXCEEDED
          || (refusal == ErrorCode.PERMISSION_DENIED
              && lease > 0
              && lease == found.items().getFirst().lease());
    }

    private CompletableFuture<KvAnswer.Decided> onDecided(KvAnswer.Decided decided) {
      if (!(decided.answers().getFirst() instanceof KvAnswer.Found found && matches(found))) {
        return CompletableFuture.completedFuture(decided);
      }
      KvItem current = found.items().getFirst();
      long next = lease == KvSwap.KEPT_LEASE ? KvMachine.keeping(current.lease()) : lease;
      KvOp put = new KvOp.Put(key, value, next);
      // If the revision has changed meanwhile, check again: the key may have been rewritten with
      // the expected value.
      return transact(putIfElseGet(KvCompare.revisionIs(key, current.revision()), put))
          .thenCompose(this::onDecided);
    }

    private boolean matches(KvAnswer.Found found) {
      return !found.items().isEmpty() && Arrays.equals(found.items().getFirst().value(), expected);
    }
  }

  private static KvMutation.Txn putIfElseGet(KvCompare compare, KvOp put) {
    return new KvMutation.Txn(List.of(compare), List.of(put), List.of(new KvOp.Get(compare.key())));
  }

  @Override
  public CompletableFuture<KvAnswer.Decided> transact(KvMutation.Txn transaction) {
    return handedOut(
        mutate(UserKeys.split(transaction), KvAnswer.Decided.class)
            .thenApply(decided -> UserKeys.joined(transaction, decided)));
  }

  @Override
  public CompletableFuture<Optional<KvItem>> get(byte[] key, ReadLevel level) {
    return handedOut(
        query(new KvQuery.Get(key.clone(), 0), level)
            .thenApply(found -> found.items().stream().findFirst()));
  }

  @Override
  public CompletableFuture<KvAnswer.Found> list(
      byte[] prefix, byte @Nullable [] after, int limit, ReadLevel level) {
    return scan(new KvQuery.Scan(range(prefix, after), limit, false, 0), level);
  }

  @Override
  public CompletableFuture<KvAnswer.Found> listAt(
      byte[] prefix, byte @Nullable [] after, int limit, long revision) {
    var page = new KvQuery.Scan(range(prefix, after), limit, false, revision);
    return scan(page, ReadLevel.LINEARIZABLE);
  }

  private CompletableFuture<KvAnswer.Found> scan(KvQuery.Scan scan, ReadLevel level) {
    boolean splitByClient = replica == null && UserKeys.parts(scan.range()).size() > 1;
    return handedOut(
        UserKeys.scan(
            scan,
            part -> splitByClient ? scanPart(part, scan.range(), level) : query(part, level)));
  }

  /// During a rolling upgrade, an agent may refuse a part in which the client may read nothing.
  /// Such a part is empty if the client may list the whole range.
  private CompletableFuture<KvAnswer.Found> scanPart(
      KvQuery.Scan part, KeyRange whole, ReadLevel level) {
    return query(part, level)
        .exceptionallyCompose(
            failure ->
                ErrorCode.of(failure) == ErrorCode.PERMISSION_DENIED
                    ? query(new KvQuery.Scan(whole, 1, false, part.at()), level)
                        .thenApply(found -> new KvAnswer.Found(found.revision(), List.of(), false))
                    : CompletableFuture.failedFuture(failure));
  }

  private static KeyRange range(byte[] prefix, byte @Nullable [] after) {
    KeyRange all = KeyRange.ofPrefix(prefix.clone());
    return after == null ? all : all.after(after.clone());
  }

  @Override
  public CompletableFuture<KvAnswer.Found> listBack(
      byte[] prefix, byte @Nullable [] before, int limit, ReadLevel level) {
    KeyRange all = KeyRange.ofPrefix(prefix.clone());
    KeyRange range =
        before != null && all.contains(before) ? new KeyRange(all.from(), before.clone()) : all;
    return scan(new KvQuery.Scan(range, limit, true, 0), level);
  }

  @Override
  public long count() throws IOException, InterruptedException {
    if (replica == null) {
      return countAll();
    }
    try (StateView state = replica.snapshot()) {
      return KvMachine.userKeys(state);
    }
  }

  private long countAll() throws IOException, InterruptedException {
    try {
      long[] keys = {0};
      long _ = Listing.visitWhile(this, new byte[0], ReadLevel.LOCAL, _ -> ++keys[0] > 0);
      return keys[0];
    } catch (ExecutionException e) {
      throw new IOException(Failures.causeOf(e).getMessage(), e);
    }
  }

  @Override
  public CompletableFuture<KvAnswer.Granted> grantLease(Duration timeToLive) {
    return grantLease(0, timeToLive);
  }

  /// Grants a lease with the id `lease`. If the id is 0, the store chooses one.
  CompletableFuture<KvAnswer.Granted> grantLease(long lease, Duration timeToLive) {
    long nanos = Math.max(1, timeToLive.toNanos());
    return mutate(new KvMutation.GrantLease(lease, nanos), KvAnswer.Granted.class);
  }

  @Override
  public CompletableFuture<Duration> keepAlive(long lease) {
    return read(store.keepAlive(lease), KvAnswer.Granted.class)
        .thenApply(granted -> Duration.ofNanos(granted.ttlNanos()));
  }

  @Override
  public CompletableFuture<KvAnswer.Revoked> revokeLease(long lease) {
    return mutate(new KvMutation.RevokeLease(lease), KvAnswer.Revoked.class);
  }

  @Override
  public CompletableFuture<KeyWatch> watch(KvWatch watch) {
    return open(watch, WatchOptions.NONE).thenApply(BatchedWatch.Plain::new);
  }

  @Override
  public CompletableFuture<UpdateWatch> watch(KvWatch watch, WatchOptions options) {
    return open(watch, options).thenApply(opened -> opened);
  }

  CompletableFuture<BatchedWatch> open(KvWatch watch, WatchOptions options) {
    return store
        .watch(watch, options)
        .exceptionallyCompose(
            failure ->
                // A replica refuses a watch until its store has begun. A read waits for that.
                replica != null && ErrorCode.of(failure) == ErrorCode.UNAVAILABLE
                    ? query(KvEra.query(), ReadLevel.LINEARIZABLE)
                        .thenCompose(_ -> store.watch(watch, options))
                    : CompletableFuture.failedFuture(failure))
        .handle(
            (updates, failure) ->
                new BatchedWatch(watch.range(), valueOrThrow(updates, failure), scheduler));
  }

  @Override
  public CompletableFuture<KvAnswer.Compacted> compact(long revision) {
    return mutate(new KvMutation.Compact(revision), KvAnswer.Compacted.class);
  }

  private CompletableFuture<KvAnswer.Found> query(KvQuery query, ReadLevel level) {
    return handedOut(read(store.ask(query, level), KvAnswer.Found.class));
  }

  private <T extends KvAnswer> CompletableFuture<T> mutate(KvMutation mutation, Class<T> type) {
    return Fence.covers(mutation)
        ? write(fence -> mutate(mutation, fence, type))
        : mutate(mutation, Fence.NONE, type);
  }

  private <T extends KvAnswer> CompletableFuture<T> mutate(
      KvMutation mutation, Fence fence, Class<T> type) {
    return handedOut(StoredKeyValues.read(store.plain().execute(mutation, fence), type));
  }

  private <T> CompletableFuture<T> write(Function<Fence, CompletableFuture<T>> commands) {
    return handedOut(store.holders().write(commands, GroupFailed::new));
  }

  /// Executes one batch of a large deletion. If earlier batches have deleted keys, a failure is
  /// reported as indeterminate, because the deletion has partly taken effect.
  ///
  /// @param before the number of keys that earlier batches have deleted
  private <T extends KvAnswer> CompletableFuture<T> part(
      KvMutation mutation, Class<T> type, int before, Fence fence) {
    CompletableFuture<T> part = mutate(mutation, fence, type);
    return before == 0
        ? part
        : part.exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    new GroupFailed(
                        ErrorCode.INDETERMINATE,
                        before
                            + " keys were deleted before this failure: "
                            + Failures.causeOf(failure).getMessage())));
  }

  static <T extends KvAnswer> CompletableFuture<T> read(
      CompletableFuture<KvAnswer> answer, Class<T> type) {
    return answer.handle(
        (given, failure) -> {
          if (given instanceof KvAnswer.Failed failed) {
            throw new CompletionException(
                new GroupFailed(failed.failure().code(), failed.message()));
          }
          return type.cast(valueOrThrow(given, failure));
        });
  }

  /// Returns the value, or throws the failure as the API's exception.
  private static <T> T valueOrThrow(T value, @Nullable Throwable failure) {
    if (failure == null) {
      return value;
    }
    Throwable cause = Failures.causeOf(failure);
    throw new CompletionException(
        cause instanceof KvStoreFailed failed
            ? new GroupFailed(failed.code(), failed.sentence())
            : cause);
  }
}
