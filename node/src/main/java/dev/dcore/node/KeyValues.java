package dev.dcore.node;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The key-value store, with bytes as keys and values and with methods that return futures.
/// [TextKeyValues#bytes] returns it. It is linearizable, and applies each write once. Each write
/// has a revision, a number that is higher than that of every earlier write.
///
/// Keys that begin with `dcore/` are the product's own. A prefix or a range skips them, unless it
/// lies wholly below `dcore/`.
///
/// Thread-safe. Futures fail like those of a [Group], and with [GroupFailed] if the store rejects a
/// request.
@Api
public abstract class KeyValues {
  /// Constructor for the implementation and for test fakes.
  protected KeyValues() {}

  /// Returns the store that executes these calls, for code that takes a [KvStore]. Its ranges
  /// include the keys below `dcore/`. It is shared, so do not close it.
  public abstract KvStore store();

  /// Creates or overwrites a key, and detaches it from any lease.
  ///
  /// @param key 1 to 1,024 bytes
  /// @param value at most 512 KiB
  /// @return the write's revision and the key's new version, once the write is durable
  public abstract CompletableFuture<KvAnswer.Stored> put(byte[] key, byte[] value);

  /// Like [#put(byte\[\], byte\[\])], for a key that expires after `timeToLive`. The same write
  /// creates a lease for the key, whose ID is the revision of the write.
  public abstract CompletableFuture<KvAnswer.Stored> put(
      byte[] key, byte[] value, Duration timeToLive);

  /// Like [#put(byte\[\], byte\[\])], but attaches the key to a lease. Fails if the lease does not
  /// exist.
  public abstract CompletableFuture<KvAnswer.Stored> put(byte[] key, byte[] value, long lease);

  /// Deletes a key.
  ///
  /// @return the number of keys deleted, and the revision
  public abstract CompletableFuture<KvAnswer.Deleted> delete(byte[] key);

  /// Deletes the keys with this prefix, in batches. The deletion is not atomic: other requests run
  /// between batches and can see it partly done. If it fails, some keys may have been deleted.
  ///
  /// @param keysMax the maximum number of keys to delete
  /// @return the number of keys deleted, and the last revision. A count below `keysMax` means that
  ///   no keys were left
  public abstract CompletableFuture<KvAnswer.Deleted> deleteAll(byte[] prefix, int keysMax);

  /// Sets a key if it has the expected value. The key keeps its lease.
  ///
  /// @param expected the expected value, or null if the key must not exist
  /// @return whether the comparison succeeded. If it failed, the result contains a single answer
  ///   with the key's current value
  public abstract CompletableFuture<KvAnswer.Decided> compareAndSet(
      byte[] key, byte @Nullable [] expected, byte[] value);

  /// Like [#compareAndSet(byte\[\],byte\[\],byte\[\])], but attaches the key to a lease. The key is
  /// deleted when the lease ends.
  ///
  /// @param lease the lease's ID, or 0 for none
  public abstract CompletableFuture<KvAnswer.Decided> compareAndSet(
      byte[] key, byte @Nullable [] expected, byte[] value, long lease);

  /// Evaluates a transaction's comparisons and executes one of its two branches, atomically.
  ///
  /// @return whether all comparisons held, and an answer for each step of the branch that ran
  public abstract CompletableFuture<KvAnswer.Decided> transact(KvMutation.Txn transaction);

  /// Reads a key with a linearizable read.
  ///
  /// @return empty if the key does not exist
  public CompletableFuture<Optional<KvItem>> get(byte[] key) {
    return get(key, ReadLevel.LINEARIZABLE);
  }

  /// Reads a key at a consistency level. The result is empty if the key does not exist.
  public abstract CompletableFuture<Optional<KvItem>> get(byte[] key, ReadLevel level);

  /// Returns a page of the keys with this prefix, in ascending order.
  ///
  /// @param after the key to resume after, or null to start at the first
  /// @param limit the maximum number of keys, up to 1,000
  /// @return the keys, whether more follow, and the revision at which they were read
  public abstract CompletableFuture<KvAnswer.Found> list(
      byte[] prefix, byte @Nullable [] after, int limit, ReadLevel level);

  /// Like [#list], but reads the keys as they were at a revision. Pass the revision of the first
  /// page to get further pages of the same snapshot.
  ///
  /// @return the page. The future fails with [dev.dcore.kernel.errors.ErrorCode#COMPACTED] if the
  ///   store no longer has that revision
  public abstract CompletableFuture<KvAnswer.Found> listAt(
      byte[] prefix, byte @Nullable [] after, int limit, long revision);

  /// Returns a page of the keys with this prefix, in descending order.
  ///
  /// @param before the key to resume before, which must have the prefix, or null to start at the
  ///   last
  /// @param limit as for [#list]
  public abstract CompletableFuture<KvAnswer.Found> listBack(
      byte[] prefix, byte @Nullable [] before, int limit, ReadLevel level);

  /// Counts all keys with a local read, which may be stale. It scans them on the calling thread.
  ///
  /// @throws IOException if the replica has no readable state
  public abstract long count() throws IOException, InterruptedException;

  /// Grants a lease. If the lease is not renewed within `timeToLive`, it expires and the keys
  /// attached to it are deleted. Renew it with [#keepAlive], or use [TextKeyValues#lease], which
  /// renews automatically.
  public abstract CompletableFuture<KvAnswer.Granted> grantLease(Duration timeToLive);

  /// Renews a lease for its full time to live, measured from this call. A renewal costs no write.
  ///
  /// @return the time to live. The future fails if the lease does not exist or is about to expire
  public abstract CompletableFuture<Duration> keepAlive(long lease);

  /// Revokes a lease, and deletes all its keys at one revision.
  ///
  /// @return the number of keys deleted. The future fails if the lease does not exist
  public abstract CompletableFuture<KvAnswer.Revoked> revokeLease(long lease);

  /// Watches the keys with this prefix. In a group, the changes come from this node's replica as it
  /// applies them, without contacting another node. Close the watch when done.
  ///
  /// @param from the first revision to report, which may be in the future; 0 starts after this
  ///   node's current revision
  /// @return a future that fails if the node has no replica or has too many watchers
  public CompletableFuture<KeyWatch> watch(byte[] prefix, long from) {
    return watch(new KvWatch(KeyRange.ofPrefix(prefix.clone()), from));
  }

  /// Like [#watch(byte\[\], long)], for any range of keys.
  public abstract CompletableFuture<KeyWatch> watch(KvWatch watch);

  /// Like [#watch(KvWatch)], but the options can request previous values or progress reports.
  ///
  /// @return the watch. The options are not supported for keys that are stored in etcd or
  ///   ZooKeeper, where setting one makes the future fail
  public abstract CompletableFuture<UpdateWatch> watch(KvWatch watch, WatchOptions options);

  /// Compacts the history: the store may discard versions that were superseded up to this revision.
  /// Reads and watches can then no longer start before it. The history also expires by itself.
  public abstract CompletableFuture<KvAnswer.Compacted> compact(long revision);
}
