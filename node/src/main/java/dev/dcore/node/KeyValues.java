package dev.dcore.node;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMachine;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchOptions;
import dev.dcore.node.context.Failures;
import dev.dcore.node.context.Scheduler;
import dev.dcore.node.store.HotKeys;
import dev.dcore.node.store.Replica;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// The asynchronous key-value store of a [Group] or a [Coordinator], with bytes as keys and values.
/// It is linearizable, and applies each write once. A revision is a position in the group's log.
///
/// Thread-safe. Futures fail in the same way as the group's, and with [GroupFailed] if the store
/// rejects a request.
public final class KeyValues {
  private static final long KEPT_LEASE = -1;
  private static final int PAGE = 1_000;

  private final KvStore store;
  private final Scheduler scheduler;
  private final HotKeys hotKeys;

  /// Null where the keys are not in a replica of this node.
  private final @Nullable Replica replica;

  KeyValues(KvStore store, @Nullable Replica replica, Scheduler scheduler) {
    this.store = store;
    this.replica = replica;
    this.scheduler = scheduler;
    this.hotKeys = new HotKeys(scheduler, Group.TIMEOUT);
  }

  /// Returns the underlying store that executes these calls.
  public KvStore store() {
    return store;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  HotKeys hotKeys() {
    return hotKeys;
  }

  /// Sets the value of a key.
  ///
  /// @param key 1 to 1,024 bytes
  /// @param value at most 512 KiB
  public CompletableFuture<KvAnswer.Stored> put(byte[] key, byte[] value) {
    return mutate(new KvOp.Put(key.clone(), value.clone()), KvAnswer.Stored.class);
  }

  /// Like [#put(byte[], byte[])], for a key that expires after `timeToLive`. The same write creates
  /// a lease for the key, whose ID is the revision of the write.
  public CompletableFuture<KvAnswer.Stored> put(byte[] key, byte[] value, Duration timeToLive) {
    long nanos = Math.max(1, timeToLive.toNanos());
    return mutate(
        new KvMutation.PutForTime(key.clone(), value.clone(), nanos), KvAnswer.Stored.class);
  }

  /// Like [#put(byte[], byte[])], but attaches the key to a lease. Fails if the lease does not
  /// exist.
  public CompletableFuture<KvAnswer.Stored> put(byte[] key, byte[] value, long lease) {
    return mutate(new KvOp.Put(key.clone(), value.clone(), lease), KvAnswer.Stored.class);
  }

  /// Deletes a key.
  ///
  /// @return the number of keys deleted, and the revision
  public CompletableFuture<KvAnswer.Deleted> delete(byte[] key) {
    return mutate(KvOp.Delete.of(key.clone()), KvAnswer.Deleted.class);
  }

  /// Deletes the keys with this prefix, in batches. The deletion is not atomic: other requests run
  /// between batches and can see it partly done. If it fails, some keys may have been deleted.
  ///
  /// @param keysMax the maximum number of keys to delete
  /// @return the number of keys deleted, and the last revision. A count below `keysMax` means that
  ///   no keys were left
  public CompletableFuture<KvAnswer.Deleted> deleteAll(byte[] prefix, int keysMax) {
    return deleteParts(KeyRange.ofPrefix(prefix.clone()), keysMax, 0);
  }

  private CompletableFuture<KvAnswer.Deleted> deleteParts(KeyRange range, int keysMax, int before) {
    int part = Math.min(KvMutation.PART_KEYS, keysMax - before);
    return part(new KvMutation.DeletePart(range, part), KvAnswer.Deleted.class, before)
        .thenCompose(
            deleted -> {
              int keys = before + deleted.keys();
              return deleted.keys() < part || keys == keysMax
                  ? CompletableFuture.completedFuture(
                      new KvAnswer.Deleted(deleted.revision(), keys))
                  : deleteParts(range, keysMax, keys);
            });
  }

  /// Sets a key if it has the expected value. The key keeps its lease. With an expected value this
  /// is a read and then a write, so it is not ordered with other writes in flight; [#transact] is.
  ///
  /// @param expected the expected value, or null if the key must not exist
  /// @return whether the comparison succeeded; if not, the result's only answer has the key's
  ///   current value
  public CompletableFuture<KvAnswer.Decided> compareAndSet(
      byte[] key, byte @Nullable [] expected, byte[] value) {
    return compareAndSet(key, expected, value, KEPT_LEASE);
  }

  /// Like [#compareAndSet(byte[],byte[],byte[])], but attaches the key to a lease. The key is
  /// deleted when the lease ends.
  ///
  /// @param lease the lease's ID, or 0 for none
  public CompletableFuture<KvAnswer.Decided> compareAndSet(
      byte[] key, byte @Nullable [] expected, byte[] value, long lease) {
    if (expected == null) {
      KvOp put = new KvOp.Put(key.clone(), value.clone(), Math.max(0, lease));
      return transact(ifHolds(KvCompare.absent(key.clone()), put));
    }
    return compareHere(key.clone(), expected.clone(), value.clone(), lease);
  }

  /// Compares what the key holds now, and then only whether it was written since: two of the
  /// largest values do not fit a record of the log, and its lease is known then.
  private CompletableFuture<KvAnswer.Decided> compareHere(
      byte[] key, byte[] expected, byte[] value, long lease) {
    return query(new KvQuery.Get(key, 0), ReadLevel.LINEARIZABLE)
        .thenCompose(
            found -> {
              if (found.items().isEmpty()
                  || !Arrays.equals(found.items().getFirst().value(), expected)) {
                return CompletableFuture.completedFuture(
                    new KvAnswer.Decided(found.revision(), false, List.of(found)));
              }
              KvItem held = found.items().getFirst();
              KvOp put =
                  new KvOp.Put(
                      key, value, lease == KEPT_LEASE ? KvMachine.keeping(held.lease()) : lease);
              return transact(ifHolds(KvCompare.revisionIs(key, held.revision()), put))
                  .thenCompose(
                      decided ->
                          decided.succeeded()
                              ? CompletableFuture.completedFuture(decided)
                              // It may hold the same again.
                              : compareHere(key, expected, value, lease));
            });
  }

  private static KvMutation.Txn ifHolds(KvCompare compare, KvOp put) {
    return new KvMutation.Txn(List.of(compare), List.of(put), List.of(new KvOp.Get(compare.key())));
  }

  /// Evaluates a transaction's comparisons and executes one of its two branches, atomically.
  public CompletableFuture<KvAnswer.Decided> transact(KvMutation.Txn transaction) {
    return mutate(transaction, KvAnswer.Decided.class);
  }

  /// Reads a key with a linearizable read.
  ///
  /// @return empty if the key does not exist
  public CompletableFuture<Optional<KvItem>> get(byte[] key) {
    return get(key, ReadLevel.LINEARIZABLE);
  }

  public CompletableFuture<Optional<KvItem>> get(byte[] key, ReadLevel level) {
    return query(new KvQuery.Get(key.clone(), 0), level)
        .thenApply(found -> found.items().stream().findFirst());
  }

  /// Returns a page of the keys with this prefix, in ascending order.
  ///
  /// @param after the key to resume after, or null to start at the first
  /// @param limit the maximum number of keys, up to 1,000
  public CompletableFuture<KvAnswer.Found> list(
      byte[] prefix, byte @Nullable [] after, int limit, ReadLevel level) {
    return query(new KvQuery.Scan(range(prefix, after), limit, false, 0), level);
  }

  /// Like [#list], but reads the keys as they were at a revision. Pass the revision of the first
  /// page to get further pages of the same snapshot.
  ///
  /// @return fails with [ErrorCode#COMPACTED] if the store no longer has that revision
  public CompletableFuture<KvAnswer.Found> listAt(
      byte[] prefix, byte @Nullable [] after, int limit, long revision) {
    KvQuery scan = new KvQuery.Scan(range(prefix, after), limit, false, revision);
    return query(scan, ReadLevel.LINEARIZABLE);
  }

  private static KeyRange range(byte[] prefix, byte @Nullable [] after) {
    KeyRange all = KeyRange.ofPrefix(prefix.clone());
    return after == null ? all : all.after(after.clone());
  }

  /// Returns a page of the keys with this prefix, in descending order.
  ///
  /// @param before the key to resume before, which must have the prefix, or null to start at the
  ///   last
  /// @param limit as for [#list]
  public CompletableFuture<KvAnswer.Found> listBack(
      byte[] prefix, byte @Nullable [] before, int limit, ReadLevel level) {
    KeyRange all = KeyRange.ofPrefix(prefix.clone());
    KeyRange range =
        before != null && all.contains(before) ? new KeyRange(all.from(), before.clone()) : all;
    return query(new KvQuery.Scan(range, limit, true, 0), level);
  }

  /// Counts the keys in this node's replica. It scans all of them, on the calling thread.
  ///
  /// @throws IOException if the replica has no readable state
  public long count() throws IOException, InterruptedException {
    if (replica == null) {
      return countAll();
    }
    try (StateView state = replica.snapshot()) {
      return KvMachine.keys(state);
    }
  }

  private long countAll() throws IOException, InterruptedException {
    long keys = 0;
    byte @Nullable [] after = null;
    while (true) {
      KvAnswer.Found page;
      try {
        page = list(new byte[0], after, PAGE, ReadLevel.LOCAL).get();
      } catch (ExecutionException e) {
        throw new IOException(Failures.causeOf(e).getMessage(), e);
      }
      keys += page.items().size();
      if (!page.more()) {
        return keys;
      }
      after = page.items().getLast().key();
    }
  }

  /// Grants a lease. If the lease is not renewed within `timeToLive`, it expires and the keys
  /// attached to it are deleted.
  public CompletableFuture<KvAnswer.Granted> grantLease(Duration timeToLive) {
    long nanos = Math.max(1, timeToLive.toNanos());
    return mutate(new KvMutation.GrantLease(0, nanos), KvAnswer.Granted.class);
  }

  /// Returns a page of leases, ordered by ID.
  ///
  /// @param after the ID to resume after, or 0 to start at the first
  /// @param limit the maximum number of leases, up to 1,000
  public CompletableFuture<KvAnswer.Leases> leases(long after, int limit) {
    KvQuery leases = new KvQuery.Leases(after, limit);
    return read(store.ask(leases, ReadLevel.LINEARIZABLE), KvAnswer.Leases.class);
  }

  /// Renews a lease for its full time to live, measured from this call. A renewal costs no write.
  ///
  /// @return the time to live. The future fails if the lease does not exist or is about to expire
  public CompletableFuture<Duration> keepAlive(long lease) {
    return read(store.keepAlive(lease), KvAnswer.Granted.class)
        .thenApply(granted -> Duration.ofNanos(granted.ttlNanos()));
  }

  /// Revokes a lease, and deletes all its keys at one revision.
  public CompletableFuture<KvAnswer.Revoked> revokeLease(long lease) {
    return mutate(new KvMutation.RevokeLease(lease), KvAnswer.Revoked.class);
  }

  /// Watches the keys with this prefix. In a group, the changes come from this node's replica as it
  /// applies them, without contacting another node. Close the watch when done.
  ///
  /// @param from the first revision to report, which may be in the future; 0 starts after this
  ///   node's current revision
  /// @return a future that fails if the node has no replica or has too many watchers
  public CompletableFuture<KeyWatch> watch(byte[] prefix, long from) {
    return watch(new KvWatch(KeyRange.ofPrefix(prefix.clone()), from));
  }

  /// Like [#watch(byte[], long)], for any range of keys.
  public CompletableFuture<KeyWatch> watch(KvWatch watch) {
    return store
        .watch(watch)
        .handle((notices, failure) -> new KeyWatch(known(notices, failure), scheduler));
  }

  /// Like [#watch(KvWatch)], with previous values or progress reports.
  ///
  /// @return a future that also fails if the keys are in etcd or ZooKeeper and an option is set
  public CompletableFuture<UpdateWatch> watch(KvWatch watch, WatchOptions options) {
    return store
        .watch(watch, options)
        .handle((updates, failure) -> new UpdateWatch(known(updates, failure), scheduler));
  }

  /// Compacts the history: the store may discard versions that were superseded up to this revision.
  public CompletableFuture<KvAnswer.Compacted> compact(long revision) {
    return mutate(new KvMutation.Compact(revision), KvAnswer.Compacted.class);
  }

  private CompletableFuture<KvAnswer.Found> query(KvQuery query, ReadLevel level) {
    return read(store.ask(query, level), KvAnswer.Found.class);
  }

  private <T extends KvAnswer> CompletableFuture<T> mutate(KvMutation mutation, Class<T> type) {
    return read(store.execute(mutation), type);
  }

  /// A failure after some keys were deleted did not leave all as it was, whatever its cause.
  ///
  /// @param before how many keys the parts before this one have deleted
  private <T extends KvAnswer> CompletableFuture<T> part(
      KvMutation mutation, Class<T> type, int before) {
    CompletableFuture<T> part = mutate(mutation, type);
    return before == 0
        ? part
        : part.exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    new GroupFailed(
                        ErrorCode.INDETERMINATE,
                        before
                            + " keys were deleted, and then: "
                            + Failures.causeOf(failure).getMessage())));
  }

  private static <T extends KvAnswer> CompletableFuture<T> read(
      CompletableFuture<KvAnswer> answer, Class<T> type) {
    return answer.handle(
        (given, failure) -> {
          if (given instanceof KvAnswer.Failed failed) {
            throw new CompletionException(
                new GroupFailed(failed.failure().code(), failed.message()));
          }
          return type.cast(known(given, failure));
        });
  }

  /// The value, or else the exception that callers know.
  private static <T> T known(T value, @Nullable Throwable failure) {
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
